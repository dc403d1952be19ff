package upload

import (
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/term"
)

// listenLog is the listener's rate-limited log. Within a minute it drops repeated lines, and lines beyond
// maxLines.
type listenLog struct {
	out io.Writer

	mu      sync.Mutex
	lines   map[string]bool // the lines printed in this minute
	failing map[string]bool // whether the last attempt failed, by acknowledgement level
	sum     listenStats
	printed listenStats // sum as it was last printed
}

// listenStats counts messages and rows since the listener started.
type listenStats struct {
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
	l.lines[line] = true
	if len(l.lines) > maxLines {
		line = locale.Text("more is not printed in this minute")
	}
	l.print(line)
}

func (l *listenLog) print(line string) {
	fmt.Fprintln(l.out, term.Time(time.Now()), term.Line(line))
}

func (l *listenLog) count(change func(*listenStats)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change(&l.sum)
}

// reportAttempt logs a failed attempt to send, and the first success after a failure.
func (l *listenLog) reportAttempt(level string, err error) {
	l.mu.Lock()
	wasFailing := l.failing[level]
	l.failing[level] = err != nil
	l.mu.Unlock()
	sendErr, isSendError := errors.AsType[*sendError](err)
	switch {
	case isSendError && sendErr.kind == failureBadCaller:
		l.say(locale.Sprintf("%v; the rows are safe in the spool; what to do: %s", locale.Fault(sendErr.Code, err.Error()), sendErr.Fix))
	case err != nil:
		l.say(locale.Sprintf("%v; the rows are safe in the spool and are being tried again", err))
	case wasFailing:
		l.say(locale.Text("the province takes rows again"))
	}
}

// printSummary resets the rate limit. It prints the totals if they have changed, or if rows are waiting.
func (l *listenLog) printSummary(waiting bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.lines)
	if l.sum == l.printed && !waiting {
		return
	}
	s, state := l.sum, "all at both carriers"
	l.printed = s
	if waiting {
		state = "rows wait in the spool"
	}
	l.print(locale.Sprintf("%s, %d with faults; rows: accepted %d, duplicate %d, conflict %d, rejected %d, omitted %d; findings among them %d, only counted %d; %s",
		plural(s.messages, "message"), s.refused, s.Accepted, s.Duplicate, s.Conflict, s.Rejected, s.Omitted, s.Findings, s.Counted, locale.Text(state)))
}
