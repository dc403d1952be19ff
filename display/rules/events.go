package rules

import (
	"cmp"

	"qianma/display/displaypb"
	"qianma/display/internal/store/event"
)

// SettleEvents extends officers' decisions about a rule service's row to the state's other rows of the same event,
// whenever and under whichever document those arrived. all holds the rows of all the person's documents.
func (s *State) SettleEvents(all []Held) {
	for i := range s.Held {
		h := &s.Held[i]
		if !event.ByRule(&h.Fact) {
			continue
		}
		for j := range all {
			if row := &all[j]; event.Tied(&row.Fact, &h.Fact) && event.Reference(&row.Fact, all, FactOf) == event.Reference(&h.Fact, all, FactOf) {
				h.endWith(row, all)
			}
		}
	}
}

func (h *Held) endWith(row *Held, all []Held) {
	h.releaseWith(row)
	for i := range all {
		if from := max(all[i].Fact.From, 1); all[i].Overrules(row) {
			h.ReplacedAt = min(from, cmp.Or(h.ReplacedAt, from))
		}
	}
}

func (h *Held) releaseWith(row *Held) {
	if h.ReleasedAt == 0 {
		h.ReleasedAt, h.ReleasedBy = row.ReleasedAt, row.ReleasedBy
	}
}

// Overrules reports whether h is an officer's restriction that replaces a rule service's row. Under a linked document, a
// list's row must describe the same event, and the author of a single restriction must have seen the row.
func (h *Held) Overrules(row *Held) bool {
	f, was, listed := &h.Fact, &row.Fact, h.IsListRow()
	byOfficer := !event.ByRule(f) && !h.IsMatch()
	isLaterEdition := byOfficer && f.Reference != "" && event.SameReference(f, was) && f.At > event.EditionAt(was)
	return isLaterEdition && (f.Person == was.Person || listed && event.Same(f, true, was) || !listed && event.SawJoined(f, was))
}

// FactOf returns a row's fact.
func FactOf(h *Held) *displaypb.Restricted { return &h.Fact }
