package launch

import (
	"fmt"
	"math/rand/v2"
	"net"
)

// The ports of nodes are below those that systems assign themselves. Otherwise any socket could get one of them
// in the seconds before its node has started.
const firstPort, lastPort = 20000, 32767

// addPorts finds free ports. It closes them only at the end, so that no port is
// chosen twice.
func (c *Cluster) addPorts() error {
	var held []net.Listener
	defer func() {
		for _, l := range held {
			_ = l.Close()
		}
	}()
	for _, n := range c.Nodes {
		for _, name := range c.listenerNames(n) {
			l, err := listenOnFixedPort()
			if err != nil {
				return err
			}
			held = append(held, l)
			n.Listeners[name] = l.Addr().String()
		}
		n.Addr = n.Listeners[c.listenerNames(n)[0]]
	}
	return nil
}

// listenOnFixedPort listens on a random port from firstPort to lastPort.
func listenOnFixedPort() (l net.Listener, err error) {
	const attempts = 100
	for range attempts {
		if l, err = net.Listen("tcp", fmt.Sprint("127.0.0.1:", firstPort+rand.IntN(lastPort-firstPort+1))); err == nil {
			break
		}
	}
	return l, err
}
