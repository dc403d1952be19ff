package healthcode_test

import (
	"encoding/base64"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/gates"
	"qianma/display/internal/service/keyring"
	"qianma/display/token"
	pb "qianma/middle-store/middlestorepb"
)

func TestCodeOfANegativePerson(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 20, 13*time.Hour)}, HasDoses: true, Doses: pb.Doses{Count: 2, LastDay: 18997}})
	a := h.Show(p, "&include=offline&lang=en")
	if a.Person != p.String() || a.Colour != "green" || a.Level != "green" || a.Word != "Green" || ReasonsOf(a) != "negative_valid" || a.Data.Stale {
		t.Fatalf("%+v", a)
	}
	if n := a.Nucleic; n == nil || n.Status != "negative" || *n.Hours != 13 || *n.TubePool != "20" || *n.SampledAt != "2022-02-28T23:00:00Z" {
		t.Fatalf("%+v", a.Nucleic)
	}
	if a.Doses.Count != 2 || *a.Doses.LastDay != "2022-01-05" || a.Data.Source != "middle_store" || *a.Data.Carriers["mobile"].Age != 1 {
		t.Fatalf("%+v %+v", a.Doses, a.Data)
	}
	v := h.Verify(a.Token)
	if !v.Valid || v.Claims.Colour != "green" || v.Claims.Kind != "online" || v.Claims.ExpiresAt != "2022-03-01T12:01:00Z" || *a.TokenExpiresAt != v.Claims.ExpiresAt {
		t.Fatalf("%+v %+v", v, v.Claims)
	}
	if v := h.Verify(a.OfflineToken); !v.Valid || v.Claims.Kind != "offline" || v.Claims.ExpiresAt != "2022-03-02T12:00:00Z" {
		t.Fatalf("%+v", v)
	}
}

func TestCodeOfAStranger(t *testing.T) {
	h := NewDisplay(t, 1)
	a := h.Show(Somebody(1), "")
	if a.Colour != "green" || ReasonsOf(a) != "never_tested" || a.Nucleic.Status != "none" || a.Nucleic.SampledAt != nil || a.Doses.Count != 0 || a.Doses.LastDay != nil {
		t.Fatalf("%+v", a)
	}
}

// TestStatusesOfTests walks the words of the tests that phones tell apart.
func TestStatusesOfTests(t *testing.T) {
	const household = 99
	h := NewDisplay(t, 1)
	late := Tested(pb.OutcomeNegative, 1, 20*time.Hour)
	late.TestedAt = late.SampledAt - 2*3600_000
	conflict := Tested(pb.OutcomeNegative, 1, 20*time.Hour)
	conflict.Conflict = true
	for i, c := range []struct {
		tube                  pb.Tube
		status, colour, codes string
	}{
		{Tested(pb.OutcomePending, 10, time.Hour), "pending", "green", "result_pending"},
		{Tested(pb.OutcomePositive, 10, 20*time.Hour), "pool_positive_retest", "orange", "pool_positive_retest"},
		{Tested(pb.OutcomePositive, household, 20*time.Hour), "pool_positive_retest", "orange", "pool_positive_retest"},
		{Tested(pb.OutcomePositive, 1, 20*time.Hour), "positive", "red", "positive"},
		{conflict, "conflict", "orange", "results_conflict"},
		{late, "conflict", "orange", "results_conflict"},
		{Tested(pb.OutcomeInvalid, 1, 20*time.Hour), "inconclusive", "green", "invalid_sample"},
		{Tested(9, 1, 20*time.Hour), "inconclusive", "green", "inconclusive_retest"},
	} {
		p := Somebody(i + 1)
		h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{c.tube}})
		if a := h.Show(p, ""); a.Nucleic.Status != c.status || a.Colour != c.colour || ReasonsOf(a) != c.codes {
			t.Errorf("%d: %s %s %s, want %s %s %s", i, a.Nucleic.Status, a.Colour, ReasonsOf(a), c.status, c.colour, c.codes)
		}
	}
}

