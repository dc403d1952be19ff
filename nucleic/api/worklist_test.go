package api_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/nucleic/api"
)

const (
	withoutResult = "/v1/worklists/registrations-without-result"
	withoutSwab   = "/v1/worklists/results-without-registration"
	notReceived   = "/v1/worklists/packed-not-received"
)

func (d *door) lists(path string, want int) {
	d.t.Helper()
	if body := d.get(path); strings.Count(body, `"TUBE1"`) != want {
		d.t.Errorf("GET %s, want %d entries: %s", path, want, body)
	}
}

func TestEachUseOfALabelWaitsForItsOwnSiteAndLab(t *testing.T) {
	for _, second := range []int{1, 2} { // the same person, or another
		c := newCarrier(t, access.Enforce)
		c.booth.atOnce("/v1/registrations", c.swabAt(1, -40))
		c.lab.atOnce("/v1/receptions", m{"lab": "lab-1", "tubes": []string{"TUBE1"}, "received_at": stamp(-39 * time.Hour)})
		c.lab.atOnce("/v1/results", resultAt("negative", -38))
		c.boothA.atOnce("/v1/registrations", c.swabAt(second, -10, "site", siteA, "pool", 1))
		c.boothA.atOnce("/v1/boxes", m{"box": "BOX1", "tubes": []string{"TUBE1"}, "packed_at": stamp(-9 * time.Hour)})
		for _, list := range []string{withoutResult, notReceived} {
			c.officerA.lists(list+"?hours=8", 1)
			c.officerA.lists(list+"?hours=11", 0)
			c.officer.lists(list, 0)
			c.lab.lists(list, 0)
		}
		c.lab2.ok("POST", "/v1/receptions", m{"lab": "lab-2", "box": "BOX1", "received_at": stamp(-8 * time.Hour)})
		c.lists(notReceived, 0)
		c.lists(withoutResult+"?lab=lab-1", 0)
		c.lab2.lists(withoutResult+"?lab=lab-2", 1)
		c.lab2.atOnce("/v1/results", resultAt("positive", -6, "lab", "lab-2"))
		c.lists(withoutResult, 0)
		if got := c.ok("GET", "/v1/tubes/TUBE1", nil).str("conflicts"); strings.Contains(got, "pool") || strings.Contains(got, "outcome") {
			t.Errorf("two uses are in conflict: %s", got)
		}
	}
}

func TestAResultEndsTheWaitOfItsOwnUseAlone(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -60))
	c.booth.atOnce("/v1/registrations", c.swabAt(2, -40, "pool", 1))
	c.lists(withoutResult, 2)
	c.lists("/v1/worklists/conflicts", 0)
	c.lab.atOnce("/v1/results", resultAt("negative", -38))
	c.lists(withoutResult, 1)
	c.lists(withoutResult+"?hours=50", 1)
	c.lab.do("POST", "/v1/results", resultAt("negative", -5))
	c.lists(withoutSwab, 1)
	c.booth.atOnce("/v1/registrations", c.swabAt(3, -8))
	c.lists(withoutSwab, 0)
}

func packed(box, tube string, hours time.Duration) m {
	return m{"box": box, "tubes": []string{tube}, "packed_at": stamp(hours * time.Hour)}
}

func boxReceived(lab, box string, hours time.Duration) m {
	return m{"lab": lab, "box": box, "received_at": stamp(hours * time.Hour)}
}

func TestEachTripOfABoxIsAwaited(t *testing.T) {
	for _, first := range []string{"TUBE1", "TUBE2"} { // the same label, or another
		c := newCarrier(t, access.Enforce)
		c.booth.atOnce("/v1/registrations", c.swabAt(1, -40, "tube", first))
		c.booth.atOnce("/v1/boxes", packed("BOX1", first, -39))
		c.lab.ok("POST", "/v1/receptions", boxReceived("lab-1", "BOX1", -38))
		c.booth.ok("POST", "/v1/boxes", with(packed("BOX1", first, 0), "packed_at", nil)) // a late repeat
		c.lists(notReceived, 0)
		c.booth.atOnce("/v1/registrations", c.swabAt(2, -10))
		for _, want := range []string{"accepted", "duplicate"} {
			if a := c.booth.ok("POST", "/v1/boxes", packed("BOX1", "TUBE1", -9)); a.str(want) != "1" {
				t.Errorf("after %s, want %s: %s", first, want, a.body)
			}
		}
		c.officer.lists(notReceived, 1)
		c.officer.lists(notReceived+"?hours=10", 0)
		c.lab.ok("POST", "/v1/receptions", boxReceived("lab-1", "BOX1", -8))
		c.lists(notReceived, 0)
	}
}

func TestABoxThatTravelsOnBringsItsLabNoLaterUse(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -40))
	c.booth.atOnce("/v1/boxes", packed("BOX1", "TUBE1", -39))
	c.lab.ok("POST", "/v1/receptions", boxReceived("lab-1", "BOX1", -38))
	c.lab.atOnce("/v1/results", resultAt("negative", -37))
	c.boothA.atOnce("/v1/registrations", c.swabAt(2, -10, "site", siteA))
	c.boothA.atOnce("/v1/boxes", packed("BOX2", "TUBE1", -9))
	c.lab.ok("POST", "/v1/receptions", boxReceived("lab-1", "BOX1", -8))
	c.lab2.ok("POST", "/v1/receptions", boxReceived("lab-2", "BOX2", -8))
	c.lab.lists(withoutResult, 0)
	c.lab.waits("/v1/results", resultAt("negative", -7))
	c.lab2.atOnce("/v1/results", resultAt("negative", -7, "lab", "lab-2"))
}

