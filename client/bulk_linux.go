package client

import (
	"net"
	"syscall"
)

// setLowWater lets a reader sleep until a socket has up to n bytes, or has ended. A failure only costs time.
func setLowWater(socket net.Conn, n int) {
	tcp, ok := socket.(*net.TCPConn)
	if !ok {
		return
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return
	}
	_ = raw.Control(func(fd uintptr) {
		// Old kernels also wait for more than the window admits. The buffer includes the overhead of packets.
		const safeShare = 8
		buffer, _ := syscall.GetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF)
		_ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVLOWAT, max(min(n, buffer/safeShare), 1))
	})
}
