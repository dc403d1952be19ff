package restrictions

import (
	"slices"

	"qianma/cluster/access"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/event"
	"qianma/display/rules"
)

// Once officers have imposed a restriction for an event, a rule service cannot add rows about that event.
// So the officers' later editions, releases and appeals need not search for rows that they never saw.

// officersRows returns the rows that officers imposed for the event that a rule service reports in f.
func officersRows(now int64, f *displaypb.Restricted, undated bool, states ...*rules.State) (rows []rules.Held) {
	for _, s := range states {
		for i, h := range slices.Concat(s.Held, s.Waiting) {
			counts := i < len(s.Held) || h.ReleasedAt != 0 // a release outlasts the withdrawal of its row's list
			if counts && event.ReportsImposed(f, &h.Fact) && belongsToEvent(f, undated, &h, now) {
				rows = append(rows, h)
			}
		}
	}
	return rows
}

// belongsToEvent reports whether the times of a rule service's row f place it in the event of the officers'
// row h. undated says that f's request gave no start.
func belongsToEvent(f *displaypb.Restricted, undated bool, h *rules.Held, now int64) bool {
	imposed := &h.Fact
	switch {
	case f.From == imposed.From, f.From <= h.ReleasedAt, undated && isBlockedByRelease(f, h):
		return true
	case imposed.From > now+core.RuleSlack:
		return false
	case undated:
		return now < max(imposed.Until, imposed.From+term(f))
	}
	return f.From <= event.Start(imposed)
}

// isBlockedByRelease reports whether h's release also blocks f, a rule service's row about the same matter. It does
// unless f has a reference and h had none.
func isBlockedByRelease(f *displaypb.Restricted, h *rules.Held) bool {
	return h.ReleasedAt != 0 && (f.Reference == "" || h.Fact.Reference != "")
}

// coversReport reports whether the officers' row covers the document, level, scope and term of a rule
// service's row f. If f states no start, its term counts from the officers' start or contact day.
func coversReport(byOfficers *displaypb.Restricted, in *Input, f *displaypb.Restricted) bool {
	if f.Person != byOfficers.Person || f.Level > byOfficers.Level {
		return false
	}
	widerScope := f.Scope != "national" && access.Above(byOfficers.Scope, f.Scope)
	if !widerScope && !sameScope(f, byOfficers) {
		return false
	}
	if f.Until <= byOfficers.Until {
		return true
	}
	return in.From.IsZero() && lastsAsLong(byOfficers, f)
}

// outcomeUnderOfficers returns the outcome of a rule service's row about an event that officers have imposed: a
// duplicate if one of their rows covers it, and otherwise a refusal. Nothing new is stored.
func outcomeUnderOfficers(req *office.Request, in *Input, f *displaypb.Restricted, byOfficers []rules.Held) office.Row {
	released := slices.ContainsFunc(byOfficers, func(h rules.Held) bool { return h.ReleasedAt != 0 })
	for _, h := range byOfficers {
		if coversReport(&h.Fact, in, f) && (!released || core.InForce(&h, req.At)) {
			return checkRuleService(req, in, duplicateOf(req.Snapshot, f, &h))
		}
	}
	if released {
		return office.Refused(errReleased)
	}
	return office.Refused(rest.Explain(rest.CodeEventDecided))
}
