package healthcode_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/gates"
	"qianma/display/token"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func setTest(h *Display, p identity.Person, outcome pb.Outcome, pool uint32, age time.Duration) {
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(outcome, pool, age)}})
}

func advanceWithData(h *Display, d time.Duration) {
	h.Clock.Advance(d)
	h.Stores.FreshTo(h.Clock.Now())
}

func savedIn(a code.Answer) token.Saved {
	return token.Saved{Token: a.OfflineToken, Locator: a.OfflineLocator, Secret: a.OfflineSecret}
}

func save(h *Display, p identity.Person) token.Saved { return savedIn(h.Show(p, "&include=offline")) }

// scannedAtGate sends a token with a gate's access token. more has further fields of the request.
func scannedAtGate(g *Enforced, text, more string) (v gates.Verification) {
	g.T.Helper()
	if err := json.Unmarshal([]byte(g.Told(eastGate, "/v1/verify", `"valid"`, `{"token":%q%s}`, text, more)), &v); err != nil {
		g.T.Fatal(err)
	}
	return v
}

// instructionFor returns "document" if the server cannot vouch for a saved code's holder.
func instructionFor(g *Enforced, saved string) string {
	v, instruction := scannedAtGate(g, saved, ""), "document"
	if v.Current != nil {
		instruction = v.Current.Instruction
	}
	if v.Valid != (instruction == "pass") {
		g.T.Errorf("valid is %t, and the instruction is %s", v.Valid, instruction)
	}
	return instruction
}

func TestASavedCodePassesOnlyOnFreshKnowledge(t *testing.T) {
	p, linked := Somebody(1), Somebody(2)
	var partitioned atomic.Bool
	restrict := func(h *Display) { h.Accept("/v1/restrictions", RestrictionJSON(p, "")) }
	for name, c := range map[string]struct {
		change func(*Display)
		want   string
	}{
		"healthy":                   {func(*Display) {}, "pass"},
		"restricted":                {restrict, "stop"},
		"listed":                    {func(h *Display) { h.ApprovedList(p) }, "stop"},
		"linked document is listed": {func(h *Display) { h.ApprovedList(linked); h.Join(p, linked) }, "stop"},
		"positive":                  {func(h *Display) { setTest(h, p, pb.OutcomePositive, 1, 7*time.Hour) }, "stop"},
		"positive pool":             {func(h *Display) { setTest(h, p, pb.OutcomePositive, 10, 7*time.Hour) }, "ask"},
		"middle stores are down":    {func(h *Display) { h.Stores.Kill("own", "other") }, "document"},
		"one carrier's tests lag":   {func(h *Display) { h.Stores.Change(func(s *Stores) { s.Fresh[0].AsOf = Now.UnixMilli() }) }, "document"},
		"restrictions lag":          {func(h *Display) { h.Heard.Store(&Now) }, "document"},
		"partition":                 {func(*Display) { partitioned.Store(true) }, "document"},
		"restricted in a partition": {func(h *Display) { restrict(h); partitioned.Store(true) }, "stop"},
		"expired":                   {func(h *Display) { advanceWithData(h, 24*time.Hour) }, "document"},
	} {
		t.Run(name, func(t *testing.T) {
			partitioned.Store(false)
			g := NewEnforced(t, func(c *api.Config) {
				c.Others = func(int) (time.Time, bool) {
					if partitioned.Load() {
						return Now, true
					}
					return c.Clock.Now(), true
				}
			})
			h := g.Display
			setTest(h, p, pb.OutcomeNegative, 10, 20*time.Hour)
			saved := save(h, p)
			advanceWithData(h, 31*time.Second)
			c.change(h)
			if got := instructionFor(g, saved.At(h.Clock.Now())); got != c.want {
				t.Errorf("%s, want %s", got, c.want)
			}
		})
	}
}

