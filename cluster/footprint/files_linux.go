package footprint

import "golang.org/x/sys/unix"

// RoomForFiles grows the table of file descriptors to n at once. The kernel doubles it on
// demand, and each time every thread that opens a file waits for 10 ms or more: just when a
// crowd connects.
func RoomForFiles(n int) {
	if fd, err := unix.FcntlInt(uintptr(unix.Stderr), unix.F_DUPFD_CLOEXEC, n-1); err == nil {
		_ = unix.Close(fd)
	}
}
