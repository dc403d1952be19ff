package restriction_test

import (
	"fmt"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/restriction/lists"
	"qianma/internal/domain/identity"
)

// listedByPassport has the first edition name somebody by their passport, which is then joined to their card.
func listedByPassport(t *testing.T) (g *Enforced, list string, passport, card identity.Person) {
	g, passport = NewEnforced(t), Somebody(1)
	card, _ = g.Resident()
	list = g.Imposes("first", "", passport)
	g.MustDecide(First, g.Propose("/v1/joins", JoinJSON(card, passport)), false)
	return g, list, passport, card
}

func TestAnEditionUnderAJoinedDocumentMissesNobodyAndSaysWhoIsMilder(t *testing.T) {
	g, _, passport, card := listedByPassport(t)
	next := g.Sent("second", `,"level":"orange"`, card)
	var shown lists.Answer
	if g.Decoded(Maker, "/v1/lists/"+next, &shown); shown.Missing != nil && *shown.Missing != 0 || shown.Milder != 1 {
		t.Errorf("%+v", shown)
	}
	g.Says(First, "/v1/approvals/"+g.Waiting()[0], "", `"colour_from":"red","colour_to":"orange"`)
	g.ApproveList(First, next, 1, OneTaken)
	g.Later(time.Second)
	g.Colours("orange", passport, card)
}

// Goal: however a release names the person's row, it ends the event under both documents, for good.
func TestAReleaseFollowsItsReferenceToAJoinedDocument(t *testing.T) {
	for _, by := range []string{"old id", "old list", "new list", "match"} {
		t.Run(by, func(t *testing.T) {
			g, list, passport, card := listedByPassport(t)
			old := g.InForce(passport)[0]
			next := g.Imposes("second", "", card)
			g.Later(time.Minute)
			batch := func(list string) string {
				return fmt.Sprintf(`{"rows":[{"person":%q,"list":%q,"reason":"mistake","evidence":"call"}]}`, passport, list)
			}
			switch by {
			case "old id":
				g.Propose("/v1/releases", LiftJSON(passport, old))
			case "old list":
				g.Propose("/v1/releases/batch", batch(list))
			case "new list":
				g.Propose("/v1/releases/batch", batch(next))
			case "match":
				g.Told(Maker, "/v1/releases/matching", `"people":1`, `{"match":{"list":%q},"people":1,"reason":"mistake","evidence":"call"}`, list)
			}
			g.MustDecide(First, g.Waiting()[0], false)
			g.Later(time.Second)
			g.Colours("green", passport, card)
			g.Undo(next)
			g.Later(time.Second)
			g.Colours("green", passport, card)
		})
	}
}

func TestAMilderEditionThatMetAnotherBehindACutIsATask(t *testing.T) {
	for _, cut := range []bool{true, false} {
		g, p := NewEnforced(t), Somebody(1)
		other := g.OtherCarrier()
		g.Imposes("first", "", p)
		if !cut {
			Exchange(g, other)
		}
		milder := other.Imposes("second", `,"level":"orange"`, p)
		if Exchange(g, other); cut {
			wantConflict(g, Maker, milder, "milder_unseen")
		} else {
			wantConflict(g, Maker, "", "")
		}
	}
}

func TestAMendedFileAtBothCarriersIsOneList(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	other, mended := g.OtherCarrier(), `,"upload":"mended","adds":true`
	for _, at := range []*Enforced{g, other} {
		at.Later(time.Minute)
		list := at.ListOf(mended)
		at.Says(Maker, RowsPath, RowsJSON(list, `,"adds":true`, p), `"rejected":0`)
		at.ApproveList(First, list, 1, OneTaken)
	}
	g.Frees(p)
	Exchange(g, other)
	WantRestrictions(0, p, g, other)
	if waiting := g.Sent("file", "", Somebody(2)); g.ListOf(`,"upload":"mended too","adds":true`) != waiting {
		t.Error("it does not go on with the list that waits")
	}
}

func TestAReleaseEndsAnUnseenEditionUnderAJoinedDocument(t *testing.T) {
	for more, want := range map[string]string{"": "green", `,"reason":"initial_positive"`: "red"} {
		g, _, passport, card := listedByPassport(t)
		other := g.OtherCarrier()
		Exchange(g, other)
		other.Imposes("second", more, card)
		g.Frees(passport)
		Exchange(g, other)
		g.Later(time.Second)
		g.Colours(want, passport, card)
	}
}

func TestAReleaseClosesItsReferenceToARuleServiceUnderAJoinedDocument(t *testing.T) {
	g, _, passport, card := listedByPassport(t)
	g.Frees(passport)
	service := Caller("tracer", "520103", access.RuleService)
	row := func(reference string) string {
		return ContactJSON(card, fmt.Sprintf(`,"reference":%q,"rule":"guizhou","rule_version":0,"operator":"tracer"`, reference))
	}
	g.Says(service, "/v1/restrictions", row("G1"), "reference_closed")
	g.Colours("green", card)
	g.Says(service, "/v1/restrictions", row("G2"), OneTaken)
}

func TestAnEditionThatWaitedForAJoinReddensNobodyWhoWasFreed(t *testing.T) {
	passport := Somebody(1)
	for again, free := range map[string]func(*Enforced){
		"reference_closed": func(g *Enforced) { g.Frees(passport) },
		"already_ended":    func(g *Enforced) { g.NegativeNow(passport) },
	} {
		g := NewEnforced(t)
		card, _ := g.Resident()
		g.Imposes("first", ByOneTest, passport)
		g.Later(48 * time.Hour)
		free(g)
		list := g.Sent("second", ByOneTest, card)
		g.MustDecide(First, g.Propose("/v1/joins", JoinJSON(card, passport)), false)
		g.Says(Maker, RowsPath, RowsJSON(list, "", Somebody(2)), Taken)
		g.ApproveList(First, list, 1, OneTaken)
		g.Colours("green", card, passport)
		g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"third"`), ByOneTest, card), again)
	}
}

func TestAMilderEditionThatMetAnotherUnderAJoinedDocumentIsATask(t *testing.T) {
	g, _, passport, card := listedByPassport(t)
	other := g.OtherCarrier()
	Exchange(g, other)
	g.Imposes("second", `,"level":"purple"`, passport)
	milder := other.Imposes("third", `,"level":"orange"`, card)
	Exchange(g, other)
	wantConflict(g, Maker, milder, "milder_unseen")
}

func TestAnEditionUnderAJoinedDocumentKeepsWhereThePersonLives(t *testing.T) {
	g, old, renewed := NewEnforced(t), Somebody(1), Somebody(2)
	g.Imposes("first", `,"division":"520102"`, old)
	g.MustDecide(CityApprover, g.ProposeAs(City, "/v1/joins", JoinJSON(old, renewed)), false)
	g.Imposes("second", "", renewed)
	g.Later(time.Second)
	g.Told(Neighbour, "/v1/restricted?division=520102", renewed.String(), "")
}
