package trace

import (
	"fmt"
	"slices"
	"strings"

	"qianma/services/qianma/internal/cli/term"
)

// Trace is the output of `qianma trace -o json`.
type Trace struct {
	Person string `json:"person,omitempty"`
	Tube   string `json:"tube,omitempty"`
	Passed []Step `json:"passed"`
	Stop   *Step  `json:"stop"` // null: the result has reached the code at every carrier
}

// Step is one stage between a swab and the code. Only the step at which the trace stopped has Code, Who and Fix.
type Step struct {
	Stage  string `json:"stage"`
	Detail string `json:"detail"`
	Code   string `json:"code,omitempty"`
	Who    string `json:"who,omitempty"`
	Fix    string `json:"fix,omitempty"`
}

// tracer has a method for each stage. Its fields hold what the earlier stages found.
type tracer struct {
	*evidence
	swab    *member
	lab     string
	outcome string
}

func (e *evidence) trace() Trace {
	t, out := &tracer{evidence: e}, Trace{Person: e.person, Tube: e.barcode, Passed: []Step{}}
	for _, stage := range []struct {
		name  string
		check func() Step
	}{
		{"registration", t.registered}, {"transport", t.received}, {"lab", t.reported},
		{"replication", t.replicated}, {"middle_store", t.applied}, {"code", t.shown},
	} {
		step := stage.check()
		step.Stage = stage.name
		if len(out.Passed) == 0 && len(e.namesakes) > 0 {
			step.Detail += "; other tubes with this number: " + strings.Join(e.namesakes, ", ")
		}
		if step.Code != "" {
			out.Stop = &step
			break
		}
		out.Passed = append(out.Passed, step)
	}
	return out
}

func forOperators(code, detail string) Step {
	return Step{Code: code, Detail: detail, Who: "the province's operators", Fix: "run qianma status; docs/incidents/missing-result.md has the steps"}
}

// unlessUnreachable returns s, which blames a site or a lab, only if every carrier responded. Otherwise an unreachable
// carrier may hold the missing upload, and the step blames the operators instead.
func (t *tracer) unlessUnreachable(s Step) Step {
	for _, c := range t.carriers {
		answered := c.tube != nil
		if t.barcode == "" {
			answered = c.record != nil && c.record.Whole
		}
		if !answered {
			return forOperators("unreachable", s.Detail+", but "+c.name+" gave no answer and may hold more")
		}
	}
	return s
}

func (t *tracer) registered() Step {
	var voided bool
	t.swab, voided = t.registration()
	missing := Step{Code: "not_registered", Who: "the testing site", Fix: "look for the row among its unsent and rejected rows, and check the document number and the barcode"}
	switch {
	case t.swab != nil && t.swab.Disease != "":
		return Step{Code: "other_disease", Detail: "the swab is for " + t.swab.Disease + ", which is not traced", Who: "the office", Fix: "look at the person's record on the office page"}
	case t.swab != nil:
		return Step{Detail: fmt.Sprintf("tube %s, sampled %s at site %s", t.barcode, term.Minute(t.swab.SampledAt), t.swab.Site)}
	case voided:
		return Step{Code: "voided", Detail: "the registration in tube " + t.barcode + " was voided", Who: missing.Who, Fix: "check its correction; register the swab again if that was a mistake"}
	case t.barcode == "":
		missing.Detail = "the middle stores have no swab of this person"
		missing.Fix = "find the barcode and trace it with --tube, or " + missing.Fix
	case t.person == "":
		missing.Detail = "nobody is registered in tube " + t.barcode
	default:
		missing.Detail = "this person is not registered in tube " + t.barcode
	}
	return t.unlessUnreachable(missing)
}

func (t *tracer) received() Step {
	detail := "no lab has recorded the tube's arrival or a result"
	for _, tube := range t.tubes() {
		_, events := tube.resultFor(t.person)
		for _, reception := range tube.Receptions {
			if ofEarlierUse := len(tube.Uses) > 0 && reception.ReceivedAt.Before(t.swab.SampledAt); !ofEarlierUse {
				events = append(slices.Clip(events), reception)
			}
		}
		if len(events) > 0 {
			t.lab = events[0].Lab
			return Step{Detail: "received by lab " + t.lab}
		}
		if n := len(tube.Boxes); n > 0 {
			detail = "packed in box " + tube.Boxes[n-1].Box + ", whose arrival no lab has recorded"
		}
	}
	return t.unlessUnreachable(Step{Code: "not_received", Detail: detail, Who: "site " + t.swab.Site,
		Fix: "ask the courier and the lab; the lab may still be testing the tube, or have reported it under a mistyped barcode"})
}

func (t *tracer) reported() Step {
	for _, c := range t.carriers {
		if swab := c.record.swab(t.barcode); swab != nil && swab.Test.Outcome == "conflict" {
			return Step{Code: "conflict", Detail: "the tube has contradictory results", Who: "lab " + t.lab, Fix: "send a correction, or withdraw the wrong result"}
		}
	}
	for _, tube := range t.tubes() {
		outcome, reports := tube.resultFor(t.person)
		if outcome != pending && len(reports) > 0 {
			t.outcome = outcome
			last := slices.MaxFunc(reports, func(a, b labEvent) int { return a.ReportedAt.Compare(b.ReportedAt) })
			return Step{Detail: outcome + ", reported " + term.Minute(last.ReportedAt)}
		}
	}
	return t.unlessUnreachable(Step{Code: "no_result", Detail: "no result has been reported, or it was withdrawn", Who: "lab " + t.lab,
		Fix: "upload the result; if it was sent, look among the unsent and rejected rows, and check the barcode"})
}

func (t *tracer) replicated() Step {
	for _, c := range t.carriers {
		if c.tube == nil {
			return forOperators("unreachable", "nucleic at "+c.name+" gave no answer")
		}
		registered := slices.ContainsFunc(c.tube.Members, func(m member) bool { return m.Live && m.Person == t.person })
		if outcome, _ := c.tube.resultFor(t.person); !registered || outcome != t.outcome {
			return forOperators("not_replicated", c.name+" does not have the same registration and result")
		}
	}
	return Step{Detail: "every carrier has the swab and its result"}
}

func (t *tracer) applied() Step {
	for _, c := range t.carriers {
		if c.record == nil {
			return forOperators("unreachable", "display at "+c.name+" gave no answer")
		}
		if swab := c.record.swab(t.barcode); swab == nil || swab.Test.Outcome != t.outcome {
			return forOperators("not_applied", "the middle store that "+c.name+" reads is down or lacks the result")
		}
	}
	return Step{Detail: "the result is in the person's record"}
}

func (t *tracer) shown() Step {
	var codes []string
	for _, c := range t.carriers {
		if c.code == nil || !c.code.IsCurrent() {
			return forOperators("stale_code", c.name+" shows no code from current data")
		}
		text := c.code.Colour
		if len(c.code.Reasons) > 0 {
			text += ": " + c.code.Reasons[0].Text
		}
		codes = append(codes, text)
	}
	return Step{Detail: strings.Join(slices.Compact(codes), "; at the other carrier ")}
}
