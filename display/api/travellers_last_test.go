package api

import (
	"testing"
	"time"

	"qianma/cluster/access"
	pb "qianma/middle-store/middlestorepb"
)

func TestExchangeEveryArrivalTakesALastAnswer(t *testing.T) {
	for _, story := range []string{"term", "stopped", "trusted anew"} {
		t.Run(story, func(t *testing.T) {
			n, tianjin, guizhou := twoProvinces(t)
			guizhou.receives(1, "120000")
			guizhou.receives(2, "120000")
			n.after(0)
			n.cut.Store(true)
			tianjin.trusts(guizhou.card, `,"quota":0`)
			n.after(fortnight - 72*time.Hour)
			if tianjin.restricts(1, "confirmed", ""); story != "term" {
				guizhou.stops(1, `"accepted":1`)
			}
			if story == "trusted anew" {
				guizhou.operatorsDecide("/v1/exchange/distrust", `{"province":"120000","reason":"key lost"}`)
				n.after(0)
				guizhou.trusts(tianjin.card, "")
			} else {
				n.after(73 * time.Hour)
			}
			n.swapsFiles()
			guizhou.shows(1, "red confirmed")
			n.swapsFiles()
			guizhou.hasArrival(2, "ended")
		})
	}
}

func TestExchangeChecksLeaveTheQuotaToArrivals(t *testing.T) {
	n, tianjin, guizhou := twoProvinces(t)
	tianjin.trusts(guizhou.card, `,"quota":1`)
	tianjin.restricts(1, "confirmed", "")
	tianjin.restricts(2, "confirmed", "")
	guizhou.receives(1, "120000")
	n.after(0)
	n.after(fortnight)
	guizhou.receives(2, "120000")
	n.after(0)
	guizhou.shows(2, "red confirmed")
	tianjin.hears(tianjin.staff("one", access.Operator), "/v1/exchange", "", `"asked_today":1`)
}

func TestExchangeNobodyIsErasedWhileFollowed(t *testing.T) {
	n, here, there := twoProvinces(t)
	refused := func(v voyager) {
		t.Helper()
		there.hears(provincial, "/v1/erasures", naming(there.person(v), ""), "person_followed", "2022-03-29")
	}
	there.restricts(1, "confirmed", "")
	here.receives(1, there.code)
	here.receives(2, there.code)
	n.after(0)
	refused(2)
	n.cut.Store(true)
	there.trusts(here.card, `,"quota":0`)
	there.releases(1)
	refused(1)
	n.after(fortnight + 120*time.Hour)
	refused(1) // no check has come through
	n.restarts()
	n.cut.Store(false)
	n.after(time.Hour)
	here.shows(1, "green never_tested")
	there.erases(there.person(1))
	there.erases(there.person(2))
}

func TestExchangeAQuestionThatAnErasureOvertookIsFollowed(t *testing.T) {
	n, here, there := twoProvinces(t)
	there.restricts(1, "close_contact", "")
	there.releases(1)
	here.receives(1, there.code)
	there.erases(there.person(1))
	here.clock.Advance(2 * time.Minute)
	n.after(time.Hour)
	here.shows(1, "green never_tested")
	there.restricts(1, "confirmed", "")
	n.after(0)
	here.shows(1, "red confirmed")
}

// The positive is at the carrier that the stores do not hear when the contact is released.
func TestExchangeAPartialReleaseClosesNoCheck(t *testing.T) {
	n, tianjin, guizhou := twoProvinces(t)
	tianjin.restricts(1, "close_contact", "")
	guizhou.receives(1, "120000")
	guizhou.stops(1, `"accepted":1`)
	n.after(0)
	tianjin.storesReach(tianjin.clock.Now().UnixMilli())
	n.after(time.Hour)
	tianjin.releases(1)
	n.after(0)
	guizhou.shows(1, "green never_tested")
	tianjin.storesReach(0)
	tianjin.finds(1, oneSwab(pb.OutcomePositive, 1))
	n.after(0)
	guizhou.shows(1, "red positive")
}

func TestExchangeANegativeIsCheckedWhileAMeasureCountsIt(t *testing.T) {
	for _, story := range []string{"stands", "voided"} {
		t.Run(story, func(t *testing.T) {
			n, tianjin, guizhou := twoProvinces(t)
			guizhou.restricts(1, "close_contact", `,"ends_with":{"negatives":1}`)
			n.after(24 * time.Hour)
			tianjin.swabsToday(1, pb.OutcomeNegative)
			guizhou.receives(1, "120000")
			guizhou.stops(1, `"accepted":1`)
			n.after(0)
			guizhou.shows(1, "green negative_valid")
			if story == "voided" {
				tianjin.finds(1, pb.Person{})
				n.after(0)
				guizhou.shows(1, "red close_contact")
				return
			}
			for range 3 {
				n.after(8 * 24 * time.Hour)
				if a := guizhou.codeNow(guizhou.person(1)); a.Colour != "green" {
					t.Fatal(reasonsOf(a))
				}
			}
			guizhou.hasArrival(1, "ended")
		})
	}
}

// The second document's arrival has ended, and no test is left that both have heard.
func TestExchangeAVoidReachesAJoinedDocument(t *testing.T) {
	n, tianjin, guizhou := twoProvinces(t)
	tianjin.finds(1, oneSwab(pb.OutcomeNegative, 1))
	guizhou.receives(1, "120000")
	n.after(0)
	guizhou.receives(2, "120000")
	tianjin.joinsDocuments(2, 1)
	guizhou.joinsDocuments(2, 1)
	guizhou.stops(2, `"accepted":1`)
	n.after(0)
	tianjin.finds(1, pb.Person{Tubes: []pb.Tube{tested(pb.OutcomePositive, 10, 20*time.Hour)}})
	n.after(0)
	guizhou.shows(1, "orange pool_positive_retest")
}
