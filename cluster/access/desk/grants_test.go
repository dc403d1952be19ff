package desk

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/access"
)

// post sends a body with the pass of an operator.
func (r *room) post(path, body string) int {
	r.Helper()
	pass, err := r.Keys.Issue(r.Province, access.Caller{Principal: "li", Roles: access.RolesOf(access.Operator)}, r.Clock.Now(), 0)
	if err != nil {
		r.Fatal(err)
	}
	req := httptest.NewRequest(http.MethodPost, path, strings.NewReader(body))
	req.Header = http.Header{"Authorization": {"Bearer " + pass}, "Content-Type": {"application/json"}}
	return r.send(req).StatusCode
}

func TestAGrantForAPersonIsFoundByThatPerson(t *testing.T) {
	r, person := open(t), "p_"+strings.Repeat("a", 26)
	if got := r.post("/v1/access/grants", `{"principal": "wang", "roles": ["citizen"], "persons": ["`+person+`"]}`); got != http.StatusOK {
		t.Fatal(got)
	}
	if !slices.ContainsFunc(r.notes, func(n access.Note) bool { return n.Person == person && strings.Contains(n.Why, "to wang") }) {
		t.Errorf("it is logged as %+v", r.notes)
	}
}

func TestAnUnknownNameIsNotRevoked(t *testing.T) {
	r := open(t)
	r.post("/v1/access/grants", `{"principal": "zhang.wei", "roles": ["officer"]}`)
	for body, want := range map[string]int{
		`{"what": "zhang.wie"}`:                  http.StatusNotFound,
		`{"what": "Zhang.Wei"}`:                  http.StatusOK,
		`{"what": "local-metrics"}`:              http.StatusOK,
		`{"what": "somebody", "no_grant": true}`: http.StatusOK,
	} {
		if got := r.post("/v1/access/revocations", body); got != want {
			t.Errorf("%s: %d, want %d", body, got, want)
		}
	}
	if got := r.Lines.Lines(); got != 4 {
		t.Errorf("%d records", got)
	}
}

// Goal: a slip in a county's code is refused, and a county that is new is known while it has a grant.
func TestAnUnknownDivisionIsNotGranted(t *testing.T) {
	r := open(t)
	grant := func(name, division, more string, want int) {
		t.Helper()
		if got := r.post("/v1/access/grants", `{"principal": "`+name+`", "roles": ["officer"], "division": "`+division+`"`+more+`}`); got != want {
			t.Errorf("%s%s: %d, want %d", division, more, got, want)
		}
	}
	for _, known := range []string{"", "52", "520000", "5227", "520100", "522732", "520103001000", "530199"} {
		grant("wang", known, "", http.StatusOK)
	}
	for _, unknown := range []string{"520199", "520199001", "5208", "520800"} {
		grant("wang", unknown, "", http.StatusUnprocessableEntity)
	}
	for unit, want := range map[string]int{`"520199-01"`: http.StatusUnprocessableEntity, `"520199-01", "new_division": true`: http.StatusOK,
		`"520103-01"`: http.StatusOK, `"550001-01"`: http.StatusOK, `"5201990001"`: http.StatusOK, `"520199001-01"`: http.StatusUnprocessableEntity, `"gym-7"`: http.StatusOK} {
		if got := r.post("/v1/access/grants", `{"principal": "gym", "roles": ["booth"], "unit": `+unit+`}`); got != want {
			t.Errorf("a booth at %s: %d, want %d", unit, got, want)
		}
	}
	grant("zhao", "520199", `, "new_division": true`, http.StatusOK)
	grant("zhao", "520199001", "", http.StatusOK)
	grant("zhao", "520198", "", http.StatusUnprocessableEntity)
	r.post("/v1/access/revocations", `{"what": "zhao"}`)
	grant("qian", "520199", "", http.StatusUnprocessableEntity)
}
