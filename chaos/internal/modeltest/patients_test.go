//go:build !race

package modeltest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/internal/domain/identity"
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
)

// Goal: a result colours only the people who were swabbed for it, and every positive ends in a coloured person or a task.
//
// Method: hospitals and booths draw their numbers from the same few. Each specimen's rows are sent in one of the ways
// that senders have, some with a fault, in any order, to either carrier, and perhaps across a partition. The facts are
// then folded as a middle store does, and held against who was swabbed.
//
// The stories leave out what no server can decide:
//
//   - A result that names no site, and arrives at a carrier before its own swab.
//   - A site that uses one number twice before the first use is tested.
//   - Two sites that register one number at different carriers in a partition without asking for its code, and
//     report it before the partition ends.
func TestAResultColoursOnlyItsPatients(t *testing.T) {
	var carriers [2]*labelHands
	seen := map[string]int{}
	for seed := range uint64(300) {
		if seed%50 == 0 {
			carriers = [2]*labelHands{newLabelHands(t), newLabelHands(t)}
		}
		day := newClinicDay(seed, carriers)
		day.play()
		for _, fault := range day.check(seen) {
			t.Fatalf("seed %d: %s\n%s", seed, fault, strings.Join(day.log, "\n"))
		}
	}
	for _, end := range []string{"coloured", "stray", "mended", "number_ambiguous", "other_patient", "time_in_future"} {
		if seen[end] < 10 {
			t.Errorf("only %d positives met with %s", seen[end], end)
		}
	}
}

// The ways in which a lab says whose specimen a result is of.
const (
	byNumber  = "number"
	bySite    = "site"
	byPatient = "patient"
	byOwnSite = "own_site"
	byCode    = "code" // it asks POST /v1/results/tubes first
)

// trueSpecimen is what happened to one tube.
type trueSpecimen struct {
	site, lab, number string
	people            []int
	sampled, tested   int // minutes
	outcome           string
	way, fault        string
	mends             bool // its lab sends a rejected result again, with its site

	swabbed  bool
	answered string // the code of the last rejection, or ""
	mended   bool
}

type clinicDay struct {
	*rand.Rand
	carriers  [2]*labelHands
	specimens []*trueSpecimen
	cut       bool
	log       []string
}

// labelStep is how far the clocks move with each row.
const labelStep = time.Second

var clinicSites = []string{"520102-H", "520103-H", "520111-H"}

func newClinicDay(seed uint64, carriers [2]*labelHands) *clinicDay {
	d := &clinicDay{Rand: rand.New(rand.NewPCG(seed, 2)), carriers: carriers}
	carriers[0].reset()
	carriers[1].reset()
	people := 0
	for _, site := range clinicSites {
		for _, serial := range d.Perm(3)[:2] {
			s := &trueSpecimen{
				site: site, lab: oneOf(d.Rand, "lab-1", "lab-2", "lab-3"), number: fmt.Sprintf("N%04d", serial),
				sampled: 3000 + d.IntN(1500), outcome: oneOf(d.Rand, "positive", "positive", "negative", "inconclusive"),
				way: oneOf(d.Rand, byNumber, bySite, byPatient, byOwnSite, byCode), fault: oneOf(d.Rand, "", "", "", "clock", "cell", "held"), mends: d.IntN(2) == 0,
			}
			s.tested = s.sampled + 90 + d.IntN(1200)
			for range oneOf(d.Rand, 1, 1, 3) {
				s.people, people = append(s.people, people), people+1
			}
			d.specimens = append(d.specimens, s)
		}
	}
	return d
}

func (d *clinicDay) play() {
	var steps, later []func()
	for _, s := range d.specimens {
		steps = append(steps, func() { d.swab(s) })
		for range oneOf(d.Rand, 1, 1, 2) {
			steps = append(steps, func() {
				if namesSite := s.way != byNumber && s.way != byPatient; namesSite || s.swabbed && !d.cut {
					d.report(s)
				} else {
					later = append(later, func() { d.report(s) })
				}
			})
		}
	}
	d.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	cutAt := d.IntN(2 * len(steps))
	for i, step := range steps {
		d.cut = cutAt <= i && i < cutAt+8
		d.replicate()
		step()
	}
	d.cut = false
	for _, step := range later {
		d.replicate()
		step()
	}
	for _, s := range d.specimens {
		if d.replicate(); s.mends && s.answered != "" {
			s.way, s.fault, s.mended = bySite, "", true
			d.report(s)
		}
	}
	d.replicate()
}

func (d *clinicDay) replicate() {
	if !d.cut {
		check(d.carriers[0].Ingest(0, d.carriers[1].Blocks(0)))
		check(d.carriers[1].Ingest(0, d.carriers[0].Blocks(0)))
	}
}

