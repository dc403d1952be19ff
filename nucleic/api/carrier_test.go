package api_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/machine"
	"qianma/nucleic/api"
	"qianma/nucleic/internal/appointments/sales"
	"qianma/nucleic/rules"
)

// Two counties, with the passes of their people. The swabs are county B's.
const (
	countyA, countyB = "520103", "520102"
	siteA, siteB     = countyA + "-01", countyB + "-01"
)

// carrier is nucleic behind a guard, and each of those who use it.
type carrier struct {
	labIndexes [2]rules.LabIndex // one for each shard

	*door                                  // an officer of the province
	keys                                   *access.Keys
	grants                                 *access.Grants
	notes                                  []access.Note
	version                                uint32
	faults                                 faults
	linked                                 *carrier // the other one; nil: it cannot be reached
	booth, boothA, lab, lab2               *door
	officer, approver, officerA, approverA *door

	syncing    sync.Mutex
	catchingUp bool
	selling    *sales.Seller
}

func newCarrier(t *testing.T, mode access.Mode, options ...func(*api.Config)) *carrier {
	t.Helper()
	dir, c := t.TempDir(), &carrier{version: rules.VersionProposals}
	c.door = newDoorOf(t, len(c.labIndexes), func(shard int) machine.Machine {
		m := rules.New(1 << 20)
		m.KeepLabIndex(&c.labIndexes[shard])
		m.UseRules(m.RulesNewest())
		return m
	})
	c.loadLabIndexes()
	_, err := access.EnsureIssuer(dir, "unicom", noon)
	if err == nil {
		c.keys, err = access.OpenKeys(dir, "unicom")
	}
	if err != nil {
		t.Fatal(err)
	}
	c.grants = access.NewGrants(c.keys, "guizhou")
	guard, err := access.NewGuard(access.Config{Province: "guizhou", Mode: mode, Keys: c.keys, Grants: c.grants, Clock: calm})
	if err != nil {
		t.Fatal(err)
	}
	guard.Listen(func(n access.Note) { c.notes = append(c.notes, n) })
	c.selling = c.seller()
	config := api.Config{Proposer: line{c.proposer, c}, Seller: c.selling, IsGuardian: c.isGuardian,
		Sync: c.sync, CatchingUp: func(int) bool { return c.catchingUp }, Hasher: c.hasher, Clock: ticking{c.clock}, Rules: func(int) uint32 { return c.version }}
	config.LabPlaces = func(_ context.Context, shard int, q rules.LabQuery) ([][]byte, bool) {
		return c.labIndexes[shard].Find(q)
	}
	for _, change := range options {
		change(&config)
	}
	c.api = api.New(config)
	c.server = newGuardedServer(t, c.api, guard)
	c.booth, c.boothA = c.as("booth-b", "", siteB, access.Booth), c.as("booth-a", countyA, siteA, access.Booth)
	c.lab, c.lab2 = c.as("lab-1", "", "lab-1", access.Lab), c.as("lab-2", "", "lab-2", access.Lab)
	c.officer, c.approver = c.as("li", countyB, "", access.Officer), c.as("wu", countyB, "", access.Approver)
	c.officerA, c.approverA = c.as("he", countyA, "", access.Officer), c.as("ma", countyA, "", access.Approver)
	c.door = c.as("chen", "", "", access.Officer)
	return c
}

func (c *carrier) loadLabIndexes() {
	for shard := range c.labIndexes {
		if err := c.labIndexes[shard].Load(c.t.Context(), c.proposer, shard); err != nil {
			c.t.Fatal(err)
		}
	}
}

func (c *carrier) resetLabIndexes() {
	for shard := range c.labIndexes {
		c.labIndexes[shard].Reset()
	}
}

// line says that the other carrier holds a write while that can be reached.
type line struct {
	machine.Proposer
	from *carrier
}

func (l line) Await(ctx context.Context, r machine.Receipt, level machine.Level, deadline time.Time) machine.Level {
	if l.from.linked != nil {
		return machine.Replicated
	}
	return l.Proposer.Await(ctx, r, level, deadline)
}

func (c *carrier) sync(context.Context, int) bool {
	c.syncing.Lock()
	defer c.syncing.Unlock()
	if c.linked != nil {
		c.heal(c.linked)
	}
	return c.linked != nil
}

// ticking moves whenever it is read, so that rows have an order of arrival.
type ticking struct{ *clocktest.Manual }

func (c ticking) Now() time.Time {
	c.Advance(time.Millisecond)
	return c.Manual.Now()
}

func (c *carrier) as(name, division, unit string, roles ...access.Role) *door {
	d := *c.door
	var err error
	if d.pass, err = c.keys.Issue("guizhou", access.Caller{Principal: name, Roles: access.RolesOf(roles...), Division: division, Unit: unit}, noon, 0); err != nil {
		c.t.Fatal(err)
	}
	return &d
}

func (c *carrier) swab(n int, change ...any) m {
	return with(c.registration("TUBE1", n, "site", siteB), change...)
}

// test swabs person 1 into TUBE1, which lab-1 receives and finds so; "": not yet.
func (c *carrier) test(outcome string) {
	c.booth.atOnce("/v1/registrations", c.swab(1))
	c.lab.atOnce("/v1/receptions", m{"lab": "lab-1", "tubes": []string{"TUBE1"}, "received_at": stamp(-3 * time.Hour)})
	if outcome != "" {
		c.lab.atOnce("/v1/results", result("TUBE1", "outcome", outcome))
	}
}

func (c *carrier) void(n int, change ...any) m {
	return with(m{"tube": "TUBE1", "person": c.someone(n), "reason": "wrong card", "operator": "op-1"}, change...)
}

// signed is a row as somebody sends it whose pass has the name.
func signed(row m, name string) m { return with(row, "operator", name) }

func (d *door) atOnce(path string, body any) {
	d.t.Helper()
	if a := d.ok("POST", path, body); a.str("accepted") != "1" || strings.Contains(string(a.body), rules.AwaitsApproval) {
		d.t.Fatalf("POST %s: %s", path, a.body)
	}
}

func (d *door) waits(path string, body any, headers ...string) (proposal string) {
	d.t.Helper()
	a := d.ok("POST", path, body, headers...)
	_, proposal, _ = strings.Cut(a.header.Get("Location"), "proposal=")
	if proposal == "" || !strings.Contains(a.str("rows"), "code:"+rules.AwaitsApproval+" ") {
		d.t.Fatalf("POST %s does not wait: %s", path, a.body)
	}
	return proposal
}

func (d *door) get(path string) string { d.t.Helper(); return string(d.ok("GET", path, nil).body) }

func (d *door) showsCode(path string, want bool, texts ...string) {
	d.t.Helper()
	body := d.get(path)
	for _, text := range texts {
		if strings.Contains(body, text) != want {
			d.t.Fatalf("GET %s has %s: want %v\n%s", path, text, want, body)
		}
	}
}

func (c *carrier) outcome(want string) {
	c.t.Helper()
	if got := c.ok("GET", "/v1/tubes/TUBE1", nil).str("outcome"); got != want {
		c.t.Fatalf("the tube is %s, want %s", got, want)
	}
}

func (c *carrier) heal(other *carrier) {
	for shard := range c.proposer.Shards() {
		if err := c.proposer.Ingest(shard, other.proposer.Blocks(shard)); err != nil {
			c.t.Fatal(err)
		}
	}
}
