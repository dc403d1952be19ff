package rounds

import (
	"context"
	"slices"
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// resident is what a walk keeps of an evaluated person, until it knows where they are.
type resident struct {
	person   identity.Person
	sources  residence.Sources
	homes    []possibleHome // those that concern the walk
	pending  []pendingRow   // their rows on the office's pending list for the round
	lastSwab swab           // zero unless its place matters
}

const prefectureDigits = 4

type possibleHome struct {
	residence.Home
	status standing // if the person is there
}

type swab struct {
	tube      string
	sampledAt int64
}

// addResident counts an evaluated person, or queues them for placeBySwabs if their county depends on their last swab.
func (w *walk) addResident(who *rules.Entry, e *code.Evaluation) {
	person := resident{person: e.Who}
	if w.findsMissed {
		person.pending = w.pendingRows(who, e)
	}
	if w.mayLiveHere(who) {
		person.sources = residence.Read(w.Core, w.tx.Reader, e.States(), latest)
		person.homes = w.possibleHomes(person.sources, e)
	}
	swabMatters := len(person.homes) > 0 && (person.homes[0].status == due || len(person.sources.Homes()) > 1)
	if swabMatters && person.sources.IsOnlyRegistered() {
		person.lastSwab = lastSwabOf(e, w.round.Opens)
	}
	if person.lastSwab != (swab{}) {
		w.awaiting = append(w.awaiting, person)
	} else {
		w.count(&person, w.locate(&person, ""))
	}
}

func (w *walk) pendingRows(who *rules.Entry, e *code.Evaluation) (rows []pendingRow) {
	for _, state := range e.States() {
		for i := range state.Waiting {
			row := &state.Waiting[i]
			onOwnList := row.Fact.Source == w.division && row.Fact.Reference == w.round.reference()
			if onOwnList && row.Fact.Person == who.Person {
				rows = append(rows, pendingRow{row.List.String(), e.Who.String()})
			}
		}
	}
	return slices.Compact(rows)
}

// possibleHomes returns a person's standing in each of their homes that concerns the walk. A person with linked
// documents is counted once, under the document that gives their home.
func (w *walk) possibleHomes(sources residence.Sources, e *code.Evaluation) (homes []possibleHome) {
	for _, home := range sources.Homes() {
		if home.Document != e.Who || !w.concerns(home.Division) {
			continue
		}
		e.Judge(w.now, w.Division, "")
		status := w.round.standingOf(w.Core, w.outbreaks, w.tx.Reader, e, home)
		if status == due && w.findsMissed && w.round.isListedByOtherOffice(w.Core, w.division, e) {
			status = listedElsewhere
		}
		homes, w.asOf = append(homes, possibleHome{home, status}), min(w.asOf, e.RecordsAsOf())
	}
	return homes
}

// lastSwabOf returns a person's newest swab in this province, or zero if none places them at a round's opening.
func lastSwabOf(e *code.Evaluation, opens int64) swab {
	for i := range e.Input.Tests {
		if t := &e.Person.Tubes[i]; !core.IsOutside(t.Tube) && residence.SwabPlaces(t.SampledAt, opens) {
			return swab{strings.Clone(t.Tube), t.SampledAt}
		}
	}
	return swab{}
}

// placeBySwabs asks where the awaiting people were last swabbed, and counts them. If nucleic does not answer,
// none of them is due.
func (w *walk) placeBySwabs(ctx context.Context) {
	for some := range slices.Chunk(w.awaiting, pb.MaxSwabTubes) {
		asked := make([]pb.Swab, len(some))
		for i := range some {
			asked[i] = pb.Swab{Tube: some[i].lastSwab.tube, Person: pb.PersonID(some[i].person), SampledAt: some[i].lastSwab.sampledAt}
		}
		slices.SortFunc(asked, func(a, b pb.Swab) int { return strings.Compare(a.Tube, b.Tube) }) // nucleic reads sorted tubes faster
		swabs, err := w.Source.Places(ctx, asked)
		places := map[swab]string{}
		for i := range swabs {
			if s := &swabs[i]; residence.IsHome(w.Core, s.Division) {
				places[swab{s.Tube, s.SampledAt}] = s.Division
			}
		}
		for i := range some {
			home := w.locate(&some[i], places[some[i].lastSwab])
			if err != nil && home.status == due {
				home.status = unknown
			}
			w.count(&some[i], home)
		}
	}
	w.awaiting = w.awaiting[:0]
}

// locate returns the home under which the walk counts a person, or zero. A swab alone makes nobody a resident,
// so somebody who was swabbed in a county without an entry for them is counted under their register. A swab in
// the same prefecture is a visit to a hospital or a day at work, and excuses nobody.
func (w *walk) locate(person *resident, swabbedIn string) possibleHome {
	home := person.sources.Home(swabbedIn)
	bySwabAlone := home.Document == identity.Person{}
	if bySwabAlone {
		home = person.sources.Home("")
	}
	i := slices.IndexFunc(person.homes, func(h possibleHome) bool { return h.Home == home })
	if i < 0 {
		return possibleHome{}
	}
	hasLeft := bySwabAlone && !strings.HasPrefix(swabbedIn, home.Division[:prefectureDigits])
	if hasLeft && person.homes[i].status == due && !w.round.overlaps(core.County(swabbedIn)) {
		return possibleHome{home, elsewhere}
	}
	return person.homes[i]
}

// count adds a person to the page. It also reports a person who is on the office's pending list but is not due:
// in Unread if their standing is unknown, and otherwise in Cleared.
func (w *walk) count(person *resident, home possibleHome) {
	switch home.status {
	case due:
		if w.names {
			document := displaypb.Person(person.person)
			name, number := w.Masked(w.tx.Reader(document), document)
			w.People, w.named = append(w.People, duePerson{person.person.String(), office.Masked{Name: name, Number: number}, home.Division}), append(w.named, person.person)
		}
	case unknown:
		w.Unread = append(w.Unread, person.pending...)
	default:
		w.Cleared = append(w.Cleared, person.pending...)
	}
	if home.status == "" {
		return
	}
	township := home.Division[:min(len(home.Division), townshipDigits)]
	if w.Counts[township] == nil {
		w.Counts[township] = map[standing]int{}
	}
	w.Counts[township][home.status]++
}
