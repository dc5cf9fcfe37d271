package acl

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// Kind is a type of resources, with the numbers of the protocol.
type Kind int8

// The kinds that applications use.
const (
	Topic Kind = iota + 2
	Group
	Cluster
	TransactionalID
)

// String returns the kind as a part of a sentence.
func (k Kind) String() string {
	return nameOf(k-Topic, "topic", "group", "cluster", "transactional id", "delegation token", "user")
}

// Operation is what a request does with a resource, with the numbers of the protocol.
type Operation int8

// The operations.
const (
	All Operation = iota + 2
	Read
	Write
	Create
	Delete
	Alter
	Describe
	ClusterAction
	DescribeConfigs
	AlterConfigs
)

// String returns the name that kafka-acls.sh takes.
func (o Operation) String() string {
	return nameOf(o-All, "All", "Read", "Write", "Create", "Delete", "Alter", "Describe", "ClusterAction", "DescribeConfigs",
		"AlterConfigs", "IdempotentWrite", "CreateTokens", "DescribeTokens", "TwoPhaseCommit")
}

// MarshalText implements encoding.TextMarshaler.
func (o Operation) MarshalText() ([]byte, error) { return []byte(o.String()), nil }

func nameOf[N ~int8](index N, names ...string) string {
	if index < 0 || int(index) >= len(names) {
		return "unknown(" + strconv.Itoa(int(index)+2) + ")" // 0 and 1 are UNKNOWN and ANY
	}
	return names[index]
}

const (
	// Wildcard is the literal name of all resources, and the host of all clients.
	Wildcard = "*"
	// UserType begins the principals that Kafka's own logins produce.
	UserType = "User:"
	// Everyone is the principal of all users.
	Everyone = UserType + Wildcard
)

// Resource is a topic, a group or another thing that ACLs protect.
type Resource struct {
	Kind Kind   `json:"-"`
	Name string `json:"name"`
}

// Pattern selects resources.
type Pattern struct {
	Resource
	Prefixed bool `json:"prefixed"`
}

// IsWildcard reports whether the pattern selects all resources of its kind.
func (p Pattern) IsWildcard() bool { return p.Name == Wildcard && !p.Prefixed }

// Selects reports whether the pattern applies to a name.
func (p Pattern) Selects(name string) bool {
	isBelow := p.Prefixed && strings.HasPrefix(name, p.Name)
	return p.IsWildcard() || p.Name == name || isBelow
}

// ACL allows or denies an operation.
type ACL struct {
	Pattern
	Principal string    `json:"principal"`
	Host      string    `json:"host"`
	Operation Operation `json:"operation"`
	Denies    bool      `json:"deny"`
}

// Covers reports whether the ACL is about an operation.
func (a *ACL) Covers(op Operation) bool {
	switch {
	case a.Operation == All || a.Operation == op:
		return true
	case a.Denies:
		return false
	case op == Describe:
		return slices.Contains([]Operation{Read, Write, Delete, Alter}, a.Operation)
	}
	return op == DescribeConfigs && a.Operation == AlterConfigs
}

// IsFor reports whether the ACL applies to a principal.
func (a *ACL) IsFor(principal string) bool {
	return a.Principal == principal || a.Principal == Everyone
}

// IsFrom reports whether the ACL applies to a host, which is an address as brokers print it. If that is empty, the
// result is the one for the most favored host.
func (a *ACL) IsFrom(host string) bool {
	if a.Host == Wildcard || a.Host == host {
		return true
	}
	if host == "" {
		return !a.Denies && isAddress(a.Host)
	}
	addresses, err := netip.ParsePrefix(a.Host)
	addr, _ := netip.ParseAddr(host) // no range contains an invalid one
	return err == nil && addresses.Contains(addr.WithZone(""))
}

// isAddress reports whether a host is a range, or an address as Java prints it. Brokers compare the texts.
func isAddress(host string) bool {
	if _, err := netip.ParsePrefix(host); err == nil {
		return true
	}
	addr, err := netip.ParseAddr(host)
	return err == nil && host == javaForm(addr)
}

// javaForm returns an address without the abbreviation of zeros.
func javaForm(addr netip.Addr) string {
	if addr.Unmap().Is4() {
		return addr.Unmap().String()
	}
	parts := strings.Split(addr.StringExpanded(), ":")
	for i, part := range parts {
		for len(part) > 1 && part[0] == '0' && part[1] != '%' {
			part = part[1:]
		}
		parts[i] = part
	}
	return strings.Join(parts, ":")
}
