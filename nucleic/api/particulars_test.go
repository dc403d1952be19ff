package api_test

import (
	"bytes"
	"context"
	"encoding/json"
	"math"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/cluster/seal"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
	"qianma/nucleic/api"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

var (
	shownCard = identity.Document{Kind: identity.Resident, Number: "11010519491231002X"}
	cardOnly  = particulars.Particulars{Document: shownCard}
	cardNamed = particulars.Particulars{Document: shownCard, Name: "张示例", Phone: "19900000000"}
	notKept   particulars.Particulars
)

// sealing is a carrier that keeps particulars.
type sealing struct {
	*carrier
	ring   *seal.Ring
	person identity.Person // of shownCard
}

func newSealing(t *testing.T, mode access.Mode, options ...func(*api.Config)) *sealing {
	path := filepath.Join(t.TempDir(), particulars.KeyFile)
	if err := identity.NewKey(path); err != nil {
		t.Fatal(err)
	}
	ring, err := seal.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	c := newCarrier(t, mode, append(options, func(c *api.Config) { c.Sealer = particulars.NewSealer(path) })...)
	c.version = rules.VersionParticulars
	return &sealing{c, ring, c.hasher.Person(shownCard)}
}

func (c *sealing) byCard(change ...any) m {
	return with(c.swab(1, "person", nil, "document", m{"kind": "resident", "number": "110105 19491231 002x"}), change...)
}

func (c *sealing) byName(change ...any) m {
	return with(c.byCard("name", cardNamed.Name, "phone", cardNamed.Phone), change...)
}

// keeps checks what a display is told of the card's swabs in TUBE1.
func (c *sealing) keeps(want particulars.Particulars) {
	c.t.Helper()
	request, _ := json.Marshal([]particulars.Query{{Person: c.person, Barcode: "TUBE1"}})
	answer, err := c.api.Particulars(c.t.Context(), request)
	var found []particulars.Found
	if err != nil || json.Unmarshal(answer, &found) != nil {
		c.t.Fatalf("%s, %v", answer, err)
	}
	var got particulars.Particulars
	for _, one := range found {
		opened, err := one.Sealed.Open(c.ring, c.person)
		if err != nil {
			c.t.Fatal(err)
		}
		got = got.Or(opened)
	}
	if got != want {
		c.t.Fatalf("kept %q, %q, %q; want the fields %03b", got.Document.Number, got.Name, got.Phone, want.Fields())
	}
}

func (c *sealing) shard() int { return rules.ShardOf([]byte("TUBE1"), c.proposer.Shards()) }

func (c *sealing) commit(facts ...[]byte) {
	if _, err := c.proposer.Propose(c.t.Context(), c.shard(), machine.Proposal{Commands: facts}); err != nil {
		c.t.Fatal(err)
	}
}

func (c *sealing) facts() (all [][]byte) {
	for _, block := range c.proposer.Blocks(c.shard()) {
		_ = block.Facts(func(_ uint64, fact []byte) bool {
			all = append(all, fact)
			return true
		})
	}
	return all
}

// sweep sweeps some days after noon. The rows must then be those of the remaining facts in another order.
func (c *sealing) sweep(days int64, preserved ...retention.Preserved) {
	c.t.Helper()
	at := noon.UnixMilli() + days*retention.Day
	c.commit(retentiontest.Votes(at, retention.Horizons{retention.Brief: at}, preserved...)...)
	if err := c.proposer.Sweep(c.shard()); err != nil {
		c.t.Fatal(err)
	}
	facts := c.facts()
	slices.Reverse(facts)
	if key := machinetest.FoldAll(newRules(0), facts, nil).Diff(c.proposer.State(c.shard())); key != "" {
		c.t.Fatalf("the rows differ from the facts at %q", key)
	}
}

func (c *sealing) holdsNone() {
	c.t.Helper()
	for _, fact := range c.facts() {
		if _, sealed := nucleicpb.CutParticulars(fact); sealed != nil {
			c.t.Fatalf("the fact %q has particulars", fact)
		}
	}
	if rules.ParticularsDue(c.proposer.State(c.shard())) != math.MaxInt64 {
		c.t.Fatal("a row has particulars")
	}
}

// swabRoutes are the ways by which the card, with name and telephone, gets a swab in TUBE1.
var swabRoutes = map[string]func(c *sealing){
	"single": func(c *sealing) { c.booth.atOnce("/v1/registrations", c.byName("pool", "1")) },
	"batch": func(c *sealing) {
		c.booth.ok("POST", "/v1/registrations/batch", m{"rows": []m{c.swab(2), c.byName("channel", "offline"), c.swab(3)}})
	},
	"another disease": func(c *sealing) {
		c.hears(outbreakOf(measles, 240*time.Hour, 0))
		c.booth.told("accepted", "/v1/registrations", c.byName("disease", "measles"))
	},
	"named in a duplicate": func(c *sealing) {
		c.booth.told("accepted", "/v1/registrations", c.byCard())
		c.keeps(cardOnly)
		c.booth.told("duplicate", "/v1/registrations", c.byName())
		c.booth.told("duplicate", "/v1/registrations", c.byName("phone", "1"))
	},
	"approved rebinding": func(c *sealing) {
		c.test("positive")
		id := c.booth.waits("/v1/corrections", c.void(1, "rebind", m{"document": shownCard, "name": cardNamed.Name, "phone": cardNamed.Phone}))
		c.approver.atOnce("/v1/approvals", m{"proposal": id})
	},
}

func TestASwabKeepsItsParticularsEncryptedUntilAnErasure(t *testing.T) {
	for name, swab := range swabRoutes {
		t.Run(name, func(t *testing.T) {
			c := newSealing(t, access.Enforce)
			swab(c)
			c.sweep(1)
			c.keeps(cardNamed)
			for _, text := range []string{shownCard.Number, cardNamed.Name, cardNamed.Phone} {
				if bytes.Contains(slices.Concat(c.facts()...), []byte(text)) {
					t.Errorf("%s is stored unencrypted", text)
				}
			}
			c.commit(retention.Erasure{Person: c.person, Until: noon.UnixMilli()}.Fact())
			c.keeps(notKept)
			c.sweep(2)
			c.holdsNone()
		})
	}
}

func TestParticularsExpireBeforeTheirSwab(t *testing.T) {
	yesterday := result("TUBE1", "received_at", nil, "tested_at", stamp(-26*time.Hour), "reported_at", stamp(-25*time.Hour))
	for name, story := range map[string]struct {
		results, findings []m
		lastDay           int64
	}{
		"negative":                {results: []m{result("TUBE1")}, lastDay: 3},
		"untested":                {lastDay: 29},
		"an earlier sampling's":   {results: []m{yesterday}, lastDay: 29},
		"positive":                {results: []m{result("TUBE1", "outcome", "positive")}, lastDay: 29},
		"inconclusive":            {results: []m{result("TUBE1", "outcome", "inconclusive")}, lastDay: 29},
		"revised to positive":     {results: []m{result("TUBE1"), result("TUBE1", "revision", 2, "outcome", "positive")}, lastDay: 29},
		"positive for measles":    {results: []m{result("TUBE1")}, findings: []m{found()}, lastDay: 29},
		"tested only for measles": {findings: []m{found("outcome", "negative")}, lastDay: 29},
	} {
		t.Run(name, func(t *testing.T) {
			c := newSealing(t, access.Observe)
			c.hears(outbreakOf(measles, 240*time.Hour, 0))
			swabRoutes["named in a duplicate"](c)
			for _, row := range story.results {
				c.lab.ok("POST", "/v1/results/batch", m{"rows": []m{row}})
			}
			for _, row := range story.findings {
				c.lab.told("accepted", "/v1/findings", row)
			}
			c.sweep(story.lastDay)
			c.keeps(cardNamed)
			c.sweep(story.lastDay + 1)
			c.holdsNone()
			c.officer.showsCode("/v1/tubes/TUBE1", true, c.person.String())
		})
	}
}

func TestAShardSaysWhenItsParticularsAreDue(t *testing.T) {
	c := newSealing(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.byCard("sampled_at", stamp(0)))
	if got, want := rules.ParticularsDue(c.proposer.State(c.shard())), noon.AddDate(0, 0, 3).UnixMilli(); got != want {
		t.Errorf("due at %d, want %d", got, want)
	}
}

func TestAPreservationOrderKeepsParticulars(t *testing.T) {
	c := newSealing(t, access.Enforce)
	swabRoutes["batch"](c)
	c.sweep(40, retention.Preserved{Person: c.person})
	c.keeps(cardNamed)
	c.sweep(41)
	c.holdsNone()
}

func TestParticularsAreKeptOnlyWithAStoredSwab(t *testing.T) {
	c := newSealing(t, access.Observe)
	c.hears(measles)
	c.booth.told("accepted counted", "/v1/registrations", c.byName("disease", "measles"))
	c.booth.told("duplicate", "/v1/registrations", c.byName("disease", "measles"))
	c.booth.told("accepted", "/v1/registrations", c.swab(1, "person", c.person.String()))
	c.booth.told("rejected pool_mismatch", "/v1/registrations", c.byName("pool", "5"))
	c.told("duplicate", "/v1/registrations", c.byName("site", "another"))
	c.booth.ok("POST", "/v1/registrations/check", m{"rows": []m{c.byName()}})
	c.holdsNone()
}

func TestParticularsWaitForTheUpgrade(t *testing.T) {
	c := newSealing(t, access.Enforce)
	c.version--
	c.booth.atOnce("/v1/registrations", c.byName())
	c.holdsNone()
	c.version++
	if again := c.booth.ok("POST", "/v1/registrations", c.byName()); again.str("duplicate") != "1" {
		t.Errorf("sent again: %s", again.body)
	}
	c.keeps(cardNamed)
}

func TestAProcessThatHasNotCaughtUpTakesNoSwabWithoutItsParticulars(t *testing.T) {
	c := newSealing(t, access.Enforce, func(c *api.Config) { c.Proposer = blind{c.Proposer} })
	c.version-- // as far as this process knows
	c.booth.refused(503, "unavailable", "POST", "/v1/registrations", c.byCard())
	c.booth.refused(503, "unavailable", "POST", "/v1/registrations/batch", m{"rows": []m{c.byCard()}})
}

func TestAProcessThatKnowsTheRulesTakesASwabWithoutARead(t *testing.T) {
	patience := make(chan time.Duration, 1)
	c := newSealing(t, access.Enforce, func(c *api.Config) { c.Proposer = leaderless{c.Proposer, patience} })
	c.booth.ok("POST", "/v1/registrations", c.byName())
	if len(patience) > 0 {
		t.Error("the swab waited for the leader's answer to a read")
	}
}

// leaderless is a proposer at a carrier that is starting. It notes how long a view would have waited.
type leaderless struct {
	machine.Proposer
	patience chan time.Duration
}

func (l leaderless) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	if !linearizable {
		return l.Proposer.View(ctx, shard, false)
	}
	if deadline, bounded := ctx.Deadline(); bounded {
		l.patience <- time.Until(deadline)
	} else {
		l.patience <- 24 * time.Hour // for ever
	}
	return nil, context.DeadlineExceeded
}

// Goal: a booth moves on from a carrier that is starting within the three seconds that a lost carrier may cost it.
func TestAStartingProcessHoldsNoSwabForLong(t *testing.T) {
	patience := make(chan time.Duration, 1)
	c := newSealing(t, access.Enforce, func(c *api.Config) { c.Proposer = leaderless{c.Proposer, patience} })
	c.version--
	c.booth.refused(503, "unavailable", "POST", "/v1/registrations", c.byCard())
	const processesOfACarrier = 3
	if limit := processesOfACarrier * <-patience; limit > 2*time.Second {
		t.Errorf("the swab would have waited for %s at the carrier", limit)
	}
}
