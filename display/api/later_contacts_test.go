package api

import (
	"strings"
	"testing"
	"time"

	"qianma/cluster/identity"
)

const orangeUnderR1 = underR1 + `,"level":"orange"`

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
			for _, document := range people(1, 3) {
				t.Run(how+" "+story, func(t *testing.T) {
					g := newGate(t)
					g.decides("/v1/joins", somebody(1), somebody(2))
					g.playContacts(story, how, somebody(1), document)
					g.colours(want, somebody(1))
				})
			}
		}
	}
}

func (g *gate) playContacts(story, how string, p, document identity.Person) {
	var end func()
	began := g.cell("from", -10*wholeDay)
	steps := map[string]func(){
		"dated":       func() { g.restrict(p, underR1+began) },
		"brief":       func() { g.restrict(p, underR1+g.cell("until", 5*wholeDay)) },
		"older":       func() { g.restrict(p, underR1+g.cell("from", -11*wholeDay)+g.cell("until", 5*wholeDay)) },
		"review":      func() { g.softenWith(p, "review", "") },
		"softenFirst": func() { g.softenWith(p, "seat 12", began) },
		"softenBus":   func() { g.softenWith(p, "bus", "") },
		"bus": func() {
			g.serviceSends(taken, serviceRow(document, "close_contact", "bus", 0, underR1+g.cell("from", -wholeDay)))
		},
		"sameDay": func() { g.serviceSends(taken, serviceRow(document, "close_contact", "bus", 0, underR1+began)) },
		"late":    func() { g.byService(taken, document, underR1+g.cell("from", -wholeDay)+g.cell("at", -wholeDay)) },
		"stamped": func() { g.byService(eventDecided, document, underR1+g.cell("at", -time.Minute)) },
		"join":    func() { g.decides("/v1/joins", p, document) },
		"part":    func() { g.decides("/v1/partings", p, document) },
		"service": func() { g.byService(taken, p, underR1+began) },
		"officer": func() { g.restrict(p, underR1) },
		"soften":  func() { g.restrict(p, orangeUnderR1+g.cell("until", 3*wholeDay)) },
		"contact": func() { g.byService(taken, document, underR1+g.cell("from", 0)) },
		"earlier": func() { g.byService(taken, document, underR1+g.cell("from", -wholeDay)) },
		"bare":    func() { g.byService(taken, document, g.cell("from", 0)) },
		"repeat":  func() { g.byService("", document, underR1) },
		"days":    func() { g.later(10 * wholeDay) },
		"end":     func() { end() },
		"ask": func() {
			if how == "appeal" {
				appeal := g.appealed(p, "")[0]
				end = func() { g.accepted(appeal) }
				return
			}
			release := g.proposeReleaseOf(p, g.inForce(p)[0])
			end = func() { g.mustDecide(first, release, false) }
		},
	}
	for step := range strings.FieldsSeq(story) {
		steps[step]()
		g.later(time.Hour)
	}
}

func TestARowWithoutABeginningIsNoLaterContact(t *testing.T) {
	for _, story := range []string{"soften ask repeat end", "soften ask repeat soften end", "soften ask stamped end"} {
		g, p := newGate(t), somebody(1)
		g.playContacts(story, "appeal", p, p)
		g.colours("green", p)
	}
}

func TestALaterContactIsSoftenedInTheSameWords(t *testing.T) {
	g, p := newGate(t), somebody(1)
	for range 2 {
		g.later(wholeDay)
		g.byService(taken, p, underR1+g.cell("from", 0))
		g.restrict(p, orangeUnderR1)
		g.colours("orange", p)
		g.answers(maker, "/v1/restrictions", contactJSON(p, orangeUnderR1), duplicated)
	}
}

func TestAnAppealAgainstALaterContactLeavesAnOfficersRow(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.playContacts("soften contact", "", p, p)
	g.accepted(g.appealAgainst(p, g.rowsInForce(p)[g.standing(p)[1]]))
	g.colours("orange", p)
}

func (g *gate) softenWith(p identity.Person, evidence, more string) {
	g.t.Helper()
	row := strings.Replace(contactJSON(p, orangeUnderR1+g.cell("until", 3*wholeDay)+more), "seat 12", evidence, 1)
	g.mustDecide(first, g.propose("/v1/restrictions", row), false)
}

func TestAnAppealLeavesAnotherContactOfTheSameDay(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.playContacts("service softenFirst ask sameDay end", "appeal", p, p)
	g.colours("red", p)
}

func TestAnAppealFollowsASofteningUnderAWrongJoin(t *testing.T) {
	g, p, wrong := newGate(t), somebody(1), somebody(2)
	g.playContacts("service ask earlier join soften part end", "appeal", p, wrong)
	g.colours("green", p)
	g.colours("red", wrong)
}

func TestAnAppealLeavesTheOwnContactAfterAWrongJoin(t *testing.T) {
	g, p, wrong := newGate(t), somebody(1), somebody(2)
	g.playContacts("service contact join soften part", "", p, wrong)
	g.playContacts("ask earlier end", "appeal", p, p)
	g.colours("red", p)
}

func TestAGraverContactIsTakenBesideALongerSoftening(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.playContacts("service", "", p, p)
	g.restrict(p, orangeUnderR1+g.cell("until", 30*wholeDay))
	g.playContacts("earlier", "", p, p)
	g.colours("red", p)
	g.later(25 * wholeDay)
	g.colours("orange", p)
}

func TestAContactThatComesLateRunsItsTerm(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.playContacts("service late", "", p, p)
	g.later(15 * wholeDay)
	g.colours("red", p)
}

func TestASofteningIsRepeatedAfterARuleServicesRow(t *testing.T) {
	for _, step := range []string{"contact", "bus"} {
		g, p := newGate(t), somebody(1)
		row := orangeUnderR1 + g.cell("until", 3*wholeDay)
		g.restrict(p, row)
		g.later(time.Minute)
		g.playContacts(step, "", p, p)
		g.restrict(p, row)
		g.colours("orange", p)
		g.answers(maker, "/v1/restrictions", contactJSON(p, row), duplicated)
	}
}

func TestAnOfficersRowHasEditionsAfterALaterContactIsReleased(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.playContacts("dated earlier", "", p, p)
	g.accepted(g.appealAgainst(p, g.rowsInForce(p)[g.standing(p)[1]]))
	g.playContacts("soften", "", p, p)
	g.colours("orange", p)
}

func TestAnAppealEndsBothReportsThatCameBeforeIt(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.playContacts("older service earlier ask end", "appeal", p, p)
	g.colours("green", p)
}