func TestRestrictionShowsAndOnlyItsReleaseEndsIt(t *testing.T) {
	for _, shards := range []int{1, 4} {
		h := NewDisplay(t, shards)
		p := Somebody(1)
		h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, time.Hour)}})
		if a := h.Show(p, ""); a.Colour != "green" {
			t.Fatalf("%+v", a)
		}
		mine := RestrictionID(h.Accept("/v1/restrictions", RestrictionJSON(p, "")))
		theirs := RestrictionID(h.Accept("/v1/restrictions", RestrictionJSON(p, `,"level":"orange","reference":"410100-7"`)))
		// The facts reach the caches before the clock has moved at all.
		a := h.Show(p, "&lang=en")
		if a.Colour != "red" || a.Level != "red" || ReasonsOf(a) != "close_contact close_contact negative_valid" || a.Reasons[0].Source != "520103" {
			t.Fatalf("%+v", a)
		}
		if v := h.Verify(a.Token); v.Claims.Colour != "red" {
			t.Fatal("the token of before was given again")
		}
		h.Accept("/v1/releases", ReleaseJSON(p, mine))
		if a := h.Show(p, ""); a.Colour != "orange" {
			t.Fatalf("%+v", a)
		}
		h.Accept("/v1/releases", ReleaseJSON(p, theirs))
		if a := h.Show(p, ""); a.Colour != "green" || ReasonsOf(a) != "negative_valid" {
			t.Fatalf("%+v", a)
		}
		r := h.Get("/v1/restrictions?person=" + p.String())
		if strings.Count(string(r.Raw), `"state":"released"`) != 2 {
			t.Fatalf("%s", r.Raw)
		}
	}
}

func TestPlainAnswersAreCachedAndDropped(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Show(p, "")
	calls := h.Stores.Called()
	h.Show(p, "")
	if h.Stores.Called() != calls {
		t.Fatal("an answer of this moment was asked for again")
	}
	h.Show(p, "&lang=en")
	if h.Stores.Called() != calls+1 {
		t.Fatal("an answer in another language came from the cache")
	}
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Hour)}})
	h.Wait()
	if a := h.Show(p, ""); a.Colour != "red" {
		t.Fatalf("a new result does not show: %+v", a)
	}
}

// TestTokenIsSignedOncePerPeriodAndContent follows one person's tokens.
func TestTokenIsSignedOncePerPeriodAndContent(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	first := h.Show(p, "")
	h.Clock.Advance(40 * time.Second)
	if again := h.Show(p, ""); again.Token != first.Token || *again.TokenExpiresAt != *first.TokenExpiresAt {
		t.Fatal("a token with 20 s left was signed again")
	}
	h.Clock.Advance(time.Second)
	second := h.Show(p, "")
	if second.Token == first.Token || *second.TokenExpiresAt != "2022-03-01T12:01:41Z" {
		t.Fatal("a token with less than 20 s left was given again")
	}
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Hour)}})
	h.Wait()
	if third := h.Show(p, ""); third.Token == second.Token {
		t.Fatal("a token of another colour was given again")
	}
}

func TestVerifySaysWhyNot(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	a := h.Show(p, "")
	other := NewDisplay(t, 1).Show(p, "")
	forged := []byte(a.Token)
	forged[len(forged)-5] = "01"[len(forged)%2]
	if forged[len(forged)-5] == a.Token[len(forged)-5] {
		forged[len(forged)-5] = '7'
	}
	for reason, text := range map[string]string{"malformed": "hello", "unknown_key": other.Token, "bad_signature": string(forged)} {
		if v := h.Verify(text); v.Valid || v.Reason != reason && reason != "bad_signature" || v.Claims != nil || v.Message == "" {
			t.Errorf("%s: %+v", reason, v)
		}
	}
	h.Clock.Advance(time.Minute)
	if v := h.Verify(a.Token); v.Valid || v.Reason != "expired" || v.Claims.Colour != "green" {
		t.Errorf("%+v", v)
	}
	for who, want := range map[string]bool{p.String(): true, Somebody(2).String(): false} {
		body, _ := json.Marshal(map[string]string{"token": a.Token, "person": who})
		var v gates.Verification
		if err := json.Unmarshal(h.Post("/v1/verify", "", string(body)).Raw, &v); err != nil || v.Belongs == nil || *v.Belongs != want {
			t.Errorf("%s: %+v", who, v)
		}
	}
}

