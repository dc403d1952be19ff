package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"qianma/loadtest/internal/digits"
)

// Seen is the result of reading a person or a tube.
type Seen struct {
	Found   bool
	Sampled int64  // Unix ms of the newest test; may be cut to the second
	Status  string // of the newest test, as display words it
}

// Outcomes of a tube, as the contract numbers them.
const (
	Negative uint8 = 1
	Positive uint8 = 2
)

// Status returns the status that display must show for an entry once its result is in.
func (e *Entry) Status() string {
	switch {
	case e.Outcome != Positive:
		return "negative"
	case e.Pool > 1:
		return "pool_positive_retest"
	}
	return "positive"
}

// Audit compares the results of reads with the ledger. It asks about each person and each tube once at each carrier.
type Audit struct {
	l          *Ledger
	order      []uint32 // entries that did not fail, by person, newest first
	persons    []span   // of order
	tubes      []tubeCounts
	missing    []bool // by entry
	wrong      []bool
	last       int64           // when the run's last swab was taken, in Unix ms
	behind     map[uint32]bool // newest tests that a test of another run hides
	extraSwabs map[uint32]int  // by tube: the most swabs beyond those sent that some carrier showed
	byTube     map[uint32][]uint32
	shown      []bool // by entry, built with byTube: whether a code must show it
	Report     Report
}

type span struct{ from, to uint32 }

type tubeCounts struct {
	sure, perhaps uint8 // swabs that were acknowledged, and swabs with an unknown outcome
	reported      bool  // its result was acknowledged
}

// Report is the outcome of an audit.
type Report struct {
	Acked    int64 `json:"acked"`    // tests that must be there
	Checked  int64 `json:"checked"`  // of these, looked for at every carrier
	Visible  int64 `json:"visible"`  // seen in their person's code, and right, at every carrier
	Hidden   int64 `json:"hidden"`   // hidden by a newer test or earlier positive; found in their tubes at every carrier
	Lost     int64 `json:"lost"`     // not seen at some carrier
	Wrong    int64 `json:"wrong"`    // seen with another status
	Repeated int64 `json:"repeated"` // extra swabs in tubes; a duplicate seen at several carriers counts once
	// RepeatedChecked reports whether duplicates were looked for. If the target cannot count a
	// tube's swabs, Repeated stays 0 and means nothing.
	RepeatedChecked bool             `json:"repeated_checked"`
	Tubes           int64            `json:"tubes"`   // tubes looked at
	Missing         map[string]int64 `json:"missing"` // by carrier: acknowledged tests not seen there
	First           []Ref            `json:"first"`   // the first few that are lost, wrong or repeated
	// Losses are all the tests that are lost, as indexes of the ledger.
	Losses []uint32 `json:"-"`
}

// Ref identifies a test for investigation. It names no person.
type Ref struct {
	What    string `json:"what"`
	Test    uint32 `json:"test"`
	Tube    uint64 `json:"tube"`
	Carrier string `json:"carrier"` // where it was looked for
	Seen    string `json:"seen,omitempty"`
}

// Broken reports whether any test was lost, wrong or repeated.
func (r *Report) Broken() bool { return r.Lost+r.Wrong+r.Repeated > 0 }

// Text summarizes the report in one line.
func (r *Report) Text(carriers []string) string {
	sign := ","
	if r.Visible+r.Hidden == r.Checked {
		sign = " ="
	}
	hidden, repeated := "", "n/a"
	n := digits.Grouped
	if r.Hidden > 0 {
		hidden = fmt.Sprintf(" and %s behind a newer test in their tubes", n(r.Hidden))
	}
	if r.RepeatedChecked {
		repeated = n(r.Repeated)
	}
	return fmt.Sprintf("acknowledged %s, read back %s of them at %s%s visible %s%s; lost %s, wrong %s, repeated %s",
		n(r.Acked), n(r.Checked), strings.Join(carriers, " and "), sign, n(r.Visible), hidden, n(r.Lost), n(r.Wrong), repeated)
}

const maxRefs = 20

