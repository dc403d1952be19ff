//go:build system

package systemtest

import (
	"crypto/sha256"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"qianma/services/systemtest/internal/peer"
)

// outsider is a province together with a peer that was written from the manual.
type outsider struct {
	*peerWorld
	*peer.Peer
	ourCard []byte
	hangs   atomic.Bool
	hung    atomic.Int64 // requests
}

const outsiderProvince, outsiderQuota = "330000", 12

// meetsAnOutsider plays that peer against a running province, over HTTPS both ways. Its travellers are numbered from 100.
func meetsAnOutsider(t *testing.T, w *peerWorld) {
	o := &outsider{peerWorld: w}
	o.ourCard = []byte(o.written("exchange", "card", "--name", "省", "--telephone", "12345"))
	o.Peer = o.newPeer()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !o.hangs.Load() {
			o.ServeHTTP(w, r)
			return
		}
		o.hung.Add(1)
		io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
	}))
	defer server.Close()
	o.Card.URLs, o.Card.Authorities = []string{server.URL}, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	for _, step := range []struct {
		name string
		play func()
	}{
		{"trust", o.isTrusted}, {"it answers", o.answers}, {"it asks", o.asks}, {"bad envelopes", o.sendsBadEnvelopes}, {"bad rows", o.sendsBadRows},
		{"it hangs", o.hangsAndRecovers}, {"files", o.swapsFiles}, {"bad files", o.sendsBadFiles}, {"quota", o.passesItsQuota}, {"distrust", o.isDistrusted},
	} {
		passed := t.Run(step.name, func(t *testing.T) {
			o.peerWorld = &peerWorld{&world{t: t, data: w.data, enforced: true}, w.division, w.second}
			step.play()
		})
		if !passed {
			break // later steps rest on it
		}
	}
	for _, fault := range o.Faults() {
		t.Errorf("the province departs from the manual: %s", fault)
	}
	for _, secret := range []string{secretName, secretPhone, "TUBE-", "station", "case 7", "sealed_zone", w.pseudonym(100), w.pseudonym(101)} {
		if strings.Contains(o.Decrypted(), secret) {
			t.Errorf("the peer was told %q", secret)
		}
	}
}

func (w *peerWorld) pseudonym(n int) string {
	var who struct{ Person string }
	w.post("unicom-display-1", "/v1/persons/resolve", map[string]any{"document": travelDocument(n)}, &who)
	return who.Person
}

func (o *outsider) newPeer() *peer.Peer {
	p, err := peer.New(outsiderProvince, o.ourCard)
	if err != nil {
		o.t.Fatal(err)
	}
	return p
}

// written is the file that a command makes.
func (o *outsider) written(args ...string) string {
	path := filepath.Join(o.t.TempDir(), "out")
	o.must(append(args, "--out", path)...)
	raw, err := os.ReadFile(path)
	if err != nil {
		o.t.Fatal(err)
	}
	return string(raw)
}

func (o *outsider) saved(text string) string {
	path := filepath.Join(o.t.TempDir(), "in")
	write(o.t, path, text)
	return path
}

func (o *outsider) mentions(said string, wanted ...string) {
	o.t.Helper()
	for _, want := range wanted {
		if !strings.Contains(said, want) {
			o.t.Errorf("%q is missing from:\n%s", want, said)
		}
	}
}

// answerAt is a receipt's results, or a refusal's status and code. It asks again while the display is busy.
func (o *outsider) answerAt(url string, m peer.Message, envelope []byte) (said string) {
	o.t.Helper()
	eventually(o.t, "an answer to "+m.Type, func() bool {
		receipt, err := o.Post(url, m, envelope)
		if refused, ok := errors.AsType[*peer.Refusal](err); ok {
			said = refused.Error()
			return refused.Status < 500 && (refused.Status != 429 || refused.Code == "rate_exceeded")
		} else if err != nil {
			o.t.Fatal(err)
		}
		said = strings.Join(receipt.Results, " ")
		return !slices.Contains(receipt.Results, "later") && (receipt.Durable || !slices.Contains(receipt.Results, "taken"))
	})
	return said
}

func (o *outsider) answer(kind string, rows ...any) string {
	o.t.Helper()
	m := o.Message(kind, rows...)
	return o.answerAt(o.Trusted.URLs[0], m, o.Seal(m))
}

func (o *outsider) sends(kind, want string, rows ...any) {
	o.t.Helper()
	if got := o.answer(kind, rows...); got != want {
		o.t.Errorf("%s %+v: %q, want %q", kind, rows, got, want)
	}
}

