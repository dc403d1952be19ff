package logs

import (
	"encoding/json"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"
)

type entry struct {
	at      time.Time
	level   slog.Level
	process string
	text    string
}

// cursor marks how far a log has been read. A log's tail has no offset, so the cursor searches it for the last bytes
// that were read.
type cursor struct {
	seen string
	at   time.Time // the time of the last entry
}

const seenBytes = 4 << 10

// advance parses the complete lines of a tail that follow the cursor.
func (c *cursor) advance(process, tail string) (entries []entry) {
	tail = tail[:strings.LastIndexByte(tail, '\n')+1]
	fresh := tail
	if i := strings.LastIndex(tail, c.seen); i >= 0 && c.seen != "" {
		fresh = tail[i+len(c.seen):]
	}
	c.seen = tail[max(0, len(tail)-seenBytes):]
	for line := range strings.Lines(fresh) {
		e := parse(strings.TrimRight(line, "\n"), c.at)
		e.process, c.at = process, e.at
		entries = append(entries, e)
	}
	// Leading lines without a time get the time of the next entry.
	next := time.Now()
	for i := range slices.Backward(entries) {
		if entries[i].at.IsZero() {
			entries[i].at = next
		}
		next = entries[i].at
	}
	return entries
}

// parse parses a JSON log line. Any other line, such as a panic's, becomes an error entry with the previous line's
// time.
func parse(line string, previous time.Time) entry {
	var head struct {
		Time  time.Time
		Level slog.Level
		Msg   string
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal([]byte(line), &head) != nil || json.Unmarshal([]byte(line), &fields) != nil {
		return entry{at: previous, level: slog.LevelError, text: line}
	}
	words := []string{head.Msg}
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if !slices.Contains([]string{"time", "level", "msg", "process"}, key) {
			words = append(words, key+"="+string(fields[key]))
		}
	}
	return entry{at: head.Time, level: head.Level, text: strings.Join(words, " ")}
}
