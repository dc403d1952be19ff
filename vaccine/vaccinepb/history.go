package vaccinepb

import (
	"bytes"
	"cmp"
	"slices"
)

// State says whether a recorded dose counts. The numbers are part of the wire format.
type State uint8

// The states of a recorded dose.
const (
	Counts    State = 1 // not voided, and no record contradicts it
	Conflicts State = 2 // not voided, but another record of the same dose number differs
	Withdrawn State = 3 // voided by a correction that is in force
)

// String returns the state's name in responses.
func (s State) String() string {
	switch s {
	case Counts:
		return "counts"
	case Conflicts:
		return "conflict"
	case Withdrawn:
		return "withdrawn"
	}
	return "unknown"
}

// Record is a fact about one person with its id.
type Record struct {
	ID   ID
	Fact Fact
}

// Dose is a recorded dose with its state.
type Dose struct {
	ID    ID
	State State
	DoseGiven
}

// Correction is a recorded correction. Stands is false if another correction in force has voided it.
type Correction struct {
	ID     ID
	Stands bool
	Corrected
}

// History is a person's recorded COVID-19 doses and corrections, with a summary.
type History struct {
	Doses       []Dose       // by (dose number, day, id), withdrawn ones too
	Corrections []Correction // by (time, id)
	Count       int          // distinct dose numbers that are not withdrawn
	LastDay     int32        // the last day of those doses; 0 when Count is 0
	Conflict    bool         // some dose number has unvoided records that differ
}

// HistoryOf works out a person's history from a set of facts about that
// person. The order of the records and their repetition do not matter.
func HistoryOf(records []Record) History {
	var h History
	for _, r := range records {
		switch r.Fact.Kind {
		case KindDoseGiven:
			h.Doses = append(h.Doses, Dose{ID: r.ID, State: Counts, DoseGiven: r.Fact.DoseGiven})
		case KindCorrected:
			h.Corrections = append(h.Corrections, Correction{ID: r.ID, Corrected: r.Fact.Corrected})
		}
	}
	slices.SortFunc(h.Doses, compareDoses)
	h.Doses = slices.CompactFunc(h.Doses, func(a, b Dose) bool { return a.ID == b.ID })
	slices.SortFunc(h.Corrections, compareCorrections)
	h.Corrections = slices.CompactFunc(h.Corrections, func(a, b Correction) bool { return a.ID == b.ID })
	h.settle()
	return h
}

// settle decides which corrections are in force, and then the state of each dose.
func (h *History) settle() {
	for i := range h.Corrections {
		h.Corrections[i].Stands = !h.isVoided(h.Corrections[i].ID, len(h.Corrections))
	}
	for i := range h.Doses {
		if h.isVoided(h.Doses[i].ID, len(h.Corrections)) {
			h.Doses[i].State = Withdrawn
		}
	}
	for i := 0; i < len(h.Doses); {
		j := i
		for j < len(h.Doses) && h.Doses[j].Dose == h.Doses[i].Dose {
			j++
		}
		h.tally(h.Doses[i:j])
		i = j
	}
}

// isVoided reports whether a correction in force targets the fact. A correction's ID is a digest that covers its
// target's ID, so corrections cannot form a cycle. depth bounds the recursion anyway.
func (h *History) isVoided(id ID, depth int) bool {
	if depth == 0 {
		return false
	}
	return slices.ContainsFunc(h.Corrections, func(c Correction) bool {
		return c.Target == id && !h.isVoided(c.ID, depth-1)
	})
}

// tally counts the records of one dose number and marks those that disagree.
func (h *History) tally(records []Dose) {
	var first *Dose
	differ := false
	for i := range records {
		d := &records[i]
		if d.State == Withdrawn {
			continue
		}
		if first == nil {
			first = d
			h.Count++
		}
		differ = differ || !d.SameDose(&first.DoseGiven)
		h.LastDay = max(h.LastDay, d.Day)
	}
	if !differ {
		return
	}
	h.Conflict = true
	for i := range records {
		if records[i].State == Counts {
			records[i].State = Conflicts
		}
	}
}

// SameDose reports whether two records describe the same injection. Who
// entered it does not matter.
func (d *DoseGiven) SameDose(e *DoseGiven) bool {
	return d.Person == e.Person && d.Dose == e.Dose && d.Day == e.Day && d.Product == e.Product &&
		d.Batch == e.Batch && d.Site == e.Site
}

func compareDoses(a, b Dose) int {
	return cmp.Or(cmp.Compare(a.Dose, b.Dose), cmp.Compare(a.Day, b.Day), bytes.Compare(a.ID[:], b.ID[:]))
}

func compareCorrections(a, b Correction) int {
	return cmp.Or(cmp.Compare(a.At, b.At), bytes.Compare(a.ID[:], b.ID[:]))
}

// Time returns the time that an erasure compares, in Unix milliseconds: when a correction was made, or when a
// dose's day began in China. A dose that outlives an erasure is dated just after that erasure.
func (f *Fact) Time() int64 {
	if c := f.Correction(); c != nil {
		return c.At
	}
	d := cmp.Or(f.Given(), &f.DoseGiven)
	if d.Outlives != 0 {
		return d.Outlives + 1
	}
	return (int64(d.Day)*24 - 8) * 3600_000
}

// Mark returns the tombstone of an erased dose. Its Person field holds a digest of the dose's person and day.
func (d *DoseGiven) Mark() *DoseGiven {
	return &DoseGiven{Person: Person(IDOf((&DoseGiven{Person: d.Person, Day: d.Day}).AppendFact(nil)))}
}

// IsMark reports whether the fact is a tombstone made by Mark, rather than a dose.
func (f *Fact) IsMark() bool {
	return f.Kind == KindDoseGiven && f.DoseGiven == DoseGiven{Person: f.DoseGiven.Person}
}
