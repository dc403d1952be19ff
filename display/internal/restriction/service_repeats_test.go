package restriction_test

import (
	"fmt"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

func TestDailyRepeatsOfACorrectionThatFreedReddenNobody(t *testing.T) {
	withAndWithoutReference(t, func(t *testing.T, g *Enforced, p identity.Person, row func(int, string) string) {
		g.Publishes(t, 1, g.Clock.Now(), tenfold...)
		serviceSends(g, Taken, row(1, ""))
		g.Later(22 * WholeDay)
		g.ApproveRules(g.ProposeTakingBack("guizhou@1"))
		serviceSends(g, "outside_period", row(2, ""))
		for range 20 {
			g.Later(WholeDay)
			serviceSends(g, Duplicated, row(2, ""))
		}
		g.Colours("green", p)
	})
}

func TestACorrectionSwallowsNoLaterEvent(t *testing.T) {
	withAndWithoutReference(t, func(t *testing.T, g *Enforced, p identity.Person, row func(int, string) string) {
		g.Publishes(t, 1, g.Clock.Now(), OrangeContacts...)
		from := g.Cell("from", 0)
		serviceSends(g, Taken, row(1, from))
		g.Later(30 * WholeDay)
		serviceSends(g, Taken, row(1, ""))
		g.ApproveRules(g.ProposeTakingBack("guizhou@1"))
		serviceSends(g, "", row(2, from))
		g.Colours("orange", p)
		serviceSends(g, Taken, row(2, ""))
		g.Colours("red", p)
	})
}

func TestAnotherScopeOrAnEndAloneUndoesNoSoftening(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.ByService(Taken, p, UnderR1+`,"scope":"520103"`)
	g.Later(WholeDay)
	g.Restrict(p, UnderR1+`,"level":"yellow","scope":"520103"`)
	g.ByService(Duplicated, p, UnderR1)
	g.ByService(Duplicated, p, UnderR1+`,"scope":"520103"`+g.Cell("until", 21*WholeDay+time.Minute))
	g.Colours("green", p)
}

func TestARowFromNowOnRepeatsNoneThatHasNotBegun(t *testing.T) {
	g, p, q := NewEnforced(t), Somebody(1), Somebody(2)
	nextMonth := g.Cell("from", 30*WholeDay)
	g.Restrict(p, UnderR1+nextMonth)
	g.ByService(Taken, q, nextMonth)
	g.Restrict(p, UnderR1)
	g.ByService(Taken, q, "")
	g.Colours("red", p, q)
}

// Goal: a repeat that a wrong join absorbs says so, and is taken after the parting.
func TestRepeatsAreOneEventAfterAParting(t *testing.T) {
	for _, reference := range []string{"", UnderR1} {
		g, p, q := NewEnforced(t), Somebody(1), Somebody(2)
		g.Decides("/v1/joins", p, q)
		g.Publishes(t, 1, g.Clock.Now(), tenfold...)
		serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 1, reference))
		g.Later(2 * WholeDay)
		from := g.Cell("from", 0)
		serviceSends(g, EventJoined, serviceRow(q, "close_contact", "train", 1, reference))
		g.Later(5 * WholeDay)
		g.ApproveRules(g.ProposeTakingBack("guizhou@1"))
		serviceSends(g, EventJoined, serviceRow(q, "close_contact", "train", 2, reference))
		serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 2, reference))
		g.Decides("/v1/partings", p, q)
		serviceSends(g, Taken, serviceRow(q, "close_contact", "train", 2, reference+from))
		g.Later(15 * WholeDay)
		g.Colours("green", p)
		g.Colours("red", q)
		g.Later(WholeDay)
		g.Colours("green", q)
	}
}

func TestACorrectionToTheLevelOfAnotherEventsReleaseStands(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Publishes(t, 1, g.Clock.Now(), OrangeContacts...)
	serviceSends(g, Taken, serviceRow(p, "control_zone", "street", 1, UnderR1))
	g.Publishes(t, 2, g.Clock.Now())
	serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 2, UnderR1))
	g.MustDecide(First, proposeReleaseOf(g, p, rowWith(g, p, "street")), false)
	g.ApproveRules(g.ProposeTakingBack("guizhou@2"))
	serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 3, UnderR1))
	g.Colours("orange", p)
}

func TestARepeatOutweighsNoEditionThatWaited(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 0, `,"reference":"G1"`))
	g.Sent("d1", g.Cell("until", 2*WholeDay), p)
	g.Publishes(t, 1, g.Clock.Now(), FourWeeks...)
	serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 1, `,"reference":"G1"`))
	g.MustDecide(First, g.Waiting()[0], false)
	g.Later(3 * WholeDay)
	g.Colours("green", p)
	g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"d2"`), "", p), "already_ended")
}

func TestACopyOfAnOfficersRowUnderAppealIsADuplicate(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, "")
	g.Appealed(p, "")
	g.ByService(Duplicated, p, "")
}

func TestASecondReleaseIsADuplicate(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, UnderR1)
	row := fmt.Sprintf(`{"person":%q,"restrictions":[%q],"reason":"not there","evidence":"ticket"}`, p, rowWith(g, p, "seat 12"))
	g.Frees(p)
	g.Answers(Maker, "/v1/releases", row, Duplicated)
	g.Answers(Maker, "/v1/releases/batch", `{"rows":[`+row+`]}`, Duplicated)
	g.Answers(Caller("next-door", "520102", access.Officer), "/v1/releases", row, "scope_forbidden")
}
