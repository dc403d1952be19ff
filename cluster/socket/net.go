//go:build !linux || 386 || race

package socket

import "net"

func direct(c *net.TCPConn) net.Conn { return c }
