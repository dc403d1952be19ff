//go:build system

package systemtest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/display/token"
)

// missedBy returns the first number that a list does not match. Its key is random, so it matches any by chance, once in 1,024.
func missedBy(t *testing.T, list []byte, numbers ...string) string {
	t.Helper()
	var l token.GateList
	if err := json.Unmarshal(list, &l); err != nil || l.Filter == "" {
		t.Fatalf("no list: %v", err)
	}
	for _, number := range numbers {
		if !l.Has("resident:" + strings.ToUpper(strings.ReplaceAll(number, " ", ""))) {
			return number
		}
	}
	t.Fatalf("the list matches all of %q", numbers)
	return ""
}

// TestAGateWithoutANetworkKnowsWhomToAsk: the page keeps the list of the day, and so does a
// file that a command fetched.
func TestAGateWithoutANetworkKnowsWhomToAsk(t *testing.T) {
	t.Parallel()
	b := browse(t)
	w := start(t, "--carrier", "unicom")
	const listed = "11010519491231002X"
	door, accepted := "unicom-display-1", map[string]any{}
	doc := map[string]string{"kind": "resident", "number": listed}
	w.post(door, "/v1/citizens", map[string]any{"document": doc, "name": "Wang", "division": "520103001"}, &accepted)
	w.restrict(door, document{kind: "resident", number: listed})
	eventually(t, "the list holds who is restricted", func() bool {
		var l struct{ People int }
		w.get(door, "/v1/gate-list?division=520103001", &l)
		return l.People == 1
	})

	file := filepath.Join(t.TempDir(), "list.json")
	w.must("code", "gate-list", "520103001", "--out", file)
	if out := w.must("code", "gate-check", listed, "--list", file); !strings.HasPrefix(out, "ASK") {
		t.Errorf("somebody on the list: %s", out)
	}
	fetched, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	mistyped := []string{"11010519491231003X", "11010519491231004X", "11010519491231005X"}
	if out := w.must("code", "gate-check", missedBy(t, fetched, mistyped...), "--list", file); !strings.Contains(out, "check digit is wrong") {
		t.Errorf("a mistyped number: %s", out)
	}

	b.signIn(w, w.url(door)+"/gate", "gate-1", "--role", "gate")
	eval[bool](b, `$("area").value = "520103001"; $("area").onchange(); true`)
	b.holds("the list is there", `dayList && dayList.people === 1 && !dayList.positives_unknown && $("list").textContent.indexOf("520103001") >= 0`)
	b.look("gate-list-kept")
	b.keepsTheNewerList()
	give := func(text string) {
		eval[bool](b, fmt.Sprintf(`$("text").value = %q; document.querySelector("#ask button[type=submit]").click(); true`, text))
	}
	give(listed)
	b.holds("with a network the card has its colour", `document.body.dataset.colour === "red"`)
	give("110101199003070097")
	b.holds("nobody knows this card", `$("more").textContent === spoken(T().unknownGate)`)
	b.holds("past its rate a gate does not go by the list", `(async () => {
		const real = ask;
		ask = async () => { throw trouble("busy", { code: "rate_exceeded" }); };
		const checked = checkCard("110101199003070011");
		ask = real;
		await checked;
		return $("more").textContent === spoken(T().tooManyCards);
	})()`)
	b.offline(true)
	give(listed)
	b.holds("who is on the list is asked", `document.body.dataset.colour === "unknown" && $("say").textContent === spoken(T().ask)`)
	b.look("gate-list-hit")
	b.holds("a list that lacks positives loses nobody", fmt.Sprintf(`(async () => {
		const real = { list: dayList, ask };
		ask = async () => ({ json: async () => Object.assign({ positives_unknown: true }, real.list) });
		const learnt = learnList(keys.keys);
		ask = real.ask;
		await learnt;
		dayList.people = 0;
		await cardOffline("resident", %q);
		dayList = real.list;
		return $("say").textContent === spoken(T().ask);
	})()`, listed))
	b.holds("a match softens no red code", fmt.Sprintf(`(async () => {
		const at = time.now();
		shown = { at, token: "", claims: { colour: "red", issued_at: at, holder: await holderOf("resident", %[1]q, at) } };
		await cardOffline("resident", %[1]q);
		shown.claims = null;
		return document.body.dataset.colour === "red";
	})()`, listed))
	kept := []byte(eval[string](b, `JSON.stringify(dayList)`))
	for text, want := range map[string]string{
		"１１０１０５１９４９１２３１００２×":                                       "listHit(clock(Date.parse(dayList.as_of)))",
		missedBy(t, kept, mistyped...):                             "listMistyped",
		missedBy(t, kept, listed[1:], listed[2:], listed[:17]):     "listMistyped",
		missedBy(t, kept, "another code", "a ticket", "a receipt"): "listMistyped",
	} {
		b.holds(text+" is not let through", fmt.Sprintf(`checkCard(%q).then(() => $("more").textContent === spoken(T().%s))`, text, want))
	}
	give(missedBy(t, kept, "110101199003070011", "110101199003070046", "110101199003070054"))
	b.holds("who is not has no colour either", `document.body.dataset.colour === "unknown" && $("say").textContent === spoken(T().listMiss(clock(Date.parse(dayList.as_of))))`)
	b.look("gate-list-miss")
	eval[bool](b, `dayList.as_of = new Date(time.now() - 86400e3).toISOString(); true`)
	give("110101199003070038") // the same one is not taken twice at once
	b.holds("yesterday's list decides nothing", `$("more").textContent === spoken(T().listOver(clock(Date.parse(dayList.as_of)))) && !dayList.filter`)
	b.look("gate-list-over")
	b.offline(false)
	b.signIn(w, w.url(door)+"/gate", "gate-2", "--role", "gate", "--division", "5201")
	b.holds("a pass for a division names the list", `passArea() === "520100"`)
}

// keepsTheNewerList has the page fetch its signed list again while it keeps another.
// Times are in seconds after that of the signed list.
func (b *browser) keepsTheNewerList() {
	for _, c := range []struct {
		what      string
		kept, now int
		stays     bool
	}{
		{"an older list", -1, 0, false},
		{"a newer list", 1, 1, true},
		{"a list of a clock that is a little ahead", 20, 0, true},
		{"a list of a fast clock", 600, 0, false},
		{"a true list, where a fast clock has dated the next", -600, -600, true},
	} {
		stays := eval[bool](b, fmt.Sprintf(`(async () => {
			const real = { list: dayList, ask, showList, now: time.now }, at = Date.parse(dayList.as_of);
			const kept = dayList = Object.assign({}, dayList, { as_of: new Date(at + %d * 1000).toISOString() });
			time.now = () => at + %d * 1000;
			showList = () => {}; // it would drop a list across midnight
			ask = async () => ({ json: async () => real.list });
			const learnt = learnList(keys.keys);
			ask = real.ask;
			await learnt;
			const stays = dayList === kept;
			[dayList, showList, time.now] = [real.list, real.showList, real.now];
			return stays;
		})()`, c.kept, c.now))
		if stays != c.stays {
			b.t.Errorf("%s stays: %t, want %t", c.what, stays, c.stays)
		}
	}
}
