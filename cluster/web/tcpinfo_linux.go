package web

import (
	"time"

	"golang.org/x/sys/unix"
)

func tcpInfo(fd uintptr) socketState {
	info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
	if err != nil {
		return socketState{}
	}
	return socketState{delay: time.Duration(info.Last_data_recv) * time.Millisecond, closed: info.State != unix.BPF_TCP_ESTABLISHED}
}