func TestAScreenshotOfASavedCodeNeedsADocument(t *testing.T) {
	g, p, other := NewEnforced(t), Somebody(1), Somebody(2)
	setTest(g.Display, p, pb.OutcomeNegative, 10, 20*time.Hour)
	setTest(g.Display, other, pb.OutcomeNegative, 10, 20*time.Hour)
	saved, others := save(g.Display, p), save(g.Display, other)
	advanceWithData(g.Display, time.Hour)
	now, next := g.Clock.Now(), save(g.Display, p)
	if next.Locator == saved.Locator {
		t.Error("a locator links two tokens of one person")
	}
	for name, c := range map[string]struct{ text, want string }{
		"on the phone":           {saved.At(now), "pass"},
		"clock 30 s slow":        {saved.At(now.Add(-30 * time.Second)), "pass"},
		"clock 30 s fast":        {saved.At(now.Add(30 * time.Second)), "pass"},
		"a minute old":           {saved.At(now.Add(-time.Minute)), "document"},
		"a minute ahead":         {saved.At(now.Add(time.Minute)), "document"},
		"static, as in 0.6":      {saved.Token, "document"},
		"another token's stamp":  {token.Saved{Token: saved.Token, Locator: others.Locator, Secret: others.Secret}.At(now), "document"},
		"another token's secret": {token.Saved{Token: saved.Token, Locator: saved.Locator, Secret: next.Secret}.At(now), "document"},
		"another locator":        {token.Saved{Token: saved.Token, Locator: others.Locator, Secret: saved.Secret}.At(now), "document"},
	} {
		if got := instructionFor(g, c.text); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
		if v := scannedAtGate(g, c.text, fmt.Sprintf(`,"person":%q`, p)); !v.Valid {
			t.Errorf("%s, with the holder's document: %+v", name, v)
		}
	}
}

func TestAGateIsToldThatARestrictedHoldersCodeIsNotValid(t *testing.T) {
	for _, reason := range []string{"confirmed", "spacetime"} {
		g, p := NewEnforced(t), Somebody(1)
		setTest(g.Display, p, pb.OutcomeNegative, 10, 20*time.Hour)
		before, card := g.Show(p, "&include=offline"), fmt.Sprintf(`,"person":%q`, p)
		if !scannedAtGate(g, before.Token, "").Valid || !scannedAtGate(g, before.OfflineToken, card).Valid {
			t.Fatal("a healthy person's code is not valid")
		}
		g.Imposed(p, "520103", reason, "")
		for name, v := range map[string]gates.Verification{
			"saved":                     scannedAtGate(g, savedIn(before).At(g.Clock.Now()), ""),
			"saved, without a stamp":    scannedAtGate(g, before.OfflineToken, ""),
			"saved, with the card":      scannedAtGate(g, before.OfflineToken, card),
			"saved, with a stranger's":  scannedAtGate(g, before.OfflineToken, fmt.Sprintf(`,"person":%q`, Somebody(2))),
			"seconds old, and the card": scannedAtGate(g, before.Token, card),
			"seconds old":               scannedAtGate(g, before.Token, ""),
			"fresh":                     scannedAtGate(g, g.Show(p, "").Token, ""),
		} {
			if v.Valid || v.Message == "" || v.Claims == nil {
				t.Errorf("%s, %s: %+v", reason, name, v)
			}
		}
	}
}