func TestOfficesSettleNoSyntheticConflicts(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	for _, tube := range []string{"TUBE1", "SYN-1"} {
		c.booth.atOnce("/v1/registrations", c.swabAt(1, -40, "tube", tube))
		c.lab.ok("POST", "/v1/results/batch", m{"rows": []m{resultAt("negative", -38, "tube", tube), resultAt("positive", -38, "tube", tube)}})
	}
	c.showsCode("/v1/worklists/conflicts", true, "TUBE1")
	c.showsCode("/v1/worklists/conflicts", false, "SYN-1")
}

func TestASyntheticTubeIsOnNoOfficesWorklist(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -40, "tube", "SYN-0001"))
	if body := c.get(withoutResult); strings.Contains(body, "SYN-0001") {
		t.Errorf("the province's officer gets %s", body)
	}
}

// countedReads counts the lookups and scans of its views, and the keys that are scanned.
type countedReads struct {
	machine.Proposer
	reads *atomic.Int64
}

func (p countedReads) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	v, err := p.Proposer.View(ctx, shard, linearizable)
	return countedView{v, p.reads}, err
}

type countedView struct {
	machine.View
	reads *atomic.Int64
}

func (v countedView) Get(key []byte) ([]byte, bool) {
	v.reads.Add(1)
	return v.View.Get(key)
}

func (v countedView) Scan(start, end []byte, fn func(key, value []byte) bool) {
	v.reads.Add(1)
	v.View.Scan(start, end, func(key, value []byte) bool {
		v.reads.Add(1)
		return fn(key, value)
	})
}

func TestALabsWorklistReadsNothingOfOtherTubes(t *testing.T) {
	const others = 20
	var reads atomic.Int64
	c := newCarrier(t, access.Enforce, func(c *api.Config) { c.Proposer = countedReads{c.Proposer, &reads} })
	list := func() int64 {
		before := reads.Load()
		c.officer.lists(withoutResult+"?lab=lab-1", 1)
		c.lab.lists(withoutResult, 1)
		return reads.Load() - before
	}
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -10))
	c.lab.atOnce("/v1/receptions", m{"lab": "lab-1", "tubes": []string{"TUBE1"}, "received_at": stamp(-9 * time.Hour)})
	alone := list()
	c.resetLabIndexes()
	aloneFiltered := list()
	c.loadLabIndexes()
	for n := range others {
		tube := fmt.Sprint("OTHER", n)
		if c.booth.atOnce("/v1/registrations", c.swabAt(2+n, -11, "tube", tube)); n%2 == 0 {
			c.lab2.atOnce("/v1/receptions", m{"lab": "lab-2", "tubes": []string{tube}, "received_at": stamp(-9 * time.Hour)})
		}
	}
	if more := list() - alone; more != 0 {
		t.Errorf("%d other tubes cost %d reads", others, more)
	}
	c.resetLabIndexes()
	if more := (list() - aloneFiltered) / 2; more != 2*others { // in each request, a tube's entry and its head
		t.Errorf("without an index, %d other tubes cost %d reads", others, more)
	}
	c.loadLabIndexes()
	if more := list() - alone; more != 0 {
		t.Errorf("after a start, %d other tubes cost %d reads", others, more)
	}
}

func TestALabsWorklistHasTheSamePagesWithoutItsIndex(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	for n := range 9 {
		tube := fmt.Sprint("TUBE", n)
		c.booth.atOnce("/v1/registrations", c.swabAt(1+n, -10-2*time.Duration(n), "tube", tube))
		c.lab.atOnce("/v1/receptions", m{"lab": "lab-1", "tubes": []string{tube}, "received_at": stamp(-9 * time.Hour)})
	}
	pages := func() (all string) {
		for next := ""; ; {
			page := c.lab.ok("GET", withoutResult+"?hours=13&limit=2&after="+next, nil)
			if all, next = all+page.str("entries"), page.str("next"); !strings.Contains(string(page.body), `"next"`) {
				return all
			}
		}
	}
	indexed := pages()
	c.resetLabIndexes()
	if filtered := pages(); indexed != filtered || strings.Count(indexed, "hours_waiting") != 7 {
		t.Errorf("with the index: %s; without: %s", indexed, filtered)
	}
}

func TestAWorklistIsEmptyOnlyIfNothingWaits(t *testing.T) {
	isRestoring := false
	c := newCarrier(t, access.Enforce, func(c *api.Config) {
		c.IsRestoring = func(context.Context) bool { return isRestoring }
	})
	whileBehind := func(check func()) {
		for _, cause := range []*bool{&c.catchingUp, &isRestoring} {
			*cause = true
			check()
			*cause = false
		}
	}
	whileBehind(func() { c.lab.refused(503, "unavailable", "GET", withoutResult+"?lab=lab-1", nil) })
	c.lab.lists(withoutResult+"?lab=lab-1", 0)

	c.booth.atOnce("/v1/registrations", c.swabAt(1, -10))
	c.lab.atOnce("/v1/receptions", m{"lab": "lab-1", "tubes": []string{"TUBE1"}, "received_at": stamp(-9 * time.Hour)})
	whileBehind(func() { wantIn(t, c.lab.ok("GET", withoutResult, nil), `"TUBE1"`, `"stale":true`) })
	c.lab2.refused(403, "scope_forbidden", "GET", withoutResult+"?lab=lab-1", nil)
	for _, after := range []string{"zz", "abc", "GY000100"} {
		c.lab.refused(422, "invalid_after", "GET", withoutResult+"?after="+after, nil)
	}
}
