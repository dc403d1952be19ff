package figures

import (
	"context"
	"time"

	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/visitortask"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/task/tasks"
	"qianma/display/minutes"
	"qianma/display/rules"
)

// Config is what figures need beside the office.
type Config struct {
	Visitors visitortask.Source // has the tasks of what other provinces have found
	Codes    *code.Handler
	Tasks    *tasks.Handler
	Roster   *roster.Roster
	// CovidCovers reports whether an outbreak of COVID-19 covers the person of a state.
	CovidCovers func(identity.Person, *rules.State) bool
	Minutes     *minutes.Log // nil: no figures are kept by the minute
	// AskCounts calls TellCounts of the process that counts for this carrier; ok is false where
	// that is this one, or none answers. Nil: this one counts.
	AskCounts func(context.Context) (answer []byte, ok bool)
}

// sources are what figures are made from.
type sources struct {
	*office.Office
	Config

	// Enforced says that access is. It is set before the first request.
	Enforced bool
}

// gauge is a count as metrics tell it.
func (s *sources) gauge(n int) float64 {
	if s.Enforced {
		n = rounded(n)
	}
	return float64(n)
}

// pagePeople is how many people one request about everybody looks at. Whoever asks goes on
// after them.
const pagePeople = 20_000

var errUnknown = problem.New(problem.Unavailable, "this process has just begun, and has not yet seen who is restricted", "ask again in a minute, or ask another display").After(10 * time.Second)

// leastShown is the smallest count that metrics tell: a smaller one may tell of a person.
const leastShown = 10
