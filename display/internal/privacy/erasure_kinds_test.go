package privacy_test

import (
	"strings"
	"testing"
	"time"

	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/display/api"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Goal: neither an order nor an erasure calls somebody unknown whose copy has a record.
func TestWhoeverHasARecordIsKnown(t *testing.T) {
	for name, holds := range map[string]func(Haulage, identity.Person){
		"a vehicle pass": func(s Haulage, p identity.Person) { s.Driver = p; s.Applies() },
		"an arrival": func(s Haulage, p identity.Person) {
			at := Now.UnixMilli()
			s.CommitIn(s.API.Internals().Core.ShardOf(p), displaypb.Append(nil, &displaypb.Arrived{Person: displaypb.Person(p), Arrival: displaypb.ID{1}, At: at, Until: at + retention.Day, To: "520103"}))
		},
		"another vaccine": func(s Haulage, p identity.Person) {
			s.Stores.Know(p, pb.Person{HasImmunisations: true, Immunisations: pb.Immunisations{Doses: []pb.Immunisation{{Vaccine: "mmr", Day: 18000}}}})
		},
		"a finding after its outbreak": func(s Haulage, p identity.Person) { s.Finds(p, AssayOf("rna", pb.OutcomePositive, "", time.Hour)) },
	} {
		t.Run(name, func(t *testing.T) {
			s, p, kept := NewHaulage(t), Somebody(8), Somebody(9)
			holds(s, p)
			holds(s, kept)
			s.Erases(p)
			s.Hears(Provincial, "/v1/erasures", Naming(p, ""), "person_unknown")
			s.ApprovalSays(WholeApprover, s.ProposeAs(Provincial, "/v1/preservations", Naming(kept, `,"case":"17"`)), "order_in_force")
		})
	}
}

// A school sends its table again. The erasure has taken the lifting that kept the old row out.
func TestAnOldTableImposesNoErasedMeasure(t *testing.T) {
	g, p, _ := NewOutbreak(t)
	g.MustDecide(First, g.Propose("/v1/measures", MeasureJSON(p, "contact")), false)
	g.MustDecide(First, g.Propose("/v1/measures/lifts", Naming(p, `,"disease":"measles","evidence":"was away"`)), false)
	g.Erases(p)
	g.Passes(25 * time.Hour)
	for _, step := range []func(...retention.Preserved){g.BothVote, g.SweepAll} {
		step()
		g.Hears(Maker, "/v1/measures", MeasureJSON(p, "contact"), `"erased"`)
	}
	wantUnnamed(g, p)
	g.MustDecide(First, g.Propose("/v1/measures", strings.Replace(MeasureJSON(p, "contact"), "02-28", "02-27", 1)), false)
	g.WantCode(p, "orange", "disease_measure")
}

// Without a policy, too.
func TestExpiredFindingsLeaveTheLastKnownCopyAndAnOrderSaysSo(t *testing.T) {
	for days, expired := range map[time.Duration]bool{29: false, 31: true} {
		g, p, _ := NewOutbreak(t)
		g.PublishMeasles(`"hours": 120`, `"hours": 2000`)
		g.Finds(p, AssayOf("rna", pb.OutcomePositive, "", time.Hour))
		g.WantCode(p, "red", "disease_positive")
		g.ProvinceDecides("/v1/outbreaks/endings", "measles", "520103", 0)
		g.Passes(days * FullDay)
		at := g.Clock.Now().UnixMilli()
		g.CommitIn(0, retentiontest.Votes(at, retention.Horizons{retention.Brief: at, retention.Travel: at - 16*retention.Day})...)
		awaitLastKnown(g.Display)
		g.Peer(func(c *api.Config) { c.SweepFiles = true }).MustPass("sweep-last-known")
		said := g.ApprovalSays(WholeApprover, g.ProposeAs(Provincial, "/v1/preservations", Naming(Somebody(2), `,"case":"17"`)))
		if !strings.Contains(said, "expired_travel") || strings.Contains(said, "expired_findings") != expired {
			t.Errorf("after %d days: %s", days, said)
		}
		g.Stores.Kill("own", "other")
		g.ProvinceDecides("/v1/outbreaks", "measles", "520103", 30)
		if got := ReasonsOf(g.CodeNow(p)); strings.Contains(got, "disease_positive") == expired {
			t.Errorf("after %d days: %s", days, got)
		}
		// The code alone proves no deletion: so old a swab colours nobody even while it is held.
		held := g.API.Internals().Core.Source.Get(t.Context(), pb.PersonID(p), nil).Person
		if gone := held == nil || len(held.Assays) == 0; gone != expired {
			t.Errorf("after %d days the copy holds %+v", days, held)
		}
	}
}

// awaitLastKnown returns when the copy has written all that was queued, which it does in order.
func awaitLastKnown(h *Display) {
	last := pb.PersonID{0xff}
	h.Kept.Put(last, new(pb.Person), new(pb.LookupResponse))
	for range time.Tick(time.Millisecond) {
		if _, written := h.Kept.Get(last); written {
			return
		}
	}
}

func TestAWardsCopyIsWholeWithoutTheErasedGuardiansWords(t *testing.T) {
	g, ward := NewEnforced(t), Somebody(1)
	p, _ := g.Resident()
	g.Told(PhoneOf(ward), "/v1/consents", Taken, `{"person":%q,"guardian":%s}`, ward, PersonJSON(p))
	g.Restrict(ward, "")
	phone := PhoneOf(p)
	phone.Principal = p.String() + ".phone"
	g.Told(phone, "/v1/appeals", Taken, `{"person":%q,"text":"not her"}`, ward)
	g.Erases(p)
	g.SweepAll()
	if c, _ := g.Exported(ward); len(c.Appeals) != 1 || c.Appeals[0].Text != "" || strings.Contains(strings.Join(c.Missing, " "), "display") {
		t.Errorf("%+v, missing %v", c.Appeals, c.Missing)
	}
}

func TestACopyWithholdsAnAnswerThatNamesAnother(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, "")
	g.MustDecide(First, g.Propose("/v1/appeals/"+g.Appealed(p, "")[0].Appeal+"/answer", Naming(p, `,"outcome":"accepted","reason":"it was 11010519491231002X"`)), false)
	if _, text := g.Exported(p); strings.Contains(text, "11010519491231002X") {
		t.Error(text)
	}
}

func TestAnOldTableOfVehiclesStoresNobodyErased(t *testing.T) {
	s := NewHaulage(t)
	s.Issued()
	s.Erases(s.Mate)
	for _, step := range []func(...retention.Preserved){s.BothVote, s.SweepAll} {
		step()
		for _, path := range []string{"/v1/vehicles/check", "/v1/vehicles/batch"} {
			s.Told(Maker, path, `"erased"`, `{"rows":[%s]}`, s.Application())
		}
	}
	wantUnnamed(s.Enforced, s.Mate)
	s.Applies("03-03", "03-04")
}

// What a task was about may be an arrival, or may have expired.
func TestACopyHasTheActsOfEveryTask(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	act := &displaypb.FollowedUp{Person: displaypb.Person(p), About: displaypb.ID{7}, Act: displaypb.Claimed, Division: "520103", Operator: "chen", At: Now.UnixMilli()}
	g.CommitIn(g.API.Internals().Core.ShardOf(p), displaypb.Append(nil, act))
	if c, text := g.Exported(p); len(c.Documents[0].Tasks) != 1 {
		t.Error(text)
	}
	g.Erases(p)
	g.SweepAll()
	wantUnnamed(g, p)
}
