package restriction_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/restriction/lists"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func testedNegative(h *Display, p identity.Person) {
	h.Later(time.Minute)
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, Now.Sub(h.Clock.Now()))}})
	h.Later(7 * time.Hour)
}

func TestAnEditionStandsForAllItsPeople(t *testing.T) {
	h := NewDisplay(t, 4)
	old, _ := h.InForce("", People(1, 4)...)
	until := h.Restrictions(Somebody(2))[0].Until
	h.Later(24 * time.Hour)
	next, _ := h.InForce("", People(2, 6)...)
	for list, want := range map[string]int{old: 3, next: 4} {
		if got := h.Restricted("list=" + list); len(got) != want {
			t.Errorf("%d people by an edition, want %d", len(got), want)
		}
	}
	h.Accept("/v1/lists/"+old+"/withdrawal", ByTwo)
	h.Colours("green", Somebody(1))
	h.Colours("red", People(2, 6)...)
	if got := h.Restrictions(Somebody(2)); len(got) != 1 || got[0].Until != until {
		t.Errorf("%+v, want an end at %s", got, until)
	}
}

// Whatever the next edition words otherwise, who was freed by tests or by time stays green.
func TestAnEditionReddensNobodyWhoWasFreed(t *testing.T) {
	const ending = `,"ends_with":{"negatives":1}`
	for _, more := range []string{ending, ending + `,"evidence":"case 18"`, "", `,"ends_with":{"negatives":3}`, `,"until":"2022-04-20T00:00:00Z"`, `,"reason":"secondary_contact"`} {
		h := NewDisplay(t, 1)
		h.InForce(ending, Somebody(1))
		testedNegative(h, Somebody(1))
		if got := h.Restricted("division=520103"); len(got) != 0 || h.Restrictions(Somebody(1))[0].State != "ended" {
			t.Fatalf("freed by a test, and listed: %v", got)
		}
		list, codes := h.InForce(more, Somebody(1), Somebody(2))
		if h.Colours("green", Somebody(1)); codes[0] != rest.CodeAlreadyEnded || *h.List(list).Rows != 1 {
			t.Errorf("%s: answered %v, and %d are restricted", more, codes, *h.List(list).Rows)
		}
	}
	h := NewDisplay(t, 1)
	h.InForce("", Somebody(1))
	h.Later(20 * 24 * time.Hour)
	h.InForce(`,"evidence":"case 18"`, Somebody(1))
	h.Later(2 * 24 * time.Hour)
	h.InForce(`,"evidence":"case 19"`, Somebody(1), Somebody(2))
	h.Colours("green", Somebody(1))
	for _, event := range []string{`,"last_contact":"` + h.Clock.Now().Format(time.RFC3339) + `"`, `,"reason":"confirmed"`} {
		list, _ := h.InForce(event, Somebody(1))
		h.Colours("red", Somebody(1))
		h.Accept("/v1/lists/"+list+"/withdrawal", ByTwo)
	}
}

func TestAnEditionReddensNobodyWhoseTestsAreUnknown(t *testing.T) {
	h := NewDisplay(t, 1)
	h.InForce(`,"ends_with":{"negatives":1}`, Somebody(1))
	testedNegative(h, Somebody(1))
	h.Stores.Kill("own", "other")
	list := h.OpenedList("G1")
	rows := h.Post("/v1/lists/rows/batch", "", RowsJSON(list, `,"ends_with":{"negatives":3}`, Somebody(1), Somebody(2))).Body.Rows
	if len(rows) == 0 || rows[0].Code != "unavailable" || *h.List(list).Rows != 1 {
		t.Fatalf("answered %+v, and %d would be restricted", rows, *h.List(list).Rows)
	}
	h.Post("/v1/lists/rows/batch", "", RowsJSON(list, `,"evidence":"case 18"`, Somebody(1)))
	if l := h.List(list); *l.Rows != 2 || l.TestsUnknown != 2 {
		t.Errorf("%d would be restricted, and the tests of %d are unknown", *l.Rows, l.TestsUnknown)
	}
}

func TestWhoIsReleasedWhileAnEditionWaitsIsNotCounted(t *testing.T) {
	h := NewDisplay(t, 4)
	h.InForce("", People(1, 3)...)
	list := h.OpenedList("G1")
	h.Post("/v1/lists/rows/batch", "", RowsJSON(list, `,"evidence":"case 18"`, People(1, 3)...))
	h.Accept("/v1/releases", ReleaseJSON(Somebody(1), h.Restrictions(Somebody(1))[0].ID))
	h.Accept("/v1/lists/"+list+"/approval", `{"approver":"n18","rows":1}`)
	h.Colours("green", Somebody(1))
	h.Colours("red", Somebody(2))
}

