package person_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/person/messages"
	"qianma/display/internal/service/swabbed"
	"qianma/internal/contract/particulars"
	"qianma/internal/contract/webhook"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

var webhookSecret = "whsec_" + strings.Repeat("dGVz", 8)

// gateway is a province's SMS gateway. It verifies signatures, and drops repeated ids.
type gateway struct {
	t        *testing.T
	file     string
	status   atomic.Int32 // 0: it accepts
	requests atomic.Int32
	hold     func(request int32) // delays a reply; it may be nil

	mu    sync.Mutex
	ids   map[string]bool
	texts []string
}

func newGateway(t *testing.T) *gateway {
	gw := &gateway{t: t, file: filepath.Join(t.TempDir(), webhook.File), ids: map[string]bool{}}
	server := httptest.NewServer(gw)
	t.Cleanup(server.Close)
	gw.write(fmt.Sprintf(`{"url":%q,"secrets":[%q]}`, server.URL, webhookSecret))
	return gw
}

func (gw *gateway) write(settings string) {
	if err := os.WriteFile(gw.file, []byte(settings), 0o600); err != nil {
		gw.t.Fatal(err)
	}
}

func (gw *gateway) connect(c *api.Config) { c.Webhook.File, c.SweepFiles = gw.file, true }

func (gw *gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if n := gw.requests.Add(1); gw.hold != nil {
		gw.hold(n)
	}
	body, _ := io.ReadAll(r.Body)
	verifier, _ := webhooks.NewWebhook(webhookSecret)
	var got struct{ Data struct{ Phone, Text string } }
	if err := verifier.VerifyIgnoringTimestamp(body, r.Header); err != nil || json.Unmarshal(body, &got) != nil {
		gw.t.Errorf("%v: %s", err, body)
	}
	if regexp.MustCompile(`positive|contact|purple|阳性|接触|\d{17}`).Match(body) {
		gw.t.Errorf("a message has a reason or a document: %s", body)
	}
	if status := gw.status.Load(); status != 0 {
		w.WriteHeader(int(status))
		return
	}
	gw.mu.Lock()
	defer gw.mu.Unlock()
	if id := r.Header.Get("webhook-id"); !gw.ids[id] {
		gw.ids[id], gw.texts = true, append(gw.texts, got.Data.Phone+" "+got.Data.Text)
	}
}

// wantNew runs the jobs of displays a minute later. The new messages, one on each line, must match a pattern.
func (gw *gateway) wantNew(pattern string, displays ...*Enforced) {
	gw.t.Helper()
	displays[0].Later(time.Minute)
	for _, g := range displays {
		for _, job := range []string{"roster", "positives", "webhook-settings", "webhook-records", "webhook-restricted", "webhook-positives", "webhook-review"} {
			g.MustPass(job)
		}
		if err := g.Pass("webhook-deliver"); err != nil && gw.status.Load() == 0 {
			gw.t.Fatal(err)
		}
	}
	gw.mu.Lock()
	defer gw.mu.Unlock()
	if got := strings.Join(gw.texts, "\n"); !regexp.MustCompile("^" + pattern + "$").MatchString(got) {
		gw.t.Fatalf("got the messages %q, want %q", got, pattern)
	}
	gw.texts = nil
}

func applicant(g *Enforced, number, more string) identity.Person {
	g.Accept("/v1/citizens", fmt.Sprintf(`{"document":%s,"name":"王芳","division":"520103"%s}`, Resident(number), more))
	return g.PersonOf(number)
}

const withPhone = `,"phone":"19900000001"`

func wantMessages(g *Enforced, list string, want messages.Counts) {
	g.T.Helper()
	var got messages.Counts
	if g.Read(g.Get("/v1/messages?list="+list), &got); got != want {
		g.T.Errorf("the office is told %+v, want %+v", got, want)
	}
}

func TestEachChangeOfACodeHasOneIDAtBothCarriers(t *testing.T) {
	gw := newGateway(t)
	here := NewEnforced(t, gw.connect)
	there, p := here.OtherCarrier(), applicant(here, MotherID, withPhone)
	gw.wantNew("", here, there)
	restriction := RestrictionID(here.Accept("/v1/restrictions", RestrictionJSON(p, "")))
	gw.wantNew(`19900000001 王\*的健康码已变为红码.*`, here, there)
	Exchange(here, there)
	gw.wantNew("", here, there)
	here.Accept("/v1/releases", ReleaseJSON(p, restriction))
	Exchange(here, there)
	gw.wantNew(".*绿码.*", here, there)
	here.FoundPositive(p, "TUBE1")
	gw.wantNew(".*红码.*", here, there)
	here.Later(15 * 24 * time.Hour)
	gw.wantNew(".*绿码.*", here, there)
	if n := gw.requests.Load(); n != 8 {
		t.Errorf("%d requests for four messages from two carriers", n)
	}
}

