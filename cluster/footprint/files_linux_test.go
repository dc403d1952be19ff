package footprint

import (
	"os"
	"regexp"
	"strconv"
	"testing"
)

func TestRoomForFilesGrowsTheTable(t *testing.T) {
	RoomForFiles(1000)
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Skip(err)
	}
	found := regexp.MustCompile(`FDSize:\s*(\d+)`).FindSubmatch(status)
	if found == nil {
		t.Skip("this kernel does not say")
	}
	if size, _ := strconv.Atoi(string(found[1])); size < 1000 {
		t.Errorf("room for %d", size)
	}
}
