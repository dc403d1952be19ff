package api

import (
	"fmt"
	"testing"
	"time"

	pb "qianma/middle-store/middlestorepb"
)

// The initial positive runs out here while the news of its confirmation is under way.
func TestExchangeNoClockClosesACheck(t *testing.T) {
	for _, story := range []string{"term", "stopped", "file"} {
		t.Run(story, func(t *testing.T) {
			n, tianjin, guizhou := twoProvinces(t)
			guizhou.receives(1, "120000")
			guizhou.receives(2, "120000")
			n.after(0)
			if story != "stopped" {
				n.after(fortnight - 24*time.Hour)
			}
			for _, v := range []voyager{1, 2} {
				if tianjin.restricts(v, "initial_positive", ""); story == "stopped" {
					guizhou.stops(v, `"accepted":1`)
				}
			}
			n.after(0)
			n.after(72*time.Hour - 3*time.Minute)
			guizhou.hasArrival(1, "checking")
			n.cut.Store(true)
			tianjin.restricts(1, "confirmed", "")
			n.after(0)
			file := tianjin.exports(guizhou)
			n.after(5 * time.Minute)
			if story == "file" {
				guizhou.imports(file, `"new"`)
				guizhou.shows(1, "red confirmed")
			}
			n.cut.Store(false)
			n.after(time.Hour)
			guizhou.shows(1, "red confirmed")
			guizhou.hasArrival(2, "ended")
		})
	}
}

// Somebody has declared twice, and ends the second arrival.
func TestExchangeAnEndedArrivalKeepsNoVoidedNegative(t *testing.T) {
	pool, retest := tested(pb.OutcomePositive, 10, 20*time.Hour), tested(pb.OutcomeNegative, 1, 8*time.Hour)
	for story, c := range map[string]struct {
		second voyager
		left   []pb.Tube
		want   string
	}{
		"retest":    {1, []pb.Tube{pool}, "orange pool_positive_retest"},
		"joined":    {2, []pb.Tube{pool}, "orange pool_positive_retest"},
		"only test": {1, nil, "green never_tested"},
	} {
		t.Run(story, func(t *testing.T) {
			n, tianjin, guizhou := twoProvinces(t)
			tianjin.finds(1, pb.Person{Tubes: append([]pb.Tube{retest}, c.left...)})
			guizhou.receives(1, "120000")
			n.after(0)
			guizhou.receives(c.second, "120103")
			if c.second != 1 {
				tianjin.joinsDocuments(2, 1)
				guizhou.joinsDocuments(2, 1)
			}
			guizhou.stops(c.second, `"accepted":1`)
			n.after(0)
			guizhou.hasArrival(c.second, "ended")
			guizhou.shows(1, "green negative_valid")
			tianjin.finds(1, pb.Person{Tubes: c.left})
			n.after(0)
			tianjin.shows(1, c.want)
			guizhou.shows(1, c.want)
		})
	}
}

// storesReach says how far both stores have heard of one carrier; 0: until now.
func (l *land) storesReach(at int64) {
	for _, c := range l.carriers {
		c.store.cutAt.Store(at)
	}
}

func TestExchangeAStoreThatLacksACarrierClosesNothing(t *testing.T) {
	for _, story := range []string{"never heard", "pending swab"} {
		t.Run(story, func(t *testing.T) {
			n, tianjin, guizhou := twoProvinces(t)
			if story == "never heard" {
				tianjin.storesReach(neverHeard)
			} else {
				tianjin.finds(1, oneSwab(pb.OutcomePending, 0))
			}
			guizhou.receives(1, "120000")
			guizhou.stops(1, `"accepted":1`)
			if n.after(0); story == "pending swab" {
				tianjin.storesReach(tianjin.clock.Now().UnixMilli())
				n.after(48 * time.Hour)
			}
			tianjin.storesReach(0)
			tianjin.finds(1, oneSwab(pb.OutcomePositive, 1))
			n.after(0)
			guizhou.shows(1, "red positive")
		})
	}
}

func TestExchangeARepeatCanBeTheLastAnswer(t *testing.T) {
	n, tianjin, guizhou := twoProvinces(t)
	tianjin.storesReach(tianjin.clock.Now().Add(-time.Hour).UnixMilli())
	guizhou.receives(1, "120000")
	guizhou.stops(1, `"accepted":1`)
	n.after(0)
	guizhou.hasArrival(1, "checking")
	tianjin.storesReach(0)
	n.after(time.Hour)
	guizhou.hasArrival(1, "ended")
}

func TestExchangeNoArrivalIsShownEndedWhileItIsChecked(t *testing.T) {
	n, tianjin, guizhou := twoProvinces(t)
	tianjin.restricts(1, "confirmed", untilMay)
	guizhou.receives(1, "120000")
	n.after(0)
	guizhou.receives(2, "120000")
	tianjin.joinsDocuments(2, 1)
	guizhou.joinsDocuments(2, 1)
	n.after(0)
	guizhou.officersDecide("/v1/set-asides", voyager(1).json(fmt.Sprintf(`"id":%q,"evidence":"namesake"`, guizhou.travels(1).Measures[0].ID)))
	n.after(fortnight + time.Hour)
	guizhou.hasArrival(1, "ended")
	for _, by := range tianjin.travels(1).FollowedBy {
		if !by.Ended {
			t.Error("the person is still followed")
		}
	}
}

func TestExchangeAnEndShedsNoMeasureOfASilentPeer(t *testing.T) {
	n, tianjin, guizhou := twoProvinces(t)
	for v := range voyager(2) {
		tianjin.restricts(v, "confirmed", "")
		guizhou.receives(v, "120000")
		guizhou.stops(v, `"accepted":1`)
	}
	n.after(0)
	guizhou.officersDecide("/v1/set-asides", voyager(0).json(fmt.Sprintf(`"id":%q,"evidence":"namesake"`, guizhou.travels(0).Measures[0].ID)))
	n.cut.Store(true)
	n.after(fortnight + 96*time.Hour)
	guizhou.sweeps()
	if guizhou.shows(1, "red confirmed"); len(guizhou.travels(0).Measures) > 0 {
		t.Error("what was set aside is kept")
	}
}