// Audit prepares the queries that read the ledger back.
func (l *Ledger) Audit() *Audit {
	a := &Audit{l: l, missing: make([]bool, l.n), wrong: make([]bool, l.n), extraSwabs: map[uint32]int{}, behind: map[uint32]bool{}}
	a.Report.Missing = map[string]int64{}
	for i := range uint32(l.n) {
		e := l.At(i)
		if e.State == Acked {
			a.Report.Acked++
		}
		if e.State != Failed {
			a.order = append(a.order, i)
		}
		a.countSwab(e)
		a.last = max(a.last, l.Head.SampledAt(e))
	}
	slices.SortFunc(a.order, func(i, j uint32) int {
		x, y := l.At(i), l.At(j)
		return cmp.Or(cmp.Compare(x.Person, y.Person), cmp.Compare(y.Sampled, x.Sampled), cmp.Compare(j, i))
	})
	for at := 0; at < len(a.order); {
		end := at + 1
		for end < len(a.order) && l.At(a.order[end]).Person == l.At(a.order[at]).Person {
			end++
		}
		a.addQuery(uint32(at), uint32(end))
		at = end
	}
	return a
}

func (a *Audit) countSwab(e *Entry) {
	for int(e.Tube) >= len(a.tubes) {
		a.tubes = append(a.tubes, tubeCounts{})
	}
	switch e.State {
	case Registered, Acked:
		a.tubes[e.Tube].sure++
		a.tubes[e.Tube].reported = a.tubes[e.Tube].reported || e.State == Acked
	case Started, Unknown:
		a.tubes[e.Tube].perhaps++
	}
}

// addQuery adds a query for a person, which covers their tests down to the newest acknowledged
// test. A code shows only the newest test, so older tests are looked for in their tubes.
func (a *Audit) addQuery(from, to uint32) {
	for i := from; i < to; i++ {
		if a.l.At(a.order[i]).State == Acked {
			a.persons = append(a.persons, span{from, i + 1})
			return
		}
	}
}

// Persons returns the number of queries about people.
func (a *Audit) Persons() int { return len(a.persons) }

// Person returns the person of query q.
func (a *Audit) Person(q int) uint32 { return a.l.At(a.order[a.persons[q].from]).Person }

// Tubes lists the ordinals of the tubes with at least one acknowledged registration.
func (a *Audit) Tubes() []uint32 {
	var out []uint32
	for i, m := range a.tubes {
		if m.sure > 0 {
			out = append(out, uint32(i))
		}
	}
	return out
}

// Number returns the province's number for the tube with that ordinal.
func (a *Audit) Number(ordinal uint32) uint64 { return a.l.Head.TubeNumber(ordinal) }

// Pleases reports whether s is a correct answer to query q.
func (a *Audit) Pleases(q int, s Seen) bool { return a.match(q, s) == nil }

// match returns nil if the answer is correct, and otherwise the entry that is lost or wrong.
func (a *Audit) match(q int, s Seen) *mismatch {
	p := a.persons[q] // the span's last test is acknowledged; the newer tests may or may not exist
	for _, i := range a.order[p.from:p.to] {
		e := a.l.At(i)
		if !s.Found || !sameTime(a.l.Head.SampledAt(e), s.Sampled) {
			continue
		}
		if e.State == Acked && s.Status != e.Status() {
			return &mismatch{i, "wrong"}
		}
		return nil
	}
	return &mismatch{a.newest(q), "lost"}
}

// Overtaken reports whether another run's test hides a person's newest test, which is then looked for in its tube.
// A later test hides it, and so does an earlier positive, which a pooled negative does not end.
func (a *Audit) Overtaken(q int, s Seen) bool {
	if !s.Found {
		return false
	}
	isLater := a.l.Later && s.Sampled > a.last
	isPositive := s.Status == "positive" || s.Status == "pool_positive_retest"
	isBeforeRun := s.Sampled < a.l.Head.Start.Truncate(time.Second).UnixMilli()
	isEarlierPositive := isPositive && isBeforeRun && a.l.At(a.newest(q)).Outcome != Positive
	isHidden := isLater || isEarlierPositive
	if isHidden {
		a.behind[a.newest(q)] = true
	}
	return isHidden
}

// newest is a person's newest acknowledged test.
func (a *Audit) newest(q int) uint32 { return a.order[a.persons[q].to-1] }

type mismatch struct {
	entry uint32
	what  string
}

func sameTime(want, got int64) bool {
	return want == got || (got%1000 == 0 && want/1000 == got/1000)
}

// Seen records a carrier's final answer to query q.
func (a *Audit) Seen(q int, carrier string, s Seen) {
	v := a.match(q, s)
	if v == nil {
		return
	}
	e := a.l.At(v.entry)
	if v.what == "lost" {
		a.Report.Missing[carrier]++
		a.missing[v.entry] = true
	} else {
		a.wrong[v.entry] = true
	}
	a.addRef(Ref{What: v.what, Test: v.entry, Tube: a.l.Head.TubeNumber(e.Tube), Carrier: carrier, Seen: s.Status})
}

