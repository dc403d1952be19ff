package api

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"qianma/cluster/access"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/vaccine/rules"
	"qianma/vaccine/vaccinepb"
)

func TestOnlyItsSiteAndCountyCorrectADose(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	_, err := access.EnsureIssuer(dir, "unicom", now)
	must(err)
	keys, err := access.OpenKeys(dir, "unicom")
	must(err)
	guard, err := access.NewGuard(access.Config{Province: "guizhou", Mode: access.Enforce, Keys: keys, Clock: calm})
	must(err)
	s, err := web.New(web.Config{Addr: "127.0.0.1:0", Name: "unicom-vaccine-1", Clock: calm, Guard: guard})
	must(err)
	defer func() { must(s.Close(t.Context())) }()
	p := machinetest.NewProposer(1, rules.New)
	p.Now = now.UnixNano
	New(Config{Proposer: p, Clock: clocktest.NewManual(now)}).Register(s)

	send := func(site, path, media string, body []byte, want string) {
		t.Helper()
		caller := access.Caller{Principal: site, Roles: access.RolesOf(access.Booth), Unit: site}
		if county, is := strings.CutPrefix(site, "officer-"); is {
			caller = access.Caller{Principal: "n1", Roles: access.RolesOf(access.Officer), Division: county}
		}
		pass, err := keys.Issue("guizhou", caller, now, 0)
		must(err)
		r, w := httptest.NewRequest("POST", "http://127.0.0.1"+path, bytes.NewReader(body)), httptest.NewRecorder()
		r.Header.Set("Content-Type", media)
		r.Header.Set("Authorization", "Bearer "+pass)
		if s.ServeHTTP(w, r); !strings.Contains(w.Body.String(), want) {
			t.Fatalf("%s at %s: %s, want %s", site, path, w.Body, want)
		}
	}
	sendFact := func(site string, fact []byte, want string) {
		t.Helper()
		send(site, "/v1/doses/batch", web.Facts, append(binary.AppendUvarint(nil, uint64(len(fact))), fact...), want)
	}
	person := vaccinepb.Person{1}
	correct := func(site string, fact []byte, want string) {
		t.Helper()
		body := fmt.Appendf(nil, `{"person":%q,"fact":%q,"operator":"n1","reason":"typed wrong"}`, identity.Person(person), vaccinepb.IDOf(fact))
		send(site, "/v1/corrections", "application/json", body, want)
	}
	const taken, refused = `"accepted":1`, "scope_forbidden"
	dose := (&vaccinepb.DoseGiven{Person: person, Product: "p", Batch: "b", Dose: 1, Site: "own", Day: int32(now.Unix() / 86400)}).AppendFact(nil)
	void := (&vaccinepb.Corrected{Person: person, Target: vaccinepb.IDOf(dose), Operator: "n1", Reason: "r", At: now.UnixMilli()}).AppendFact(nil)
	sendFact("own", dose, taken)
	correct("other", dose, refused)
	sendFact("other", void, refused)
	sendFact("own", void, taken)
	correct("other", void, refused)
	correct("own", void, taken)

	second := (&vaccinepb.DoseGiven{Person: person, Product: "p", Batch: "b", Dose: 2, Site: "520103-01", Day: int32(now.Unix() / 86400)}).AppendFact(nil)
	sendFact("520103-01", second, taken)
	correct("officer-520102", second, refused)
	correct("officer-520103", second, taken)
}
