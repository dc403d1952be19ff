package figures

import (
	"context"
	"time"

	"qianma/cluster/problem"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/visitortask"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/task/tasks"
	"qianma/display/minutes"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Config holds the dependencies of a Handler.
type Config struct {
	Visitors visitortask.Source // supplies tasks about other provinces' results and restrictions
	Codes    *code.Handler
	Tasks    *tasks.Handler
	Roster   *roster.Roster
	// CovidCovers reports whether an outbreak of COVID-19 covers the person of a state.
	CovidCovers func(identity.Person, *rules.State) bool
	Minutes     *minutes.Log // nil: no figures are kept by the minute
	// AskCounts calls TellCounts on the display that counts for this carrier. ok is false if that is this
	// process, or it does not answer. If AskCounts is nil, this process always counts.
	AskCounts func(context.Context) (answer []byte, ok bool)
	// HurryLeader calls HurryCount on the same display. It may be nil.
	HurryLeader func(context.Context)
	// UnusualReaders may be nil.
	UnusualReaders UnusualReaders
}

// sources holds the dependencies that the handler and its background scans share.
type sources struct {
	*office.Office
	Config

	// Enforced is true if access is enforced. It is set before the first request.
	Enforced bool
}

// gauge returns a count as a metric's value, rounded down if access is enforced.
func (s *sources) gauge(n int) float64 {
	if s.Enforced {
		n = rounded(n)
	}
	return float64(n)
}

// pagePeople is how many people a scanning request covers. The client continues with the returned cursor.
const pagePeople = 20_000

var errUnknown = problem.New(problem.Unavailable, "this process has just begun, and has not yet seen who is restricted", "ask again in a minute, or ask another display").After(10 * time.Second)

// minPublishedCount is the smallest count that is published. A smaller count could identify a person.
const minPublishedCount = 10
