package exchange_test

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"filippo.io/age"

	"qianma/cluster/access"
	"qianma/display/api"
	"qianma/display/colour"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/healthcode/gates"
	"qianma/display/internal/service/keyring"
	"qianma/display/token"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func inGuizhou(c *api.Config) { c.Division = "520000" }

// trustCodesOf makes a house a peer that sends only files.
func trustCodesOf(g *Enforced, province string, h *Display) {
	g.T.Helper()
	key, err := age.GenerateX25519Identity() //lint:ignore SA1019 the protocol's keys are X25519
	if err != nil {
		g.T.Fatal(err)
	}
	card, err := json.Marshal(protocol.Card{
		Version: protocol.Version, Province: province, Name: colour.Text{ZH: "邻省", EN: "Next door"}, Telephone: "12345", TokenKeys: h.Get("/v1/keys").Raw,
		Keys: []protocol.PublicKey{{Sign: make([]byte, ed25519.PublicKeySize), Encrypt: key.Recipient().String()}},
	})
	if err != nil {
		g.T.Fatal(err)
	}
	g.Hears(PolicyMaker, "/v1/exchange/card", `{"name":{"zh":"贵州","en":"Guizhou"},"telephone":"12345"}`, "token_keys")
	g.MustDecide(PolicyApprover, g.ProposeAs(PolicyMaker, "/v1/exchange/trust", fmt.Sprintf(`{"card":%q}`, card)), false)
	g.Passes(time.Second)
}

func TestAPeersCodeIsToldApartOnlineAndOffline(t *testing.T) {
	g, next := NewEnforced(t).Peer(inGuizhou), NewDisplay(t, 1)
	next.Stores.Know(Somebody(2), pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, 20*time.Hour)}})
	green, red := next.Show(Somebody(1), "").Token, next.Show(Somebody(2), "").Token
	want := func(text, instruction string) { // "": it is refused
		t.Helper()
		published := g.Get("/v1/keys").Raw
		own, _ := token.ParseKeySet(published)
		trusted, _ := token.ParseNeighbours(published)
		if _, err := token.Verify(own, text, g.Clock.Now()); err == nil || g.Verify(text).Valid {
			t.Fatal("it passes for one of ours")
		}
		_, by, err := trusted.Verify(own, text, g.Clock.Now())
		var v gates.Verification
		if err := json.Unmarshal(g.Post("/v1/verify?neighbours=true", "", fmt.Sprintf(`{"token":%q}`, text)).Raw, &v); err != nil {
			t.Fatal(err)
		}
		if v.Valid != (instruction != "") || v.Valid != (err == nil) || v.Valid && (v.Neighbour.Instruction != instruction || v.Neighbour.Province != "120000" || by.Province != "120000") {
			t.Fatalf("want %q; online %+v, offline %v", instruction, v, err)
		}
	}
	want(green, "")
	trustCodesOf(g, "120000", next)
	want(green, "pass")
	want(red, "card")
	g.Hears(Maker, "/v1/verify?neighbours=true", fmt.Sprintf(`{"token":%q}`, green), `"valid":true`)
	g.Hears(Maker, "/v1/verify?neighbours=true", fmt.Sprintf(`{"token":%q}`, red), `"valid":false`, `"holder_unconfirmed"`)
	if v := g.Verify(g.CodeNow(Somebody(1)).Token); !v.Valid || v.Neighbour != nil {
		t.Errorf("our own: %+v", v)
	}
	g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(Somebody(1), "")), false)
	g.Hears(Maker, "/v1/verify?neighbours=true", Naming(Somebody(1), fmt.Sprintf(`,"token":%q`, green)), `"instruction":"card"`, `"instruction":"stop"`)

	if err := token.GenerateKey(next.Secrets, "unicom", Now.Add(-time.Minute), time.Hour); err != nil {
		t.Fatal(err)
	}
	next.Clock.Advance(keyring.Pace * time.Second)
	rotated := next.Show(Somebody(3), "").Token
	want(rotated, "")
	trustCodesOf(g, "120000", next)
	want(rotated, "pass")
	want(green, "pass")
	g.MustDecide(PolicyApprover, g.ProposeAs(PolicyMaker, "/v1/exchange/distrust", `{"province":"120000","reason":"key lost"}`), false)
	g.Passes(time.Second)
	want(rotated, "")
}

func TestASilentPeerIsNamedToItsTravellersWhoseTestsCanThenBeEntered(t *testing.T) {
	const traveller = `"document":{"kind":"resident","number":"110101199003070011"}`
	g := NewEnforced(t).Peer(inGuizhou)
	trustCodesOf(g, "440000", NewDisplay(t, 1))
	p := g.API.Hasher.Person(identity.Document{Kind: "resident", Number: "110101199003070011"})
	g.Hears(Provincial, "/v1/arrivals", `{`+traveller+`,"from":["440106"]}`, `"accepted":1`)
	g.Hears(Maker, EnteredTests, g.ReportOf(p, "negative", time.Hour), "province_is_peer")
	g.Passes(37 * time.Hour)
	if a := g.CodeNow(p); len(a.Silent) != 1 || a.Silent[0].Kind != "peer" || a.Colour != "green" {
		t.Errorf("%s, and silent are %+v", a.Colour, a.Silent)
	}
	g.WantSilent()
	g.Hears(Caller("watch", "", access.SRE), "/metrics", "", `qianma_display_peer_silent{province="440000"} 1`)
	g.Propose(EnteredTests, g.ReportOf(p, "negative", time.Hour))
}
