//go:build !race

package modeltest

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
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

var patientSeeds = flag.Int("patient-seeds", 400, "how many days TestAResultColoursOnlyItsPatients draws")

// Goal: a result colours only the people who were swabbed for it, and every positive ends in a coloured person or a task.
//
// Method: three hospitals and a booth draw their numbers from the same few, and a hospital may use one again the next
// day. Any lab may test any tube. Each specimen's rows are sent as one kind of sender does, some with a fault, in any
// order, to either carrier, and perhaps across a partition. Strangers then try to join the reported tubes. The facts are
// folded as a middle store does, and held against who was swabbed.
//
// The oracle leaves a number out of the first rule if one of its rows met a case that no server can decide: see undecidable.
// No story has a site that uses one barcode twice on one day.
func TestAResultColoursOnlyItsPatients(t *testing.T) {
	var carriers [2]*labelHands
	seen, failed := map[string]int{}, 0
	for seed := range uint64(*patientSeeds) {
		if seed%20 == 0 {
			carriers = [2]*labelHands{newLabelHands(t), newLabelHands(t)}
		}
		day := newClinicDay(seed, carriers)
		day.play()
		if faults := day.check(seen); faults != nil {
			t.Errorf("seed %d %s: %s\n%s", seed, differs, faults[0].text, strings.Join(day.log[faults[0].number], "\n"))
			if failed++; failed == finders {
				t.FailNow()
			}
		}
	}
	t.Log(seen)
	for _, end := range []string{"coloured", "stray", "mended", "number_ambiguous", "other_patient", "time_in_future", "before its swab", "in a partition", "in a backlog"} {
		if seen[end] < 10 {
			t.Errorf("only %d positives met with %s", seen[end], end)
		}
	}
	if seen["undecidable"] > seen["decidable"]/3 {
		t.Errorf("%d specimens are left out of the first rule, and only %d are not", seen["undecidable"], seen["decidable"])
	}
}

// The ways in which a lab says whose specimen a result is of.
const (
	byNumber  = "number"   // plain HTTP, or a computer that is only a lab
	bySite    = "site"     // the API guide, or a column 送检单位
	byPatient = "patient"  // an ID column, or PID-3
	byOwnSite = "own_site" // a hospital's uploader, listener or page
	byCode    = "code"     // a client of release 0.6, which asks the /tubes routes first
	byOwnRow  = "combined" // a file of swabs with their results, or a listener with --site
)

// trueSpecimen is what happened to one tube.
type trueSpecimen struct {
	site, lab, number string
	people            []int
	sampled, tested   int // minutes
	outcome           string
	way, fault        string
	ownSite           string // of its lab, for byOwnSite
	mends             bool   // its lab sends a rejected result again, with its site and patient

	heldAt   [2]bool // the carriers that have its swabs
	cutOff   bool    // its swabs were registered in the partition
	answered string  // the code of the last rejection, or ""
	met      []string
}

type clinicDay struct {
	*rand.Rand
	carriers  [2]*labelHands
	specimens []*trueSpecimen
	strangers map[int]string // the numbers that they tried to join
	faults    []clinicFault
	blind     map[string]bool
	log       map[string][]string // by number
}

// labelStep is how far the clocks move with each row.
const labelStep = time.Second

var clinicSites = []string{"520102-H", "520103-H", "520111-H"}

const clinicBooth = "520115-B"

func newClinicDay(seed uint64, carriers [2]*labelHands) *clinicDay {
	d := &clinicDay{Rand: rand.New(rand.NewPCG(seed, 2)), carriers: carriers, strangers: map[int]string{}, blind: map[string]bool{}, log: map[string][]string{}}
	carriers[0].reset()
	carriers[1].reset()
	people := 0
	add := func(site string, serial, sampled int) {
		s := &trueSpecimen{
			site: site, ownSite: site, lab: oneOf(d.Rand, "lab-1", "lab-2", "lab-3"), number: fmt.Sprintf("N%04d", serial),
			sampled: sampled, tested: sampled + 90 + d.IntN(2000), outcome: oneOf(d.Rand, "positive", "positive", "negative", "inconclusive"),
			way:   oneOf(d.Rand, byNumber, bySite, byPatient, byOwnSite, byCode, byOwnRow),
			fault: oneOf(d.Rand, "", "", "", "", "clock", "cell", "held", "case"), mends: d.IntN(2) == 0,
		}
		if site == clinicBooth {
			s.way, s.ownSite = oneOf(d.Rand, byNumber, bySite, byPatient, byOwnSite), oneOf(d.Rand, clinicSites...)
		}
		for range oneOf(d.Rand, 1, 1, 3) {
			s.people, people = append(s.people, people), people+1
		}
		d.specimens = append(d.specimens, s)
	}
	for _, site := range clinicSites {
		for _, serial := range d.Perm(3)[:2] {
			sampled := 3000 + d.IntN(1500)
			if add(site, serial, sampled); d.IntN(8) == 0 {
				add(site, serial, sampled+24*60)
			}
		}
	}
	add(clinicBooth, d.IntN(5), 3000+d.IntN(1500))
	return d
}

