package disease

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/internal/domain/moment"
)

// Result is what one test found in a swab. Times are Unix milliseconds.
type Result struct {
	Test, Tube      string // a swab that waits for its results has no test
	Single          bool
	Outcome         colour.Outcome
	Sampled, Tested int64
	Value           string
	Home            string // the division by which an outbreak covers the result; if empty, the result changes no colour
	Office          string // the office that is responsible for the result
}

// ID returns the id of the measure that the result brings. A different outcome or a new test of the tube gives
// a different id, so lifting the earlier measure does not lift the new measure.
func (r *Result) ID(disease string) displaypb.ID {
	return displaypb.IDOf(fmt.Appendf(nil, "result %s %s %s %d %d %t", disease, r.Test, r.Tube, r.Tested, r.Outcome, r.Single))
}

// Person holds one person's records for one disease. It is the input of Weigh.
type Person struct {
	Results []Result                    // the oldest swab first
	Imposed []*displaypb.MeasureImposed // only the measures that an outbreak covers
	Lifted  []displaypb.ID
	Doses   []int64 // the start of each day on which a dose was given
}

// Terms that are the same for every disease, in milliseconds.
const (
	doubtTerm  = 72 * hour     // the longest that an inconclusive or pending result is shown
	noticeTerm = 7 * 24 * hour // how long a suspicion or a negative is shown
)

// IDOf returns the id of an imposed measure. The id is derived from the content, so a request that is repeated,
// even at the other carrier, gives the same id.
func IDOf(m *displaypb.MeasureImposed) displaypb.ID {
	return displaypb.IDOf(fmt.Appendf(nil, "measure %x %s %s %s %d", m.Person[:], m.Disease, m.Cause, m.Source, m.From))
}

// weighing is the state of one call of Weigh.
type weighing struct {
	*File
	Person
	now     int64
	reasons []colour.Reason
}

// Weigh returns the reasons that the disease adds to the person's code at the given time. It ignores later
// swabs.
func (f *File) Weigh(p Person, now int64) []colour.Reason {
	p.Results = slices.DeleteFunc(slices.Clone(p.Results), func(r Result) bool { return r.Sampled > now })
	w := weighing{File: f, Person: p, now: now}
	for _, m := range p.Imposed {
		w.addImposed(m)
	}
	for i := range p.Results {
		if p.Results[i].Home != "" {
			w.addResult(&p.Results[i])
		}
	}
	if !slices.ContainsFunc(w.reasons, func(r colour.Reason) bool { return r.Other.Tube != "" }) {
		w.addLastSwab()
	}
	return w.reasons
}

// addReason fills in r's text from the templates zh and en, and adds r to w.reasons. Of two reasons for the
// same measure, it keeps the reason with the higher level, and then the later end.
func (w *weighing) addReason(r colour.Reason, name colour.Text, zh, en string) {
	formatTime := func(at int64) string { return time.UnixMilli(at).In(moment.Zone).Format("2006-01-02 15:04") }
	render := func(l colour.Lang, text string) string {
		return strings.NewReplacer("{disease}", w.Name.In(l), "{name}", name.In(l), "{since}", formatTime(r.Since), "{until}", formatTime(r.Until)).Replace(text)
	}
	r.Says, r.Other.Disease = &colour.Text{ZH: render(colour.ZH, "{disease}："+zh), EN: render(colour.EN, "{disease}: "+en)}, w.ID
	same := slices.IndexFunc(w.reasons, func(o colour.Reason) bool { return o.Other.Cause != "" && o.Other.ID == r.Other.ID })
	if same < 0 {
		w.reasons = append(w.reasons, r)
	} else if existing := &w.reasons[same]; cmp.Or(cmp.Compare(r.Level, existing.Level), cmp.Compare(r.Until, existing.Until)) > 0 {
		*existing = r
	}
}

func orderOf(m Measure) *colour.Measure {
	if m.Order == (colour.Text{}) {
		return nil
	}
	return &colour.Measure{Order: m.Order}
}

