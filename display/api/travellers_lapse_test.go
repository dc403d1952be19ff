package api

import (
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	pb "qianma/middle-store/middlestorepb"
)

const endsWithOne = `,"ends_with":{"negatives":1}`

func (l *land) asksForALocalTest(v voyager, shown string) {
	l.t.Helper()
	if a := l.shows(v, shown); !strings.Contains(reasonsOf(a), "local_test_needed") {
		l.t.Fatal(reasonsOf(a))
	}
}

func TestExchangeANegativeEndsNoMeasureThatOutlastsIt(t *testing.T) {
	for story, wait := range map[string]time.Duration{"forgotten here": 0, "forgotten there": 12 * 24 * time.Hour} {
		t.Run(story, func(t *testing.T) {
			n, tianjin, guizhou := twoProvinces(t)
			guizhou.restricts(1, "confirmed", `,"until":"2022-04-08T00:00:00+08:00"`+endsWithOne)
			n.after(24 * time.Hour)
			tianjin.swabsToday(1, pb.OutcomeNegative)
			n.after(wait)
			guizhou.receives(1, "120000")
			guizhou.stops(1, `"accepted":1`)
			n.after(0)
			guizhou.asksForALocalTest(1, "red confirmed")
			guizhou.hasArrival(1, "ended")
			guizhou.swabsToday(1, pb.OutcomeNegative)
			n.after(time.Minute)
			guizhou.shows(1, "green negative_valid")
		})
	}
}

func TestExchangeARetestSettlesNoPoolThatOutlastsIt(t *testing.T) {
	n, tianjin, guizhou := twoProvinces(t)
	tianjin.restricts(1, "confirmed", untilMay)
	guizhou.receives(1, "120000")
	n.after(0)
	n.after(20 * 24 * time.Hour)
	guizhou.receives(2, "120000")
	for _, v := range []voyager{1, 2} {
		guizhou.finds(v, pb.Person{Tubes: []pb.Tube{tested(pb.OutcomePositive, 10, now.Sub(guizhou.clock.Now())+20*time.Hour)}})
		tianjin.swabsToday(v, pb.OutcomeNegative)
	}
	tianjin.releases(1)
	n.after(0)
	guizhou.shows(2, "green negative_valid")
	guizhou.asksForALocalTest(1, "orange pool_positive_retest")
}

func TestExchangeASilentPeerBringsNoMeasureBack(t *testing.T) {
	for story, restricted := range map[string]voyager{"one document": 1, "joined": 2} {
		t.Run(story, func(t *testing.T) {
			n, tianjin, guizhou := twoProvinces(t)
			guizhou.restricts(restricted, "close_contact", endsWithOne)
			n.after(24 * time.Hour)
			tianjin.swabsToday(1, pb.OutcomeNegative)
			if guizhou.receives(1, "120000"); restricted != 1 {
				guizhou.joinsDocuments(1, restricted)
			}
			guizhou.stops(1, `"accepted":1`)
			n.after(0)
			n.cut.Store(true)
			n.after(24 * time.Hour)
			p := guizhou.person(1)
			if said := guizhou.hears(phoneOf(p), "/v1/code?person="+p.String(), "", "green"); !strings.Contains(said, `"silent"`) {
				t.Error("the silence is not shown")
			}
			n.after(17 * 24 * time.Hour)
			guizhou.sweeps()
			if a := guizhou.codeNow(p); a.Colour != "green" {
				t.Fatal(reasonsOf(a))
			}
		})
	}
}

func TestExchangeAnErasureShedsNoAnswer(t *testing.T) {
	n, tianjin, guizhou := twoProvinces(t)
	n.cut.Store(true)
	tianjin.restricts(1, "confirmed", "")
	guizhou.receives(1, "120000")
	guizhou.stops(1, `"accepted":1`)
	n.after(time.Hour)
	guizhou.hears(provincial, "/v1/erasures", naming(guizhou.person(1), ""), "arrival_open")
	n.cut.Store(false)
	n.after(time.Hour)
	guizhou.shows(1, "red confirmed")
}

func TestExchangeAnErasureWaitsForTheEnd(t *testing.T) {
	for _, story := range []string{"live", "files"} {
		t.Run(story, func(t *testing.T) {
			n, tianjin, guizhou := twoProvinces(t)
			refused := func() {
				t.Helper()
				guizhou.hears(provincial, "/v1/erasures", naming(guizhou.person(1), ""), "arrival_open")
			}
			guizhou.receives(1, "120000")
			n.after(0)
			refused()
			n.cut.Store(story == "files")
			guizhou.stops(1, `"accepted":1`)
			if n.after(time.Hour); story == "files" {
				tianjin.imports(guizhou.exports(tianjin), `"new"`)
				guizhou.imports(tianjin.exports(guizhou), `"new"`)
				guizhou.hasArrival(1, "ended")
				refused() // the end of the check has not left
				n.after(5 * 24 * time.Hour)
			}
			guizhou.erases(guizhou.person(1))
			tianjin.clock.Advance(2 * time.Minute)
			for _, line := range tianjin.exports(guizhou) {
				guizhou.hears(guizhou.staff("one", access.Operator), "/v1/exchange/imports", line, `"results":{}`)
			}
		})
	}
}
