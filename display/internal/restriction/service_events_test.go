package restriction_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/display/internal/restriction/restrictions"
	"qianma/internal/domain/identity"
)

var tenfold = []string{`"hours": 504`, `"hours": 5040`}

func serviceRow(p identity.Person, reason, evidence string, version int, more string) string {
	return fmt.Sprintf(`{"person":%q,"reason":%q,"evidence":%q,"source":"520103","rule":"guizhou","rule_version":%d%s}`, p, reason, evidence, version, more)
}

// serviceSends has the rule service send a batch, a minute later.
func serviceSends(g *Enforced, want string, rows ...string) {
	g.T.Helper()
	g.Later(time.Minute)
	g.Answers(RuleService, "/v1/restrictions/batch", `{"rows":[`+strings.Join(rows, ",")+"]}", want)
	g.Later(time.Minute)
}

// rowWith is the id of a restriction in force that has some evidence; "": there is none.
func rowWith(g *Enforced, p identity.Person, evidence string) string {
	g.T.Helper()
	var all struct{ Restrictions []restrictions.Answer }
	if err := json.Unmarshal([]byte(g.Says(Maker, "/v1/restrictions?person="+p.String(), "", "")), &all); err != nil {
		g.T.Fatal(err)
	}
	for _, r := range all.Restrictions {
		if r.State == "in_force" && r.Evidence == evidence {
			return r.ID
		}
	}
	return ""
}

func proposeReleaseOf(g *Enforced, p identity.Person, id string) string {
	g.T.Helper()
	return g.Propose("/v1/releases", fmt.Sprintf(`{"person":%q,"restrictions":[%q],"reason":"not there","evidence":"ticket"}`, p, id))
}

// Goal: of a rule service's two events under one reference, a release or an appeal ends the named one alone.
func TestARuleServicesEventsEndOneByOne(t *testing.T) {
	for _, reason := range []string{"close_contact", "secondary_contact", "control_zone"} {
		for _, how := range []string{"batch release", "batch appeal", "release", "appeal"} {
			for named, left := range map[string]string{"bus": "train", "train": "bus"} {
				t.Run(reason+" "+how+" "+named, func(t *testing.T) {
					g, p := NewEnforced(t), Somebody(1)
					rows := map[string]string{"bus": serviceRow(p, reason, "bus", 0, UnderR1), "train": serviceRow(p, "close_contact", "train", 0, UnderR1)}
					if strings.HasPrefix(how, "batch") {
						serviceSends(g, `"accepted":2`, rows["bus"], rows["train"])
					} else {
						serviceSends(g, Taken, rows["bus"])
						serviceSends(g, Taken, rows["train"])
					}
					if id := rowWith(g, p, named); strings.HasSuffix(how, "appeal") {
						g.Accepted(g.Appealed(p, fmt.Sprintf(`,"restriction":%q`, id))[0])
					} else {
						g.MustDecide(First, proposeReleaseOf(g, p, id), false)
					}
					if rowWith(g, p, named) != "" || rowWith(g, p, left) == "" {
						t.Fatalf("the %s alone has to be in force", left)
					}
					serviceSends(g, "reference_closed", rows[named])
					serviceSends(g, Duplicated, rows[left])
					g.Frees(p)
					g.Colours("green", p)
				})
			}
		}
	}
}

func TestAReleaseOfAnOfficersRowLeavesARuleServicesNewEvent(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, UnderR1)
	g.Later(WholeDay)
	serviceSends(g, Taken, serviceRow(p, "close_contact", "bus", 0, UnderR1))
	g.MustDecide(First, proposeReleaseOf(g, p, rowWith(g, p, "seat 12")), false)
	g.Colours("red", p)
}

func TestARuleServicesDatedRowReplacesNoOtherEvent(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	serviceSends(g, Taken, serviceRow(p, "control_zone", "street", 0, UnderR1+g.Cell("at", 0)))
	serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 0, UnderR1+g.Cell("at", 0)))
	g.Publishes(t, 1, g.Clock.Now(), ContactsAreFree...)
	g.Colours("orange", p)
}

func TestAListRestartsNoneOfARuleServicesEvents(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 0, `,"reference":"G1"`))
	g.Later(10 * WholeDay)
	serviceSends(g, Taken, serviceRow(p, "sealed_zone", "street", 0, `,"reference":"G1"`))
	g.Sent("d1", "", p)
	g.MustDecide(First, g.Waiting()[0], false)
	g.Later(15 * WholeDay)
	g.Colours("green", p)
}

