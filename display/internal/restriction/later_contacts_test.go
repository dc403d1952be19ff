package restriction_test

import (
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

const orangeUnderR1 = UnderR1 + `,"level":"orange"`

// Goal: an appeal or a release ends no contact that a rule service reports while it waits, whatever officers make of either.
// Method: each story is played with both, and with the later contact under the same document and under a joined one.
func TestADecisionLeavesALaterContactWithTheSameCase(t *testing.T) {
	for story, want := range map[string]string{
		"service soften ask contact end":             "red",
		"service soften ask earlier end":             "red",
		"service ask contact soften end":             "orange",
		"service ask contact end soften":             "orange",
		"service soften ask contact soften end":      "orange",
		"officer ask contact end":                    "red",
		"officer ask contact soften end":             "orange",
		"service ask bare end":                       "red",
		"bare days ask bare end":                     "red",
		"service review ask earlier end":             "red",
		"dated soften ask earlier end":               "red",
		"dated soften soften ask earlier soften end": "orange",
		"dated ask sameDay end":                      "red",
		"dated ask sameDay softenBus end":            "orange",
		"brief ask bus end":                          "red",
		"brief ask bus softenBus end":                "orange",
		"service ask late end":                       "red",
		"service soften ask late end":                "red",
		"dated ask late end":                         "red",
		"older service ask earlier end":              "red",
		"older service ask earlier soften end":       "orange",
		"service earlier softenFirst ask soften end": "green",
		"service ask soften end":                     "green",
		"service soften ask repeat end":              "green",
		"service contact soften ask end":             "green",
	} {
		for _, how := range []string{"appeal", "release"} {
			for _, document := range People(1, 3) {
				t.Run(how+" "+story, func(t *testing.T) {
					g := NewEnforced(t)
					g.Decides("/v1/joins", Somebody(1), Somebody(2))
					playContacts(g, story, how, Somebody(1), document)
					g.Colours(want, Somebody(1))
				})
			}
		}
	}
}

func playContacts(g *Enforced, story, how string, p, document identity.Person) {
	var end func()
	began := g.Cell("from", -10*WholeDay)
	steps := map[string]func(){
		"dated":       func() { g.Restrict(p, UnderR1+began) },
		"brief":       func() { g.Restrict(p, UnderR1+g.Cell("until", 5*WholeDay)) },
		"older":       func() { g.Restrict(p, UnderR1+g.Cell("from", -11*WholeDay)+g.Cell("until", 5*WholeDay)) },
		"review":      func() { softenWith(g, p, "review", "") },
		"softenFirst": func() { softenWith(g, p, "seat 12", began) },
		"softenBus":   func() { softenWith(g, p, "bus", "") },
		"bus": func() {
			serviceSends(g, Taken, serviceRow(document, "close_contact", "bus", 0, UnderR1+g.Cell("from", -WholeDay)))
		},
		"sameDay": func() { serviceSends(g, Taken, serviceRow(document, "close_contact", "bus", 0, UnderR1+began)) },
		"late":    func() { g.ByService(Taken, document, UnderR1+g.Cell("from", -WholeDay)+g.Cell("at", -WholeDay)) },
		"stamped": func() { g.ByService(EventDecided, document, UnderR1+g.Cell("at", -time.Minute)) },
		"join":    func() { g.Decides("/v1/joins", p, document) },
		"part":    func() { g.Decides("/v1/partings", p, document) },
		"service": func() { g.ByService(Taken, p, UnderR1+began) },
		"officer": func() { g.Restrict(p, UnderR1) },
		"soften":  func() { g.Restrict(p, orangeUnderR1+g.Cell("until", 3*WholeDay)) },
		"contact": func() { g.ByService(Taken, document, UnderR1+g.Cell("from", 0)) },
		"earlier": func() { g.ByService(Taken, document, UnderR1+g.Cell("from", -WholeDay)) },
		"bare":    func() { g.ByService(Taken, document, g.Cell("from", 0)) },
		"repeat":  func() { g.ByService("", document, UnderR1) },
		"days":    func() { g.Later(10 * WholeDay) },
		"end":     func() { end() },
		"ask": func() {
			if how == "appeal" {
				appeal := g.Appealed(p, "")[0]
				end = func() { g.Accepted(appeal) }
				return
			}
			release := proposeReleaseOf(g, p, g.InForce(p)[0])
			end = func() { g.MustDecide(First, release, false) }
		},
	}
	for step := range strings.FieldsSeq(story) {
		steps[step]()
		g.Later(time.Hour)
	}
}

func TestARowWithoutABeginningIsNoLaterContact(t *testing.T) {
	for _, story := range []string{"soften ask repeat end", "soften ask repeat soften end", "soften ask stamped end"} {
		g, p := NewEnforced(t), Somebody(1)
		playContacts(g, story, "appeal", p, p)
		g.Colours("green", p)
	}
}

func TestALaterContactIsSoftenedInTheSameWords(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	for range 2 {
		g.Later(WholeDay)
		g.ByService(Taken, p, UnderR1+g.Cell("from", 0))
		g.Restrict(p, orangeUnderR1)
		g.Colours("orange", p)
		g.Answers(Maker, "/v1/restrictions", ContactJSON(p, orangeUnderR1), Duplicated)
	}
}

func TestAnAppealAgainstALaterContactLeavesAnOfficersRow(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	playContacts(g, "soften contact", "", p, p)
	g.Accepted(appealAgainst(g, p, rowsInForce(g, p)[standing(g, p)[1]]))
	g.Colours("orange", p)
}

func softenWith(g *Enforced, p identity.Person, evidence, more string) {
	g.T.Helper()
	row := strings.Replace(ContactJSON(p, orangeUnderR1+g.Cell("until", 3*WholeDay)+more), "seat 12", evidence, 1)
	g.MustDecide(First, g.Propose("/v1/restrictions", row), false)
}

func TestAnAppealLeavesAnotherContactOfTheSameDay(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	playContacts(g, "service softenFirst ask sameDay end", "appeal", p, p)
	g.Colours("red", p)
}

func TestAnAppealFollowsASofteningUnderAWrongJoin(t *testing.T) {
	g, p, wrong := NewEnforced(t), Somebody(1), Somebody(2)
	playContacts(g, "service ask earlier join soften part end", "appeal", p, wrong)
	g.Colours("green", p)
	g.Colours("red", wrong)
}

func TestAnAppealLeavesTheOwnContactAfterAWrongJoin(t *testing.T) {
	g, p, wrong := NewEnforced(t), Somebody(1), Somebody(2)
	playContacts(g, "service contact join soften part", "", p, wrong)
	playContacts(g, "ask earlier end", "appeal", p, p)
	g.Colours("red", p)
}

func TestAGraverContactIsTakenBesideALongerSoftening(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	playContacts(g, "service", "", p, p)
	g.Restrict(p, orangeUnderR1+g.Cell("until", 30*WholeDay))
	playContacts(g, "earlier", "", p, p)
	g.Colours("red", p)
	g.Later(25 * WholeDay)
	g.Colours("orange", p)
}

func TestAContactThatComesLateRunsItsTerm(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	playContacts(g, "service late", "", p, p)
	g.Later(15 * WholeDay)
	g.Colours("red", p)
}

func TestASofteningIsRepeatedAfterARuleServicesRow(t *testing.T) {
	for _, step := range []string{"contact", "bus"} {
		g, p := NewEnforced(t), Somebody(1)
		row := orangeUnderR1 + g.Cell("until", 3*WholeDay)
		g.Restrict(p, row)
		g.Later(time.Minute)
		playContacts(g, step, "", p, p)
		g.Restrict(p, row)
		g.Colours("orange", p)
		g.Answers(Maker, "/v1/restrictions", ContactJSON(p, row), Duplicated)
	}
}

func TestAnOfficersRowHasEditionsAfterALaterContactIsReleased(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	playContacts(g, "dated earlier", "", p, p)
	g.Accepted(appealAgainst(g, p, rowsInForce(g, p)[standing(g, p)[1]]))
	playContacts(g, "soften", "", p, p)
	g.Colours("orange", p)
}

func TestAnAppealEndsBothReportsThatCameBeforeIt(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	playContacts(g, "older service earlier ask end", "appeal", p, p)
	g.Colours("green", p)
}