func (d *clinicDay) play() {
	var steps []func()
	for _, s := range d.specimens {
		steps = append(steps, func() { d.swab(s, d.IntN(2)) })
		for range oneOf(d.Rand, 1, 1, 2) {
			steps = append(steps, func() { d.report(s, d.IntN(2)) })
		}
	}
	d.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	cutAt := d.IntN(len(steps) + 4)
	for i, step := range steps {
		d.advance(cutAt <= i && i < cutAt+10)
		step()
	}
	for _, s := range d.specimens {
		if d.advance(false); s.mends && s.answered != "" {
			s.way, s.fault, s.met = byOwnRow, "", append(s.met, "mended")
			d.report(s, d.IntN(2))
		}
	}
	d.advance(false)
	d.advance(false)
	d.joinReportedTubes()
}

// advance lets the carriers exchange their facts unless they are cut, and lets each place the results that wait.
func (d *clinicDay) advance(isCut bool) {
	d.carriers[0].isCut, d.carriers[1].isCut = isCut, isCut
	for _, carrier := range d.carriers {
		d.replicate()
		must(carrier.api.PlaceWaiting(context.Background(), 0, nil))
		must(carrier.api.GatherPools(context.Background(), 0, nil))
	}
	d.replicate()
	for _, s := range d.specimens {
		s.cutOff = s.cutOff || s.heldAt[0] != s.heldAt[1]
	}
}

func (d *clinicDay) isCut() bool { return d.carriers[0].isCut }

func (d *clinicDay) replicate() {
	if d.isCut() {
		return
	}
	check(d.carriers[0].Ingest(0, d.carriers[1].Blocks(0)))
	check(d.carriers[1].Ingest(0, d.carriers[0].Blocks(0)))
	for _, s := range d.specimens {
		held := s.heldAt[0] || s.heldAt[1]
		s.heldAt = [2]bool{held, held}
	}
}

func (s *trueSpecimen) swabRow(person int) labelFields {
	row := swabRow(s.site, person, map[bool]int{true: 1, false: 10}[len(s.people) == 1], s.sampled, 1).body
	row["tube"], row["site"] = s.number, s.site
	return row
}

// swab registers a specimen by plain HTTP, unless its sender asks for the code. A booth opens its tube first.
func (d *clinicDay) swab(s *trueSpecimen, at int) {
	var rows []any
	for _, person := range s.people {
		row := s.swabRow(person)
		if s.way == byCode {
			row["tube"] = d.send(s, at, s.site, "/v1/registrations/tubes?numbers=unknown", labelFields{"rows": []any{row}}).Tubes[0]
		}
		rows = append(rows, row)
	}
	if first := s.swabRow(0); s.site == clinicBooth {
		d.send(s, at, s.site, "/v1/tubes", labelFields{"tube": s.number, "site": s.site, "pool": first["pool"], "opened_at": first["sampled_at"]})
	}
	for part := range slices.Chunk(rows, oneOf(d.Rand, 1, 3)) { // as from one device, or from several
		for _, row := range d.send(s, at, s.site, "/v1/registrations/batch", labelFields{"rows": part}).Rows {
			if row.Status == "rejected" && !d.blind[s.number] {
				d.faults = append(d.faults, clinicFault{s.number, "a swab is rejected"})
			}
		}
	}
	s.cutOff = s.cutOff || d.isCut() && !s.heldAt[at]
	s.heldAt[at] = true
}

