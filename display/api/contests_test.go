package api

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"qianma/display/internal/lists"
)

// Goal: whichever carrier hears of the other first, and whichever undoes the contested release.
func TestAContestedReleaseLeavesTheRowOfItsList(t *testing.T) {
	g, p := newGate(t), somebody(1)
	other, list := g.otherCarrier(), g.imposes("first", "", p)
	row, release := g.inForce(p)[0], g.propose("/v1/releases/batch", releasesJSON(p))
	exchange(g, other)
	g.mustDecide(first, release, false)
	other.mustDecide(maker, release, true)
	exchange(g, other)
	reconcile(other)
	exchange(g, other)
	if got := g.inForce(p); len(got) != 1 || got[0] != row {
		t.Fatalf("in force: %v, want %s", got, row)
	}
	g.undo(list)
	exchange(g, other)
	wantRestrictions(0, p, g, other)
}

func TestAJoinThatBothCarriersApprovedIsPartedOnce(t *testing.T) {
	g, passport := newGate(t), somebody(1)
	card, _ := g.resident()
	g.imposes("first", "", passport)
	other, join := g.otherCarrier(), g.propose("/v1/joins", joinJSON(card, passport))
	exchange(g, other)
	g.mustDecide(first, join, false)
	other.mustDecide(second, join, false)
	g.later(time.Minute)
	g.mustDecide(first, g.propose("/v1/partings", joinJSON(card, passport)), false)
	exchange(g, other)
	g.later(time.Minute)
	g.colours("green", card)
}

func TestASparedExposureIsATask(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("first", "", p)
	release := g.propose("/v1/releases/batch", releasesJSON(p))
	g.later(48 * time.Hour)
	g.imposes("second", newContact, p)
	g.surveyed(time.Minute)
	g.says(maker, "/v1/tasks?kind=spared", "", `"tasks":[]`)
	g.mustDecide(first, release, false)
	g.surveyed(time.Minute)
	g.says(maker, "/v1/tasks?kind=spared", "", p.String())
}

// Goal: the county follows up whom it knows by another document, whenever they applied with that.
func TestARowOfAJoinedPassportIsOnTheHomeWorklist(t *testing.T) {
	g, passport := newGate(t), somebody(1)
	card, _ := g.resident()
	g.imposed(passport, "520102", "close_contact", "")
	g.mustPass("roster")
	g.says(maker, "/v1/restricted?division=520103", "", `"people":[]`)
	g.accept("/v1/joins", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"seen","operator":"n17","approver":"n18","source":"520100"}`, passport, card))
	g.mustPass("roster")
	g.says(maker, "/v1/restricted?division=520103", "", passport.String())
	g.says(clerkB, "/v1/restricted?division=520102", "", `"people":[]`)
	g.surveyed(time.Minute)
	g.says(maker, "/v1/tasks?division=520103&kind=handover", "", passport.String())
}

func TestAListLapsesAndItsFileIsANewOne(t *testing.T) {
	g, p := newGate(t), somebody(1)
	old := g.sent("file", "", p)
	proposal := g.waiting()[0]
	g.later(7 * 24 * time.Hour)
	g.approveList(first, old, 1, "seven days")
	if status, said := g.decide(first, proposal, false); status != http.StatusNotFound || !strings.Contains(said, "seven days") {
		t.Errorf("as a proposal: %d %s", status, said)
	}
	var shown lists.Answer
	if g.decoded(maker, "/v1/lists/"+old, &shown); !shown.Lapsed {
		t.Errorf("%+v", shown)
	}
	g.says(maker, "/v1/today", "", `"lists_waiting":0`)
	g.imposes("file", "", p)
	g.colours("red", p)
}
