//go:build system

package systemtest

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"image/png"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"
)

// TestPages goes through the pages as people do, on a province that enforces access.
//
// Goal: each page says what is so while everything works, while a process or the network is
// gone, and after. Method: each subtest has a browser and people of its own, signs in as its
// users do, and leaves all processes running; so each can run alone, as in -run TestPages/booth.
func TestPages(t *testing.T) {
	t.Parallel()
	needChromium(t)
	w := newWorld(t)
	w.enforced = true
	printed := w.up()
	dir := w.day(200, 5)
	for _, kind := range []string{"registrations", "results"} {
		w.must("upload", kind, dir+"/"+kind+".csv", "--carrier", "unicom")
	}
	w.run("mini-program", miniProgram)
	for _, page := range []struct {
		name string
		test func(*browser, *world)
	}{
		{"phone", (*browser).phone},
		{"family", (*browser).family},
		{"links", func(b *browser, w *world) { b.followPrintedLinks(w, printed) }},
		{"plain", (*browser).plain},
		{"gate", (*browser).gate},
		{"saved-codes", (*browser).savedCodes},
		{"booth", (*browser).booth},
		{"undo", (*browser).boothUndo},
		{"slow-device", (*browser).boothSlowDevice},
		{"mishaps", (*browser).boothMishaps},
		{"lab", (*browser).lab},
		{"upload", (*browser).upload},
		{"office", (*browser).office},
		{"county", (*browser).county},
		{"desk", (*browser).desk},
		{"casework", (*browser).casework},
		{"team", (*browser).team},
		{"ops", (*browser).operator},
		{"staff-sign-in", (*browser).staffSignIn},
		{"citizen-sign-in", (*browser).citizenSignIn},
		{"cameras", (*browser).cameras},
		{"load-profiles", (*browser).loadProfiles},
		{"identity", (*browser).identity},
		{"failures", (*browser).failures},
		{"days-later", (*browser).daysLater}, // the last: it leaves the clocks ahead
	} {
		t.Run(page.name, func(t *testing.T) { page.test(browse(t), &world{t: t, data: w.data, enforced: true}) })
	}
}

// client sends the pass of each route's usual role where access is enforced.
func (w *world) client() *http.Client {
	if !w.enforced {
		return client
	}
	return &http.Client{Timeout: patience, Transport: usualPass(w.data)}
}

// usualPass is a transport that reads the passes of a data directory.
type usualPass string

// usualRoles go by the path's second segment; all other routes are an officer's.
var usualRoles = map[string]string{
	"registrations": "booth", "tubes": "booth", "boxes": "booth", "doses": "booth", "corrections": "booth", "worklists": "booth", "receptions": "lab", "results": "lab",
	"approvals": "approver", "declarations": "citizen", "rule-sets": "operator", "access": "operator", "status": "sre", "marks": "sre", "mishaps": "sre", "audit": "auditor",
	"sessions": "realname", "metrics": "sre", "debug": "sre", "exchange": "operator",
}

func (data usualPass) RoundTrip(r *http.Request) (*http.Response, error) {
	route, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(r.URL.Path, "/"), "v1/"), "/")
	pass, err := os.ReadFile(filepath.Join(string(data), "secrets", "passes", cmp.Or(usualRoles[route], "officer")+".pass"))
	if err != nil {
		return nil, err
	}
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(pass)))
	return http.DefaultTransport.RoundTrip(r)
}

// post sends JSON to a process and reads its answer. It retries on "unavailable", as every client must.
// A starved host gives that answer during an election, and has written nothing.
func (w *world) post(process, path string, body, into any) {
	w.t.Helper()
	raw, err := json.Marshal(body)
	if err != nil {
		w.t.Fatal(err)
	}
	eventually(w.t, process+" is available for "+path, func() bool {
		w.t.Helper()
		res, err := w.client().Post(w.url(process)+path, "application/json", bytes.NewReader(raw))
		if err != nil {
			w.t.Fatal(err)
		}
		defer res.Body.Close()
		answer, err := io.ReadAll(io.LimitReader(res.Body, 1<<20))
		if res.StatusCode == http.StatusServiceUnavailable && bytes.Contains(answer, []byte(`"code":"unavailable"`)) {
			w.t.Logf("%s: %s", path, answer)
			return false
		}
		if err != nil || res.StatusCode != http.StatusOK || json.Unmarshal(answer, into) != nil {
			w.t.Fatalf("%s: %d %v %s", path, res.StatusCode, err, answer)
		}
		return true
	})
}

// get reads an answer of a process.
func (w *world) get(process, path string, into any) {
	w.t.Helper()
	if err := w.tryGet(process, path, into); err != nil {
		w.t.Fatalf("%s: %v", path, err)
	}
}

