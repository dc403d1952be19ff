package web

import (
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// tcpInfo makes a raw system call, so that it does not wake the runtime's monitor thread.
func tcpInfo(fd uintptr) socketState {
	var info unix.TCPInfo
	size := uint32(unix.SizeofTCPInfo)
	_, _, errno := unix.RawSyscall6(unix.SYS_GETSOCKOPT, fd, unix.IPPROTO_TCP, unix.TCP_INFO, uintptr(unsafe.Pointer(&info)), uintptr(unsafe.Pointer(&size)), 0)
	if errno != 0 {
		return socketState{}
	}
	return socketState{delay: time.Duration(info.Last_data_recv) * time.Millisecond, closed: info.State != unix.BPF_TCP_ESTABLISHED}
}
