package rules

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/nucleic/nucleicpb"
)

// chaos/internal/modeltest/tubesweep_test.go has the properties, together with a middle store.

var (
	horizon = retention.HorizonAt(ms(0), 30)
	votes   = retentiontest.Votes(ms(0), retention.Horizons{retention.Tests: horizon})
)

const anHour = retention.Day / 24

func takenAt(at int64) func(*nucleicpb.Registered) {
	return func(m *nucleicpb.Registered) { m.SampledAt = at }
}

func runAt(at int64) func(*nucleicpb.Resulted) {
	return func(m *nucleicpb.Resulted) { m.TestedAt, m.ReportedAt = at, at }
}

func erasure(who int, until int64) []byte {
	return retention.Erasure{Person: retention.Person(person(who)), Until: until}.Fact()
}

// swept has folded some facts and the votes, and swept once.
func swept(t *testing.T, facts ...[]byte) (d *door, left [][]byte) {
	d, facts = newDoor(t), slices.Concat(facts, votes)
	d.mem = machinetest.FoldAll(d.m, facts, nil)
	left = retentiontest.Sweep(d.m, d.mem, facts)
	if key := d.mem.Diff(machinetest.FoldAll(newDoor(t).m, left, nil)); key != "" {
		t.Fatalf("folding what is left gives another row %q", key)
	}
	return d, left[:len(left)-len(votes)]
}

func TestRowsThatComeTooLateAreRefused(t *testing.T) {
	d := newDoor(t)
	d.accept(votes[0])
	d.accept(reg("OLD1", 1, takenAt(horizon-1)))
	d.accept(votes[1])
	d.reject(retention.CodeExpired, reg("OLD1", 1, takenAt(horizon-1)))
	d.accept(reg("OLD1", 2, takenAt(horizon)))
	d.reject(retention.CodeExpired, res("OLD1", 1, nucleicpb.OutcomePositive, runAt(horizon-1)))
	d.reject(retention.CodeExpired, res("OLD1", 2, nucleicpb.OutcomeNegative, func(m *nucleicpb.Resulted) { m.ReceivedAt = horizon - 1 }))
	d.accept((&nucleicpb.SiteOpened{Site: []byte("GY-1"), OpenedAt: horizon - 1}).AppendFact(nil))

	d.accept(reg("NEW1", 3))
	d.accept(reg("NEW1", 4))
	d.accept(erasure(4, ms(-time.Hour)))
	d.reject(retention.CodeErased, reg("NEW1", 4))
	d.reject(retention.CodeErased, (&nucleicpb.Corrected{
		Tube: []byte("NEW1"), Person: person(3), Rebind: (&nucleicpb.Registered{Person: person(4)}).Append(nil), CorrectedAt: ms(0), Operator: []byte("o"), Reason: []byte("r"),
	}).AppendFact(nil))
	d.accept(reg("NEW2", 4, takenAt(ms(0))))
	d.reject(InvalidPerson, reg("NEW2", 5, func(m *nucleicpb.Registered) { m.Person = []byte(nucleicpb.NamelessLive) }))
}

// Goal: what a carrier took for a label's first use, having swept, is not lost at one that still held the old use.
func TestAShadowedFactTakesThePlaceOfAnExpiredOne(t *testing.T) {
	use := func(at int64) [][]byte {
		return [][]byte{
			reg("TUBE", 1, takenAt(at)), (&nucleicpb.TubeSealed{Tube: []byte("TUBE"), SealedAt: at}).AppendFact(nil),
			(&nucleicpb.Boxed{Tube: []byte("TUBE"), Box: []byte("B"), PackedAt: at}).AppendFact(nil),
			(&nucleicpb.LabReceived{Lab: []byte("L"), Box: []byte("B"), ReceivedAt: at}).AppendFact(nil), res("TUBE", 1, nucleicpb.OutcomePositive, runAt(at+anHour)),
		}
	}
	facts := slices.Concat(use(horizon-9*retention.Day), use(horizon-5*retention.Day), use(ms(-5*time.Hour)))
	reversed := slices.Clone(facts)
	slices.Reverse(reversed)
	machinetest.SameState(t, newMachine, facts, reversed, nil)
	for _, facts := range [][][]byte{facts, reversed} {
		d, _ := swept(t, facts...)
		if got := d.tube("TUBE").Members; len(got) != 1 || got[0].SampledAt != ms(-5*time.Hour) {
			t.Errorf("the tube has %+v", got)
		}
	}
}

