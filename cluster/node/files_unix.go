//go:build unix

package node

import (
	"math"
	"syscall"
)

// filesAllowed is how many files this process may have open; 0 if that is not known.
func filesAllowed() int {
	var l syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l) != nil {
		return 0
	}
	return int(min(l.Cur, math.MaxInt32))
}