// everywhere waits until all displays give one answer.
func (o *outsider) everywhere(want string, m peer.Message) {
	o.t.Helper()
	for _, url := range o.Trusted.URLs {
		eventually(o.t, fmt.Sprintf("%s answers %s with %q", url, m.Type, want), func() bool { return o.answerAt(url, m, o.Seal(m)) == want })
	}
}

func (o *outsider) proposesCard() string {
	card, err := json.Marshal(o.Card)
	if err != nil {
		o.t.Fatal(err)
	}
	said := o.must("exchange", "trust", o.saved(string(card)), "--quota", fmt.Sprint(outsiderQuota))
	o.mentions(o.must("access", "waiting", "--rules", "--pass", o.second), fmt.Sprintf("%x", sha256.Sum256(card)))
	return said
}

func (o *outsider) approves(said string) {
	o.must("access", "approve", proposalID.FindString(said), "--rules", "--pass", o.second)
}

func outsiderDocument(n int) peer.Document {
	d := travelDocument(n)
	return peer.Document{Kind: d["kind"], Number: d["number"], Country: d["country"]}
}

func swabbedOutside(outcome string, revision int) peer.Records {
	return peer.Records{Tests: []peer.Test{{ID: "t1", Outcome: outcome, Pool: 1, Revision: revision, SampledAt: peer.In(-2 * time.Hour), ReportedAt: peer.In(-time.Hour)}}}
}

func restrictedOutside(id, cause string) peer.Records {
	return peer.Records{Measures: []peer.Measure{{ID: id, Cause: cause, From: peer.In(-time.Minute), Until: peer.In(peer.Term), Office: "330102", Telephone: "0571-120"}}}
}

// comes declares an arrival from the peer, and returns the pseudonym.
func (o *outsider) comes(n int) string { return o.arrives(n, &peerWorld{division: outsiderProvince}) }

// statement changes the peer's records of a traveller, once it has been asked about them.
func (o *outsider) statement(n int, r peer.Records) peer.Statement {
	o.t.Helper()
	d := outsiderDocument(n)
	eventually(o.t, "the peer is asked", func() bool { return o.Asked(d).Handle != "" })
	o.Record(d, r)
	return o.State(o.Asked(d).Question)
}

func (o *outsider) states(n int, r peer.Records) peer.Statement {
	o.t.Helper()
	s := o.statement(n, r)
	o.everywhere("taken", o.Message("statements", s))
	return s
}

// hears waits until all statements that stand have this content, and returns one.
func (o *outsider) hears(q peer.Question, want string) (s peer.Statement) {
	o.t.Helper()
	eventually(o.t, fmt.Sprintf("the peer hears %q", want), func() bool {
		if faults := o.Faults(); faults != nil {
			o.t.Fatal(faults)
		}
		standing := o.Heard(q)
		for _, s = range standing {
			var words []string
			for _, t := range s.Tests {
				words = append(words, t.Outcome)
			}
			for _, d := range s.Doses {
				words = append(words, d.Day)
			}
			for _, m := range s.Measures {
				words = append(words, m.Cause, m.Office)
			}
			if strings.Join(words, " ") != want {
				return false
			}
		}
		return len(standing) > 0
	})
	return s
}

// shows is comesTo for a colour that must not have changed: all displays hold the same facts first.
func (o *outsider) shows(person, want string) {
	o.t.Helper()
	o.equal()
	o.comesTo("mobile", person, want)
}

func (o *outsider) isTrusted() {
	for _, url := range o.Trusted.URLs {
		o.mentions(url, "https://")
	}
	proposal := o.proposesCard()
	o.sends("hello", "422 unknown_key")
	o.approves(proposal)
	o.everywhere("", o.Message("hello"))
	eventually(o.t, "the peer is greeted", func() bool { return strings.Contains(o.Decrypted(), `"hello"`) })
}