// The holder has no session here, so each case is found in another place: in display's records, or at a middle store.
func TestALiveCodeEndsWhenItsHolderTurnsRed(t *testing.T) {
	p, linked := Somebody(1), Somebody(2)
	for name, c := range map[string]struct {
		change func(*Display)
		reason string
	}{
		"healthy":                   {func(*Display) {}, ""},
		"another person is listed":  {func(h *Display) { h.ApprovedList(linked) }, ""},
		"middle stores are down":    {func(h *Display) { h.Stores.Kill("own", "other") }, ""},
		"one carrier's tests lag":   {func(h *Display) { h.Stores.Change(func(s *Stores) { s.Fresh[0].AsOf = Now.UnixMilli() }) }, ""},
		"listed":                    {func(h *Display) { h.ApprovedList(p) }, "holder_may_not_pass"},
		"listed, and stores down":   {func(h *Display) { h.ApprovedList(p); h.Stores.Kill("own", "other") }, "holder_may_not_pass"},
		"linked document is listed": {func(h *Display) { h.ApprovedList(linked); h.Join(p, linked) }, "holder_may_not_pass"},
		"positive":                  {func(h *Display) { setTest(h, p, pb.OutcomePositive, 1, 7*time.Hour) }, "holder_may_not_pass"},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			setTest(g.Display, p, pb.OutcomeNegative, 10, 20*time.Hour)
			live := g.Show(p, "").Token
			advanceWithData(g.Display, 31*time.Second)
			c.change(g.Display)
			if v := scannedAtGate(g, live, ""); v.Reason != c.reason || v.Valid != (c.reason == "") {
				t.Errorf("%+v, want the reason %q", v, c.reason)
			}
		})
	}
}

func TestAScannerCannotTellACaseFromAContact(t *testing.T) {
	g, patient, contact := NewEnforced(t), Somebody(1), Somebody(2)
	setTest(g.Display, patient, pb.OutcomePositive, 1, 7*time.Hour)
	setTest(g.Display, contact, pb.OutcomeNegative, 1, 7*time.Hour)
	g.Imposed(patient, "520103", "confirmed", "")
	g.Imposed(contact, "520103", "close_contact", "")
	learnt := func(p identity.Person) string {
		shown := g.Show(p, "&include=offline")
		saved := scannedAtGate(g, savedIn(shown).At(g.Clock.Now()), "")
		all, _ := json.Marshal([]gates.Verification{g.Verify(shown.Token), saved, scannedAtGate(g, "", fmt.Sprintf(`,"person":%q`, p))})
		return string(all)
	}
	if ofPatient, ofContact := learnt(patient), learnt(contact); ofPatient != ofContact {
		t.Errorf("a case:\n%s\na contact:\n%s", ofPatient, ofContact)
	}
}

func TestOnlyAGateLearnsASavedCodesNewResult(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	setTest(g.Display, p, pb.OutcomeNegative, 10, 60*time.Hour)
	body := fmt.Sprintf(`{"token":%q}`, save(g.Display, p).At(g.Clock.Now()))
	setTest(g.Display, p, pb.OutcomeNegative, 10, 7*time.Hour)
	const want = `"current":{"instruction":"pass","colour":"green","under_management":false,"negative_within_h":8,"test_valid":true}`
	if _, got, _ := g.As(Caller("gate-1", "520103", access.Gate), "POST", "/v1/verify", body); !strings.Contains(got, want) {
		t.Errorf("a gate got %s", got)
	}
	if status, got, _ := g.As(Caller("lab-1", "", access.Lab), "POST", "/v1/verify", body); status != 200 || strings.Contains(got, "current") {
		t.Errorf("a lab got %d %s", status, got)
	}
}

func TestAKeptTokenTellsNoBadNewsUnrecorded(t *testing.T) {
	g, gate, p := NewEnforced(t), Caller("gate-1", "520103", access.Gate), Somebody(1)
	setTest(g.Display, p, pb.OutcomeNegative, 10, 20*time.Hour)
	saved := save(g.Display, p).At(g.Clock.Now())
	server := g.Peer(func(c *api.Config) { c.LooksDir = t.TempDir() })
	scan := func(want string) { server.Told(gate, "/v1/verify", want, `{"token":%q}`, saved) }
	wantLooks := func(want int) {
		t.Helper()
		if entries, _ := server.API.LooksAt(t.Context(), new(PhoneOf(p)), audit.Query{Person: p.String()}); len(entries) != want {
			t.Errorf("the holder is shown %d lookups, want %d", len(entries), want)
		}
	}
	for range access.LooksPerMinute - 1 {
		scan(`"instruction":"pass"`)
	}
	wantLooks(0)
	g.Imposed(p, "520103", "confirmed", "")
	scan(`"instruction":"stop"`)
	wantLooks(1)
	scan("rate_exceeded")
	server.Told(gate, "/v1/verify", `"instruction":"stop"`, `{"person":%q}`, p)
}