// addImposed adds the reason for a measure that an officer imposed, unless the measure has ended. The level and
// the term are those that were approved, or those of the current file where it is less strict.
func (w *weighing) addImposed(f *displaypb.MeasureImposed) {
	m, inFile := w.Imposable(f.Cause)
	r := colour.Reason{
		Code: colour.DiseaseMeasure, Level: min(colour.Level(f.Level), m.RiskLevel()), Since: f.From, Until: min(f.Until, f.From+m.Term()), Source: f.Source, Measure: orderOf(m),
		Other: &colour.OtherDisease{Cause: f.Cause, ID: IDOf(f), Office: f.Source, Home: f.Division},
	}
	switch {
	case !inFile: // this edition of the disease no longer has the measure
		return
	case w.now >= r.Until, w.isLifted(r.Other.ID), w.isEndedByTests(m.Ends, f.From, ""):
		return
	case w.isExempt(f):
		r.Code, r.Level, r.Measure = colour.DiseaseExempt, 0, nil
		w.addReason(r, m.Name, "{name}，已有免疫证明，无需执行措施", "{name}; you are exempt, since immunity is on record")
	default:
		w.addReason(r, m.Name, "{name}，自{since}起，至{until}", "{name}, since {since}, until {until}")
	}
}

func (w *weighing) isLifted(id displaypb.ID) bool { return slices.Contains(w.Lifted, id) }

// isExempt reports whether earlier doses or a test for immunity exempt the person from a measure.
func (w *weighing) isExempt(f *displaypb.MeasureImposed) bool {
	e := w.Exempt
	if e == nil || !slices.Contains(e.Causes, f.Cause) {
		return false
	}
	earlierDoses := slices.DeleteFunc(slices.Clone(w.Doses), func(day int64) bool { return day+24*hour > f.From })
	if e.Doses > 0 && len(earlierDoses) >= e.Doses {
		return true
	}
	return slices.ContainsFunc(w.Results, func(r Result) bool { return r.isOwnPositive() && slices.Contains(e.Tests, r.Test) })
}

// isOwnPositive reports whether the result is positive and not from a pooled tube.
func (r *Result) isOwnPositive() bool { return r.Single && r.Outcome == colour.OutcomePositive }

// meaning returns what a positive of r's test means. A test that the disease's file lacks raises a suspicion.
func (w *weighing) meaning(r *Result) string {
	if t := w.Test(r.Test); t != nil {
		return t.Positive
	}
	return Suspicion
}

func (w *weighing) nameOf(r *Result) colour.Text {
	if t := w.Test(r.Test); t != nil {
		return t.Name
	}
	return colour.Text{ZH: "检测", EN: "a test"}
}

func (w *weighing) strainOf(r *Result) string {
	if t := w.Test(r.Test); t != nil {
		return t.OnlyStrain()
	}
	return ""
}

func (w *weighing) mayBeOneStrain(r, x *Result) bool {
	a, b := w.strainOf(r), w.strainOf(x)
	return a == b || a == "" || b == ""
}

// rulesOut reports whether the swab taken at sampled rules out a strain, using only results for which qualifies is
// true. If strain is "", the swab must rule out the strain of every test for which required is true.
func (w *weighing) rulesOut(sampled int64, strain string, qualifies func(*Result) bool, required func(Test) bool) bool {
	hasResultFor := func(strain string) bool {
		return slices.ContainsFunc(w.Results, func(r Result) bool {
			if r.Sampled != sampled || !qualifies(&r) {
				return false
			}
			tested := w.strainOf(&r)
			return tested == "" || tested == strain
		})
	}
	if strain != "" {
		return hasResultFor(strain)
	}
	return !slices.ContainsFunc(w.Tests, func(t Test) bool { return t.OnlyStrain() != "" && required(t) && !hasResultFor(t.OnlyStrain()) })
}

func mayShowInfection(r *Result) bool {
	return r.Outcome == colour.OutcomePositive || r.Outcome == colour.OutcomeConflict || r.Outcome == colour.OutcomeInconclusive
}

func (w *weighing) isInfected(r *Result) bool {
	return r.isOwnPositive() && w.meaning(r) == Infection
}

// isProvenNegative reports whether r is the person's own negative, by a test whose negative counts as proof.
func (w *weighing) isProvenNegative(r *Result) bool {
	if !r.Single || r.Outcome != colour.OutcomeNegative {
		return false
	}
	t := w.Test(r.Test)
	return t != nil && t.NegativeProves
}

