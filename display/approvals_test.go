package display_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/internal/domain/identity"
)

// send asks a process with a pass, again while it cannot answer. It may be called from any goroutine.
func (p *province) send(process, pass, method, path, body string) (status int, said, location string) {
	proc, _ := p.top.Find(process)
	for deadline := time.Now().Add(patience); ; <-time.After(50 * time.Millisecond) {
		r, err := http.NewRequest(method, "http://"+proc.HTTP+path, strings.NewReader(body))
		if err != nil {
			return 0, err.Error(), ""
		}
		r.Header.Set("Authorization", "Bearer "+pass)
		answer, err := p.client.Do(r)
		if err != nil {
			return 0, err.Error(), ""
		}
		raw, err := io.ReadAll(answer.Body)
		if err := errors.Join(err, answer.Body.Close()); err != nil {
			return 0, err.Error(), ""
		}
		if answer.StatusCode < 500 && answer.StatusCode != http.StatusTooManyRequests || time.Now().After(deadline) {
			return answer.StatusCode, string(raw), answer.Header.Get("Location")
		}
	}
}

// Goal: over real raft, a withdrawal that is answered 200 is never in force, and an approval that
// is always is. Method: a hundred times both are sent together, to two displays of one carrier;
// then to two carriers, where that holds of a withdrawal whose receipt says replicated.
func TestAWithdrawnProposalIsNeverInForce(t *testing.T) {
	p := newProvince(t)
	p.access = "enforce"
	for carrier := range nodes {
		_, err := access.EnsureIssuer(p.dir, carrier, time.Now().Add(-time.Hour))
		must(t, err)
	}
	keys, err := access.OpenKeys(p.dir, "unicom")
	must(t, err)
	pass := func(name string, role access.Role) string {
		pass, err := keys.Issue(p.top.Province, access.Caller{Principal: name, Roles: access.RolesOf(role)}, time.Now(), 0)
		must(t, err)
		return pass
	}
	officer, approver := pass("zhang", access.Officer), pass("li", access.Approver)
	p.open("mobile")
	p.open("unicom")
	race := func(person identity.Person, approveAt string) {
		_, said, location := p.send("unicom-display-1", officer, "POST", "/v1/restrictions", fmt.Sprintf(`{"person":%q,"reason":"close_contact","evidence":"seat 12","source":"520103"}`, person))
		_, id, waits := strings.Cut(location, "proposal=")
		if !waits {
			t.Errorf("nothing waits: %s", said)
			return
		}
		var withdrawal, approval int
		var both sync.WaitGroup
		both.Go(func() {
			withdrawal, said, _ = p.send("unicom-display-1", officer, "POST", "/v1/approvals?ack=replicated", fmt.Sprintf(`{"proposal":%q,"withdraw":true}`, id))
		})
		both.Go(func() {
			approval, _, _ = p.send(approveAt, approver, "POST", "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, id))
		})
		both.Wait()
		if strings.HasPrefix(approveAt, "mobile") {
			if approval == http.StatusOK && withdrawal == http.StatusOK && strings.Contains(said, `"level":"replicated"`) {
				t.Errorf("approved at the other carrier, and withdrawn: %s", said)
			}
			return
		}
		_, held, _ := p.send("unicom-display-3", officer, "GET", "/v1/restrictions?person="+person.String(), "")
		red := strings.Contains(held, `"in_force"`)
		if min(withdrawal, approval) != http.StatusOK || max(withdrawal, approval) != http.StatusNotFound || red != (approval == http.StatusOK) {
			t.Errorf("the withdrawal got %d, the approval %d; held: %s", withdrawal, approval, held)
		}
	}
	for round := range 13 {
		approveAt := "unicom-display-2"
		if round >= 10 {
			approveAt = "mobile-display-1"
		}
		var races sync.WaitGroup
		for i := range 10 {
			races.Go(func() { race(identity.Person{1, byte(round), byte(i)}, approveAt) })
		}
		races.Wait()
	}
}