// Reported says whether a tube's result was acknowledged.
func (a *Audit) Reported(ordinal uint32) bool { return a.tubes[ordinal].reported }

// TubePleases reports whether that number of swabs is correct for the tube.
func (a *Audit) TubePleases(ordinal uint32, swabs int) bool {
	m := a.tubes[ordinal]
	return swabs >= int(m.sure) && swabs <= int(m.sure)+int(m.perhaps)
}

// SeenTube records how many swabs a carrier reports in a tube.
func (a *Audit) SeenTube(ordinal uint32, carrier string, swabs int) {
	m := a.tubes[ordinal]
	over := swabs - int(m.sure) - int(m.perhaps)
	ref := Ref{Tube: a.l.Head.TubeNumber(ordinal), Carrier: carrier}
	switch {
	case over > 0:
		a.Report.Repeated += int64(max(0, over-a.extraSwabs[ordinal]))
		a.extraSwabs[ordinal] = max(over, a.extraSwabs[ordinal])
		ref.What = "repeated"
		a.addRef(ref)
	case swabs < int(m.sure):
		a.markMissing(ordinal, carrier, int(m.sure)-swabs)
	}
}

// markMissing marks n of the tube's tests as missing, less those that the queries about people
// already found missing. A test that a code showed exists, so hidden tests are marked first.
func (a *Audit) markMissing(ordinal uint32, carrier string, n int) {
	var candidates, shown []uint32
	for _, i := range a.inTube(ordinal) {
		switch {
		case a.missing[i]:
			n--
		case a.shown[i] && !a.behind[i]:
			shown = append(shown, i)
		default:
			candidates = append(candidates, i)
		}
	}
	candidates = append(candidates, shown...)
	for _, i := range candidates[:max(0, min(n, len(candidates)))] {
		a.missing[i] = true
		a.Report.Missing[carrier]++
		a.addRef(Ref{What: "lost", Test: i, Tube: a.l.Head.TubeNumber(ordinal), Carrier: carrier, Seen: "not in its tube"})
	}
}

// inTube lists the tests that must be in a tube. The index is built when the first tube
// lacks swabs, so a correct system never needs it.
func (a *Audit) inTube(ordinal uint32) []uint32 {
	if a.byTube == nil {
		a.byTube, a.shown = map[uint32][]uint32{}, make([]bool, a.l.n)
		for q := range a.persons {
			a.shown[a.newest(q)] = true
		}
		for _, i := range a.order {
			if e := a.l.At(i); e.State == Acked || e.State == Registered {
				a.byTube[e.Tube] = append(a.byTube[e.Tube], i)
			}
		}
	}
	return a.byTube[ordinal]
}

func (a *Audit) addRef(r Ref) {
	if len(a.Report.First) < maxRefs {
		a.Report.First = append(a.Report.First, r)
	}
}

// Close completes the report. Every step-th person was queried, and tubes says whether tubes were checked. A test
// that a newer test hides can be found only in its tube, so it counts as found only if all tubes were checked.
func (a *Audit) Close(step int, tubes bool) Report {
	r := &a.Report
	for i := range a.missing {
		switch {
		case a.missing[i]:
			r.Lost++
			r.Losses = append(r.Losses, uint32(i))
		case a.wrong[i]:
			r.Wrong++
		}
	}
	r.RepeatedChecked = tubes
	var newestLost, behind int64
	for q := 0; q < len(a.persons); q += max(1, step) {
		newest := a.newest(q)
		switch {
		case a.missing[newest]:
			newestLost++
		case a.wrong[newest]: // at one carrier, whatever the other shows
		case a.behind[newest]:
			behind++
		default:
			r.Visible++
		}
		r.Checked++
	}
	if tubes && step <= 1 {
		r.Checked = r.Acked
		r.Hidden = r.Acked - int64(len(a.persons)) - a.ackedLost() + newestLost + behind
	} else {
		r.Checked -= behind // their tubes were not looked at: neither seen nor missed
	}
	return *r
}

// ackedLost returns how many of the lost tests were fully acknowledged. A tube may also lack
// a test whose result was never acknowledged.
func (a *Audit) ackedLost() (n int64) {
	for _, i := range a.Report.Losses {
		if a.l.At(i).State == Acked {
			n++
		}
	}
	return n
}
