//go:build !windows

package main

// ownsWindow is false: a terminal outlives the program.
func ownsWindow() bool { return false }
