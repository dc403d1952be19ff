//go:build !race

package codeserver

import (
	"encoding/json"
	"net/http"
	"net/url"
	"runtime"
	"strings"
	"testing"

	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/token"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// openingBudgets is the work that a person's first opening of the day costs a code server. A count that exceeds its
// budget by a tenth fails. If the new work is needed, change the budget together with its reason.
var openingBudgets = []struct {
	name   string
	budget float64
	reason string
}{
	{"views", 0, "session, application, home and excuses come from the table of sessions"},
	{"seeks", 0, "they need a view; each can wait for the disk"},
	{"peeks", 2, "the person's record and their erasure; Bloom filters answer both"},
	{"signatures", 2, "the QR token and the offline token, which gates tell apart"},
	{"allocations", 94, "most are for the lookup, which here has a batch of its own, and for the round's notice"},
}

// Method: healthy residents with a month of tests open their codes once each, during a round and near a risk area.
// They signed in with a sign-in code, and send what the page sends. TestALookupInAnAgedStoreNeedsFewSeeks counts
// the middle store's part.
func TestTheWorkOfAnOpening(t *testing.T) {
	const people = 400
	p := newProvince(t)
	s := p.newServer(roomForAll)
	p.everybodyHas(monthOfTests(p.now()))
	p.callRoundAndArea()
	keys := p.secrets.Keys.At(p.clock.Now().Unix())
	signer := &countingSigner{Signer: keys.Signer}
	keys.Signer = signer

	var requests []*http.Request
	var first struct{ Seen string }
	for n := range people + 1 {
		who, device := resident(n)
		session := device.session(who, "slip", p.now()-30*dayMS)
		session.Slip = displaypb.ID{1}
		p.commit(session, p.application(who, "520103001", p.now()-30*dayMS))
		holder := code.SealHolder(p.secrets.Vault, who, &identity.Document{Kind: identity.Resident, Number: "11010519491231002X"})
		r := device.opening(who, "&holder="+url.QueryEscape(holder)+"&seen="+first.Seen)
		if n > 0 {
			requests = append(requests, r)
			continue
		}
		answer := s.serve(r).Body // this opening also reads the rule set, the round and the area
		must(t, json.Unmarshal(answer.Bytes(), &first))
		for _, member := range []string{`"colour":"green"`, `"status":"negative"`, `"standing":"due"`, `"areas_in"`, `"offline_tag"`} {
			if holder == "" || !strings.Contains(answer.String(), member) {
				t.Fatalf("the opening lacks a holder or %s: %s", member, answer)
			}
		}
	}
	s.fill()

	s.views, s.seeks, s.peeks, signer.signatures = 0, 0, 0, 0
	w := &statusWriter{header: http.Header{}}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for _, r := range requests {
		if s.web.ServeHTTP(w, r); w.status != http.StatusOK {
			t.Fatalf("status %d", w.status)
		}
	}
	runtime.ReadMemStats(&after)

	counts := map[string]int{
		"views": s.views, "seeks": s.seeks, "peeks": s.peeks, "signatures": signer.signatures, "allocations": int(after.Mallocs - before.Mallocs),
	}
	for _, b := range openingBudgets {
		got := float64(counts[b.name]) / people
		if t.Logf("%s: %.2f", b.name, got); got > 0 && got >= 1.1*b.budget {
			t.Errorf("an opening takes %.2f %s; the budget is %v: %s", got, b.name, b.budget, b.reason)
		}
	}
}

// monthOfTests is what a middle store answers about a person with three doses and a pooled test every second day:
// the tubes within the rules' reach of 14 days.
func monthOfTests(now int64) pb.Person {
	records := pb.Person{HasDoses: true, MoreTubes: true, Doses: pb.Doses{Count: 3, LastDay: 19000}}
	for i, day := range []int32{18800, 18830, 19000} {
		records.Doses.Doses = append(records.Doses.Doses, pb.Dose{Dose: uint32(i + 1), Day: day, Product: "BBIBP-CorV", Batch: "202105", Site: "520103-01"})
	}
	for at := now - 22*hourMS; at > now-14*dayMS; at -= 2 * dayMS {
		records.Tubes = append(records.Tubes, pb.Tube{
			Tube: "52010012345678", Pool: 10, SampledAt: at, ReceivedAt: at + 2*hourMS, TestedAt: at + 5*hourMS, ReportedAt: at + 6*hourMS, Outcome: pb.OutcomeNegative,
		})
	}
	return records
}

type countingSigner struct {
	token.Signer
	signatures int
}

func (s *countingSigner) Sign(message []byte) ([]byte, error) {
	s.signatures++
	return s.Signer.Sign(message)
}

// statusWriter is an http.ResponseWriter that allocates nothing.
type statusWriter struct {
	header http.Header
	status int
}

func (w *statusWriter) Header() http.Header         { return w.header }
func (w *statusWriter) WriteHeader(status int)      { w.status = status }
func (w *statusWriter) Write(p []byte) (int, error) { return len(p), nil }
