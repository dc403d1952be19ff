//go:build unix

package atomicfile

import (
	"os"
	"syscall"
)

// keepOwner gives the file to whom the old one belongs, as far as we may give it away:
// root renews keys that a server under another name has to read.
func keepOwner(tmp *os.File, path string) {
	old, err := os.Stat(path)
	if err != nil {
		return // there is none
	}
	if owner, ok := old.Sys().(*syscall.Stat_t); ok {
		_ = tmp.Chown(int(owner.Uid), int(owner.Gid))
	}
}
