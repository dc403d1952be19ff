package schedule

import (
	"cmp"
	"slices"
)

// Status is the result of evaluating a dose, a disease or a course.
type Status string

// Statuses of a dose.
const (
	Valid     Status = "valid"
	TooEarly  Status = "too_early"  // it is kept, and does not count
	Extra     Status = "extra"      // the series does not need it
	NotJudged Status = "not_judged" // the reason says why
)

// Statuses of a disease or a course.
const (
	Complete        Status = "complete"
	NotYet          Status = "not_yet" // the next dose is recommended on a later day
	Due             Status = "due"
	Overdue         Status = "overdue"
	AgedOut         Status = "aged_out" // incomplete, and no dose is asked for any more
	Immune          Status = "immune"
	Contraindicated Status = "contraindicated"
	Unknown         Status = "unknown" // a dose that cannot be judged may count
)

// Lacks reports whether a dose should have been given by now.
func (s Status) Lacks() bool { return s == Due || s == Overdue }

// Why a dose is not valid.
const (
	ReasonAge          = "age"
	ReasonInterval     = "interval"
	ReasonLive         = "live_vaccine"
	ReasonComplete     = "complete"
	ReasonTooOld       = "too_old"
	ReasonOtherSeries  = "other_series"
	ReasonRepeated     = "repeated" // the same product is recorded for the same day
	ReasonNoBirthDate  = "no_birth_date"
	ReasonBeforeBirth  = "before_birth"
	ReasonLater        = "after_as_of"
	ReasonProduct      = "product_unknown"
	ReasonNotScheduled = "not_in_schedule"
)

// Dose is an administered dose.
type Dose struct {
	Product string // a product ID
	Day     Day
}

// Question is the input of an evaluation: a person's birth date, doses and conditions, and the day to evaluate.
type Question struct {
	Born, AsOf Day
	Doses      []Dose
	Conditions []string // codes
}

// Evaluation is the result of Evaluate.
type Evaluation struct {
	Doses   []Verdict // in the order of the question
	Courses []Standing
}

// Verdict is the status of a dose: the best of its statuses for each disease.
type Verdict struct {
	Status   Status       `json:"status"`
	Reason   string       `json:"reason,omitempty"`
	Diseases []ForDisease `json:"diseases,omitempty"`
}

// ForDisease is the status of a dose for one disease.
type ForDisease struct {
	Disease string `json:"disease"`
	Status  Status `json:"status"`
	Reason  string `json:"reason,omitempty"`
	Dose    int    `json:"dose,omitzero"` // its number among the valid doses
}

// Standing is the status of a course.
type Standing struct {
	Course   string     `json:"course"`
	Name     Name       `json:"name"`
	Status   Status     `json:"status"`
	Next     *Next      `json:"next,omitempty"`
	Diseases []Progress `json:"diseases"`
}

// Progress is the status of one disease of a course.
type Progress struct {
	Disease string `json:"disease"`
	Series  string `json:"series"`
	Status  Status `json:"status"`
	Valid   int    `json:"valid"`   // doses
	Missing int    `json:"missing"` // doses that are still asked for
	Next    *Next  `json:"next,omitempty"`

	AskClinic bool `json:"ask_clinic,omitzero"` // the status rests on a rule that differs between provinces, or has no source
}

// Next is the next dose.
type Next struct {
	Dose        int  `json:"dose"`
	Earliest    Day  `json:"earliest"`
	Recommended Day  `json:"recommended"`
	Latest      *Day `json:"latest,omitempty"` // after it the dose is overdue

	late bool // the dose is overdue by age, even if it must still wait for an interval
}

// IsBehind reports whether a dose should have been given by now, even if it must wait after another dose.
func (s *Standing) IsBehind() bool {
	return s.Status.Lacks() || s.Next != nil && slices.ContainsFunc(s.Diseases, Progress.isBehind)
}

func (p Progress) isBehind() bool { return p.Status.Lacks() || p.Next != nil && p.Next.late }

func (n *Next) statusOn(day Day) Status {
	switch {
	case n.Latest != nil && day > *n.Latest:
		return Overdue
	case day >= n.Recommended:
		return Due
	}
	return NotYet
}

// given is a dose that can be judged.
type given struct {
	at      int // index in Question.Doses
	day     Day
	product *Product
	early   bool // too early for some disease, and valid in none of that disease's series
}

