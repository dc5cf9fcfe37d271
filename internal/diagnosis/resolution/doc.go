// Package resolution follows the lookups of hosts: of names with DNS over UDP, and of neighbors with ARP or
// its counterpart in IPv6. It keeps all names, since it cannot know which names belong to brokers.
// Rules must only show the names of brokers.
package resolution