func TestPublishedKeysVerifyWithNoNetwork(t *testing.T) {
	h := NewDisplay(t, 1)
	set, err := token.ParseKeySet(h.Get("/v1/keys").Raw)
	if err != nil {
		t.Fatal(err)
	}
	a := h.Show(Somebody(1), "")
	if c, err := token.Verify(set, a.Token, Now); err != nil || !c.Belongs(Somebody(1)) {
		t.Fatal(err)
	}
}

func TestRotatedKeySignsWithoutARestart(t *testing.T) {
	h := NewDisplay(t, 1)
	old := h.Show(Somebody(1), "")
	if err := token.GenerateKey(h.Secrets, "unicom", Now.Add(-time.Minute), 24*time.Hour); err != nil {
		t.Fatal(err)
	}
	h.Clock.Advance(keyring.Pace * time.Second)
	set, err := token.ParseKeySet(h.Get("/v1/keys").Raw)
	if err != nil || len(set.Keys()) != 2 {
		t.Fatalf("%d keys, %v", len(set.Keys()), err)
	}
	fresh := h.Show(Somebody(2), "")
	for _, text := range []string{old.Token, fresh.Token} {
		if v := h.Verify(text); !v.Valid {
			t.Fatalf("%+v", v)
		}
	}
	h.Clock.Advance(25 * time.Hour)
	if r := h.Send("GET", "/v1/keys", "", "", "", false); r.Status != http.StatusOK {
		t.Fatal(r.Status)
	}
	resp, err := h.Client.Get(h.Base + "/readyz")
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode == http.StatusOK {
		t.Fatal("a node whose token key has ended calls itself ready")
	}
}

// TestFailureTable takes away what display reads, one after another.
func TestFailureTable(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, time.Hour)}})
	if a := h.Show(p, ""); a.Data.Source != "middle_store" {
		t.Fatalf("%+v", a.Data)
	}
	h.Wait()
	h.Stores.Kill("own")
	if a := h.Show(p, ""); a.Data.Source != "other_carrier" || a.Colour != "green" {
		t.Fatalf("%+v", a.Data)
	}
	h.Stores.Kill("other")
	var a api.Answer
	for end := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) { // the copy is written lazily
		h.Wait()
		if a = h.Show(p, ""); a.Data.Source == "last_known" || time.Now().After(end) {
			break
		}
	}
	if a.Data.Source != "last_known" || a.Colour != "green" || ReasonsOf(a) != "negative_valid data_last_known" {
		t.Fatalf("%+v", a)
	}
	if a := h.Show(Somebody(2), ""); a.Data.Source != "none" || a.Colour != "yellow" || ReasonsOf(a) != "data_missing" || !a.Data.Stale || a.Nucleic != nil || a.Doses != nil {
		t.Fatalf("a stranger of whom nothing can be known: %+v", a)
	}
	// An hour later the copy says that it is old; a day later it is no ground.
	h.Clock.Advance(time.Hour)
	if a = h.Show(p, "&lang=en"); !a.Data.Stale || a.Word != "Green (not the newest data)" || *a.Data.Carriers["unicom"].Age < 3600 {
		t.Fatalf("%+v", a)
	}
	if v := h.Verify(a.Token); !v.Claims.Stale {
		t.Fatalf("the token hides that the data is old: %+v", v.Claims)
	}
	h.Clock.Advance(24 * time.Hour)
	if a = h.Show(p, ""); a.Colour != "yellow" || !strings.HasPrefix(ReasonsOf(a), "data_too_old") {
		t.Fatalf("%+v", a)
	}
	// Restrictions are of this replica, so they show all the same.
	h.Accept("/v1/restrictions", RestrictionJSON(p, ""))
	if a = h.Show(p, ""); a.Colour != "red" {
		t.Fatalf("%+v", a)
	}
}

