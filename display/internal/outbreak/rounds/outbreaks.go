package rounds

import (
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/disease"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/outbreak/outbreaks"
)

// Outbreaks gives rounds access to the declared outbreaks and to other diseases' measures.
type Outbreaks struct {
	Board *outbreaks.Board
	// KeptHome reports whether another disease than COVID-19 kept a person at home at any time of a span.
	KeptHome func(e *code.Evaluation, from, until int64, liftedAt func(*displaypb.MeasureLifted) int64) bool
}

// hasOutbreak reports whether each of the round's divisions lies in a COVID-19 outbreak that has lasted since
// the round was proposed. A later outbreak does not revive the round, because codes did not show it in between.
func (r *round) hasOutbreak(declared *outbreaks.Reading, now int64) bool {
	for _, d := range r.divisions {
		if !slices.ContainsFunc(declared.Outbreaks, func(o *outbreaks.Outbreak) bool {
			return o.Disease == disease.Covid && o.Covers(d) && o.From <= r.At && (o.InForce(now) || r.Closes+followUpTime <= min(now, o.Until))
		}) {
			return false
		}
	}
	return true
}

var outbreakOver = &displaypb.RoundEnded{Reason: "新冠疫情已结束 (the outbreak of COVID-19 has ended)"}

// markLapsed sets ended on each round whose outbreak is over, and returns all. It modifies the rounds, so they
// must be freshly read and not shared.
func markLapsed(declared *outbreaks.Reading, now int64, all ...*round) []*round {
	for _, r := range all {
		if r != nil && r.ended == nil && !r.hasOutbreak(declared, now) {
			r.ended = outbreakOver
		}
	}
	return all
}
