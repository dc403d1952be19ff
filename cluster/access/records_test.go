package access

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"
)

// The sample has the four records of one grant, a worker's grant, and keys that were made for it alone.
func TestRecordsOfRelease03AreRead(t *testing.T) {
	keys, err := OpenKeys("testdata/0.3", "unicom")
	if err != nil {
		t.Fatal(err)
	}
	raw, err := os.ReadFile("testdata/0.3/access.records")
	if err != nil {
		t.Fatal(err)
	}
	g := NewGrants(keys, "guizhou")
	for _, line := range strings.Fields(string(raw)) {
		if _, err := g.Take(line); err != nil {
			t.Fatal(err)
		}
	}
	e := g.byID["g1"]
	if e == nil || e.request == nil || e.grant == nil || e.revocation == nil || len(e.enrolments) != 1 {
		t.Fatalf("%+v", e)
	}
	if r := e.grant; r.Subject != "zhang" || r.roles() != RolesOf(Officer) || r.Division != "520103" || r.Unit != "520103-01" || r.Code != "c0de" ||
		r.By != "li" || r.ConfirmedBy != "wu" || !r.requestedAt().Equal(noon.Add(-time.Hour)) {
		t.Errorf("the grant: %+v", r)
	}
	if r := g.byID["g2"].terms(); r == nil || r.NamedBy != "li" {
		t.Errorf("the worker's grant: %+v", r)
	}
	if e.request.Days != 9 || e.revocation.Reason != "left" || len(e.enrolments[0].Key) != 32 {
		t.Errorf("%+v, %+v, %+v", e.request, e.revocation, e.enrolments[0])
	}
}

func TestABindingOfRelease05HasTheTimeOfItsSignIn(t *testing.T) {
	var b binding
	if err := json.Unmarshal([]byte(`{"iat":1662379200,"jti":"g1","key":"a2V5"}`), &b); err != nil {
		t.Fatal(err)
	}
	if b.ID != "g1" || string(b.Key) != "key" || b.IssuedAt.Unix() != 1662379200 {
		t.Errorf("%+v", b)
	}
}
