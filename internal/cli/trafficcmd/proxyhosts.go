package trafficcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/proxy"
)

// hosts gives each broker an address of this machine, at which the proxy listens with the port
// of the broker. Clients that resolve the names of the brokers to these addresses need no other
// changes.
type hosts struct {
	resolve map[string]string     // addresses of brokers from the user
	local   map[string]netip.Addr // by host
	shared  netip.Addr            // if it is valid, all brokers have this address
}

// firstHost is the address for the first broker. Systems use some lower addresses of the network.
var firstHost = netip.AddrFrom4([4]byte{127, 0, 92, 1})

func newHosts(f *proxyFlags) (*hosts, error) {
	h := &hosts{resolve: map[string]string{}, local: map[string]netip.Addr{}}
	if f.byName {
		listen, err := netip.ParseAddrPort(f.listen)
		if err != nil || listen.Addr().IsUnspecified() {
			return nil, fmt.Errorf("--route-by-sni: expected --listen with an IP address that clients can reach, found %q", f.listen)
		}
		h.shared = listen.Addr()
	}
	for _, text := range f.resolve {
		host, ip, _ := strings.Cut(text, "=")
		if _, err := netip.ParseAddr(ip); err != nil || host == "" {
			return nil, fmt.Errorf("--resolve %q is not HOST=IP", text)
		}
		h.resolve[host] = ip
	}
	return h, nil
}

// open listens for the clients of all brokers, and prints the lines for /etc/hosts.
func (h *hosts) open(ctx context.Context, s *proxySource, p *proxy.Proxy, brokers []string, cfg client.Config) error {
	brokers, err := h.discover(ctx, s, brokers, cfg)
	if err != nil {
		return err
	}
	var lines []string
	for _, broker := range brokers {
		host, port, err := net.SplitHostPort(broker)
		if err != nil {
			return err
		}
		if _, err := netip.ParseAddr(host); err == nil {
			return fmt.Errorf("--keep-addresses: the brokers have the address %s instead of a name, which clients do not look up", host)
		}
		ip, err := h.lookup(ctx, host)
		if err != nil {
			return err
		}
		local, known := h.local[host]
		if !known {
			local = firstHost
			for range h.local {
				local = local.Next()
			}
			local = cmp.Or(h.shared, local)
			h.local[host] = local
			lines = append(lines, local.String()+" "+host)
		}
		if _, err := p.OpenAt(net.JoinHostPort(local.String(), port), broker, net.JoinHostPort(ip, port)); err != nil {
			return err
		}
	}
	s.app.Note("clients must have these lines in /etc/hosts; remove them afterwards")
	for _, line := range lines {
		s.app.Tell(line)
	}
	return nil
}

// discover returns the given brokers whose names resolve, and the others that the first one
// which works reports.
func (h *hosts) discover(ctx context.Context, s *proxySource, given []string, cfg client.Config) (all []string, err error) {
	var others []string
	for i, broker := range given {
		host, port, _ := net.SplitHostPort(broker) // was parsed before
		ip, err := h.lookup(ctx, host)
		if errors.As(err, new(*net.DNSError)) && (len(all) > 0 || i < len(given)-1) {
			s.app.Note("%v; using the other addresses", err)
			continue
		}
		if err != nil {
			return nil, err
		}
		named := cfg
		if cfg.TLS != nil && cfg.TLS.ServerName == "" {
			named.TLS = cfg.TLS.Clone()
			named.TLS.ServerName = host
		}
		if all = append(all, broker); others == nil {
			others = s.discover(ctx, net.JoinHostPort(ip, port), named)
		}
	}
	return append(all, others...), nil
}

// lookup returns the address of a broker.
func (h *hosts) lookup(ctx context.Context, host string) (string, error) {
	if ip, ok := h.resolve[host]; ok {
		return ip, nil
	}
	all, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return "", err
	}
	ip := all[0].Unmap()
	if prefix, _ := firstHost.Prefix(24); prefix.Contains(ip) || ip == h.shared {
		return "", fmt.Errorf("%s leads to the proxy itself, because of /etc/hosts: use --resolve %s=IP with the address of the broker", host, host)
	}
	return ip.String(), nil
}