// swab registers a specimen. In a partition its sender asks for the code, and cannot be told that the number is unused.
func (d *clinicDay) swab(s *trueSpecimen) {
	code, at := s.number, oneOf(d.Rand, d.carriers[:]...)
	if d.cut {
		code = nucleicpb.SiteTube(s.site, s.number)
	}
	for _, person := range s.people {
		row := swabRow(s.site, person, map[bool]int{true: 1, false: 10}[len(s.people) == 1], s.sampled, 1).body
		row["tube"], row["site"] = code, s.site
		if a := d.send(at, s.site, "/v1/registrations", row); a.Accepted != 1 {
			panic(strings.Join(d.log, "\n"))
		}
	}
	s.swabbed = true
}

func (d *clinicDay) report(s *trueSpecimen) {
	at, path := oneOf(d.Rand, d.carriers[:]...), "/v1/results/batch"
	row := resultRow(s.lab, s.outcome, "final", s.tested, s.tested+30, 1).body
	row["tube"] = s.number
	switch s.way {
	case bySite:
		row["site"] = s.site
	case byPatient:
		row["person"] = labelPerson(s.people[0])
	case byOwnSite:
		path += "?own_site=" + s.site
	case byCode:
		chosen := at.ask(s.lab, "POST", "/v1/results/tubes?numbers=own&site="+s.site, labelFields{"rows": []any{row}})
		row["tube"] = cmp.Or(chosen.Tubes[0], s.number)
	}
	switch {
	case s.fault == "clock":
		row["reported_at"] = labelTime(20000)
	case s.fault == "held":
		row["held"] = true
	case s.fault == "cell" && s.way == byPatient:
		row["person"] = labelPerson(99)
	case s.fault == "cell":
		row["tested_at"] = "yesterday"
	}
	a := d.send(at, s.lab, path, labelFields{"rows": []any{row}})
	if s.answered = ""; len(a.Rows) > 0 && a.Rows[0].Status == "rejected" {
		s.answered = a.Rows[0].Code
	}
}

func (d *clinicDay) send(at *labelHands, by, path string, body labelFields) labelAnswer {
	for _, carrier := range d.carriers { // the two clocks keep step
		carrier.clock.Advance(labelStep - carrier.clock.Now().Sub(labelEpoch)%labelStep)
	}
	a := at.ask(by, "POST", path, body)
	d.log = append(d.log, fmt.Sprint(slices.Index(d.carriers[:], at), " cut=", d.cut, " ", path, " ", body, " => ", a.Code, a.Rows))
	return a
}

// check returns the faults, and counts in seen how the positives ended.
func (d *clinicDay) check(seen map[string]int) (faults []string) {
	var facts [][]byte
	for _, carrier := range d.carriers {
		for _, b := range carrier.Blocks(0) {
			check(b.Facts(func(_ uint64, f []byte) bool { facts = append(facts, slices.Clone(f)); return true }))
		}
	}
	store, strays := storeOf(facts), d.strays(facts)
	for _, s := range d.specimens {
		coloured := true
		for _, person := range s.people {
			got := outcomeIn(store, person)
			if got != "pending" && got != s.outcome {
				faults = append(faults, fmt.Sprintf("person %d is %s, and their specimen is %+v", person, got, *s))
			}
			coloured = coloured && got == s.outcome
		}
		isOwn := func(stray nucleicpb.Swab) bool { return stray.Site == s.lab && strings.HasPrefix(stray.Tube, s.number) }
		isOnlyOne := !slices.ContainsFunc(d.specimens, func(o *trueSpecimen) bool { return o != s && o.lab == s.lab && o.number == s.number })
		if coloured && isOnlyOne && slices.ContainsFunc(strays, isOwn) {
			faults = append(faults, fmt.Sprintf("the task outlasts the result of %+v", *s))
		}
		switch {
		case s.outcome == "negative":
		case coloured && s.mended:
			seen["mended"]++
		case coloured:
			seen["coloured"]++
		case slices.ContainsFunc(strays, isOwn):
			seen["stray"]++
			seen[s.answered]++
		default:
			faults = append(faults, fmt.Sprintf("nobody is coloured or told for %+v", *s))
		}
	}
	return faults
}

// strays asks nucleic about each tube with a result, as a display does.
func (d *clinicDay) strays(facts [][]byte) (strays []nucleicpb.Swab) {
	tubes := map[string]bool{}
	for _, raw := range facts {
		var f nucleicpb.Fact
		if must(f.Decode(raw)); f.Result() != nil {
			tubes[string(f.Tube())] = true
		}
	}
	check(json.Unmarshal(must(d.carriers[0].api.Swabs(context.Background(), must(json.Marshal(slices.Sorted(maps.Keys(tubes)))))), &strays))
	return slices.DeleteFunc(strays, func(s nucleicpb.Swab) bool { return identity.Person(s.Person) != identity.Person{} })
}

func outcomeIn(store *labelStore, person int) (outcome string) {
	new(fold.Reader).Read(store, []middlestorepb.PersonID{{byte(person + 1)}}, fold.Window{All: true}, func(_ int, p *middlestorepb.Person) {
		for _, tube := range p.Tubes {
			if outcome = nucleicpb.Outcome(tube.Outcome).String(); tube.Conflict {
				outcome = "conflict"
			}
		}
	})
	return outcome
}
