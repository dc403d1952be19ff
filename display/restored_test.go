package display

import (
	"maps"
	"testing"
)

func TestTheFloorOfRelease03IsRead(t *testing.T) {
	got, err := loadFloor("testdata")
	want := floor{
		{Carrier: "mobile", Subsystem: "display", Shard: 1, Incarnation: 0x18c2f0a1b2c3d4e5}: 7,
		{Carrier: "unicom", Subsystem: "nucleic", Incarnation: 0x1f}:                         300,
	}
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("%v, %v", got, err)
	}
}
