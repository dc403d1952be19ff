package main

import (
	"unsafe"

	"golang.org/x/sys/windows"
)

// ownsWindow reports whether the console was opened for this process alone, and so closes with it.
func ownsWindow() bool {
	var ids [2]uint32
	list := windows.NewLazySystemDLL("kernel32.dll").NewProc("GetConsoleProcessList")
	processes, _, _ := list.Call(uintptr(unsafe.Pointer(&ids[0])), uintptr(len(ids)))
	return processes == 1
}
