//go:build !unix

package plain

import "syscall"

// supported is false because this platform cannot detect that a client has gone, so net/http
// serves.
const supported = false

func peerClosed(syscall.RawConn) bool { return false }
