package demo

import (
	"slices"
	"testing"
	"time"
)

func TestStateOfRelease03IsRead(t *testing.T) {
	s, err := openState("testdata", time.Now())
	if err != nil || !s.End.Equal(time.Date(2026, 12, 1, 8, 0, 0, 0, time.UTC)) || !slices.Equal(s.Done, []string{"tests"}) {
		t.Errorf("%+v, %v", s, err)
	}
}
