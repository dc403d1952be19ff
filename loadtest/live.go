package loadtest

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"qianma/loadtest/console"
	"qianma/loadtest/drive"
)

// live shows a run's progress: a block that is redrawn on a terminal, or an occasional line on other outputs.
type live struct{ screen *console.Screen }

func newLive(w io.Writer, quiet bool) *live {
	if quiet {
		w = io.Discard
	}
	return &live{console.New(w)}
}

// logEverySeconds is the number of seconds between progress lines when the output is not a terminal.
const logEverySeconds = 10

func (l *live) show(v View) {
	switch {
	case l.screen.Live():
		block := lines(v)
		if v.Length > 0 {
			block[0] = console.Bar(float64(v.Second)/v.Length.Seconds()) + "  " + block[0]
		}
		l.screen.Show(block...)
	case v.Second%logEverySeconds == 0:
		l.screen.Say(strings.Join(lines(v), "; "))
	}
}

func (l *live) say(text string) {
	l.done()
	l.screen.Say(text)
}

// reading returns a function that draws the progress of a read-back, or nil if the output is not a terminal.
func (l *live) reading() func(share float64) {
	if !l.screen.Live() {
		return nil
	}
	return func(share float64) { l.screen.Show(console.Bar(share) + "  read back") }
}

func (l *live) done() { l.screen.Show() }

// lines says what happened in the last second.
func lines(v View) []string {
	out := []string{fmt.Sprintf("%s  open %d  late %d", (time.Duration(v.Second) * time.Second).String(), v.Open, v.Late)}
	for _, s := range v.Streams {
		if len(s.Series) == 0 {
			continue
		}
		now := s.Series[len(s.Series)-1]
		text := fmt.Sprintf("%-13s asked %6.0f/s  done %6.0f/s  p50 %.1f ms  p99 %.1f ms", s.Name, now.Asked, now.Done, now.P50, now.P99)
		if u := s.Units; u.Failed+u.Unknown+u.Dropped > 0 {
			text += fmt.Sprintf("  failed %d unknown %d dropped %d", u.Failed, u.Unknown, u.Dropped)
		}
		if n := retriesOf(s); n > 0 {
			text += fmt.Sprintf("  tried again %d", n)
		}
		if codes := codesOf(s); codes != "" {
			text += "  " + codes
		}
		out = append(out, text)
		if at := servedAt(s, v.Carriers); at != "" {
			out = append(out, fmt.Sprintf("%-13s %s", "", at))
		}
	}
	if v.Visible.Count > 0 {
		out = append(out, fmt.Sprintf("visible       p50 %.0f ms  p99 %.0f ms", v.Visible.P50, v.Visible.P99))
	}
	return append(out, system(v)...)
}

// servedAt says how a stream's last second was shared among the carriers.
func servedAt(s *drive.Stream, carriers []string) string {
	var parts []string
	for i, c := range s.ByCarrier {
		parts = append(parts, fmt.Sprintf("%s %.0f/s", carriers[i], c.Answered[len(c.Answered)-1]))
	}
	return strings.Join(parts, "  ")
}

func retriesOf(s *drive.Stream) int64 {
	var n int64
	for _, t := range s.Kinds {
		n += t.Retries
	}
	return n
}

func codesOf(s *drive.Stream) string {
	all := map[string]int64{}
	for _, t := range s.Kinds {
		for code, n := range t.Codes {
			all[code] += n
		}
	}
	var out []string
	for _, code := range slices.Sorted(maps.Keys(all)) {
		out = append(out, fmt.Sprintf("%s %d", code, all[code]))
	}
	return strings.Join(out, ", ")
}

func system(v View) []string {
	var out []string
	if m := v.Moment; len(m.CPU) > 0 {
		text := "cores        "
		for _, role := range slices.Sorted(maps.Keys(m.CPU)) {
			text += fmt.Sprintf(" %s %.2f", role, m.CPU[role])
		}
		out = append(out, text)
	}
	if m := v.Moment; len(m.Lag) > 0 || m.Breakers > 0 {
		text := "behind       "
		for _, carrier := range slices.Sorted(maps.Keys(m.Lag)) {
			text += fmt.Sprintf(" %s by %d facts", carrier, m.Lag[carrier])
		}
		if m.Breakers > 0 {
			text += fmt.Sprintf("  breakers not closed: %d", m.Breakers)
		}
		out = append(out, text)
	}
	return out
}