// tryGet is get for a process that may not listen yet.
func (w *world) tryGet(process, path string, into any) error {
	res, err := w.client().Get(w.url(process) + path)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	return json.NewDecoder(io.LimitReader(res.Body, 1<<20)).Decode(into)
}

// person is a document's pseudonym.
func (w *world) person(d document) string {
	w.t.Helper()
	var known struct{ Person string }
	w.post("unicom-display-2", "/v1/persons/resolve", map[string]any{"document": d.json()}, &known)
	return known.Person
}

// token is a person's code as a phone shows it from now on, for a minute.
func (w *world) token(d document, colour string) string {
	w.t.Helper()
	var a answer
	person := w.person(d)
	eventually(w.t, "the code is "+colour, func() bool {
		w.get("mobile-display-1", "/v1/code?person="+person, &a)
		return a.Colour == colour
	})
	return a.Token
}

// scanned is the text of the QR code that the phone shows.
func (b *browser) scanned() string {
	b.t.Helper()
	return b.readQR(`document.getElementById("qr").src`)
}

// readQR reads a picture that a script names.
func (b *browser) readQR(script string) string {
	b.t.Helper()
	_, data, _ := strings.Cut(eval[string](b, script), "base64,")
	raw, err := base64.StdEncoding.DecodeString(data)
	if err != nil {
		b.t.Fatal(err)
	}
	img, err := png.Decode(bytes.NewReader(raw))
	if err != nil {
		b.t.Fatal(err)
	}
	bits, err := gozxing.NewBinaryBitmapFromImage(img)
	if err != nil {
		b.t.Fatal(err)
	}
	// The picture is no photograph. The search for its corners is misled by one token in some dozens.
	text, err := qrcode.NewQRCodeReader().Decode(bits, map[gozxing.DecodeHintType]any{gozxing.DecodeHintType_PURE_BARCODE: true})
	if err != nil {
		b.t.Fatalf("the picture cannot be read: %v", err)
	}
	return text.GetText()
}

const live = `document.body.dataset.fresh === "true" && document.body.dataset.colour`

var invented atomic.Int32

// newResident is a document that no other test of the run has.
func newResident() document {
	n := invented.Add(1)
	return residentNumbered(fmt.Sprintf("529900%d0101%03d", 1950+n/1000, n%1000))
}

// residentNumbered adds the check digit to 17 digits.
func residentNumbered(number string) document {
	sum := 0
	for i, weight := range []int{7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2} {
		sum += weight * int(number[i]-'0')
	}
	return document{kind: "resident", number: number + "10X98765432"[sum%11:sum%11+1]}
}

func (d document) json() map[string]string {
	return map[string]string{"kind": d.kind, "number": d.number}
}

// green is a new person with a negative test, whom both carriers show green.
func (w *world) green() document {
	w.t.Helper()
	d, now := newResident(), time.Now().UTC().Format(time.RFC3339)
	tube := fmt.Sprintf("GREEN-%04d", invented.Add(1))
	var receipt any
	w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": tube, "pool": 1, "site": "gy-001", "sampled_at": now, "document": d.json()}, &receipt)
	w.post("unicom-nucleic-1", "/v1/results", map[string]any{"tube": tube, "lab": "lab-1", "outcome": "negative", "tested_at": now, "reported_at": now}, &receipt)
	eventually(w.t, "a negative test shows at both carriers", func() bool {
		both, err := w.code(d)
		return err == nil && !slices.ContainsFunc([]answer{both["unicom"], both["mobile"]}, func(a answer) bool {
			return a.Colour != "green" || a.Nucleic == nil || a.Nucleic.Status != "negative"
		})
	})
	return d
}

// restrict has an officer propose somebody as a close contact, and an approver approve that.
func (w *world) restrict(process string, d document) {
	w.t.Helper()
	w.restrictWith(process, d, map[string]any{"evidence": "seat beside a case"})
}

func (w *world) restrictWith(process string, d document, row map[string]any) {
	w.t.Helper()
	var receipt any
	row["document"], row["reason"], row["source"] = d.json(), "close_contact", "520103"
	w.post(process, "/v1/restrictions", row, &receipt)
	w.approveRestriction(process, w.person(d))
}

// approveRestriction approves the restriction that waits for a person.
func (w *world) approveRestriction(process, person string) {
	w.t.Helper()
	var receipt any
	var waiting struct {
		Proposals []struct {
			Proposal string
			Facts    []struct{ Person string }
		}
	}
	w.get(process, "/v1/approvals", &waiting)
	for _, p := range waiting.Proposals {
		if len(p.Facts) == 1 && p.Facts[0].Person == person {
			w.post(process, "/v1/approvals?ack=replicated&wait=20s", map[string]string{"proposal": p.Proposal}, &receipt)
			return
		}
	}
	w.t.Fatalf("no restriction waits among %v", waiting)
}
