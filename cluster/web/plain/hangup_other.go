//go:build !linux

package plain

import "syscall"

// hungUp cannot look behind unread bytes here. The request then runs to its end.
func hungUp(socket syscall.RawConn) bool { return peerClosed(socket) }
