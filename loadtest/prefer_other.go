//go:build !linux

package loadtest

func raisePriority() (how string, restore func()) { return "as everybody", addSpareProcs() }
