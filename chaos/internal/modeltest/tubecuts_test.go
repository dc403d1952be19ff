//go:build !race

package modeltest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// Goal: rows that meet only after a cut leave nobody a milder reading unless a county is told.
// Method: booths and labs act on one tube at both carriers. The healed tube is compared with the same acts
// at one carrier, in either order, and with what each carrier showed if one order would have refused a row.
func TestACutSoftensNoTubeInSilence(t *testing.T) {
	h := newLabelHands(t)
	for seed := range uint64(800) {
		r := rand.New(rand.NewPCG(seed, 1))
		acts := func(n int) (rows []labelRow) {
			for range n {
				rows = append(rows, boothAct(r))
			}
			return rows
		}
		c := tubeCut{before: acts(r.IntN(3)), here: acts(1 + r.IntN(2)), there: acts(1 + r.IntN(2))}
		for _, lab := range []string{"lab-1", oneOf(r, "lab-1", "lab-2")}[:oneOf(r, 1, 1, 2)] {
			side := oneOf(r, &c.here, &c.here, &c.there)
			*side = append(*side, resultRow(lab, oneOf(r, "positive", "positive", "negative"), "final", 3100, 3130, oneOf(r, 1, 1, 2)))
		}
		if fault := h.softened(t, c); fault != "" {
			t.Errorf("seed %d: %s\n%+v", seed, fault, c)
		}
	}
}

func TestWhatATubeComesToAfterACut(t *testing.T) {
	type rows = []labelRow
	site := labelSites[0]
	single, pooled, mate := swabRow(site, 0, 1, 3001, 1), swabRow(site, 0, 10, 3000, 1), swabRow(site, 1, 10, 3000, 1)
	positive, negative := resultRow("lab-1", "positive", "final", 3100, 3130, 1), resultRow("lab-1", "negative", "final", 3100, 3130, 1)
	resize := func(person, pool int) labelRow {
		return voidRow(site, person, labelFields{"person": labelPerson(person), "pool": pool})
	}
	h := newLabelHands(t)
	for name, c := range map[string]struct {
		here, there rows
		want        string
		told        bool
	}{
		"pooled a minute earlier":   {rows{single, positive}, rows{pooled}, "positive", true},
		"pooled by another county":  {rows{single, positive}, rows{swabRow(labelSites[1], 0, 10, 3001, 2)}, "positive", true},
		"a single in a pool":        {rows{single, negative}, rows{mate}, "pool_negative", false},
		"two singles":               {rows{single, negative}, rows{swabRow(site, 1, 1, 3001, 1)}, "pool_negative", false},
		"one single at both":        {rows{single, negative}, rows{single}, "negative", false},
		"the other was void":        {rows{single, negative}, rows{mate, voidRow(site, 1, nil)}, "negative", false},
		"a pool of another day":     {rows{single, negative}, rows{swabRow(site, 1, 10, 1000, 1)}, "negative", false},
		"void, and scanned again":   {rows{swabRow(site, 0, 10, 3006, 1), mate, positive}, rows{pooled, voidRow(site, 0, nil)}, "none", true},
		"revised unseen":            {rows{pooled, mate, positive}, rows{swabRow(site, 0, 10, 3300, 2)}, "none", true},
		"moved behind the test":     {rows{pooled, mate, positive}, rows{pooled, swabRow(site, 0, 10, 3300, 2)}, "none", true},
		"void, and sent to both":    {rows{pooled, mate, positive}, rows{pooled, voidRow(site, 0, nil)}, "none", false},
		"one of a pool made single": {rows{pooled, mate, resize(0, 1), positive}, nil, "pool_positive", false},
		"the only one made single":  {rows{pooled, resize(0, 1), negative}, nil, "negative", false},
		"a single made a pool":      {rows{single, resize(0, 10), mate, positive}, nil, "pool_positive", false},
	} {
		there, _ := h.factsOf(c.there)
		here, _ := h.factsOf(c.here)
		healed := slices.Concat(here, there)
		if got, told := readings[readingOf(healed, 0)], tellsCounty(healed); got != c.want || told != c.told {
			t.Errorf("%s: %s, told %v; want %s, %v", name, got, told, c.want, c.told)
		}
	}
	void := rows{single, voidRow(site, 0, nil)}
	for pool, want := range map[int]bool{1: false, 10: true} {
		here, _ := h.factsOf(void, rows{positive})
		there, _ := h.factsOf(void, rows{swabRow(site, 0, pool, 3001, 2)})
		if told := tellsCounty(slices.Concat(here, there)); told != want {
			t.Errorf("a void single swab returns in a pool of %d after its positive: told %v", pool, told)
		}
	}
	if _, refused := h.factsOf(rows{pooled, mate, resize(0, 5), resize(1, 5)}); refused {
		t.Error("the pool of a whole tube cannot be put right")
	}
}

// tubeCut is what both carriers held, and what each took during a cut: first here, then there.
type tubeCut struct{ before, here, there []labelRow }

