package report_test

import (
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/minutes"
	"qianma/internal/domain/synthetic"
)

// TestCodesShownAreKept: each code counts once, from the cache or not, in the step of its minute,
// and another process with the same folder still tells of it. Synthetic codes do not count.
func TestCodesShownAreKept(t *testing.T) {
	log := minutes.Open(t.TempDir())
	defer log.Close()
	withLog := func(c *api.Config) { c.Shown = log }
	h := NewDisplay(t, 1, withLog)
	p, _ := h.Resident()
	from := h.Clock.Now()
	for _, n := range []int{3, 2, 0, 0, 4} {
		for range n {
			h.Show(p, "")
		}
		h.Show(synthetic.Person(1), "")
		load := httptest.NewRequest("GET", "/v1/code?person="+p.String(), nil)
		load.Header.Set("User-Agent", "Mozilla/5.0 "+synthetic.UserAgent)
		answer := httptest.NewRecorder()
		if h.Server.ServeHTTP(answer, load); answer.Code != 200 {
			t.Fatal(answer.Body)
		}
		h.Clock.Advance(time.Minute)
		h.MustPass("shown")
	}
	restarted := NewDisplay(t, 1, withLog)
	for step, want := range map[string][]int{"1m": {3, 2, 0, 0, 4}, "2m": {5, 0, 4}, "24h": {9}} {
		var answer struct{ Rows []struct{ Count int } }
		query := "?step=" + step + "&from=" + from.UTC().Format(time.RFC3339) + "&until=" + h.Clock.Now().UTC().Format(time.RFC3339)
		restarted.Read(restarted.Get("/v1/figures/shown"+query), &answer)
		var got []int
		for _, row := range answer.Rows {
			got = append(got, row.Count)
		}
		if !slices.Equal(got, want) {
			t.Errorf("in steps of %s: %v, want %v", step, got, want)
		}
	}
}
