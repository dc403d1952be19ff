package measures

import (
	"iter"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/disease"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/signer"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

const rulesVersion = 7 // the first version of the rules with these kinds of fact

const (
	codeCause   = "measure_cause"
	codeTimes   = "measure_times"
	codeOutside = "measure_outside"
	codeLifted  = "measure_lifted"
	codeDormant = "measure_dormant" // a warning on an accepted measure
)

// Kinds are the kinds of fact of this package. They are stored in the person's record. An index lets the
// background job find the imposed measures:
//
//	'M', person, fact id -> At (8 bytes), Until (8 bytes)
var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.MeasureImposed]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.TwoPeople, Retention: retention.Measures,
		Lifetime: func(f *displaypb.MeasureImposed) kinds.Lifetime { return kinds.From(f.At).InForceUntil(f.Until) },
		Mentions: func(f *displaypb.MeasureImposed) kinds.Mentions { return kinds.InTexts(&f.Evidence) },
		Judge:    validateImposed,
		Fold: func(c kinds.Change, f *displaypb.MeasureImposed) {
			stored.Add(c.Tx, f.Person, stored.TagImposed, c.ID[:], stored.Dated(f.At, c.Fact))
			c.Tx.Set(slices.Concat([]byte{stored.SpaceMeasure}, f.Person[:], c.ID[:]), stored.Dated(f.At, stored.Dated(f.Until, nil)))
		},
		Approval: &kinds.Approval[*displaypb.MeasureImposed]{
			Role:    access.Approver,
			Names:   func(f *displaypb.MeasureImposed) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(_ kinds.Lookup, f *displaypb.MeasureImposed) []string { return []string{f.Source} },
			Review:  reviewImposed,
		},
		Summary: func(f *displaypb.MeasureImposed) kinds.Summary {
			return kinds.Summary{
				Kind: "measure", Disease: f.Disease, Reason: f.Cause, Level: colour.Level(f.Level).String(), Evidence: f.Evidence,
				From: kinds.Time(f.From), Until: kinds.Time(f.Until), Source: f.Source,
			}
		},
		Refusals: []machine.Refusal{
			{Code: codeCause, Message: "the disease's file has no such cause that officers impose", Fix: "qianma disease show lists its measures; positive and retest come of results alone"},
			{Code: codeTimes, Message: "the measure's beginning is missing or in the future, or its term has run out", Fix: "send from: the day of onset, or of the last contact"},
			{Code: codeOutside, Message: "the person neither lives nor was swabbed where both an outbreak of this disease and this office reach", Fix: "have the office of their home impose it, or the outbreak declared there too"},
			{Code: codeLifted, Message: "this measure was lifted, and stays so", Fix: "a new exposure has another beginning"},
			{Code: codeDormant, Message: "the measure is kept, but its outbreak ended while it waited, so it colours nobody", Fix: "it counts if the disease is declared again within its term; lift it then if it should not"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.MeasureLifted]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.TwoPeople, Retention: retention.Measures,
		Lifetime: func(f *displaypb.MeasureLifted) kinds.Lifetime {
			return kinds.From(f.At).NeededUntil(f.At + stored.MeasureTerm) // a lift must be kept as long as the measures that it ends
		},
		Mentions: func(f *displaypb.MeasureLifted) kinds.Mentions { return kinds.InTexts(&f.Evidence) },
		Judge:    validateLifted,
		Fold: func(c kinds.Change, f *displaypb.MeasureLifted) {
			stored.Add(c.Tx, f.Person, stored.TagLifted, c.ID[:], stored.Dated(f.At, c.Fact))
		},
		Approval: &kinds.Approval[*displaypb.MeasureLifted]{
			Role:  access.Approver,
			Names: func(f *displaypb.MeasureLifted) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(_ kinds.Lookup, f *displaypb.MeasureLifted) []string {
				offices := []string{f.Source}
				for _, m := range f.Measures {
					offices = append(offices, m.Office)
				}
				return offices
			},
			Restore: func(f *displaypb.MeasureLifted) []displaypb.Body {
				return []displaypb.Body{&displaypb.LiftContested{Person: f.Person, Lift: liftID(*f), At: f.At}}
			},
		},
		Summary: summarizeLift,
	}),
	kinds.Declare(kinds.Of[*displaypb.LiftContested]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.LiftContested) kinds.Lifetime {
			return kinds.From(f.At).NeededUntil(f.At + stored.MeasureTerm).AsDependent()
		},
		Judge: func(c *kinds.Command, f *displaypb.LiftContested) (machine.Status, string) {
			if stored.RecordOf(c, f.Person).Has(stored.TagLiftContested, f.Lift[:]) {
				return machine.Duplicate, ""
			}
			return machine.Accepted, ""
		},
		Fold: func(c kinds.Change, f *displaypb.LiftContested) {
			stored.Add(c.Tx, f.Person, stored.TagLiftContested, f.Lift[:], stored.Dated(f.At, nil))
		},
	}),
}