func (o *outsider) answers() {
	person := o.comes(100)
	o.states(100, swabbedOutside("positive", 1))
	o.comesTo("mobile", person, "red positive")
	corrected := o.states(100, swabbedOutside("negative", 2))
	o.comesTo("mobile", person, "green negative_valid")
	o.states(100, restrictedOutside("m1", "confirmed"))
	corrected.MadeAt = peer.In(0)
	o.sends("statements", "taken", corrected) // late, by its marks
	o.shows(person, "red confirmed")
	var code json.RawMessage
	o.get("mobile-display-1", "/v1/code?person="+person, &code)
	o.mentions(string(code), "0571-120")

	echo := o.Arrive(outsiderDocument(100))
	o.sends("questions", "taken", echo)
	o.hears(echo, "")

	released := corrected.Records
	released.Ended = []string{"m1"}
	o.states(100, released)
	o.comesTo("mobile", person, "green negative_valid")

	o.must("exchange", "end", person, regexp.MustCompile(`f_\w+`).FindString(o.must("exchange", "show", person)))
	eventually(o.t, "the peer is told of the end", func() bool { return o.Asked(outsiderDocument(100)).Ended })
	eventually(o.t, "it is asked a last time", func() bool { return o.Checked(outsiderDocument(100)).Check })
	o.equal()
	o.answer("statements", o.State(o.Checked(outsiderDocument(100)).Question))
	eventually(o.t, "its answer ends that", func() bool { return o.Checked(outsiderDocument(100)).Ended })
	o.equal()
	o.sends("statements", "ended", o.statement(100, restrictedOutside("m2", "confirmed")))
	o.shows(person, "green negative_valid")
}

func (o *outsider) asks() {
	d, office, person := travelDocument(101), o.division[:2]+"0103", o.pseudonym(101)
	o.write("display", "/v1/citizens", map[string]any{"document": d, "name": secretName, "division": office})
	q, witness := o.Arrive(outsiderDocument(101)), o.Arrive(outsiderDocument(101))
	o.sends("questions", "taken taken", q, witness)
	o.hears(q, "")
	o.mentions(o.must("audit", "search", "--by", "peer:"+outsiderProvince), "asked for tests")

	o.swabs(101)
	o.reports(101, 1, "negative")
	o.write("vaccine", "/v1/doses", map[string]any{"document": d, "product": "BBIBP-CorV", "batch": "202108B2715", "dose": 1, "site": "station", "day": "2021-09-01", "operator": "n17"})
	for _, cause := range []string{"sealed_zone", "confirmed"} {
		o.write("display", "/v1/restrictions", map[string]any{"document": d, "reason": cause, "evidence": "case 7", "source": office})
	}
	first := o.hears(q, "negative 2021-09-01 confirmed "+office)
	o.equal()
	var held struct{ Restrictions []struct{ ID string } }
	o.get("unicom-display-1", "/v1/restrictions?person="+person, &held)
	var ids []string
	for _, r := range held.Restrictions {
		ids = append(ids, r.ID)
	}
	o.write("display", "/v1/releases", map[string]any{"document": d, "restrictions": ids, "reason": "recovered", "evidence": "case 7", "source": office})
	o.reports(101, 2, "positive")
	if s := o.hears(q, "positive 2021-09-01"); !slices.Equal(s.Ended, []string{first.Measures[0].ID}) || s.Tests[0].ID != first.Tests[0].ID || s.Tests[0].Revision != 2 {
		o.t.Errorf("after a release and a correction of\n%+v\n%+v", first, s)
	}

	overtaken := o.Arrive(outsiderDocument(101))
	o.sends("ends", "taken taken", o.End(q), o.End(overtaken))
	o.sends("questions", "ended ended", q, overtaken)
	o.equal()
	if file := o.exports(); strings.Contains(file, q.Handle) || strings.Contains(file, overtaken.Handle) || !strings.Contains(file, witness.Handle) {
		o.t.Errorf("%s alone is still followed, and the file has %s", witness.Handle, file)
	}
}

func (o *outsider) sendsBadEnvelopes() {
	person := o.comes(102)
	o.states(102, swabbedOutside("negative", 1))
	red := o.Message("statements", o.statement(102, restrictedOutside("m1", "confirmed")))
	with := func(change func(*peer.Message)) []byte {
		m := red
		change(&m)
		return o.Seal(m)
	}
	changed := o.Seal(red)
	changed[len(changed)/2] ^= 1
	for i, c := range []struct {
		want     string
		envelope []byte
	}{
		{"422 unknown_key", o.newPeer().Seal(red)},
		{"422 bad_signature", changed},
		{"422 bad_signature", with(func(m *peer.Message) { m.From = "120000" })},
		{"422 wrong_receiver", with(func(m *peer.Message) { m.To = "120000" })},
		{"422 clock_differs", with(func(m *peer.Message) { m.SentAt = peer.In(time.Hour) })},
		{"422 clock_differs", with(func(m *peer.Message) { m.SentAt = peer.In(-time.Hour) })},
		{"422 wrong_type", with(func(m *peer.Message) { m.Type = "notices" })},
		{"422 wrong_type", with(func(m *peer.Message) { m.Day = m.SentAt.Day() })},
		{"400 malformed", with(func(m *peer.Message) { m.Version = 2 })},
		{"400 malformed", changed[:100]},
		{"400 malformed", nil},
		{"413 too_large", with(func(m *peer.Message) { m.Rows = slices.Repeat(m.Rows, 201) })},
		{"413 too_large", make([]byte, peer.MaxEnvelope+1)},
	} {
		if got := o.answerAt(o.Trusted.URLs[0], red, c.envelope); got != c.want {
			o.t.Errorf("envelope %d: %q, want %q", i, got, c.want)
		}
	}
	o.shows(person, "green negative_valid")
	o.Record(outsiderDocument(102), peer.Records{})
}