func TestAnOfflineTokenEndsWhenAKnownRestrictionStarts(t *testing.T) {
	h, p := NewDisplay(t, 1), Somebody(1)
	tag := opening(h, p, "").OfflineTag
	start := Now.Add(2 * time.Hour).Format(time.RFC3339)
	h.Accept("/v1/restrictions", RestrictionJSON(p, fmt.Sprintf(`,"from":%q`, start)))
	a := opening(h, p, tag)
	if a.Colour != "green" || a.OfflineExpiresAt != start {
		t.Fatalf("%s, with a new offline token until %q", a.Colour, a.OfflineExpiresAt)
	}
	if advanceWithData(h, 2*time.Hour); h.Verify(a.OfflineToken).Valid {
		t.Error("the token outlives the start")
	}
}

func TestAGracePeriodRelaxesOnlyATestsAge(t *testing.T) {
	h := NewDisplay(t, 1)
	rules := func(extraHours int, lasts time.Duration) string {
		grace := fmt.Sprintf(`"unproven":"orange","grace":{"extra_hours":%d,"until":%q}`, extraHours, Now.Add(lasts).Format(time.RFC3339))
		return RulesJSON(t, 1, Now, `"unproven": "green"`, grace)
	}
	for _, tooMuch := range []string{rules(49, time.Hour), rules(24, 13*time.Hour)} {
		if r := h.Send("POST", "/v1/rule-sets", "application/json", "", tooMuch, true); !strings.Contains(r.Body.Message, "grace") {
			t.Errorf("%d %s", r.Status, r.Raw)
		}
	}
	h.Accept("/v1/rule-sets", rules(24, 4*time.Hour))
	late, tooLate, untested, positive, restricted := Somebody(1), Somebody(2), Somebody(3), Somebody(4), Somebody(5)
	setTest(h, late, pb.OutcomeNegative, 10, 80*time.Hour)
	setTest(h, tooLate, pb.OutcomeNegative, 10, 97*time.Hour)
	setTest(h, positive, pb.OutcomePositive, 1, 80*time.Hour)
	setTest(h, restricted, pb.OutcomeNegative, 10, 80*time.Hour)
	h.Accept("/v1/restrictions", RestrictionJSON(restricted, ""))
	for _, want := range []string{"pass ask ask stop stop, published: true", "ask ask ask stop stop, published: false"} {
		h.Wait()
		var told []string
		for _, p := range []identity.Person{late, tooLate, untested, positive, restricted} {
			told = append(told, atGate(h, p).Instruction)
		}
		published := strings.Contains(string(h.Get("/v1/keys").Raw), `"extra_hours":24`)
		if got := fmt.Sprintf("%s, published: %t", strings.Join(told, " "), published); got != want {
			t.Errorf("%s, want %s", got, want)
		}
		advanceWithData(h, 4*time.Hour)
	}
}

func TestAFastClockDelaysNoRestriction(t *testing.T) {
	h, single, listed := NewDisplay(t, 1), Somebody(1), Somebody(2)
	h.Clock.Set(Now.Add(20 * time.Minute))
	h.Accept("/v1/restrictions", RestrictionJSON(single, ""))
	h.ApprovedList(listed)
	h.Clock.Set(Now)
	for _, p := range []identity.Person{single, listed} {
		if got := atGate(h, p); got.Instruction != "stop" {
			t.Errorf("%s: %+v", p, got)
		}
	}
}

func TestALiveCodeFromOldDataOpensNoTurnstile(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Stores.Know(p, negative())
	if v := scannedAtGate(g, g.CodeNow(p).Token, ""); !v.Valid {
		t.Fatalf("a current green code: %+v", v)
	}
	g.Stores.Kill("own", "other")
	if v := scannedAtGate(g, g.LastKnown(p, "green").Token, ""); v.Valid || v.Reason != "holder_unconfirmed" {
		t.Errorf("a code from the last-known copy: %+v", v)
	}
}