func TestMessagesOutlastTheGatewayAndARestart(t *testing.T) {
	gw, disk := newGateway(t), vfs.NewMem()
	g := NewEnforced(t, gw.connect, func(c *api.Config) { c.Webhook.FS, c.Webhook.Dir = disk, "outbox" })
	restart := func() {
		if err := g.API.Close(); err != nil {
			t.Fatal(err)
		}
	}
	list := g.ApprovedList(applicant(g, MotherID, withPhone), g.PersonOf(FatherID))
	wantMessages(g, list, messages.Counts{})
	gw.status.Store(http.StatusServiceUnavailable)
	gw.wantNew("", g)
	wantMessages(g, list, messages.Counts{Enabled: true, Waiting: 1, NoTelephone: 1})
	if status, _, _ := g.As(Caller("stranger", "520102", access.Officer), "GET", "/v1/messages?list="+list, ""); status != http.StatusForbidden {
		t.Errorf("another county gets the status %d", status)
	}
	restart()
	g.Later(23 * time.Hour)
	gw.status.Store(0)
	gw.wantNew("19900000001 .*红码.*", g)
	restart()
	before := gw.requests.Load()
	applicant(g, FatherID, `,"phone":"19900000002"`)
	g.Later(15 * time.Minute)
	gw.wantNew("19900000002 .*红码.*", g)
	wantMessages(g, list, messages.Counts{Enabled: true, Sent: 2})
	if n := gw.requests.Load() - before; n != 1 {
		t.Errorf("%d requests for one message after a restart", n)
	}
}

func TestTheOfficeLearnsOfFailedMessages(t *testing.T) {
	for status, after := range map[int32]time.Duration{http.StatusUnprocessableEntity: 0, http.StatusUnauthorized: 24 * time.Hour} {
		gw := newGateway(t)
		g := NewEnforced(t, gw.connect)
		list := g.ApprovedList(applicant(g, MotherID, withPhone))
		gw.status.Store(status)
		gw.wantNew("", g)
		g.Later(after)
		gw.wantNew("", g)
		wantMessages(g, list, messages.Counts{Enabled: true, Failed: 1})
	}
}

// listWithPhones restricts so many applicants.
func listWithPhones(g *Enforced, people int) string {
	var all []identity.Person
	for i := range people {
		all = append(all, applicant(g, fmt.Sprintf("52010319900101%03d0", i), withPhone))
	}
	return g.ApprovedList(all...)
}

// The gateway withholds its first ten replies until all other messages, more than a page, have arrived.
func TestSlowRepliesHoldUpNoOtherMessage(t *testing.T) {
	const people, slow = 600, 10
	gw, allArrived := newGateway(t), make(chan struct{})
	gw.hold = func(request int32) {
		if request == people {
			close(allArrived)
		} else if request <= slow {
			<-allArrived
		}
	}
	g := NewEnforced(t, gw.connect)
	list := listWithPhones(g, people)
	gw.wantNew("(?s).*红码.*", g)
	wantMessages(g, list, messages.Counts{Enabled: true, Sent: people})
}

func TestAnOutagePausesDelivery(t *testing.T) {
	const people, connections = 200, 64
	gw := newGateway(t)
	g := NewEnforced(t, gw.connect)
	list := listWithPhones(g, people)
	gw.status.Store(http.StatusBadGateway)
	gw.wantNew("", g)
	g.MustPass("webhook-deliver")
	if n := gw.requests.Load(); n < connections || n >= 2*connections {
		t.Errorf("%d requests to a gateway that takes none", n)
	}
	wantFailing := func(value string) {
		t.Helper()
		g.Hears(Caller("watch", "", access.SRE), "/metrics", "", "qianma_display_webhook_failing "+value)
	}
	wantFailing("1") // although the pass during the pause has succeeded
	gw.status.Store(0)
	gw.wantNew("(?s).*红码.*", g)
	wantFailing("0")
	wantMessages(g, list, messages.Counts{Enabled: true, Sent: people})
}

// A gateway may refuse unusable numbers with a status other than 422. Those messages are retried for a day.
func TestRetriesOfRefusedMessagesHoldUpNoOtherMessage(t *testing.T) {
	const refused = 100 // more failures in a row than make an outage
	gw := newGateway(t)
	g := NewEnforced(t, gw.connect)
	listWithPhones(g, refused)
	gw.status.Store(http.StatusBadRequest)
	gw.wantNew("", g)
	gw.wantNew("", g) // the first attempts that the pause has held back
	g.Later(time.Minute)
	before := gw.requests.Load()
	g.MustPass("webhook-deliver")

	gw.status.Store(0)
	g.Accept("/v1/restrictions", RestrictionJSON(applicant(g, MotherID, withPhone), ""))
	g.MustPass("webhook-records")
	g.MustPass("webhook-deliver")
	if n := gw.requests.Load() - before; n != refused+1 {
		t.Errorf("%d requests, want %d retries and the new message", n, refused)
	}
}