// altered is a row with other values for some members; nil leaves one out.
func (o *outsider) altered(row any, changes map[string]any) (out map[string]any) {
	raw, err := json.Marshal(row)
	if err := errors.Join(err, json.Unmarshal(raw, &out)); err != nil {
		o.t.Fatal(err)
	}
	for name, value := range changes {
		if out[name] = value; value == nil {
			delete(out, name)
		}
	}
	return out
}

func (o *outsider) sendsBadRows() {
	type members = map[string]any
	person, negative, soon := o.comes(103), swabbedOutside("negative", 1), peer.In(time.Hour)
	o.states(103, restrictedOutside("m1", "confirmed"))
	green, measure := o.statement(103, negative), restrictedOutside("m2", "entrant").Measures[0]
	ofTest := func(m members) members { return members{"tests": []any{o.altered(negative.Tests[0], m)}} }
	ofMeasure := func(m members) members { return members{"measures": []any{o.altered(measure, m)}} }
	for want, cases := range map[string][]members{
		"unknown_handle": {{"handle": "never-given"}},
		"wrong_province": {{"province": "120000"}, {"province": o.division}},
		"time_in_future": {{"made_at": soon}, ofTest(members{"sampled_at": soon, "reported_at": nil}), ofTest(members{"reported_at": soon}),
			ofMeasure(members{"from": soon.Add(peer.Term), "until": soon.Add(2 * peer.Term)})},
		"invalid": {{"marks": nil}, {"made_at": nil}, {"made_at": "today"}, {"doses": []peer.Dose{{Dose: 1, Day: "2021-02-30"}}},
			ofTest(members{"outcome": "fine"}), ofTest(members{"pool": nil}), ofTest(members{"sampled_at": nil}),
			ofMeasure(members{"until": nil}), ofMeasure(members{"office": nil}), ofMeasure(members{"until": measure.From})},
	} {
		for _, c := range cases {
			o.sends("statements", want, o.altered(green, c))
		}
	}
	o.shows(person, "red confirmed")

	// An unknown cause, a measure that was passed on and a colour change nothing; nor does a bad row beside them.
	measure.Office = "120103"
	negative.Measures = append(restrictedOutside("m3", "bought_medicine").Measures, measure)
	o.sends("statements", "invalid taken", 7, o.altered(o.statement(103, negative), members{"colour": "red", "remark": strings.Repeat("past one chunk of age ", 4000)}))
	o.shows(person, "green negative_valid")
	o.mentions(o.must("exchange", "show", person), "bought_medicine")

	q := o.Arrive(outsiderDocument(103))
	for want, cases := range map[string][]members{
		"wrong_province":   {{"province": "120000"}},
		"time_in_future":   {{"at": soon}},
		"ended":            {{"at": peer.In(-2 * time.Hour), "until": peer.In(-time.Hour)}},
		"invalid":          {{"until": q.Until + 1}, {"handle": "a b"}, {"at": nil}, {"province": nil}},
		"invalid_document": {{"document": peer.Document{Kind: "resident", Number: "110105194912310021"}}, {"document": peer.Document{Kind: "passport", Number: "E70000103"}}},
	} {
		for _, c := range cases {
			o.sends("questions", want, o.altered(q, c))
		}
	}
	o.End(q)
}

func (o *outsider) hangsAndRecovers() {
	o.hangs.Store(true)
	person := o.comes(104)
	eventually(o.t, "a request hangs", func() bool { return o.hung.Load() > 0 })
	o.shows(person, "green never_tested")
	o.hangs.Store(false)
	o.states(104, swabbedOutside("negative", 1))
	o.comesTo("mobile", person, "green negative_valid")
}