func TestWhatOutlivesItsSwabsIsInNobodysWay(t *testing.T) {
	seal := (&nucleicpb.TubeSealed{Tube: []byte("TUBE"), SealedAt: horizon}).AppendFact(nil)
	d, left := swept(t, reg("TUBE", 1, takenAt(horizon-1)), seal, res("TUBE", 1, nucleicpb.OutcomeNegative, runAt(horizon+anHour)))
	if got := d.listAtSite(ResultsWithoutRegistration); len(left) != 2 || got != nil {
		t.Errorf("%d facts are left, and results of %v are listed", len(left), got)
	}
	d.accept(reg("TUBE", 2))
	d.accept(sealed("TUBE", 1))
	d.reject(TubeSealed, reg("TUBE", 3))
}

func TestALabelInDailyUseReachesAPlateau(t *testing.T) {
	d, sizes := newDoor(t), map[int]int{}
	var facts [][]byte
	for day := range 60 {
		at := ms(0) - int64(60-day)*retention.Day
		commands := [][]byte{reg("TUBE", 1, takenAt(at)), reg("TUBE", 2+day, takenAt(at)), res("TUBE", 1, nucleicpb.OutcomeNegative, runAt(at+anHour))}
		for _, command := range append(commands, retentiontest.Votes(at, retention.Horizons{retention.Tests: retention.HorizonAt(at, 30)})...) {
			got := d.m.Decide(d.mem, noon.UnixNano(), command)
			if got.Status != machine.Accepted || d.m.Fold(d.mem, got.Fact) != nil {
				t.Fatalf("day %d: %v %s", day, got.Status, got.Code)
			}
			facts = append(facts, got.Fact)
		}
		facts = retentiontest.Sweep(d.m, d.mem, facts)
		sizes[day] = len(facts)
		d.m.Reset()
	}
	if tube := d.tube("TUBE"); sizes[59] != sizes[40] || len(tube.Members) != 2*33 || len(tube.Uses) != 35 {
		t.Errorf("%d facts, then %d; %d people in %d uses", sizes[40], sizes[59], len(tube.Members), len(tube.Uses))
	}
}

func TestAnErasedPersonLeavesAProposal(t *testing.T) {
	d := newDoor(t)
	facts := [][]byte{reg("TUBE", 1), reg("TUBE", 2), res("TUBE", 1, nucleicpb.OutcomePositive)}
	d.mem = machinetest.FoldAll(d.m, facts, nil)
	var ids []string
	for _, c := range []nucleicpb.Corrected{{Person: person(1), Reason: []byte("secret")}, {Revision: 1, Reason: []byte("wrong plate")}} {
		c.Tube, c.CorrectedAt, c.Operator = []byte("TUBE"), ms(0), []byte("o")
		got := d.m.Decide(d.mem, noon.UnixNano(), (&nucleicpb.Submitted{Fact: c.AppendFact(nil), By: []byte("@a"), Number: c.Reason}).AppendFact(nil))
		id, _ := Awaited(got.Code)
		facts, ids = append(facts, got.Fact), append(ids, id)
	}
	facts = append(facts, erasure(1, ms(0)))
	hidden := newDoor(t)
	hidden.mem = machinetest.FoldAll(hidden.m, facts, nil)
	d, left := swept(t, facts...)
	shown := bytes.Join(left[:len(left)-1], nil)
	for _, d := range []*door{hidden, d} {
		approve := func(id string) []byte {
			p, _ := ReadProposal(d.mem, []byte(id))
			shown = p.Append(shown)
			return (&nucleicpb.Decided{ID: p.ID, Tube: p.Tube, Decision: nucleicpb.DecisionApproved, By: []byte("@b"), DecidedAt: ms(0)}).AppendFact(nil)
		}
		d.reject(retention.CodeErased, approve(ids[0]))
		d.accept(approve(ids[1]))
	}
	if bytes.Contains(shown, person(1)) || bytes.Contains(shown, []byte("secret")) || !bytes.Contains(shown, person(2)) {
		t.Errorf("kept or shown: %q", shown)
	}
}

