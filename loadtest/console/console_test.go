package console

import (
	"strings"
	"testing"
	"time"
)

func TestEventsScrollAboveTheBlock(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 2*usualWidth)
	for terminal, want := range map[bool]string{
		false: "event\n",
		true:  "one\n" + long[:usualWidth-2] + "…\n" + "\r\x1b[2A\x1b[Jevent\none\n" + long[:usualWidth-2] + "…\n" + "\r\x1b[2A\x1b[J",
	} {
		var out strings.Builder
		s := &Screen{w: &out, terminal: terminal}
		s.Show("one", long)
		s.Say("event")
		s.Show()
		if out.String() != want {
			t.Errorf("terminal %v: %q, want %q", terminal, out.String(), want)
		}
	}
}

func TestValuesAreWrittenAsPeopleSayThem(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]string{
		{Millis(180), "180 ms"}, {Millis(999.7), "1 s"}, {Millis(18596), "18.6 s"}, {Millis(-1), "never"},
		{Percent(100), "100%"}, {Percent(99.9), "99.9%"}, {Percent(99.9999), "99.99%"},
		{Clock(65 * time.Second), "1:05"}, {Bar(.5), "[==========----------]  50%"},
		{Spark([]float64{9, 0, 1, 50, 400}, 100, 4), "·▁▄█"}, {Spark(nil, 0, 2), "  "},
		{Wrap("aa bb cc", "  ", 7), "aa bb\n  cc"},
	} {
		if c[0] != c[1] {
			t.Errorf("%q, want %q", c[0], c[1])
		}
	}
}