func TestAWrongSecretFailsTheJobAtTheFirstMessage(t *testing.T) {
	gw := newGateway(t)
	g := NewEnforced(t, gw.connect)
	gw.wantNew("", g)
	gw.status.Store(http.StatusUnauthorized)
	g.Accept("/v1/restrictions", RestrictionJSON(applicant(g, MotherID, withPhone), ""))
	g.MustPass("webhook-records")
	if err := g.Pass("webhook-deliver"); err == nil || !strings.Contains(err.Error(), "status 401") {
		t.Errorf("got %v, want the gateway's status", err)
	}
}

func followerOf(leader *Enforced) *Enforced {
	return leader.Peer(func(c *api.Config) {
		c.Webhook.AskLeader = func(ctx context.Context, request []byte) ([]byte, bool) {
			reply, _ := leader.API.TellMessages(ctx, request)
			return reply, false
		}
	})
}

func TestOneDisplaySendsForItsCarrier(t *testing.T) {
	gw := newGateway(t)
	leader := NewEnforced(t, gw.connect)
	follower := followerOf(leader)
	leader.FoundPositive(applicant(leader, MotherID, withPhone), "TUBE1")
	gw.wantNew(".*红码.*", leader, follower)

	// The leader misses the next change, so the follower sends it after a while.
	leader.FoundPositive(applicant(leader, FatherID, withPhone), "TUBE2")
	gw.wantNew("", follower)
	leader.Later(10 * time.Minute)
	gw.wantNew(".*红码.*", follower)
	if n := gw.requests.Load(); n != 2 {
		t.Errorf("%d requests for two messages", n)
	}
}

func TestALeadersOldMessageDoesNotStandForAColourThatReturns(t *testing.T) {
	gw := newGateway(t)
	leader := NewEnforced(t, gw.connect)
	follower, p := followerOf(leader), applicant(leader, MotherID, withPhone)
	wantFromFollower := func(pattern string) {
		t.Helper()
		gw.wantNew("", follower)
		leader.Later(10 * time.Minute)
		gw.wantNew(pattern, follower)
	}
	leader.FoundPositive(p, "TUBE1")
	gw.wantNew(".*红码.*", leader, follower)
	leader.Later(15 * 24 * time.Hour)
	wantFromFollower(".*绿码.*")
	leader.FoundPositive(p, "TUBE2")
	wantFromFollower(".*红码.*")
}

// faultyDisk opens no store while it is failing.
type faultyDisk struct {
	vfs.FS
	failing bool
}

func (d *faultyDisk) Lock(name string) (io.Closer, error) {
	if d.failing {
		return nil, syscall.ENOSPC
	}
	return d.FS.Lock(name)
}

func TestAFullDiskLosesNoMessageAndHoldsUpTheSweep(t *testing.T) {
	gw, disk := newGateway(t), &faultyDisk{FS: vfs.NewMem()}
	g := NewEnforced(t, gw.connect, func(c *api.Config) { c.Webhook.FS, c.Webhook.Dir = disk, "outbox" })
	p := applicant(g, MotherID, withPhone)
	restriction := RestrictionID(g.Accept("/v1/restrictions", RestrictionJSON(p, "")))
	gw.wantNew(".*红码.*", g)
	if err := g.API.Close(); err != nil {
		t.Fatal(err)
	}
	disk.failing = true
	g.Accept("/v1/releases", ReleaseJSON(p, restriction))
	g.Erases(applicant(g, FatherID, ""))
	g.BothVote()
	if g.Pass("sweep-outbox") == nil {
		t.Error("an outbox that is not open counts as swept")
	}
	for range 100 {
		if g.Pass("webhook-settings") == nil {
			t.Fatal("the full disk is not reported")
		}
	}
	disk.failing = false
	gw.wantNew(".*绿码.*", g)
	g.MustPass("sweep-outbox")
}