// addResult adds the reason for a positive or doubtful result. A test for immunity never changes the colour.
func (w *weighing) addResult(x *Result) {
	if !mayShowInfection(x) || w.meaning(x) == Immunity {
		return
	}
	m, cause := w.Measures[CausePositive], CausePositive
	r := colour.Reason{Code: colour.DiseasePositive, Since: x.Sampled}
	zh, en := "{name}阳性，采样时间{since}，至{until}", "{name} was positive, sampled {since}, until {until}"
	switch {
	case w.isInfected(x):
		if w.isRecovery(x, m) || w.isEndedByTests(m.Ends, x.Sampled, w.strainOf(x)) {
			return
		}
	case w.isSettled(x):
		return
	case w.meaning(x) == Suspicion:
		m, cause, r.Code = Measure{Hours: noticeTerm / hour}, "", colour.DiseaseTestNeeded
		zh, en = "{name}不能排除感染，请做实验室检测，采样时间{since}", "{name} does not rule out an infection: take a lab test, sampled {since}"
	default:
		cause, r.Code = CauseRetest, colour.DiseaseRetest
		m, zh, en = w.retest(x)
	}
	id := x.ID(w.ID)
	r.Level, r.Until, r.Measure = m.RiskLevel(), x.Sampled+m.Term(), orderOf(m)
	r.Other = &colour.OtherDisease{Cause: cause, ID: id, Tube: x.Tube, Office: x.Office, Home: x.Home}
	if w.now < r.Until && !w.isLifted(id) {
		w.addReason(r, w.nameOf(x), zh, en)
	}
}

// retest returns the measure and the text templates for a positive pool, a conflict or an inconclusive result.
func (w *weighing) retest(x *Result) (m Measure, zh, en string) {
	m, inFile := w.Measures[CauseRetest]
	if positive := w.Measures[CausePositive]; !inFile {
		m = Measure{Level: min(positive.RiskLevel(), colour.Orange).String(), Hours: positive.Hours}
	}
	switch x.Outcome {
	case colour.OutcomePositive:
		return m, "{name}混管阳性，需单人复核，采样时间{since}", "{name} of your pooled tube was positive: a single retest is needed, sampled {since}"
	case colour.OutcomeConflict:
		return m, "{name}结果互相矛盾，需单人复核，采样时间{since}", "results of {name} contradict one another: a single retest is needed, sampled {since}"
	}
	m.Level, m.Hours = colour.Yellow.String(), min(m.Hours, doubtTerm/hour)
	return m, "{name}结果不确定，需重新采样，采样时间{since}", "{name} was inconclusive: test again, sampled {since}"
}

// takesPlaceOf reports whether r is an infection whose measure takes the place of the measure for x.
func (w *weighing) takesPlaceOf(r, x *Result) bool {
	switch {
	case r.Home == "", !w.isInfected(r), !w.mayBeOneStrain(r, x):
		return false
	case len(w.Lifted) == 0: // saves computing the id
		return true
	case w.meaning(x) == Suspicion: // x brings no measure, so even a lifted infection settles it
		return true
	}
	return !w.isLifted(r.ID(w.ID))
}

// isSettled reports whether a later swab of the person's own has decided a doubt. A suspicion is also
// settled by a better test of the same swab.
func (w *weighing) isSettled(x *Result) bool {
	negative := func(r *Result) bool { return w.meaning(r) == Infection && w.isProvenNegative(r) }
	required := func(t Test) bool { return t.Positive == Infection && t.NegativeProves }
	return slices.ContainsFunc(w.Results, func(r Result) bool {
		switch {
		case r.Sampled < x.Sampled:
			return false
		case r.Sampled == x.Sampled && w.meaning(x) != Suspicion:
			return false
		}
		ruledOut := negative(&r) && w.rulesOut(r.Sampled, w.strainOf(x), negative, required)
		return ruledOut || w.takesPlaceOf(&r, x)
	})
}

// isRecovery reports whether the positive x is the tail of an earlier infection, and so starts no new
// term: its value counts towards ending the measure (a high Ct, say), and it lies within the term of
// an earlier positive. That positive must not be a possible recovery itself, or results older than
// File.Reach could decide.
func (w *weighing) isRecovery(x *Result, m Measure) bool {
	follows := func(later, r *Result) bool {
		return w.takesPlaceOf(r, later) && r.Sampled < later.Sampled && later.Sampled < r.Sampled+m.Term()
	}
	isFirst := func(r *Result) bool {
		return !slices.ContainsFunc(w.Results, func(o Result) bool { return follows(r, &o) })
	}
	return w.countsTowardsEnd(m.Ends, x) && slices.ContainsFunc(w.Results, func(r Result) bool {
		return follows(x, &r) && (!w.countsTowardsEnd(m.Ends, &r) || isFirst(&r))
	})
}

