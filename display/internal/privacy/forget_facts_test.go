package privacy_test

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	dpb "qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// everyKind is a fact of each kind that can be forgotten, about a person and a relative, from a time on.
func everyKind(dice *rand.Rand, p, relative dpb.Person, at int64) (facts [][]byte) {
	add := func(f dpb.Body) dpb.ID {
		facts, at = append(facts, dpb.Append(nil, f)), at+1+dice.Int64N(retention.Day/8)
		return dpb.IDOf(facts[len(facts)-1])
	}
	fresh := func() dpb.ID { return dpb.IDOf(fmt.Append(nil, dice.Uint64())) }
	secret, device := []byte("sealed "+identity.Person(p).String()), identity.Person(relative).String()+".phone"
	measure := func() *dpb.Restricted {
		return &dpb.Restricted{Person: p, Level: dpb.Red, Source: "520103", Reference: "G1", At: at, From: at, Until: at + (1+dice.Int64N(366))*retention.Day}
	}
	add(&dpb.Corrected{Person: p, Target: add(&dpb.CitizenApplied{Person: p, At: at, Sealed: secret, Guardian: relative}), At: at})
	add(&dpb.GuardianBound{Person: p, Guardian: relative, At: at})
	join := &dpb.Joined{Person: p, Other: relative, At: at, Owned: true}
	add(&dpb.Parted{Person: p, Other: relative, Joins: []dpb.ID{stored.JoinID(*join, add(join))}, At: at})

	for range dice.IntN(12) {
		add(&dpb.Declared{Person: p, At: at})
	}
	ill := add(&dpb.Declared{Person: p, At: at, Contact: true})
	add(&dpb.DeclarationDetailed{Person: p, Declaration: ill, At: at})
	add(&dpb.DeclarationWithdrawn{Person: p, Declaration: ill, At: at})
	add(&dpb.RequestDated{Person: p, Request: fresh(), At: at, Carrier: "unicom"})
	add(&dpb.HelpRequested{Person: p, Sealed: secret, At: at})
	add(&dpb.RoundExcused{Person: p, Round: fresh(), Reason: string(secret), At: at, Until: at + 4*retention.Day})
	add(&dpb.Consented{Person: p, Role: "guardian", Holder: identity.Person(relative).String(), At: at, Ended: dice.IntN(2) == 0})
	add(&dpb.Consented{Person: p, Role: "group", Holder: "school", At: at, Until: at + retention.Day, By: "@" + device})
	slip := fresh()
	add(&dpb.SlipIssued{Person: p, Slip: slip, At: at, Until: at + retention.Day})
	add(&dpb.SessionEnded{Person: p, By: device, Session: add(&dpb.SessionOpened{Person: p, Device: fresh(), Slip: slip, At: at, Until: at + 365*retention.Day}), At: at})

	list := add(&dpb.ListOpened{Source: "520103", At: at})
	add(&dpb.SupplierDelivered{Supplier: "rail", List: list, AsOf: at, At: at})
	reported := dpb.ReportedTest{Province: "440000", Pool: 1, SampledAt: at}
	add(&dpb.TestEntered{Person: p, Test: reported, At: at})
	add(&dpb.EnteredTestVoided{Person: p, Test: reported, At: at})
	add(&dpb.MeasureImposed{Person: p, Disease: "measles", Evidence: string(secret), From: at, Until: at + 21*retention.Day, At: at})
	add(&dpb.LiftContested{Person: p, Lift: add(&dpb.MeasureLifted{Person: p, Measures: []dpb.NamedMeasure{{ID: fresh()}}, At: at}), At: at})
	listed := dpb.Append(nil, measure())
	row := add(&dpb.Proposed{Person: p, List: list, At: at, Division: "520103", Restriction: listed})
	add(&dpb.RowsRevised{Person: p, List: list, Of: list, Rows: []dpb.RevisedRow{{Row: row, Restriction: listed}}})
	add(&dpb.RowWithdrawn{Person: p, List: list, Row: row, At: at})
	add(&dpb.RowErased{List: list, Row: fresh(), At: at, Until: at})
	add(&dpb.ContactListed{Person: p, Source: "520103", Sealed: secret, At: at})
	add(&dpb.Documented{Person: p, Sealed: secret, At: at})
	add(&dpb.ListSeen{List: list, At: at})
	add(&dpb.RowsSigned{List: list, Rows: row[:8], At: at})
	add(&dpb.ListApproved{List: list, At: at})
	add(&dpb.ListWithdrawn{List: list, At: at})

	phone := dpb.Person(fresh())
	add(&dpb.Lead{Person: phone, List: list, Sealed: secret, At: at})
	add(&dpb.FollowedUp{Person: phone, About: list, Act: dpb.Noted, Sealed: secret, At: at})
	add(&dpb.FollowedUp{Person: phone, About: list, Act: dpb.Matched, Match: p, At: at})
	f := measure()
	id := add(f)
	add(&dpb.LeadMatched{Person: p, List: list, Restriction: rowset.Unsigned(*f), At: f.At})
	add(&dpb.ReadAlone{Person: p, Event: fresh(), Restriction: dpb.Append(nil, f)})
	add(&dpb.FollowedUp{Person: p, About: id, Act: dpb.Done, At: at})
	appeal := add(&dpb.Appealed{Person: p, Sealed: secret, At: at})
	add(&dpb.AppealDetailed{Person: p, Appeal: appeal, At: at})
	add(&dpb.AppealAnswered{Person: p, Appeal: appeal, Outcome: dpb.AppealWithdrawn, Operator: "@" + device, At: at})
	release := &dpb.Released{Person: p, Restrictions: []dpb.ID{id}, At: at, ProposedAt: at}
	add(release)
	add(&dpb.ReleaseContested{Person: p, Release: decisions.ReleaseID(*release), At: release.At})
	add(&dpb.Released{Person: p, Restrictions: []dpb.ID{id}, At: at})
	add(&dpb.Discharged{Person: p, Tube: "TUBE1", SampledAt: at, At: at})

	came := &dpb.Arrived{Person: p, Arrival: fresh(), At: at, Until: at + 14*retention.Day, Sealed: secret, From: []dpb.ArrivalOrigin{{Handle: fresh()}}}
	add(came)
	for range 4 {
		marks := pb.Marks{{Origin: 1, Seq: dice.Uint64N(3)}, {Origin: 2, Seq: dice.Uint64N(3)}}
		add(&dpb.Heard{Person: p, Arrival: came.Arrival, ArrivedAt: came.At, Until: came.Until, Marks: marks.String(), MadeAt: at, Documents: []dpb.ID{{1}}})
	}
	add(&dpb.ArrivalEnded{Person: p, Arrival: came.Arrival, ArrivedAt: came.At, Until: came.Until, At: at})
	add(&dpb.SetAside{Person: p, Item: fresh(), At: at, Until: came.Until})
	add(&dpb.Followed{Person: p, Peer: "120000", Handle: "h-00", At: at, TakenAt: at, Until: came.Until, Exempt: true})
	add(&dpb.Followed{Person: p, Peer: "120000", Handle: "h", At: at, TakenAt: at, Until: came.Until})
	add(&dpb.FollowEnded{Peer: "120000", Handle: "h", At: at})
	add(&dpb.PeerReached{Province: fresh().String()[:6], At: at, Day: "2022-03-01"})
	lorry := &dpb.VehicleApplied{Pass: fresh(), Crew: []dpb.ID{dpb.ID(relative), dpb.ID(p)}, Office: "520103", Sealed: secret, At: at, Until: came.Until}
	add(lorry)
	add(&dpb.VehicleDecided{Pass: lorry.Pass, Crew: lorry.Crew, At: at, Until: lorry.Until})

	order := add(&dpb.PreservationOrdered{Person: p, Others: []dpb.ID{dpb.ID(relative)}, At: at, Ends: at + 365*retention.Day})
	add(&dpb.PreservationLifted{Person: p, Terms: []dpb.ID{order}, At: at})

	proposal := fresh().String()
	made := add(&dpb.ProposalMade{Proposal: proposal, KeyID: "k", Sealed: []byte("rows"), At: at})
	if add(&dpb.ProposalCleared{Made: made, At: at}); dice.IntN(3) > 0 {
		add(&dpb.ProposalDecided{Proposal: proposal, Made: made, Approved: true, At: at})
		add(&dpb.ProposalApplied{Proposal: proposal, At: at})
	}
	return facts
}

