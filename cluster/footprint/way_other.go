//go:build !linux

package footprint

// GiveWay does nothing: how processes share a processor is the system's.
func GiveWay(_, _ int) {}

// GiveWayForNow does nothing, like GiveWay.
func GiveWayForNow(_, _ int) {}