func TestUploadsNeverRunTogether(t *testing.T) {
	h := NewDisplay(t, 1)
	open := func(upload string) string {
		r := h.Post("/v1/lists", "", fmt.Sprintf(`{"source":"520103","reference":"G1","reason":"close_contact","operator":"n17","upload":%q}`, upload))
		return strings.TrimPrefix(r.Header.Get("Location"), "/v1/lists/")
	}
	a, b := open("a"), open("b")
	if a == b || open("a") != a || open("") != b || len(h.List(a).AlsoWaiting) != 1 {
		t.Fatal("each upload has its own list, and one without a name goes on with the newest")
	}
	h.Post("/v1/lists/rows/batch", "", RowsJSON(a, "", People(1, 4)...))
	h.Accept("/v1/lists/"+a+"/approval", `{"approver":"n18","rows":3}`)
	if open("a") != a {
		t.Error("the same upload is another list after its approval")
	}
	h.Post("/v1/lists/rows/batch", "", RowsJSON(b, "", People(1, 4)...))
	next := open("")
	h.Post("/v1/lists/rows/batch", "", RowsJSON(next, "", People(3, 5)...))
	if l := h.List(next); next == b || *l.Missing != 2 {
		t.Errorf("an edition went on with a mere repeat: %d are missing", *l.Missing)
	}
	var page struct {
		Rows []lists.RowAnswer
		Next string
	}
	h.Read(h.Get("/v1/lists/"+next+"/rows?missing=true&limit=1"), &page)
	first := page.Rows[0].Person
	if h.Read(h.Get("/v1/lists/"+next+"/rows?missing=true&after="+page.Next), &page); len(page.Rows) != 1 || page.Rows[0].Person == first {
		t.Errorf("the second page of who is missing: %+v", page)
	}
}

// Goal: who withdraws a list learns that rows which came after its approval stay.
func TestAListNamesTheLaterOnesThatAreApproved(t *testing.T) {
	h := NewDisplay(t, 1)
	var ids []string
	for i := range 3 {
		r := h.Post("/v1/lists", "", fmt.Sprintf(`{"source":"520103","reference":"G1","reason":"close_contact","operator":"n17","upload":"file %d"}`, i))
		ids = append(ids, strings.TrimPrefix(r.Header.Get("Location"), "/v1/lists/"))
		if h.Post("/v1/lists/rows/batch", "", RowsJSON(ids[i], "", Somebody(i+1))); i < 2 {
			h.Accept("/v1/lists/"+ids[i]+"/approval", `{"approver":"n18","rows":1}`)
		}
	}
	if later := h.List(ids[0]).Later; len(later) != 1 || later[0].List != ids[1] || len(h.List(ids[1]).Later) > 0 {
		t.Errorf("%+v", later)
	}
}

// Goal: an edition that only says where somebody lives can be approved, so that their county gets them.
func TestAnotherDivisionIsAChange(t *testing.T) {
	h := NewDisplay(t, 1)
	for i, edition := range []struct {
		cells   string
		changed int
	}{{"", 1}, {`,"division":"520102"`, 1}, {`,"division":"520102"`, 0}, {"", 0}, {`,"division":"520103"`, 1}} {
		r := h.Post("/v1/lists", "", fmt.Sprintf(`{"source":"520103","reference":"G1","reason":"close_contact","operator":"n17","upload":"file %d"}`, i))
		id := strings.TrimPrefix(r.Header.Get("Location"), "/v1/lists/")
		r = h.Post("/v1/lists/rows/batch", "", RowsJSON(id, edition.cells, Somebody(1)))
		if l := h.List(id); r.Body.Accepted != edition.changed || *l.Rows != edition.changed || l.Milder != 0 {
			t.Fatalf("edition %d: %d to restrict, %d milder, after %s", i, *l.Rows, l.Milder, r.Raw)
		}
		if edition.changed > 0 {
			h.Accept("/v1/lists/"+id+"/approval", `{"approver":"n18","rows":1}`)
		}
	}
}

func TestADatedOpeningIsTheSameListAgain(t *testing.T) {
	h := NewDisplay(t, 1)
	open := func() string {
		return h.Post("/v1/lists", "", `{"source":"520103","reference":"G1","reason":"close_contact","operator":"n17","at":"2022-03-01T08:00:00Z"}`).Header.Get("Location")
	}
	path := open()
	if h.Accept(path+"/withdrawal", ByTwo); open() != path {
		t.Error("it is another list once it no longer waits")
	}
}

// Release 0.2 stored no restriction with a row that said nothing new.
func TestAnEditionOfRelease02KeepsItsPeople(t *testing.T) {
	h := NewDisplay(t, 1)
	old, _ := h.InForce("", People(1, 3)...)
	h.Later(time.Hour)
	next := h.OpenedList("G1")
	id, _ := displaypb.ParseID(next)
	unstated := displaypb.Append(nil, &displaypb.Proposed{Person: displaypb.Person(Somebody(2)), List: id, At: h.Clock.Now().UnixMilli()})
	if _, err := h.Proposer.Propose(t.Context(), 0, machine.Proposal{Commands: [][]byte{unstated}, Wait: time.Minute}); err != nil {
		t.Fatal(err)
	}
	h.Post("/v1/lists/rows/batch", "", RowsJSON(next, "", Somebody(3)))
	h.Accept("/v1/lists/"+next+"/approval", `{"approver":"n18","rows":1}`)
	if l := h.List(next); *l.Known != 1 || *l.Missing != 1 || len(h.Restricted("list="+next)) != 2 {
		t.Errorf("%d known, %d missing, %v", *l.Known, *l.Missing, h.Restricted("list="+next))
	}
	if r := h.Post("/v1/lists/"+old+"/withdrawal", "", ByTwo); r.Body.Code != rest.CodeSuperseded {
		t.Errorf("%s", r.Raw)
	}
	h.Colours("red", People(1, 4)...)
}
