package restriction_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/rest"
)

// edition sends a list an hour later, one request for each kind of row, and approves it if
// it restricts anybody.
func edition(h *Display, people int, requests ...string) (list string, codes []string) {
	h.T.Helper()
	h.Clock.Advance(time.Hour)
	h.Stores.FreshTo(h.Clock.Now())
	list = h.OpenedList("G1")
	for _, more := range requests {
		h.Clock.Advance(time.Second)
		for _, r := range h.Post("/v1/lists/rows/batch", "", RowsJSON(list, more, Somebody(1))).Body.Rows {
			codes = append(codes, r.Code)
		}
	}
	if l := h.List(list); *l.Rows != people || *l.Known != 1-people {
		h.T.Fatalf("%d to restrict and %d known, want %d to restrict", *l.Rows, *l.Known, people)
	}
	if people == 0 {
		h.Accept("/v1/lists/"+list+"/withdrawal", `{"operator":"n17","reason":"nothing new"}`)
	} else {
		h.Accept("/v1/lists/"+list+"/approval", `{"approver":"n18","rows":1}`)
	}
	return list, codes
}

const (
	asContact   = `,"reason":"close_contact"`
	asBystander = `,"reason":"risk_area"`
)

// TestAPersonTwiceOnAList gets the graver level in whichever order the rows come, from
// edition to edition, until an edition has the milder row alone.
func TestAPersonTwiceOnAList(t *testing.T) {
	for _, both := range [][]string{{asContact, asBystander}, {asBystander, asContact}} {
		h := NewDisplay(t, 4)
		if _, codes := edition(h, 1, both...); fmt.Sprint(codes) != "[listed_twice]" {
			t.Errorf("answered %v", codes)
		}
		h.Colours("red", Somebody(1))
		edition(h, 0, both...)
		if _, codes := edition(h, 1, asBystander); fmt.Sprint(codes) != "[]" { // it was in force already
			t.Errorf("answered %v", codes)
		}
		h.Colours("orange", Somebody(1))
		if _, codes := edition(h, 1, asContact); fmt.Sprint(codes) != "[begins_again]" {
			t.Errorf("answered %v", codes)
		}
		edition(h, 1, both...) // the graver row says nothing new
		h.Colours("red", Somebody(1))
		edition(h, 1, asContact)
		edition(h, 1, asBystander, asBystander) // sent twice, it still replaces
		h.Colours("orange", Somebody(1))
	}
}

// TestARowThatAddsMakesNobodyMilder, while one that replaces is shown to the approver.
func TestARowThatAddsMakesNobodyMilder(t *testing.T) {
	const adds = `,"adds":true`
	for more, milder := range map[string]int{asBystander: 1, asBystander + adds: 0, asContact + `,"ends_with":{"negatives":2}`: 1, `,"reason":"confirmed"`: 0} {
		h := NewDisplay(t, 4)
		edition(h, 1, asContact)
		h.Clock.Advance(time.Hour)
		list := h.OpenedList("G1")
		h.Post("/v1/lists/rows/batch", "", RowsJSON(list, more, Somebody(1)))
		rows := strings.Count(string(h.Get("/v1/lists/"+list+"/rows?milder=true").Raw), `"person"`)
		if got := h.List(list).Milder; got != milder || rows != milder {
			t.Errorf("%s: %d become milder and %d are named, want %d", more, got, rows, milder)
		}
	}
	h := NewDisplay(t, 4)
	edition(h, 1, asContact)
	added, codes := edition(h, 1, asBystander+adds)
	if fmt.Sprint(codes) != "[added]" {
		t.Errorf("answered %v", codes)
	}
	h.Colours("red", Somebody(1))
	edition(h, 0, asBystander+adds)
	h.Accept("/v1/lists/"+added+"/withdrawal", `{"operator":"n17","approver":"n18","reason":"a mistake"}`)
	h.Colours("red", Somebody(1))
}

// TestTwoEndsInOneRequest: the later one counts, whatever the digests of the rows are.
func TestTwoEndsInOneRequest(t *testing.T) {
	h := NewDisplay(t, 4)
	list, all := h.OpenedList("G1"), People(1, 13)
	for _, p := range all {
		row := func(days time.Duration) string {
			return fmt.Sprintf(`{"person":%q,"list":%q,"until":%q}`, p, list, h.Clock.Now().Add(days*24*time.Hour).Format(time.RFC3339))
		}
		h.Post("/v1/lists/rows/batch", "", `{"rows":[`+row(9)+","+row(2)+`]}`)
	}
	h.Accept("/v1/lists/"+list+"/approval", `{"approver":"n18","rows":12}`)
	h.Clock.Advance(5 * 24 * time.Hour)
	h.Stores.FreshTo(h.Clock.Now())
	h.Colours("red", all...)
}

