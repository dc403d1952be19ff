//go:build !linux

package footprint

// RoomForFiles does nothing here.
func RoomForFiles(int) {}