// TestWithoutAQuorum: the replica has not heard from a majority for an hour,
// and then cannot be read at all.
func TestWithoutAQuorum(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, time.Hour)}})
	h.Accept("/v1/restrictions", RestrictionJSON(p, ""))
	h.Heard.Store(new(Now))
	h.Clock.Advance(time.Hour)
	h.Stores.FreshTo(h.Clock.Now())
	a := h.Show(p, "")
	if a.Colour != "red" || !a.Data.Stale || *a.Data.RestrictionsAsOf != "2022-03-01T12:00:00Z" || !strings.Contains(ReasonsOf(a), "restrictions_stale") {
		t.Fatalf("%+v", a)
	}
	h.Wait()
	h.Proposer.Refuse(1000, problem.New(problem.Unavailable, "closing", "try another node"))
	a = h.Show(p, "")
	if a.Colour != "yellow" || a.Data.RestrictionsAsOf != nil || !a.Data.Stale {
		t.Fatalf("nothing is known of restrictions, and it is green: %+v", a)
	}
}

func TestAReaderIsToldThatAListsApprovalIsMissing(t *testing.T) {
	h, lagging, p := NewDisplay(t, 1), NewDisplay(t, 1), Somebody(1)
	list := h.OpenedList("G1")
	h.Post("/v1/lists/rows/batch", "", RowsJSON(list, "", p))
	lagging.Ingest(h, 0)
	if a := lagging.Show(p, "&seen="+h.Show(p, "&lang=en").Seen); a.Data.OlderThanSeen {
		t.Fatal("a waiting list counts as newer data")
	}
	h.Accept("/v1/lists/"+list+"/approval", `{"approver":"n18","rows":1}`)
	a := h.Show(p, "")
	for range 2 { // the first answer must not make the reader forget
		if a = lagging.Show(p, "&seen="+a.Seen); !a.Data.OlderThanSeen {
			t.Fatalf("%s without a warning", a.Colour)
		}
	}
	lagging.Ingest(h, 0)
	if a = lagging.Show(p, "&seen="+a.Seen); a.Data.OlderThanSeen || a.Colour != "red" {
		t.Errorf("after the approval has arrived: %s, %+v", a.Colour, a.Data)
	}
}

func TestAnOfficerSeesOnlyTheDoseSitesOfTheirTerritory(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	doses := []pb.Dose{{Dose: 1, Day: 18800, Site: "520103-clinic"}, {Dose: 2, Day: 18830, Site: "522301-clinic"}}
	g.Stores.Know(p, pb.Person{HasDoses: true, Doses: pb.Doses{Count: 2, LastDay: 18830, Doses: doses}})
	for _, path := range []string{"/v1/record", "/v1/vaccinations"} {
		if said := g.Told(Caller("n1", "520103", access.Officer), path+"?person="+p.String(), "520103-clinic", ""); strings.Contains(said, "522301") {
			t.Errorf("%s: %s", path, said)
		}
	}
}

func TestReaderIsNotShownThePastUnawares(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Hour)}})
	h.Accept("/v1/restrictions", RestrictionJSON(p, ""))
	a := h.Show(p, "")
	if b := h.Show(p, "&seen="+a.Seen); b.Data.OlderThanSeen || b.Seen != a.Seen {
		t.Fatalf("%+v", b)
	}
	// A reader who has seen more of the tests, and one who has seen more of
	// the restrictions, at some other node.
	for _, more := range []string{string(pb.Marks{{Origin: 7, Seq: 99}}.AppendString(nil)) + ".1", string(pb.Marks{{Origin: 7, Seq: 1}}.AppendString(nil)) + ".5"} {
		b := h.Show(p, "&seen="+more)
		if !b.Data.OlderThanSeen || !b.Data.Stale || !strings.Contains(ReasonsOf(b), "older_than_seen") {
			t.Fatalf("%+v", b)
		}
		// The answer does not make the reader forget: one that sends back what
		// it was given is told again.
		if c := h.Show(p, "&seen="+b.Seen); !c.Data.OlderThanSeen {
			t.Fatalf("a reader was made to forget what it had seen: %+v", c)
		}
		if c := h.Show(p, ""); c.Data.OlderThanSeen {
			t.Fatalf("another reader got the answer of one who had seen more: %+v", c)
		}
	}
}