// evaluation is the working state of one evaluation.
type evaluation struct {
	Question
	catalogue *Catalogue
	file      *File
	given     []given // by day
	out       Evaluation
}

// Evaluate checks doses against the schedule of a file. It follows the logic of the US CDC's Clinical
// Decision Support for Immunization (CDSi): all series are tried for each disease, and the best counts.
func (c *Catalogue) Evaluate(f *File, q Question) Evaluation {
	out := c.evaluate(f, q)
	for _, vague := range c.all {
		if !vague.Vague || !slices.ContainsFunc(q.Doses, func(d Dose) bool { return d.Product == vague.ID }) {
			continue
		}
		for _, p := range c.all { // try each product that the vague one may have been
			if !p.Vague && !slices.ContainsFunc(p.Diseases, func(d string) bool { return !vague.covers(d) }) {
				out.markUnknownIfAmbiguous(c.evaluate(f, q.with(vague.ID, p.ID)), vague)
			}
		}
	}
	return out
}

// with returns a copy of q in which product replaces old.
func (q Question) with(old, product string) Question {
	q.Doses = slices.Clone(q.Doses)
	for i := range q.Doses {
		if q.Doses[i].Product == old {
			q.Doses[i].Product = product
		}
	}
	return q
}

// markUnknownIfAmbiguous sets a disease to Unknown if it lacks a dose in e but not in other, which reads the vague
// product as a specific product.
func (e *Evaluation) markUnknownIfAmbiguous(other Evaluation, vague *Product) {
	for i := range e.Courses {
		s := &e.Courses[i]
		for j := range s.Diseases {
			if p := &s.Diseases[j]; p.isBehind() && vague.covers(p.Disease) && !other.Courses[i].Diseases[j].isBehind() {
				p.Status, p.Next, s.Status, s.Next = Unknown, nil, Unknown, nil
			}
		}
	}
}

func (c *Catalogue) evaluate(f *File, q Question) Evaluation {
	e := &evaluation{Question: q, catalogue: c, file: f, out: Evaluation{Doses: make([]Verdict, len(q.Doses))}}
	e.sortDoses()
	var all [][]*attempt // for each disease of each course
	for _, course := range f.Courses {
		for _, disease := range course.Diseases {
			all = append(all, e.attempts(&course, disease))
		}
	}
	for i := range e.given {
		for _, attempts := range all {
			e.given[i].early = evaluateInAllSeries(attempts, i) || e.given[i].early
		}
	}
	for i := range f.Courses {
		course := &f.Courses[i]
		s := Standing{Course: course.ID, Name: course.Name}
		for range course.Diseases {
			s.Diseases, all = append(s.Diseases, e.chooseSeries(course, all[0])), all[1:]
		}
		s.combine(q.AsOf)
		e.out.Courses = append(e.out.Courses, s)
	}
	return e.out
}

// sortDoses orders the doses, and sets aside those that cannot be judged.
func (e *evaluation) sortDoses() {
	for i, d := range e.Doses {
		v, p := &e.out.Doses[i], e.catalogue.products[d.Product]
		v.Status, v.Reason = NotJudged, ReasonNotScheduled
		switch {
		case d.Day > e.AsOf:
			v.Reason = ReasonLater
		case d.Day < e.Born:
			v.Reason = ReasonBeforeBirth
		case p == nil:
			v.Reason = ReasonProduct
		case slices.Contains(e.Doses[:i], d):
			v.Status, v.Reason = Extra, ReasonRepeated
		default:
			e.given = append(e.given, given{at: i, day: d.Day, product: p})
		}
	}
	slices.SortFunc(e.given, func(a, b given) int { // on one day a combination counts before its parts
		return cmp.Or(cmp.Compare(a.day, b.day), len(b.product.Diseases)-len(a.product.Diseases), cmp.Compare(a.product.ID, b.product.ID))
	})
}

func (e *evaluation) attempts(c *Course, disease string) (all []*attempt) {
	for i := range c.Series {
		a := &attempt{evaluation: e, disease: disease, series: &c.Series[i]}
		switch {
		case !a.series.isFor(disease, e.Born):
		case a.series.CatchUp == nil:
			all = append(all, a)
		case a.isCatchingUp():
			return []*attempt{a}
		}
	}
	return all
}

