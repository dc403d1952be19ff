package upload

import (
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"qianma/services/qianma/internal/cli/term"
)

// listenLog is what a listener prints. It repeats no line within a minute, and prints few in one.
type listenLog struct {
	out io.Writer

	mu       sync.Mutex
	lines    map[string]bool // of this minute
	troubled map[string]bool // by the level that is waited for
	sum      listened
	told     listened
}

// listened is what has come of the messages since the start.
type listened struct {
	messages, refused int
	counts
}

const (
	logEvery = time.Minute
	maxLines = 100
)

func (l *listenLog) say(line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.lines[line] || len(l.lines) > maxLines {
		return
	}
	if l.lines[line] = true; len(l.lines) > maxLines {
		line = "more is not printed in this minute"
	}
	l.print(line)
}

func (l *listenLog) print(line string) {
	fmt.Fprintln(l.out, term.Time(time.Now()), term.Line(line))
}

func (l *listenLog) count(change func(*listened)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change(&l.sum)
}

// trouble says why rows stay in the spool, and when that is over.
func (l *listenLog) trouble(level string, err error) {
	l.mu.Lock()
	was := l.troubled[level]
	l.troubled[level] = err != nil
	l.mu.Unlock()
	t, refused := errors.AsType[*trouble](err)
	switch {
	case refused && t.verdict == refusesCaller:
		l.say(fmt.Sprintf("%v; the rows are safe in the spool; what to do: %s", err, t.Fix))
	case err != nil:
		l.say(fmt.Sprintf("%v; the rows are safe in the spool and are being tried again", err))
	case was:
		l.say("the province takes rows again")
	}
}

// minute prints the sum if it has changed, or rows wait.
func (l *listenLog) minute(waiting bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.lines)
	if l.sum == l.told && !waiting {
		return
	}
	s, state := l.sum, "all at both carriers"
	if l.told = s; waiting {
		state = "rows wait in the spool"
	}
	l.print(fmt.Sprintf("%s, %d with faults; rows: accepted %d, duplicate %d, conflict %d, rejected %d, omitted %d; findings among them %d, only counted %d; %s",
		plural(s.messages, "message"), s.refused, s.Accepted, s.Duplicate, s.Conflict, s.Rejected, s.Omitted, s.Findings, s.Counted, state))
}
