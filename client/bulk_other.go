//go:build !linux

package client

import "net"

// setLowWater does nothing, because the option has other effects on other systems.
func setLowWater(net.Conn, int) {}
