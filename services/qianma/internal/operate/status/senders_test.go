package status

import (
	"slices"
	"testing"
	"time"
)

func TestRejectionsAddUpOverProcessesAndCodes(t *testing.T) {
	early, late := time.Unix(1000, 0), time.Unix(2000, 0)
	got := mostRejected([]sendersAnswer{
		{Rejected: []rejections{{"lab-a", "results", "outcome", 4, early}, {"lab-a", "results", "time", 5, late}, {"lab-b", "results", "time", 10, early}}},
		{},
		{Rejected: []rejections{{"lab-a", "results", "outcome", 4, early}, {"gy-001", "registrations", "id", 1, late}}},
	}, 2)
	if want := []rejections{{"lab-a", "results", "outcome", 13, late}, {"lab-b", "results", "time", 10, early}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
