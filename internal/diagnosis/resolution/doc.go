// Package resolution follows the lookups of hosts: those of names with DNS over UDP, and those of neighbors with ARP or
// its counterpart in IPv6. It keeps all names, since it cannot know which are those of brokers. Rules must only show these.
package resolution