// exports hands the peer the province's file, and returns its rows.
func (o *outsider) exports() (rows string) {
	messages, err := o.Import(o.written("exchange", "export", outsiderProvince))
	if err != nil {
		o.t.Fatal(err)
	}
	for _, m := range messages {
		rows += fmt.Sprintf("%s", m.Rows)
	}
	if strings.Contains(rows, `"repeat":true`) {
		o.t.Errorf("a file has a repeat: %s", rows)
	}
	return rows
}

func (o *outsider) imports(file string, wanted ...string) {
	o.t.Helper()
	o.mentions(o.must("exchange", "import", o.saved(file)), wanted...)
}

func (o *outsider) failsToImport(file string, wanted ...string) {
	o.t.Helper()
	said, err := o.try("exchange", "import", o.saved(file))
	if o.mentions(fmt.Sprint(said, err), wanted...); err == nil {
		o.t.Errorf("the import succeeds:\n%s", said)
	}
}

// swapsFiles leaves the peer without a line.
func (o *outsider) swapsFiles() {
	o.Card.URLs = nil
	o.approves(o.proposesCard())
	o.swabs(106)
	o.reports(106, 1, "negative")
	o.equal()
	person, q := o.comes(105), o.Arrive(outsiderDocument(106))
	o.equal()
	o.exports()

	before := peer.In(-72 * time.Hour)
	missing := before.Add(24 * time.Hour)
	o.imports(o.File(before))
	o.equal()
	outdated := o.statement(105, peer.Records{})
	o.statement(105, restrictedOutside("m1", "confirmed"))
	file := o.Export()
	o.imports(file, missing.Day())
	o.shows(person, "red confirmed")
	o.mentions(o.must("exchange", "status"), missing.Day())
	o.imports(o.File(missing, o.Message("statements", outdated)), "a later file was imported")
	o.shows(person, "red confirmed")

	o.statement(105, swabbedOutside("negative", 1))
	o.imports(strings.ReplaceAll(o.Export(), "\n", "\r\n"))
	o.imports(file, "this file was imported before")
	o.imports(o.File(before^1), "another file of that day") // a millisecond apart, never across midnight
	o.shows(person, "green negative_valid")

	for _, carrier := range []string{"mobile", "unicom"} {
		o.comesTo(carrier, o.pseudonym(106), "green negative_valid")
	}
	o.exports()
	o.hears(q, "negative")
}

func (o *outsider) sendsBadFiles() {
	person, now := o.pseudonym(105), peer.In(0)
	s := o.statement(105, restrictedOutside("m2", "confirmed"))
	red, astray := o.Message("statements", s), o.Message("statements", s)
	astray.To = "120000"
	lines := strings.SplitAfter(o.File(now, red, o.Message("ends", peer.End{Handle: "h1"})), "\n")
	for _, file := range []string{
		o.newPeer().File(now, red),
		o.File(now, red, astray),
		o.File(now, red, o.Message("receipt")),
		o.File(now.Add(time.Hour), red),
		o.File(now.Add(-peer.Term-48*time.Hour), red),
		lines[0] + lines[1][:100] + strings.ToLower(lines[1][100:200]) + lines[1][200:] + lines[2],
		lines[0] + lines[1],
		lines[0] + lines[2],
		lines[1] + lines[0] + lines[2],
	} {
		o.failsToImport(file, "nothing was taken")
	}
	o.shows(person, "green negative_valid")
	o.failsToImport(o.File(now, o.Message("statements", 7, s)), "invalid: 1", "taken: 1")
	o.comesTo("mobile", person, "red confirmed")
}

func (o *outsider) passesItsQuota() {
	var questions []any
	for n := range 3 * outsiderQuota {
		questions = append(questions, o.Arrive(outsiderDocument(200+n)))
	}
	day, said := peer.In(0).Day(), o.answer("questions", questions...)
	again := o.answer("questions", questions[len(questions)-1])
	if peer.In(0).Day() != day {
		return // and the quota began anew
	}
	if n := strings.Count(said, "taken"); n > outsiderQuota || n+strings.Count(said, "over_quota") != len(questions) || again != "429 rate_exceeded" {
		o.t.Errorf("%s, then %s", said, again)
	}
	o.sends("questions", "taken", questions[0]) // a repeat counts for nothing
}

func (o *outsider) isDistrusted() {
	o.approves(o.must("exchange", "distrust", outsiderProvince, "--reason", "the agreement has ended"))
	o.everywhere("422 unknown_key", o.Message("hello"))
	o.comesTo("mobile", o.pseudonym(105), "green never_tested")
}