func TestACorruptOutboxIsReplaced(t *testing.T) {
	gw, dir := newGateway(t), filepath.Join(t.TempDir(), "outbox")
	g := NewEnforced(t, gw.connect, func(c *api.Config) { c.Webhook.FS, c.Webhook.Dir = vfs.Default, dir })
	g.ApprovedList(applicant(g, MotherID, withPhone))
	gw.status.Store(http.StatusServiceUnavailable)
	gw.wantNew("", g)
	if err := g.API.Close(); err != nil {
		t.Fatal(err)
	}
	tables, _ := filepath.Glob(filepath.Join(dir, "*.sst"))
	content, err := os.ReadFile(tables[0])
	if err != nil {
		t.Fatal(err)
	}
	content[10]++
	if err := os.WriteFile(tables[0], content, 0o600); err != nil {
		t.Fatal(err)
	}
	if errors.Join(g.Pass("webhook-settings"), g.Pass("webhook-review"), g.Pass("webhook-settings")) == nil {
		t.Error("the corruption is not reported")
	}
	gw.status.Store(0)
	gw.wantNew(".*红码.*", g)
	if err := g.API.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestAGuardianIsToldOfACodeAndOfATest(t *testing.T) {
	gw := newGateway(t)
	g := NewEnforced(t, gw.connect)
	g.Accept("/v1/rule-sets", RulesJSON(t, 1, Now, `"words": {}`, `"measures": {"close_contact": {"order": {"zh": "居家", "en": "stay"}, "test_days": [2]}}`))
	applicant(g, MotherID, withPhone)
	g.ApprovedList(applicant(g, FatherID, `,"guardian":{"document":`+Resident(MotherID)+`}`))
	gw.wantNew("19900000001 您的家人.*红码.*", g)
	g.Later(12 * time.Hour) // 08:00 on the second day
	gw.wantNew(".*需要在 03-03 00:00 前做核酸检测.*", g)
	gw.wantNew("", g)
}

func TestNoMessageIsAboutADrillOrMissingData(t *testing.T) {
	gw := newGateway(t)
	g := NewEnforced(t, gw.connect)
	gw.wantNew("", g)
	g.FoundPositive(applicant(g, MotherID, withPhone), synthetic.LabelPrefix+"1")
	g.FoundPositive(applicant(g, "529801199001010016", withPhone), "TUBE2")
	gw.wantNew("", g)

	applicant(g, FatherID, withPhone)
	g.Clock.Advance(48 * time.Hour)
	g.Colours("yellow", g.PersonOf(FatherID))
	g.MustPass("webhook-records")
	g.MustPass("webhook-deliver")
	gw.wantNew("", g)
}

func TestAnErasureTakesAPersonOutOfTheOutbox(t *testing.T) {
	gw := newGateway(t)
	g := NewEnforced(t, gw.connect)
	p := applicant(g, MotherID, withPhone)
	restriction := RestrictionID(g.Accept("/v1/restrictions", RestrictionJSON(p, "")))
	gw.wantNew(".*红码.*", g)
	g.Accept("/v1/releases", ReleaseJSON(p, restriction))
	gw.wantNew(".*绿码.*", g)
	hash := g.API.Hasher.Person(identity.Document{Kind: "message", Number: "code " + p.String()})
	isStored := func() bool {
		reply, _ := g.API.TellMessages(t.Context(), []byte(strings.Replace(hash.String(), "p_", "code/", 1)))
		return strings.Contains(string(reply), p.String())
	}
	before := isStored()
	g.Erases(p)
	g.BothVote()
	g.MustPass("sweep-outbox")
	if !before || isStored() {
		t.Errorf("the message is stored before the erasure: %t, and after it: %t", before, isStored())
	}
}

func TestInvalidWebhookSettingsLoseNoMessage(t *testing.T) {
	gw := newGateway(t)
	g := NewEnforced(t, gw.connect)
	raw, _ := os.ReadFile(gw.file)
	valid := string(raw)
	for _, invalid := range []string{"{", strings.Replace(valid, "http:", "ftp:", 1), strings.Replace(valid, webhookSecret, "whsec_dGVz", 1)} {
		gw.write(invalid)
		if err := g.Pass("webhook-settings"); err == nil || strings.Contains(err.Error(), "dGVz") {
			t.Errorf("%s: %v", invalid, err)
		}
	}
	g.Accept("/v1/restrictions", RestrictionJSON(applicant(g, MotherID, withPhone), ""))
	g.MustPass("webhook-records")
	g.MustPass("webhook-deliver")
	gw.write(valid)
	gw.wantNew(".*红码.*", g)
}

func TestAPositiveWhoNeverAppliedIsToldAtTheTelephoneOfTheirSwab(t *testing.T) {
	gw := newGateway(t)
	var held []particulars.Found
	nucleic := func(context.Context, []byte) ([]byte, error) { return json.Marshal(held) }
	g := NewEnforced(t, gw.connect, func(c *api.Config) { c.AskParticulars = []swabbed.Ask{nucleic} })
	p := g.PersonOf(MotherID)
	sealer := particulars.NewSealer(filepath.Join(g.Secrets, particulars.KeyFile))
	sealed := sealer.Seal(nil, p[:], particulars.Particulars{Name: "张示例", Phone: "19900000003"}, Now)
	held = append(held, particulars.Found{Query: particulars.Query{Person: p, Barcode: "TUBE1"}, Sealed: sealed})
	g.FoundPositive(p, "TUBE1")
	gw.wantNew(`19900000003 张\*\*的健康码已变为红码.*`, g)
}
