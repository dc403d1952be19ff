package api

import (
	"fmt"
	"path"
	"testing"

	"qianma/display/internal/rest"
)

const ownReference = `,"reference":"letter 1"`

func TestARowKeepsItsOwnReferenceWhenItIsHandedOver(t *testing.T) {
	p := somebody(1)
	for name, c := range map[string]struct {
		was, is, cells string
		days           int
	}{
		"it moves away":           {"520103", "520102", ownReference, 16},
		"it moves back":           {"520102", "520103", ownReference, 16},
		"it stays":                {"520102", "520102", ownReference, 16},
		"another reference":       {"520102", "520102", `,"reference":"letter 2"`, 21},
		"another, that is milder": {"520102", "520102", `,"reference":"letter 2","reason":"spacetime"`, 16},
	} {
		t.Run(name, func(t *testing.T) {
			g := newGate(t)
			g.editionIn(c.was, 1, ownReference, p)
			g.later(5 * wholeDay)
			g.editionIn(c.is, 2, c.cells, p)
			g.redFor(c.days, p)
		})
	}
	g := newGate(t)
	g.imposes("first", ownReference, p)
	g.frees(p)
	g.says(maker, rowsPath, rowsJSON(g.listOf(handsOver), livesNearby+ownReference, p), rest.CodeReferenceClosed)
}

func TestAMendedRowWithItsOwnReferenceRunsWithItsFile(t *testing.T) {
	g, off, p := newGate(t), somebody(1), somebody(2)
	file := g.sentWithAnother("file", ownReference, 3)
	g.takesFirstOff(file)
	g.approveAsShown(file)
	g.later(3 * wholeDay)
	cells := fmt.Sprintf(`%s,"adds":true,"mends":%q`, ownReference, file)
	mended := g.sent("mended", cells, p)
	g.says(maker, rowsPath, rowsJSON(mended, cells, off), rest.CodeTakenOff)
	g.approveAsShown(mended)
	g.redFor(18, p)
}

func TestAReleaseLeavesAnotherCountysListOfTheSameNumber(t *testing.T) {
	for _, reference := range []string{"2022/15", "202203/15", "G1/G2"} {
		g, p := newGate(t), somebody(1)
		cells := fmt.Sprintf(`,"reference":%q`, reference)
		g.imposes("first", cells, p)
		g.frees(p)
		_, _, header := g.as(city, "POST", "/v1/lists", `{"source":"520102","reason":"close_contact"`+cells+`}`)
		theirs := path.Base(header.Get("Location"))
		g.says(city, rowsPath, rowsJSON(theirs, "", p), oneTaken)
		g.approveList(cityApprover, theirs, 1, oneTaken)
		g.redFor(21, p)
	}
}