// isEndedByTests reports whether the swabs after a moment meet the ending of a measure. A new sign of
// infection restarts the count.
func (w *weighing) isEndedByTests(e *Ending, after int64, strain string) bool {
	if e == nil {
		return false
	}
	qualifies := func(r *Result) bool { return w.countsTowardsEnd(e, r) }
	required := func(t Test) bool { return slices.Contains(e.Tests, t.ID) }
	showsInfection := func(r *Result) bool { return mayShowInfection(r) && w.meaning(r) == Infection && !qualifies(r) }
	minGap := max(int64(e.HoursApart)*hour, 1)

	count, lastCounted := 0, int64(0)
	for i := 0; i < len(w.Results) && count < e.Times; i++ {
		r := &w.Results[i]
		restarts := func(other Result) bool { return other.Sampled == r.Sampled && showsInfection(&other) }
		switch {
		case r.Sampled <= after:
			continue
		case slices.ContainsFunc(w.Results, restarts):
			count = 0
		case count > 0 && r.Sampled-lastCounted < minGap:
			continue
		case qualifies(r) && w.rulesOut(r.Sampled, strain, qualifies, required):
			count, lastCounted = count+1, r.Sampled
		}
	}
	return count >= e.Times
}

// countsTowardsEnd reports whether a result counts towards ending a measure early.
func (w *weighing) countsTowardsEnd(e *Ending, r *Result) bool {
	if e == nil || !r.Single || !slices.Contains(e.Tests, r.Test) {
		return false
	}
	if w.isProvenNegative(r) {
		return true
	}
	conclusive := r.Outcome == colour.OutcomePositive || r.Outcome == colour.OutcomeNegative
	return conclusive && e.isWithinBound(r.Value)
}

func (e *Ending) bound() *float64 { return cmp.Or(e.AtLeast, e.AtMost) }

// isWithinBound reports whether a lab's value is surely within the bound: 36.2, >40, or a titre such as 1:160.
func (e *Ending) isWithinBound(value string) bool {
	digits := strings.TrimLeft(value, "<>=≤≥ ")
	sign := value[:len(value)-len(digits)]
	n, err := strconv.ParseFloat(strings.TrimPrefix(digits, "1:"), 64)
	if err != nil {
		return false
	}
	mayBeLower, mayBeHigher := strings.ContainsAny(sign, "<≤"), strings.ContainsAny(sign, ">≥")
	highEnough := e.AtLeast != nil && n >= *e.AtLeast && !mayBeLower
	lowEnough := e.AtMost != nil && n <= *e.AtMost && !mayBeHigher
	return highEnough || lowEnough
}

// addLastSwab adds a reason that describes the last swab. It is for people whose results give no other reason.
func (w *weighing) addLastSwab() {
	for _, x := range slices.Backward(w.Results) {
		r := colour.Reason{Code: colour.DiseaseNegative, Since: x.Sampled, Other: &colour.OtherDisease{}}
		switch age := w.now - x.Sampled; {
		case w.meaning(&x) == Immunity:
			continue
		case x.Outcome == colour.OutcomeNone && age < doubtTerm:
			r.Code = colour.DiseasePending
			w.addReason(r, colour.Text{}, "已采样，等待结果，采样时间{since}", "sampled {since}, waiting for the result")
		case age >= noticeTerm:
		case x.Outcome == colour.OutcomeInvalid:
			r.Code = colour.DiseaseTestNeeded
			w.addReason(r, colour.Text{}, "样本无效，需重新采样，采样时间{since}", "the sample could not be tested: test again, sampled {since}")
		case w.isProvenNegative(&x):
			w.addReason(r, w.nameOf(&x), "{name}阴性，采样时间{since}", "{name} was negative, sampled {since}")
		case x.Outcome == colour.OutcomeNegative:
			w.addReason(r, w.nameOf(&x), "{name}阴性，但不能据此解除措施，采样时间{since}", "{name} was negative, which ends no measure, sampled {since}")
		}
		return
	}
}