// evaluateInAllSeries evaluates a dose in each series of a disease, and reports whether it was too early and valid in none.
func evaluateInAllSeries(attempts []*attempt, dose int) (early bool) {
	counts := false
	for _, a := range attempts {
		if a.given[dose].product.covers(a.disease) {
			v := a.take(dose)
			early, counts = early || v.Status == TooEarly, counts || v.Status == Valid
		}
	}
	return early && !counts
}

var bestFirst = []Status{Valid, TooEarly, Extra, NotJudged}

// add merges one course's verdict on the dose. If two courses cover the same disease, the better verdict wins.
func (v *Verdict) add(d ForDisease) {
	beats := func(s Status) bool { return slices.Index(bestFirst, d.Status) < slices.Index(bestFirst, s) }
	if i := slices.IndexFunc(v.Diseases, func(x ForDisease) bool { return x.Disease == d.Disease }); i < 0 {
		v.Diseases = append(v.Diseases, d)
	} else if beats(v.Diseases[i].Status) {
		v.Diseases[i] = d
	}
	if beats(v.Status) {
		v.Status, v.Reason = d.Status, d.Reason
	}
}

// chooseSeries chooses the series that counts for a disease, and gives its verdicts to the doses.
func (e *evaluation) chooseSeries(c *Course, attempts []*attempt) Progress {
	for _, a := range attempts {
		a.forecast()
	}
	best := slices.MinFunc(attempts, compareAttempts)
	for _, j := range best.judged {
		e.out.Doses[j.at].add(j.ForDisease)
	}
	p := best.progress
	p.AskClinic = best.asksClinic()
	if p.Status == Complete {
		return p
	}
	if instead := e.exemption(c, p.Disease); instead != "" {
		p.Status, p.Missing, p.Next = instead, 0, nil
	} else if p.isBehind() && e.inDoubt(best) {
		p.Status, p.Next = Unknown, nil
	}
	return p
}

// exemption returns Immune or Contraindicated if no dose is needed against the disease, and "" otherwise.
func (e *evaluation) exemption(c *Course, disease string) (why Status) {
	if c.ImmuneBornBefore != nil && e.Born < *c.ImmuneBornBefore {
		return Immune
	}
	for _, x := range c.Conditions {
		if why != Immune && slices.Contains(e.Conditions, x.Code) && (len(x.Diseases) == 0 || slices.Contains(x.Diseases, disease)) {
			why = x.Means
		}
	}
	return why
}

// inDoubt reports whether a dose that could not be evaluated might change the disease's status.
func (e *evaluation) inDoubt(a *attempt) bool {
	for i, d := range e.Doses {
		p, reason := e.catalogue.products[d.Product], e.out.Doses[i].Reason
		if reason == ReasonProduct || reason == ReasonBeforeBirth && (p == nil || p.covers(a.disease)) {
			return true
		}
	}
	return false
}

// combine derives the course's status and next dose from its diseases, whose doses are given together.
func (s *Standing) combine(asOf Day) {
	for _, p := range s.Diseases {
		switch n := p.Next; {
		case n != nil && s.Next == nil:
			s.Next = new(*n)
		case n != nil:
			s.Next.Dose, s.Next.Earliest, s.Next.Recommended = min(s.Next.Dose, n.Dose), max(s.Next.Earliest, n.Earliest), min(s.Next.Recommended, n.Recommended)
			if s.Next.Latest == nil || n.Latest != nil && *n.Latest < *s.Next.Latest {
				s.Next.Latest = n.Latest
			}
		}
	}
	has := func(status Status) bool {
		return slices.ContainsFunc(s.Diseases, func(p Progress) bool { return p.Status == status })
	}
	if s.Next != nil && !has(Unknown) && !has(Contraindicated) {
		s.Next.notBeforeEarliest()
		s.Status = s.Next.statusOn(asOf)
		return
	}
	gravestFirst := []Status{Contraindicated, Unknown, AgedOut, Complete, Immune}
	s.Status, s.Next = gravestFirst[slices.IndexFunc(gravestFirst, has)], nil
}

func (n *Next) notBeforeEarliest() {
	if n.Recommended = max(n.Recommended, n.Earliest); n.Latest != nil {
		n.Latest = new(max(*n.Latest, n.Earliest))
	}
}