func TestQueriesThatAreRefused(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1).String()
	for query, status := range map[string]int{
		"": 422, "person=": 422, "person=p_x": 422, "person=" + p + "&include=all": 422, "person=" + p + "&lang=fr": 422,
		"person=" + p + "&seen=x": 422, "person=" + p + "&seen=AAAA.zz": 422, "person=" + p + "&seen=" + strings.Repeat("A", 5000): 422,
		"person=%zz": 422, "person=" + p + "&colour=green": 400, "person=" + p + "&seen=.-1": 422,
	} {
		if r := h.Send("GET", "/v1/code?"+query, "", "", "", true); r.Status != status || r.Body.Code == "" || r.Body.Fix == "" {
			t.Errorf("%s: %d %s", query, r.Status, r.Raw)
		}
	}
	if r := h.Send("GET", "/v1/code?&person="+strings.Replace(p, "_", "%5F", 1)+"&seen=&", "", "", "", true); r.Status != http.StatusOK {
		t.Errorf("an escaped query: %d", r.Status)
	}
}

// TestPictureIsReadByAScanner decodes both pictures as a gate would.
func TestPictureIsReadByAScanner(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	a := h.Show(p, "&include=qr,offline")
	raw, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(a.QR, "data:image/png;base64,"))
	if err != nil {
		t.Fatal(err)
	}
	if got := Scan(t, raw); got != a.Token {
		t.Fatalf("the picture says %q, the answer %q", got, a.Token)
	}
	r := h.Get("/v1/code.png?person=" + p.String() + "&include=offline")
	if r.Status != http.StatusOK || r.Header.Get("X-Token-Kind") != "offline" || r.Header.Get("X-Token-Expires-At") != "2022-03-02T12:00:00Z" {
		t.Fatal(r.Status, r.Header)
	}
	if v := h.Verify(Scan(t, r.Raw)); !v.Valid || v.Claims.Kind != "offline" {
		t.Fatalf("%+v", v)
	}
	if r := h.Get("/v1/code.png?person=" + p.String()); r.Header.Get("X-Token-Kind") != "online" || !h.Verify(Scan(t, r.Raw)).Valid {
		t.Fatal(r.Header)
	}
}

func TestVaccinationsComeFromTheMiddleStoreWithTheirAge(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Stores.Know(p, pb.Person{HasDoses: true, Doses: pb.Doses{Count: 1, LastDay: 18997, Doses: []pb.Dose{{Dose: 1, Day: 18997, Product: "BBIBP-CorV", Batch: "B", Site: "S"}}}})
	read := func() (v code.Vaccinations) {
		t.Helper()
		r := h.Get("/v1/vaccinations?person=" + p.String())
		if err := json.Unmarshal(r.Raw, &v); err != nil || r.Status != http.StatusOK {
			t.Fatalf("%d: %s", r.Status, r.Raw)
		}
		return v
	}
	if v := read(); v.Count != 1 || *v.LastDay != "2022-01-05" || len(v.Doses) != 1 || v.Data.Stale || v.Data.Source != "middle_store" {
		t.Fatalf("%+v", v)
	}
	h.Clock.Advance(time.Hour)
	if v := read(); !v.Data.Stale || *v.Data.Carriers["mobile"].Age != 3601 {
		t.Fatalf("%+v", v)
	}
	h.Stores.Kill("own", "other")
	p = Somebody(2)
	if r := h.Get("/v1/vaccinations?person=" + p.String()); r.Status != http.StatusServiceUnavailable || r.Header.Get("Retry-After") == "" {
		t.Fatalf("%d: %s", r.Status, r.Raw)
	}
}

// Goal: a list of doses never omits those of a linked document.
// Method: the stores answer for the requested document, and then time out.
func TestVaccinationsAreRefusedWithoutALinkedDocument(t *testing.T) {
	h := NewDisplay(t, 1)
	p, other := Somebody(1), Somebody(2)
	h.Join(p, other)
	h.Stores.Know(other, pb.Person{HasDoses: true, Doses: pb.Doses{Count: 1, LastDay: 18997, Doses: []pb.Dose{{Dose: 1, Day: 18997}}}})
	h.Stores.Change(func(s *Stores) { s.LastCall = s.Calls + 1 })
	if r := h.Get("/v1/vaccinations?person=" + p.String()); r.Status != http.StatusServiceUnavailable {
		t.Fatalf("%d: %s", r.Status, r.Raw)
	}
}
