//go:build !linux

package web

func tcpInfo(uintptr) socketState { return socketState{} }
