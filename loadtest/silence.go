package loadtest

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"qianma/loadtest/drive"
)

// Silent is the error for a carrier that answered no request for too long.
type Silent struct {
	Carriers []string // that carrier, and any others that had also stopped answering
	Asked    string   // the subject of the unanswered requests: people or tubes
	For      time.Duration
}

// Error names the carriers that did not answer.
func (s *Silent) Error() string {
	return fmt.Sprintf("nobody at %s answered any question about %s for %v; is the province up? `qianma up`",
		strings.Join(s.Carriers, " and "), s.Asked, s.For.Round(time.Second))
}

const (
	// absentMost is how long to wait for a carrier that answers nothing. It is longer than a carrier's restart.
	absentMost = 30 * time.Second
	// absentSay divides the wait: after the first tenth, a message says that the read-back is waiting.
	absentSay = 10
)

// silenceDetector wraps a target during a read-back and detects carriers that answer nothing. Like any
// target, it is used only by the driver's goroutine.
type silenceDetector struct {
	drive.Target
	now    func() time.Duration
	names  []string // of carriers
	most   time.Duration
	say    func(string)
	giveUp func()
	quiet  map[place]quiet
	silent *Silent // why the read-back was abandoned
}

// place is a carrier and a kind of request. Each is tracked separately, because different
// processes answer requests about people and about tubes.
type place struct {
	carrier int
	kind    drive.Kind
}

// quiet is how long a place has not answered.
type quiet struct {
	since time.Duration // time of the first request after the last answer
	said  bool
}

func newSilenceDetector(t drive.Target, names []string, how Reading, giveUp func()) *silenceDetector {
	return &silenceDetector{Target: t, names: names, most: cmp.Or(how.Absent, absentMost), say: how.Say, giveUp: giveUp, quiet: map[place]quiet{}}
}

// Start begins to wait for an answer.
func (e *silenceDetector) Start(op *drive.Op) {
	at := place{op.Carrier, op.Kind}
	if _, asked := e.quiet[at]; !asked {
		e.quiet[at] = quiet{since: e.now()}
	}
	e.Target.Start(op)
}

// Poll records each finished operation and then passes it to done.
func (e *silenceDetector) Poll(wait time.Duration, done func(*drive.Op)) error {
	return e.Target.Poll(wait, func(op *drive.Op) {
		e.recordTry(op)
		done(op)
	})
}

// recordTry records the end of one try. A refusal counts as an answer: the server is up, and may accept a retry.
func (e *silenceDetector) recordTry(op *drive.Op) {
	at := place{op.Carrier, op.Kind}
	if answered(op) {
		delete(e.quiet, at)
		return
	}
	q, isWaiting := e.quiet[at]
	if !isWaiting { // another request was answered after this try began
		return
	}
	waited := e.now() - q.since
	if !q.said && waited > e.most/absentSay {
		q.said = true
		e.quiet[at] = q
		if e.say != nil {
			e.say(fmt.Sprintf("%s does not answer questions about %s: waiting for it, %v at most", e.names[at.carrier], about(at.kind), e.most))
		}
	}
	if waited > e.most && e.silent == nil {
		e.silent = &Silent{Carriers: e.quietWith(at), Asked: about(at.kind), For: waited}
		e.giveUp()
	}
}

// quietWith returns at's carrier and the others that were already reported as not answering this kind of request.
func (e *silenceDetector) quietWith(at place) (names []string) {
	for i, name := range e.names {
		if i == at.carrier || e.quiet[place{i, at.kind}].said {
			names = append(names, name)
		}
	}
	return names
}

// answered reports whether a server answered the try, with any status.
func answered(op *drive.Op) bool {
	return op.Outcome == drive.OK || op.Outcome == drive.Refused || op.Outcome == drive.Rejected || op.Call.Status > 0
}

func about(k drive.Kind) string {
	if k == drive.Tube {
		return "tubes"
	}
	return "people"
}
