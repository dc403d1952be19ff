package equal

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"qianma/cluster/checksum"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/services/qianma/internal/cli/term"
)

// stores answers for processes of one shard, which hold the same unless it changes them.
type stores func(*snapshot) error

func (change stores) Call(_ context.Context, process, method string, _ []byte) ([]byte, error) {
	s := snapshot{process: process}
	s.Facts, s.Rows = map[string]checksum.Sum{"o": {Count: 2, Hash: 1}}, map[string]checksum.Sum{"'h'": {Count: 3, Hash: 1}}
	if process != "b" {
		s.Newer = map[string]checksum.Sum{}
	}
	if err := change(&s); err != nil {
		return nil, err
	}
	if method == checksum.MethodPin {
		return json.Marshal(checksum.Pinned{Shards: []checksum.Basis{s.Basis}})
	}
	return json.Marshal([]checksum.Sums{s.Sums})
}

var three = map[string][]string{"nucleic": {"a", "b", "c"}}

func TestDeepVerdicts(t *testing.T) {
	for _, c := range []struct {
		first func(*snapshot)
		want  Verdict
		says  string
	}{
		{func(s *snapshot) { s.Facts["empty"] = checksum.Sum{} }, Same, "2 stored facts and 3 rows"},
		{func(s *snapshot) { s.Rows["'h'"] = checksum.Sum{Count: 3} }, Differs, "a        nucleic/0  has 3 rows in table 'h'"},
		{func(s *snapshot) { s.Newer["'x'"] = checksum.Sum{Count: 1} }, Differs, "rows in table 'x'"},
		{func(s *snapshot) { s.Facts = nil }, Differs, "a        nucleic/0  has 0 facts of o"},
		{func(s *snapshot) { s.Sweeping, s.Damage = true, []string{"broken"} }, Differs, "broken"},
		{func(s *snapshot) { s.Rows, s.Marks.Hash = nil, 1 }, NotComparable, "was not level with b"},
		{func(s *snapshot) { s.Rows, s.Sweeping = nil, true }, NotComparable, "is sweeping"},
		{func(s *snapshot) { s.Rows, s.Aside = nil, 1 }, NotComparable, "aside"},
		{func(s *snapshot) { s.Rows, s.Due.Count = nil, 1 }, NotComparable, "next day's sweep"},
		{func(s *snapshot) { s.Rows, s.Uneven = nil, retention.Horizons{retention.Tests: retention.Day} }, NotComparable, "before 1970-01-02"},
		{func(s *snapshot) { s.Rows, s.Uneven = nil, retention.Horizons{retention.Brief: retention.Day} }, NotComparable, "before 1970-01-02"},
		{func(s *snapshot) { s.Rows, s.Uneven = nil, retention.Horizons{retention.Measures: 1} }, Differs, "has 0 rows"},
		{func(s *snapshot) { s.Uneven = retention.Horizons{retention.Tests: 1} }, Same, "equal in depth"},
	} {
		got := deep(t.Context(), stores(func(s *snapshot) error {
			if s.process == "a" {
				c.first(s)
			}
			return nil
		}), three, time.Time{})
		var text strings.Builder
		if got.print(term.New(&text, &text)); got.Verdict != c.want || !strings.Contains(text.String(), c.says) || len(got.Differences)+len(got.Uncompared) > 1 {
			t.Errorf("want %s with %q, got %s:\n%s", c.want, c.says, got.Verdict, &text)
		}
	}
}

func TestDeepWaitsUntilAllAreLevel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		returning := stores(func(s *snapshot) error {
			switch minute := time.Since(start) / time.Minute; {
			case s.process != "b":
			case minute == 0:
				return problem.New(problem.Unavailable, "away", "wait")
			case minute == 1:
				s.Marks.Hash = 1
			case minute == 2:
				s.Sweeping = true
			}
			return nil
		})
		if got := deep(t.Context(), returning, three, start); got.Verdict != NotComparable {
			t.Errorf("with a holder away: %+v", got)
		}
		if got := deep(t.Context(), returning, three, start.Add(time.Hour)); got.Verdict != Same {
			t.Errorf("after waiting: %+v", got)
		}
	})
}