func (d *clinicDay) report(s *trueSpecimen, at int) {
	path := "/v1/results/batch"
	row := resultRow(s.lab, s.outcome, "final", s.tested, s.tested+30, 1).body
	row["tube"] = s.number
	switch s.way {
	case byNumber:
		if !s.heldAt[at] && d.IntN(4) > 0 { // or most numbers would be undecidable
			d.swab(s, at)
		}
	case bySite:
		row["site"] = s.site
	case byPatient:
		row["person"] = labelPerson(oneOf(d.Rand, s.people...))
	case byOwnSite:
		path += "?own_site=" + s.ownSite
	case byCode:
		chosen := d.send(s, at, s.lab, "/v1/results/tubes?numbers=own&site="+s.site, labelFields{"rows": []any{row}})
		row["tube"] = cmp.Or(chosen.Tubes[0], s.number)
		row["held"] = chosen.Tubes[0] == ""
	case byOwnRow:
		d.swab(s, at)
		row["site"], row["person"] = s.site, labelPerson(s.people[0])
	}
	switch {
	case s.fault == "clock":
		row["reported_at"] = labelTime(20000)
	case s.fault == "held":
		row["held"] = true
	case s.fault == "case" && s.way != byCode && s.heldAt[at]:
		row["tube"] = strings.ToLower(s.number)
	case s.fault == "cell" && row["person"] != nil:
		row["person"] = labelPerson(99)
	case s.fault == "cell":
		row["tested_at"] = "yesterday"
	}
	a := d.send(s, at, s.lab, path, labelFields{"rows": []any{row}})
	if s.answered = ""; len(a.Rows) > 0 && a.Rows[0].Status == "rejected" {
		s.answered = a.Rows[0].Code
		return
	}
	d.blind[s.number] = d.blind[s.number] || d.undecidable(s, at)
	for what, met := range map[string]bool{
		"before its swab": !s.heldAt[at],
		"in a partition":  d.isCut() && s.cutOff && d.hasRival(s, func(o *trueSpecimen) bool { return o.cutOff && !o.heldAt[at] }),
		"in a backlog":    d.hasRival(s, func(o *trueSpecimen) bool { return o.site == s.site && s.sampled < o.sampled && o.sampled < s.tested }),
	} {
		if met {
			s.met = append(s.met, what)
		}
	}
}

// undecidable reports whether a result that a carrier has just taken looked there like the result of another specimen,
// or of the only one.
func (d *clinicDay) undecidable(s *trueSpecimen, at int) bool {
	isUnseen := func(o *trueSpecimen) bool { return !o.heldAt[at] }
	mayShareCode := func(o *trueSpecimen) bool { return d.isCut() && s.cutOff && isUnseen(o) }
	isTwin := func(o *trueSpecimen) bool { return o.site == s.site }
	switch {
	case s.site == clinicBooth && d.hasRival(s, mayShareCode): // a booth's barcode is trusted to be unique in a partition
		return true
	case s.way == byPatient, s.way == byOwnRow:
		return false
	case s.way == byOwnSite && s.site == clinicBooth && isUnseen(s): // it looks like a result of the lab's own hospital
		return true
	case s.way == byNumber, s.way == byOwnSite && s.site == clinicBooth: // it names nothing but a number
		return d.hasRival(s, func(o *trueSpecimen) bool { return isUnseen(s) || mayShareCode(o) || isTwin(o) })
	case s.way == byCode && d.hasRival(s, mayShareCode): // the route answers with the number of a stored swab
		return true
	}
	mayBeBooths := func(o *trueSpecimen) bool { return s.way == byOwnSite && o.site == clinicBooth }
	return d.hasRival(s, func(o *trueSpecimen) bool { // it names a site, which has used the number on two days
		return isTwin(o) && (isUnseen(s) || isUnseen(o) && s.sampled < o.sampled && o.sampled < s.tested+60) || mayBeBooths(o) && isUnseen(s)
	})
}

func (d *clinicDay) hasRival(s *trueSpecimen, fits func(*trueSpecimen) bool) bool {
	return slices.ContainsFunc(d.specimens, func(o *trueSpecimen) bool { return o != s && o.number == s.number && fits(o) })
}