func voidRow(site string, person int, rebind labelFields) labelRow {
	return labelRow{site, "/v1/corrections", labelFields{"person": labelPerson(person), "reason": "wrong card", "operator": "op", "rebind": rebind}}
}

func boothAct(r *rand.Rand) labelRow {
	site, person, pool, at := labelSites[r.IntN(5)/4], r.IntN(2), oneOf(r, 1, 10), oneOf(r, 3000, 3000, 3001, 2999, 3006, 3300)
	if r.IntN(3) > 0 {
		return swabRow(site, person, pool, at, oneOf(r, 1, 1, 2))
	}
	self := labelPerson(person)
	void := voidRow(site, person, oneOf(r, nil, labelFields{"person": labelPerson(1 - person)},
		labelFields{"person": self, "pool": pool}, labelFields{"person": self, "sampled_at": labelTime(at)}))
	void.body["revision"] = oneOf(r, 1, 1, 1, 2) // so that it means the same swab in any order
	return void
}

// softened says whom a cut leaves a milder reading in silence; "": nobody.
func (h *labelHands) softened(t *testing.T, c tubeCut) string {
	here, _ := h.factsOf(c.before, c.here)
	there, _ := h.factsOf(c.before, c.there)
	healed := slices.Concat(here, there)
	machinetest.SameState(t, func() machine.Machine { return rules.New(1 << 16) }, healed, slices.Concat(there, here), nil)
	if tellsCounty(healed) {
		return ""
	}
	c.here, c.there = h.taken(c.before, c.here), h.taken(c.before, c.there)
	inOrder, refused := h.factsOf(c.before, c.here, c.there)
	reversed, _ := h.factsOf(c.before, c.there, c.here)
	for person := range 2 {
		got, want := readingOf(healed, person), min(readingOf(inOrder, person), readingOf(reversed, person))
		if shown := min(readingOf(here, person), readingOf(inOrder, person)); refused && shown > slices.Index(readings, "conflict") {
			want = max(want, shown)
		}
		if got < want && readings[got] != "conflict" { // which is a task, and says so
			return fmt.Sprintf("person %d has %s, and without the cut %s", person, readings[got], readings[want])
		}
	}
	return ""
}

// taken leaves out the rows that change nothing at their own carrier.
func (h *labelHands) taken(before, rows []labelRow) (out []labelRow) {
	held, _ := h.factsOf(before)
	for _, row := range rows {
		if facts, _ := h.factsOf(before, out, []labelRow{row}); len(facts) > len(held) {
			held, out = facts, append(out, row)
		}
	}
	return out
}

// factsOf sends rows to a new carrier.
func (h *labelHands) factsOf(rows ...[]labelRow) (facts [][]byte, refused bool) {
	h.reset()
	for _, row := range slices.Concat(rows...) {
		body := maps.Clone(row.body)
		body["tube"] = "TUBE1"
		a := h.ask(row.by, "POST", row.path, body)
		refused = refused || a.status != 200 || len(a.Rows) > 0 && a.Rows[0].Code == rules.AwaitsApproval
	}
	for _, b := range h.Blocks(0) {
		check(b.Facts(func(_ uint64, f []byte) bool { facts = append(facts, slices.Clone(f)); return true }))
	}
	return facts, refused
}

func storeOf(facts [][]byte) *labelStore {
	rows, folder := new(labelStore), new(fold.Folder)
	for _, f := range facts {
		check(folder.Fold(rows, fold.Nucleic, f))
	}
	return rows
}

// readings go from mild to grave.
var readings = []string{"negative", "pool_negative", "none", "conflict", "pool_positive", "positive"}

// readingOf is the gravest result that a middle store has for a person, of tests after their swab.
func readingOf(facts [][]byte, person int) int {
	var all []int
	new(fold.Reader).Read(storeOf(facts), []middlestorepb.PersonID{{byte(person + 1)}}, fold.Window{All: true}, func(_ int, p *middlestorepb.Person) {
		for _, t := range p.Tubes {
			name := nucleicpb.Outcome(t.Outcome).String()
			if t.Conflict {
				name = "conflict"
			} else if t.Pool != 1 {
				name = "pool_" + name
			}
			if i := slices.Index(readings, name); i >= 0 && !nucleicpb.Stale(t.SampledAt, t.TestedAt) {
				all = append(all, i)
			}
		}
	})
	if all == nil {
		return slices.Index(readings, "none")
	}
	return slices.Max(all)
}

// tellsCounty reports whether the tube is on a county's Today, as a stray or as a positive taken back.
func tellsCounty(facts [][]byte) bool {
	t, ok := rules.ReadTube(machinetest.FoldAll(rules.New(1<<16), facts, nil), []byte("TUBE1"))
	return ok && (t.TakenBack() || len(t.StraysAndDoubts()) > 0 || slices.ContainsFunc(t.VoidInPositives(), func(m nucleicpb.Registered) bool {
		return fold.ScannedAgain(storeOf(facts), m.Person, t.Code, m.SampledAt)
	}))
}