// Goal: the corrected row had replaced another that a mistake gave, of its own beginning or an earlier one.
func TestACorrectionRevivesNoMistake(t *testing.T) {
	g, p, q, r := NewEnforced(t), Somebody(1), Somebody(2), Somebody(3)
	early, late := UnderR1+g.Cell("from", -WholeDay), UnderR1+g.Cell("from", 0)
	row := func(p identity.Person, version int, more string) string {
		return serviceRow(p, "close_contact", "train", version, more)
	}
	g.Publishes(t, 1, g.Clock.Now(), FourWeeks...)
	serviceSends(g, `"accepted":3`, row(p, 1, late), row(q, 1, early), row(r, 1, early))
	serviceSends(g, Taken, row(q, 1, late))
	g.Publishes(t, 2, g.Clock.Now(), tenfold...)
	serviceSends(g, `"accepted":2`, row(p, 2, late), row(r, 2, late))
	g.ApproveRules(g.ProposeTakingBack("guizhou@2"))
	g.ApproveRules(g.ProposeTakingBack("guizhou@3"))
	for _, want := range []string{`"accepted":3`, `"duplicate":3`} {
		serviceSends(g, want, row(p, 4, late), row(q, 4, late), row(r, 4, late))
	}
	serviceSends(g, `"rejected":0`, row(q, 4, early))
	g.Later(20 * WholeDay)
	g.Colours("red", p, q, r)
	g.Later(WholeDay)
	g.Colours("green", p, q, r)
}

func withAndWithoutReference(t *testing.T, story func(t *testing.T, g *Enforced, p identity.Person, row func(version int, more string) string)) {
	for _, reference := range []string{"", UnderR1} {
		t.Run(reference, func(t *testing.T) {
			p := Somebody(1)
			story(t, NewEnforced(t), p, func(version int, more string) string {
				return serviceRow(p, "close_contact", "train", version, reference+more)
			})
		})
	}
}

// Goal: a correction that frees can be repeated, and the mistaken term swallows no later event.
func TestACorrectionThatHasEndedIsRepeated(t *testing.T) {
	withAndWithoutReference(t, func(t *testing.T, g *Enforced, p identity.Person, row func(int, string) string) {
		g.Publishes(t, 1, g.Clock.Now(), tenfold...)
		serviceSends(g, Taken, row(1, ""))
		g.Later(22 * WholeDay)
		g.ApproveRules(g.ProposeTakingBack("guizhou@1"))
		serviceSends(g, Taken, row(2, ""))
		serviceSends(g, Duplicated, row(2, ""))
		g.Colours("green", p)
		g.Later(30 * WholeDay)
		serviceSends(g, Taken, row(2, ""))
		g.Colours("red", p)
	})
}

func TestAShortenedRowIsCorrectedAndStaysShort(t *testing.T) {
	for _, mistake := range [][]string{OrangeContacts, {`"hours": 504`, `"hours": 50`}} {
		withAndWithoutReference(t, func(t *testing.T, g *Enforced, p identity.Person, row func(int, string) string) {
			g.Publishes(t, 1, g.Clock.Now(), mistake...)
			serviceSends(g, Taken, row(1, ""))
			g.ApproveRules(g.ProposeTakingBack("guizhou@1"))
			g.Shorten(3, 192, g.Clock.Now())
			serviceSends(g, Taken, row(3, ""))
			serviceSends(g, Duplicated, row(3, ""))
			g.Later(7 * WholeDay)
			g.Colours("red", p)
			g.Later(WholeDay)
			g.Colours("green", p)
		})
	}
}

func TestACorrectionReachesDatedRepeats(t *testing.T) {
	withAndWithoutReference(t, func(t *testing.T, g *Enforced, p identity.Person, row func(int, string) string) {
		g.Publishes(t, 1, g.Clock.Now(), tenfold...)
		serviceSends(g, Taken, row(1, g.Cell("at", 0)))
		serviceSends(g, `"rejected":0`, row(1, g.Cell("at", 0)))
		g.ApproveRules(g.ProposeTakingBack("guizhou@1"))
		serviceSends(g, Taken, row(2, g.Cell("at", 0)))
		g.Later(22 * WholeDay)
		g.Colours("green", p)
	})
}