// Goal: a new kind that expires or is a person's has to say how it goes, and takes part in the property below.
func TestEveryKindCanBeForgotten(t *testing.T) {
	tried := map[dpb.Kind]bool{}
	for seed := range uint64(8) {
		for _, fact := range everyKind(rand.New(rand.NewPCG(seed, 1)), dpb.Person{1}, dpb.Person{2}, 1) {
			f, _ := dpb.Decode(fact)
			tried[f.Kind()] = true
		}
	}
	for k := range Static.Kinds.All() {
		f, _ := dpb.Decode(append(protowire.AppendTag(nil, protowire.Number(k.Number), protowire.BytesType), 0))
		if goes := k.Retention != machine.Forever || k.About == kinds.Person; goes && !(kinds.LifetimeOf(f).Finite && tried[f.Kind()]) {
			t.Errorf("%s has no way of being forgotten: add a fact of it to everyKind", k.Name)
		}
	}
}

// sweepFacts offers facts in any order until nothing more goes. After each pass the rows must be those of what is left.
func sweepFacts(t *testing.T, dice *rand.Rand, rows *machinetest.Mem, facts [][]byte) [][]byte {
	t.Helper()
	m, terms := forget.New(Static.Kinds, nil), retention.TermsOf(rows)
	for pass := range 4 {
		dice.Shuffle(len(facts), func(i, j int) { facts[i], facts[j] = facts[j], facts[i] })
		changed := false
		for i, fact := range facts {
			if facts[i] = terms.Sweep(m, rows, fact); len(facts[i]) > len(fact) {
				t.Fatalf("%x is replaced by something longer", fact)
			}
			changed = changed || !bytes.Equal(fact, facts[i])
		}
		facts = slices.DeleteFunc(facts, func(f []byte) bool { return f == nil })
		if key := rows.Diff(machinetest.FoldAll(m, facts, nil)); key != "" {
			t.Fatalf("pass %d: sweep and fold differ at %q", pass, key)
		}
		if !changed {
			return facts
		}
	}
	t.Fatal("four passes are not enough")
	return nil
}