func TestALevelBelowTheRulesIsPointedOut(t *testing.T) {
	for more, want := range map[string]string{`,"level":"yellow"`: "[below_rules]", `,"level":"red"`: "[]", `,"level":"purple"`: "[]"} {
		if _, codes := edition(NewDisplay(t, 1), 1, more); fmt.Sprint(codes) != want {
			t.Errorf("%s: answered %v, want %s", more, codes, want)
		}
	}
}

// TestARowOutsideItsPeriodIsPointedOut: one that has ended restricts nobody, and is not counted.
func TestARowOutsideItsPeriodIsPointedOut(t *testing.T) {
	for days, want := range map[int]string{-25: "[outside_period]", -3: "[]", 0: "[]", 1: "[outside_period]"} {
		h := NewDisplay(t, 1)
		from := h.Clock.Now().AddDate(0, 0, days).Format(time.RFC3339)
		restricted := 1
		if days < -21 {
			restricted = 0
		}
		list := h.OpenedList("G1")
		var codes []string
		for _, r := range h.Post("/v1/lists/rows/batch", "", RowsJSON(list, `,"from":"`+from+`"`, Somebody(1))).Body.Rows {
			codes = append(codes, r.Code)
		}
		if got := *h.List(list).Rows; got != restricted {
			t.Errorf("from %d days on: %d to restrict, want %d", days, got, restricted)
		}
		if fmt.Sprint(codes) != want {
			t.Errorf("from %d days on: answered %v, want %s", days, codes, want)
		}
	}
}

func TestALeastLevelOnlyRaises(t *testing.T) {
	h := NewDisplay(t, 1)
	edition(h, 1, asContact+`,"level_at_least":"yellow"`)
	h.Colours("red", Somebody(1))
	edition(h, 1, `,"reason":"spacetime","level_at_least":"orange"`)
	h.Colours("orange", Somebody(1))
}

// TestTimeIsCountedFromTheLastContact: the rules give a close contact 21 days, and a case 28.
func TestTimeIsCountedFromTheLastContact(t *testing.T) {
	h := NewDisplay(t, 1)
	day := func(n time.Duration) time.Time { return h.Clock.Now().Add(n * 24 * time.Hour).Truncate(time.Second) }
	contact := func(n time.Duration) string { return fmt.Sprintf(`,"last_contact":%q`, day(n).Format(time.RFC3339)) }
	for more, want := range map[string]string{contact(-22): rest.CodeContactOver, contact(3): rest.CodeContactAhead} {
		if r := h.Post("/v1/lists/rows/batch", "", RowsJSON(h.OpenedList("G0"), more, Somebody(1))); r.Body.Rejected != 1 || r.Body.Rows[0].Code != want {
			t.Errorf("%s: %s", more, r.Raw)
		}
	}
	row, end := contact(-20), day(1)
	edition(h, 1, row)
	h.Colours("red", Somebody(1))
	if got := h.Restrictions(Somebody(1))[0].Until; got != rest.FormatTime(end.UnixMilli()) {
		t.Errorf("ends %s, want %s", got, end)
	}
	edition(h, 0, row)
	edition(h, 1, contact(-40)+`,"reason":"confirmed"`)
}

func TestARowSaysThatItsContactCannotBeDecrypted(t *testing.T) {
	g := NewEnforced(t)
	list := g.WaitingList("G1")
	g.Told(Maker, RowsPath, `"accepted":1`, "%s", RowsJSON(list, `,"name":"Wang","phone":"13800000000"`, Somebody(1)))
	path := "/v1/lists/" + list + "/rows"
	if said := g.Told(Maker, path, "13800000000", ""); strings.Contains(said, "contact_unreadable") {
		t.Errorf("with the right key: %s", said)
	}
	withOtherKey := g.Peer(func(c *api.Config) { c.Vault = NewDisplay(t, 1).API.Vault })
	withOtherKey.Told(Maker, path, `"contact_unreadable":true`, "")
}
