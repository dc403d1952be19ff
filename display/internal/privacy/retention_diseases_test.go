package privacy_test

import (
	"strings"
	"testing"
	"time"

	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	. "qianma/display/internal/displaytest"
	pb "qianma/middle-store/middlestorepb"
)

// A code tells only of the newest swab, and only for three days. A positive of measles colours for five.
func TestNobodyIsErasedWhileASwabOfAnotherDiseaseWaits(t *testing.T) {
	for name, assays := range map[string][]pb.Assay{
		"behind a newer one": {AssayOf("rna", pb.OutcomeNegative, "", time.Hour), AssayOf("", 0, "", 2*time.Hour)},
		"with only its IgG":  {AssayOf("igg", pb.OutcomeNegative, "", time.Hour)},
		"with only its IgM":  {AssayOf("igm", pb.OutcomeNegative, "", time.Hour)},
		"for four days":      {AssayOf("", 0, "", 4*FullDay)},
	} {
		t.Run(name, func(t *testing.T) {
			g, p, _ := NewOutbreak(t)
			g.Finds(p, assays...)
			g.Hears(Provincial, "/v1/erasures", Naming(p, ""), "result_awaited")
			g.Passes(5 * FullDay)
			g.Erases(p)
		})
	}
}

func letsExpire(g *Enforced, p retention.Person, a pb.Assay) bool {
	terms := retention.Agree([]retention.Vote{{Preserved: g.RetentionOrders().Preserved}}, nil)
	return !terms.Preserves(retention.Tests, p, a.SampledAt, a.SampledAt)
}

func TestATestOfImmunityLastsAsLongAsTheMeasureThatItSpares(t *testing.T) {
	g, p, _ := NewOutbreak(t)
	immune := AssayOf("igg", pb.OutcomePositive, "", 29*FullDay)
	g.Finds(p, immune)
	g.MustDecide(First, g.Propose("/v1/measures", MeasureJSON(p, "contact")), false)
	wantPreserved(g)
	g.PublishPolicy(`"tests":30`)
	g.Passes(5 * FullDay)
	if g.WantCode(p, "green", "disease_exempt"); letsExpire(g, p, immune) {
		t.Error("the test expires, and the person turns orange")
	}
	g.Erases(p)
	if !letsExpire(g, p, immune) {
		t.Error("the measure keeps the test from an erasure")
	}
}

// The measure would come back with the next outbreak. That needs no policy.
func TestTheNegativeThatEndedAMeasureOutlastsItsOutbreak(t *testing.T) {
	g, p, _ := NewOutbreak(t)
	g.PublishMeasles(`"hours": 528`, `"hours": 1008, "ends": {"tests": ["rna"], "times": 1}`)
	g.MustDecide(First, g.Propose("/v1/measures", MeasureJSON(p, "contact")), false)
	g.ProvinceDecides("/v1/outbreaks/endings", "measles", "520103", 0)
	wantPreserved(g)
	g.Passes(30 * FullDay)
	wantPreserved(g, p)
	g.Passes(2 * FullDay)
	g.ProvinceDecides("/v1/outbreaks", "measles", "520103", 30)
	wantPreserved(g, p)
	g.Passes(13 * FullDay)
	wantPreserved(g)
}

// Without the first positive, a weak one at the end of its term would begin a term of its own.
func TestAPolicyKeepsThePositiveBeforeARecovery(t *testing.T) {
	g, _, _ := NewOutbreak(t)
	g.PublishMeasles(`"positive": {"level": "red", "hours": 120`, `"positive": {"level": "red", "hours": 504, "ends": {"tests": ["rna"], "times": 1, "at_least": 35}`)
	g.Hears(PolicyMaker, "/v1/retention", `{"days":{"tests":30}}`, "rules_reach_further", "63 days")
}

func TestAnOrderNamesTheDiseasesWhoseTestsHaveExpired(t *testing.T) {
	g, p, _ := NewOutbreak(t)
	g.ProvinceDecides("/v1/outbreaks/endings", "measles", "520103", 0)
	g.Passes(31 * FullDay)
	at := g.Clock.Now().UnixMilli()
	g.CommitIn(0, retentiontest.Votes(at, retention.Horizons{retention.Brief: at})...)
	g.ApprovalSays(WholeApprover, g.ProposeAs(Provincial, "/v1/preservations", Naming(p, `,"case":"17"`)), "tests of measles before 2022-03-01")
}

// The reason is public for ever, and no erasure searches it.
func TestTheReasonOfAnOutbreakHasNoResidentsNumber(t *testing.T) {
	g, _, _ := NewOutbreak(t)
	body := strings.Replace(g.OutbreakJSON("measles", "520102", 9), "three cases", "first case 11010519491231002X", 1)
	g.MustDecide(WholeApprover, g.ProposeAs(Provincial, "/v1/outbreaks", body), false)
	if said := g.Hears(Maker, "/v1/outbreaks", "", "first case"); strings.Contains(said, "19491231") {
		t.Error(said)
	}
}

// An order keeps nothing that its carrier has let go, though the other's vote for that is yet to arrive.
func TestAnOrderBehindACutNamesWhatItsCarrierLetExpire(t *testing.T) {
	g, p, _ := NewOutbreak(t)
	g.ProvinceDecides("/v1/outbreaks/endings", "measles", "520103", 0)
	g.Passes(31 * FullDay)
	at := g.Clock.Now().UnixMilli()
	cut := at - 5*retention.Day
	g.CommitIn(0, retentiontest.Votes(cut, retention.Horizons{retention.Brief: cut})...)
	g.CommitIn(0, retentiontest.Votes(at, retention.Horizons{retention.Brief: at})[0])
	g.ApprovalSays(WholeApprover, g.ProposeAs(Provincial, "/v1/preservations", Naming(p, `,"case":"17"`)), "tests of measles before 2022-03-01")
}

func TestARestoreWithoutAPolicyIsShownAsAPause(t *testing.T) {
	g, _, _ := NewOutbreak(t)
	at := g.Clock.Now().UnixMilli()
	g.CommitIn(0, retentiontest.Votes(at, retention.Horizons{retention.Brief: at})...)
	g.CommitIn(0, retention.Restore(at).Fact())
	g.Passes(time.Hour)
	g.Hears(PolicyMaker, "/v1/retention", "", `"restored"`, "the empty one")
}