// Goal: a nameless swab and a shadowed fact keep their stored forms.
func TestFormatsOfForgetting(t *testing.T) {
	seal := func(at int64) []byte {
		return (&nucleicpb.TubeSealed{Tube: []byte("TUBE"), SealedAt: at}).AppendFact(nil)
	}
	d, left := swept(t, reg("TUBE", 1, pool(nucleicpb.PoolSingle)), erasure(1, ms(0)))
	d.reject(TubeFull, reg("TUBE", 2, pool(nucleicpb.PoolSingle)))
	shadowed, _ := machinetest.FoldAll(newMachine(), [][]byte{seal(1), seal(retention.Day)}, nil).Get([]byte("zhTUBE"))
	if got := fmt.Sprintf("%s %s", left[0], shadowed); got != "\x1a'\n\x04TUBE\x12\x10(nameless, live)\x18\x01\"\x04GY-1(\x80\xb3\x8a\x89\xe7/ \r\"\v\n\x04TUBE\x10\x80\xb8\x99)" {
		t.Errorf("%q", got)
	}
}

func BenchmarkFoldAndSweepOfAPool(b *testing.B) {
	var facts [][]byte
	for who := range 10 {
		facts = append(facts, reg("TUBE", who+1, takenAt(horizon-9*anHour), func(m *nucleicpb.Registered) { m.Listed = 1 }))
	}
	facts = append(facts, res("TUBE", 1, nucleicpb.OutcomeNegative, runAt(horizon-anHour)))
	m := newDoor(nil).m
	mem := machinetest.FoldAll(m, votes, nil)
	terms := retention.TermsOf(mem)
	for b.Loop() {
		for _, f := range facts {
			_ = m.Fold(mem, f)
		}
		for _, f := range facts {
			terms.Sweep(m, mem, f)
		}
	}
}

func TestAVoidWithAWrongDateOutlivesItsSwab(t *testing.T) {
	void := (&nucleicpb.Corrected{
		Tube: []byte("TUBE"), Person: person(1), Revision: 1, CorrectedAt: horizon - 1, DoorAt: ms(0), Operator: []byte("o"), Reason: []byte("r"),
	}).AppendFact(nil)
	before := newDoor(t)
	before.accept(reg("TUBE", 1))
	before.accept(void)
	if d, _ := swept(t, reg("TUBE", 1), void); d.tube("TUBE").Members[0].Live {
		t.Error("the swab counts again")
	}
}

// Goal: what an offline booth first sends after an erasure counts, and what the erasure took does not return.
func TestASwabThatAnErasureNeverHadOutlivesIt(t *testing.T) {
	single := pool(nucleicpb.PoolSingle)
	facts := [][]byte{reg("SENT", 1), reg("ALONE", 1, single), reg("WRONG", 2), erasure(1, ms(0))}
	hidden := newDoor(t)
	hidden.mem = machinetest.FoldAll(hidden.m, facts, nil)
	gone, _ := swept(t, facts...)
	rebind := (&nucleicpb.Corrected{
		Tube: []byte("WRONG"), Person: person(2), Rebind: (&nucleicpb.Registered{Person: person(1)}).Append(nil), CorrectedAt: ms(0), Operator: []byte("o"), Reason: []byte("r"),
	}).AppendFact(nil)
	for _, d := range []*door{hidden, gone} {
		d.reject(retention.CodeErased, reg("ALONE", 1, single))
		d.reject(retention.CodeErased, reg("SENT", 1, func(m *nucleicpb.Registered) { m.Outlives = ms(0) }))
		for tube, command := range map[string][]byte{"LATE": reg("LATE", 1, single), "WRONG": rebind} {
			late := append(slices.Clone(facts), d.m.Decide(d.mem, noon.UnixNano(), command).Fact)
			d.accept(command)
			if again := d.m.Decide(d.mem, noon.UnixNano(), command); again.Status != machine.Duplicate {
				t.Errorf("%s again: %s", tube, again.Code)
			}
			after, _ := swept(t, late...)
			shows := func(d *door) bool {
				return slices.ContainsFunc(d.tube(tube).Members, func(m Member) bool { return m.Live && bytes.Equal(m.Person, person(1)) })
			}
			if !shows(d) || !shows(after) {
				t.Errorf("the swab in %s is lost", tube)
			}
			if after.accept(erasure(1, ms(time.Minute))); shows(after) {
				t.Errorf("the swab in %s outlives the next erasure too", tube)
			}
		}
	}
}