func summarizeLift(f *displaypb.MeasureLifted) kinds.Summary {
	var diseases, causes, tubes []string
	for _, m := range f.Measures {
		diseases = append(diseases, m.Disease)
		causes = append(causes, m.Cause)
		tubes = append(tubes, m.Tube)
	}
	list := func(all []string) string {
		return strings.TrimSpace(strings.Join(slices.Compact(slices.Sorted(slices.Values(all))), " "))
	}
	return kinds.Summary{Kind: "measure_lift", Disease: list(diseases), Reason: list(causes), Tube: list(tubes), Evidence: f.Evidence, Source: f.Source}
}

// liftID returns an id for a lift that ignores the approver, and so is the same before and after approval.
func liftID(f displaypb.MeasureLifted) displaypb.ID {
	f.Approver = ""
	return displaypb.FactID(displaypb.Append(nil, &f))
}

// Held is a person's stored measures and lifts for diseases other than COVID-19.
type Held struct {
	Imposed []*displaypb.MeasureImposed
	Lifts   []*displaypb.MeasureLifted // without contested lifts
}

// Add adds the measures and lifts from one document's record to h.
func (h *Held) Add(record []stored.Entry) {
	for _, e := range record {
		switch e.Tag {
		case stored.TagImposed:
			if f, ok := stored.DatedFact[*displaypb.MeasureImposed](e.Value); ok {
				h.Imposed = append(h.Imposed, f)
			}
		case stored.TagLifted:
			f, ok := stored.DatedFact[*displaypb.MeasureLifted](e.Value)
			contests := func(o stored.Entry) bool {
				return o.Tag == stored.TagLiftContested && displaypb.ID(o.Key) == liftID(*f)
			}
			if ok && !slices.ContainsFunc(record, contests) {
				h.Lifts = append(h.Lifts, f)
			}
		}
	}
}

// All yields the facts with their times.
func (h *Held) All() iter.Seq2[int64, displaypb.Body] {
	return func(yield func(int64, displaypb.Body) bool) {
		for _, f := range h.Imposed {
			if !yield(f.At, f) {
				return
			}
		}
		for _, f := range h.Lifts {
			if !yield(f.At, f) {
				return
			}
		}
	}
}

func (h *Held) liftedIDs() (ids []displaypb.ID) {
	for _, f := range h.Lifts {
		for _, m := range f.Measures {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// repeats reports whether a stored measure that is not lifted already covers f.
func (h *Held) repeats(f *displaypb.MeasureImposed) bool {
	id := disease.IDOf(f)
	if slices.Contains(h.liftedIDs(), id) {
		return false
	}
	return slices.ContainsFunc(h.Imposed, func(o *displaypb.MeasureImposed) bool {
		atLeastAsStrict := o.Until >= f.Until && o.Level >= f.Level
		return disease.IDOf(o) == id && o.Division == f.Division && atLeastAsStrict
	})
}

func recordsOf(r machine.Reader, p displaypb.Person) (h Held) {
	h.Add(slices.Collect(stored.RecordOf(r, p).All()))
	return h
}

func checkSigned(evidence, source, operator, approver string) (code string) {
	switch {
	case signer.Blank(evidence) || rules.Length(evidence) > rules.MaxSentence:
		return rules.CodeText
	case signer.Blank(operator) || max(rules.Length(operator), rules.Length(approver)) > rules.MaxText:
		return rules.CodeText
	case !rules.IsDivision(source):
		return rules.CodeDivision
	}
	return ""
}

func validateImposed(c *kinds.Command, f *displaypb.MeasureImposed) (machine.Status, string) {
	records, id := recordsOf(c, f.Person), disease.IDOf(f)
	switch code := checkSigned(f.Evidence, f.Source, f.Operator, f.Approver); {
	case code != "":
		return machine.Rejected, code
	case slices.Contains(records.liftedIDs(), id):
		return machine.Rejected, codeLifted
	case records.repeats(f):
		return machine.Duplicate, ""
	case f.From > c.Now+rules.Skew.Milliseconds() || f.Until <= c.Now || f.Until-f.From > stored.MeasureTerm:
		return machine.Rejected, codeTimes
	case len(records.Imposed) >= rules.MaxRestrictions:
		return machine.Rejected, rules.CodeTooMany
	}
	return machine.Accepted, ""
}

func validateLifted(c *kinds.Command, f *displaypb.MeasureLifted) (machine.Status, string) {
	records := recordsOf(c, f.Person)
	switch code := checkSigned(f.Evidence, f.Source, f.Operator, f.Approver); {
	case code != "":
		return machine.Rejected, code
	case len(f.Measures) == 0 || len(f.Measures) > rules.MaxNamed:
		return machine.Rejected, rules.CodeNoNames
	case slices.ContainsFunc(records.Lifts, func(o *displaypb.MeasureLifted) bool { return liftID(*o) == liftID(*f) }):
		return machine.Duplicate, "" // only an identical lift is a duplicate, because an earlier lift may yet be contested
	}
	return machine.Accepted, ""
}

// reviewImposed adds a warning to an approved measure if no outbreak of its disease touches the office's
// territory any more.
func reviewImposed(tx kinds.Lookup, f *displaypb.MeasureImposed, answer machine.Row) machine.Row {
	if answer.Status == machine.Accepted && !outbreaks.Touches(tx.Reader(displaypb.Person{}), f.Disease, f.Source, tx.Now()) {
		answer.Code = codeDormant
	}
	return answer
}
