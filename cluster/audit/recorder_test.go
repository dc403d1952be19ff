package audit

import (
	"log/slog"
	"strconv"
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
)

func TestALargeDecisionIsInTheLogWithoutTimePassing(t *testing.T) {
	l, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	r := Record(l, clocktest.NewManual(time.Unix(1646136000, 0)), slog.New(slog.DiscardHandler))
	defer r.Close()
	const people = 2*waiting + 1
	for i := range people {
		r.Keep(Entry{By: "li", Did: "approved", Person: strconv.Itoa(i)})
	}
	r.Flush()
	if m, err := l.Mark("display"); err != nil || m.Size != people {
		t.Errorf("the log has %d entries, want %d: %v", m.Size, people, err)
	}
}