// joinReportedTubes has a pool's own site, or a site that has not used its number, register one more person in it.
func (d *clinicDay) joinReportedTubes() {
	atOnce := d.IntN(2) == 0
	for _, carrier := range d.carriers {
		if !atOnce {
			carrier.clock.Advance(11 * time.Minute)
		}
	}
	for i, s := range d.specimens {
		site := oneOf(d.Rand, s.site, oneOf(d.Rand, clinicSites...))
		usesNumber := func(o *trueSpecimen) bool { return o.site == site }
		mayBeLateSwab := atOnce && (s.cutOff || slices.Contains(s.met, "before its swab"))
		if len(s.people) == 1 || mayBeLateSwab || d.blind[s.number] || d.hasRival(s, usesNumber) {
			continue
		}
		if site == s.site && (s.answered != "" || s.fault != "") { // that tube has no result, and so is still open
			continue
		}
		row := s.swabRow(100 + i)
		row["site"], row["division"] = site, site[:6]
		d.strangers[100+i] = s.number
		d.send(s, 0, site, "/v1/registrations", row)
	}
}

func (d *clinicDay) send(s *trueSpecimen, at int, by, path string, body labelFields) labelAnswer {
	for _, carrier := range d.carriers { // the two clocks keep step
		carrier.clock.Advance(labelStep - carrier.clock.Now().Sub(labelEpoch)%labelStep)
	}
	a := d.carriers[at].ask(by, "POST", path, body)
	line := fmt.Sprintf("%d cut=%t %s%v %s %d-%d %s %s %s/%s => %s%v%v", at, d.isCut(), s.site, s.people, by, s.sampled, s.tested, s.outcome, path, s.way, s.fault, a.Code, a.Rows, a.Tubes)
	d.log[s.number] = append(d.log[s.number], line)
	return a
}

type clinicFault struct{ number, text string }

// check returns the faults, and counts in seen how the positives ended.
func (d *clinicDay) check(seen map[string]int) (faults []clinicFault) {
	var facts [][]byte
	for _, carrier := range d.carriers {
		for _, b := range carrier.Blocks(0) {
			check(b.Facts(func(_ uint64, f []byte) bool { facts = append(facts, slices.Clone(f)); return true }))
		}
	}
	store, strays, faults := storeOf(facts), d.strays(facts), d.faults
	for person, number := range d.strangers {
		if got := outcomeIn(store, person); got != "pending" {
			faults = append(faults, clinicFault{number, fmt.Sprintf("person %d has joined a reported tube, and is %s", person, got)})
		}
	}
	for _, s := range d.specimens {
		fail := func(what string) { faults = append(faults, clinicFault{s.number, fmt.Sprintf("%s: %+v", what, *s)}) }
		isOfNumber := func(stray nucleicpb.Swab) bool { return strings.HasPrefix(strings.ToUpper(stray.Tube), s.number) }
		isOwn := func(stray nucleicpb.Swab) bool { return stray.Site == s.lab && isOfNumber(stray) }
		if d.blind[s.number] {
			seen["undecidable"]++
			isColoured := func(o *trueSpecimen) bool { return gravityOf(outcomeIn(store, o.people[0])) > 0 }
			if s.outcome != "negative" && !isColoured(s) && !d.hasRival(s, isColoured) && !slices.ContainsFunc(strays, isOfNumber) {
				fail("nobody is coloured or told")
			}
			continue
		}
		seen["decidable"]++
		coloured := true
		for _, person := range s.people {
			got := outcomeIn(store, person)
			if got != "pending" && got != s.outcome {
				fail(fmt.Sprintf("person %d is %s", person, got))
			}
			coloured = coloured && got == s.outcome
		}
		isOnlyOne := !d.hasRival(s, func(o *trueSpecimen) bool { return o.lab == s.lab })
		if coloured && isOnlyOne && slices.ContainsFunc(strays, isOwn) {
			fail("the task outlasts the result")
		}
		if s.fault == "" && s.answered == "" && !coloured {
			fail("an accepted result has not reached its people")
		}
		switch {
		case s.outcome == "negative":
		case coloured:
			seen["coloured"]++
			for _, what := range s.met {
				seen[what]++
			}
		case slices.ContainsFunc(strays, isOwn):
			seen["stray"]++
			seen[s.answered]++
		default:
			fail("nobody is coloured or told")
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
	outcome = "pending"
	new(fold.Reader).Read(store, []middlestorepb.PersonID{{byte(person + 1)}}, fold.Window{All: true}, func(_ int, p *middlestorepb.Person) {
		for _, tube := range p.Tubes {
			got := nucleicpb.Outcome(tube.Outcome).String()
			if tube.Conflict || got != "pending" && outcome != "pending" && got != outcome {
				got = "conflict"
			}
			if got != "pending" {
				outcome = got
			}
		}
	})
	return outcome
}