// Goal: sweeping equals folding what is left; the erased are hidden and then gone, the preserved and the
// young stay, and in the end only what never expires is left.
// Method: four relatives have facts of every kind over two years. One is erased, and has facts again.
func TestSweepEqualsFoldingWhatIsLeft(t *testing.T) {
	for seed := range uint64(12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			dice, m, start := rand.New(rand.NewPCG(seed, 1)), forget.New(Static.Kinds, nil), Now.UnixMilli()
			who := func(n int) dpb.Person { return dpb.Person(dpb.IDOf([]byte{byte(n % 4)})) }
			var facts [][]byte
			for n := range 8 {
				facts = append(facts, everyKind(dice, who(n), who(n+1), start+dice.Int64N(700*retention.Day))...)
			}
			erasure := retention.Erasure{Person: who(0), Until: start + 710*retention.Day}
			later := everyKind(dice, who(0), who(1), erasure.Until+1)
			at, orders := erasure.Until+10*retention.Day, []retention.Preserved{{Person: who(2), Until: start + dice.Int64N(700*retention.Day)}}
			stay := slices.DeleteFunc(slices.Clone(facts), func(fact []byte) bool {
				f, _ := dpb.Decode(fact)
				_, date := m.Dated(fact)
				return dpb.PersonOf(f) != who(2) || date >= orders[0].Until
			})
			if seed%2 == 0 {
				later = nil
			}
			facts = slices.Concat(facts, later, VotesAt(at, orders...), [][]byte{erasure.Fact()})
			rows := machinetest.FoldAll(m, facts, nil)
			shown := RowsIn(forget.Hide(rows))
			facts = sweepFacts(t, dice, rows, facts)
			swept := RowsIn(rows)
			if !maps.Equal(swept, RowsIn(forget.Hide(rows))) {
				t.Fatal("something is hidden that the sweep has kept")
			}
			for key, value := range shown {
				if NamesPerson([]byte(value), who(0)) && key[0] != stored.SpacePerson && swept[key] != value {
					t.Fatalf("%q was not hidden", key)
				}
			}
			for _, fact := range append(stay, later...) {
				if f, _ := dpb.Decode(fact); f.Kind() != dpb.KindProposalMade && !slices.ContainsFunc(facts, func(left []byte) bool { return bytes.Equal(left, fact) }) {
					t.Fatalf("%s is lost", f.Kind())
				}
			}
			for _, fact := range facts {
				if NamesPerson(fact, who(0)) && !retention.Is(fact) && !slices.ContainsFunc(later, func(f []byte) bool { return bytes.Equal(f, fact) }) {
					t.Fatalf("%q is left", fact)
				}
			}
			for step := range 5 {
				if at += (170 + dice.Int64N(50)) * retention.Day; step == 3 {
					orders = nil
				}
				facts = append(facts, VotesAt(at, orders...)...)
				facts = sweepFacts(t, dice, machinetest.FoldAll(m, facts, nil), facts)
			}
			for _, fact := range facts {
				f, _ := dpb.Decode(fact)
				if class, _ := m.Dated(fact); class != machine.Forever && f.Kind() != dpb.KindCorrected && f.Kind() != dpb.KindConsented {
					t.Errorf("%s never expires", f.Kind())
				}
			}
		})
	}
}