func TestAMistakeWithTheStartOfSoundRulesIsCorrected(t *testing.T) {
	withAndWithoutReference(t, func(t *testing.T, g *Enforced, p identity.Person, row func(int, string) string) {
		start := g.Clock.Now()
		g.Publishes(t, 1, start, EightDays...)
		g.Publishes(t, 2, start)
		serviceSends(g, Taken, row(2, ""))
		g.ApproveRules(g.ProposeTakingBack("guizhou@2"))
		serviceSends(g, Taken, row(3, ""))
		g.Later(8 * WholeDay)
		g.Colours("green", p)
	})
}

// Goal: a release that waits while its row is corrected twice frees the person, in whatever order the ids fall.
func TestAReleaseFollowsEveryCorrection(t *testing.T) {
	g := NewEnforced(t)
	g.Publishes(t, 1, g.Clock.Now(), FourWeeks...)
	g.Publishes(t, 2, g.Clock.Now(), tenfold...)
	var people []identity.Person
	var releases []string
	for version := 2; version <= 4; version++ {
		for i := range 6 {
			p := Somebody(i + 1)
			if serviceSends(g, Taken, serviceRow(p, "close_contact", "train", version, "")); !slices.Contains(people, p) {
				people, releases = append(people, p), append(releases, proposeReleaseOf(g, p, rowWith(g, p, "train")))
			}
		}
		if version < 4 {
			g.ApproveRules(g.ProposeTakingBack(fmt.Sprint("guizhou@", version)))
		}
	}
	for _, id := range releases {
		g.MustDecide(First, id, false)
	}
	g.Colours("green", people...)
}

func TestACorrectionOutweighsNoEditionThatWaited(t *testing.T) {
	for _, listed := range []bool{true, false} {
		g, p := NewEnforced(t), Somebody(1)
		const reference = `,"reference":"G1"`
		g.Publishes(t, 1, g.Clock.Now(), tenfold...)
		serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 1, reference))
		g.ApproveRules(g.ProposeTakingBack("guizhou@1"))
		if until := g.Cell("until", WholeDay); listed {
			g.Sent("d1", until, p)
		} else {
			g.Propose("/v1/restrictions", ContactJSON(p, reference+until))
		}
		serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 2, reference))
		g.MustDecide(First, g.Waiting()[0], false)
		serviceSends(g, Duplicated, serviceRow(p, "close_contact", "train", 2, reference))
		g.Colours("red", p)
		g.Later(2 * WholeDay)
		g.Colours("green", p)
	}
}

func TestACorrectionOfTooShortATermRestartsNoClock(t *testing.T) {
	withAndWithoutReference(t, func(t *testing.T, g *Enforced, p identity.Person, row func(int, string) string) {
		g.Publishes(t, 1, g.Clock.Now(), EightDays...)
		serviceSends(g, Taken, row(1, ""))
		g.Later(10 * WholeDay)
		g.ApproveRules(g.ProposeTakingBack("guizhou@1"))
		serviceSends(g, Taken, row(2, ""))
		g.Colours("red", p)
		g.Later(11 * WholeDay)
		g.Colours("green", p)
	})
}

func TestAReleaseThatWaitsLeavesARuleServicesEventOfTheSameDay(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	today := UnderR1 + g.Cell("from", 0)
	serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 0, today))
	release := proposeReleaseOf(g, p, rowWith(g, p, "train"))
	serviceSends(g, Taken, serviceRow(p, "close_contact", "bus", 0, today))
	g.MustDecide(First, release, false)
	g.Colours("red", p)
}

func TestARuleServiceIsToldOfARowThatHasNotBegun(t *testing.T) {
	g := NewEnforced(t)
	g.ByService("outside_period", Somebody(1), g.Cell("from", 365*WholeDay))
}

func TestAListEndsNoLaterContactOfARuleService(t *testing.T) {
	for _, days := range []time.Duration{10, 30} {
		g, p := NewEnforced(t), Somebody(1)
		serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 0, `,"reference":"G1"`))
		g.Later(days * WholeDay)
		serviceSends(g, Taken, serviceRow(p, "close_contact", "bus", 0, `,"reference":"G1"`))
		g.Sent("d1", "", p)
		g.MustDecide(First, g.Waiting()[0], false)
		g.Later(20 * WholeDay)
		g.Colours("red", p)
		g.Later(WholeDay)
		g.Colours("green", p)
	}
}
