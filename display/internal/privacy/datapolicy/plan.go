package datapolicy

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"

	"qianma/cluster/fact"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Chains reads a replica's log of facts, which has one chain of blocks for each origin.
type Chains interface {
	Marks(shard int) map[fact.Origin]fact.Mark
	Blocks(shard int, o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error)
}

// Limits on what one request reads.
const (
	planBytes   = 4 << 20
	planBatches = 16 // of people
)

// planCursor is the position of a paged plan. A plan first counts display's facts, in order of origin, and then
// people's tests, in order of pseudonym.
type planCursor struct {
	Origin string `json:"origin,omitempty"`
	Seq    uint64 `json:"seq,omitzero"`
	Done   bool   `json:"done,omitzero"` // Origin is finished, even if it has grown since
	Person string `json:"person,omitempty"`
}

// classCounts has the counts of one class in one page of a plan.
type classCounts struct {
	Class     string     `json:"class"`
	Days      int        `json:"days,omitzero"`
	From      kinds.Time `json:"from,omitzero"`   // when the period of Days starts to apply
	Before    kinds.Time `json:"before,omitzero"` // the horizon at From
	Counted   bool       `json:"counted"`
	Held      int        `json:"held"`
	Expiring  int        `json:"expiring"`
	Preserved int        `json:"preserved"`
}

// census is one page of a plan: how many records a policy would delete.
type census struct {
	Classes []*classCounts `json:"classes"`
	Next    *planCursor    `json:"next,omitempty"`

	byClass       map[retention.Class]*classCounts
	terms         *retention.Terms
	declared      *outbreaks.Reading
	expiredBefore map[string]int64 // for each disease, the time before which swabs expire with their outbreak
}

// plan is POST /v1/retention/plan.
func (h *Handler) plan(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Days  map[string]int `json:"days"`
		After planCursor     `json:"after"`
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	if h.chains == nil || h.AnyShard(h.IsUnknown) {
		return errUnknown
	}
	snap := h.Open(r.Context())
	defer snap.Close()
	c, err := h.newCensus(snap, in.Days)
	if err == nil && in.After.Person == "" {
		err = h.countFacts(c, in.After)
	}
	if err == nil && c.Next == nil {
		err = h.countTests(snap, c, in.After.Person)
	}
	if err = cmp.Or(err, snap.Err()); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, c)
}

// newCensus returns a census with zero counts for a draft policy, or for the published policies if draft is
// nil.
func (h *Handler) newCensus(snap *office.Snapshot, draft map[string]int) (*census, error) {
	all, err := readPolicies(snap)
	if err != nil {
		return nil, err
	}
	if draft != nil {
		f, err := h.draft(snap, draft)
		if err != nil {
			return nil, err
		}
		all = all.with(f)
	}
	reading, err := h.board.Newest(snap.Context)
	if err != nil {
		return nil, err
	}
	sets, _ := h.RuleSets.Coming(snap.At)
	final, from := all.final(snap.At)
	days := final.extendToCover(sets, reading.Diseases.Files())
	c := &census{byClass: map[retention.Class]*classCounts{}}
	for _, l := range retention.Limits {
		p := &classCounts{Class: l.Name, Days: days[l.Class], Counted: l.Class != retention.Audit}
		if p.Days > 0 {
			p.From, p.Before = kinds.Time(from), kinds.Time(retention.HorizonAt(from, p.Days))
		}
		c.Classes = append(c.Classes, p)
		c.byClass[l.Class] = p
	}
	c.declared, c.expiredBefore = reading, reading.Expired(from)
	c.terms, err = h.termsWith(snap.Context, days.horizons(from))
	return c, err
}

// termsWith returns the retention terms that would apply if all carriers voted for the horizons and for the
// preservation orders in force.
func (h *Handler) termsWith(ctx context.Context, horizons retention.Horizons) (*retention.Terms, error) {
	orders, err := h.readOrders(ctx)
	if err != nil {
		return nil, err
	}
	kept, err := h.preservedBy(orders)
	return retention.Agree([]retention.Vote{{Horizons: horizons, Preserved: kept}}, nil), err
}

// add counts a record that is about a span of time.
func (c *census) add(class retention.Class, p retention.Person, from, until int64) {
	c.count(class, c.terms.Horizons.Passed(class, until), c.terms.Preserves(class, p, from, until))
}

func (c *census) count(class retention.Class, expired, preserved bool) {
	n := c.byClass[class]
	n.Held++
	switch {
	case !expired:
	case preserved:
		n.Preserved++
	default:
		n.Expiring++
	}
}

// countFacts counts the next blocks of facts, and sets c.Next, unless all origins are done. It reads the log
// because a person's record keeps only the newest declarations.
func (h *Handler) countFacts(c *census, after planCursor) error {
	marks := map[fact.Origin]fact.Mark{}
	for shard := range h.Proposer.Shards() {
		maps.Copy(marks, h.chains.Marks(shard))
	}
	for _, o := range slices.SortedFunc(maps.Keys(marks), func(a, b fact.Origin) int { return cmp.Compare(a.String(), b.String()) }) {
		if o.String() > after.Origin {
			after = planCursor{Origin: o.String()}
		}
		if o.String() < after.Origin || after.Done {
			continue
		}
		blocks, err := h.chains.Blocks(int(o.Shard), o, after.Seq, planBytes)
		for i := range blocks {
			unread := blocks[i].After(fact.Mark{Seq: after.Seq})
			err = cmp.Or(err, unread.Facts(c.addFact))
			after.Seq = unread.Last()
		}
		after.Done = after.Seq >= marks[o].Seq || len(blocks) == 0
		c.Next = &after
		return err
	}
	return nil
}

// addFact counts one encoded fact. It always returns true, so that the scan continues.
func (c *census) addFact(seq uint64, raw []byte) bool {
	body, _ := displaypb.Decode(raw) // a vote does not decode as a display fact, and is skipped
	switch f := body.(type) {
	case *displaypb.Declared:
		c.add(retention.Declarations, f.Person, f.At, f.At)
	case *displaypb.Restricted:
		c.add(retention.Measures, f.Person, f.At, max(f.At, f.Until))
	case *displaypb.MeasureImposed:
		c.add(retention.Measures, f.Person, f.At, max(f.At, f.Until))
	case *displaypb.Proposed:
		c.addFact(seq, f.Restriction)
	}
	return true
}

// countTests counts the swabs of the next people.
func (h *Handler) countTests(snap *office.Snapshot, c *census, after string) (err error) {
	var last identity.Person
	if after != "" {
		if last, err = identity.ParsePerson(after); err != nil {
			return rest.Invalid("after is not what an earlier answer had as next", "begin again without it")
		}
	}
	var got pb.LookupResponse
	for range planBatches {
		if _, err := source.AllSwabs(snap.Context, h.Source, pb.PersonID(last), &got); err != nil {
			return problem.Wrap(err, problem.Unavailable, "no middle store answers, so tests cannot be counted", "try again in a moment")
		}
		for i, p := range got.Who {
			last = identity.Person(p)
			c.addSwabs(last, &got.Persons[i], c.neededFrom(snap, last))
		}
		if len(got.Who) < source.Batch {
			return nil
		}
	}
	c.Next = &planCursor{Person: last.String()}
	return nil
}

// neededFrom returns the time from which a person's tests are preserved for their restrictions and measures, or
// never.
func (c *census) neededFrom(snap *office.Snapshot, p identity.Person) int64 {
	from := int64(never)
	for _, s := range snap.Tx.Person(p) {
		from = min(from, countsFrom(s, snap.At))
		for _, f := range imposedIn(s.Extra, snap.At-retention.Margin) {
			if outlivesTests(c.declared, f, c.terms.Horizons[retention.Tests] > 0, c.expiredBefore[f.Disease] > 0) {
				from = 0
			}
		}
	}
	return from
}

// addSwabs counts each of a person's swabs once, even if it was tested for several diseases.
func (c *census) addSwabs(person identity.Person, tested *pb.Person, keptFrom int64) {
	add := func(at, expiredBefore int64) {
		expired := at < max(expiredBefore, c.terms.Horizons[retention.Tests])
		preserved := at >= keptFrom || c.terms.Preserves(retention.Tests, person, at, at)
		c.count(retention.Tests, expired, preserved)
	}
	for _, t := range tested.Tubes {
		add(t.SampledAt, 0)
	}
	for i, a := range tested.Assays {
		countedAsTube := slices.ContainsFunc(tested.Tubes, func(t pb.Tube) bool { return t.Tube == a.Tube && t.SampledAt == a.SampledAt })
		countedAsAssay := slices.ContainsFunc(tested.Assays[:i], func(o pb.Assay) bool { return o.Tube == a.Tube && o.SampledAt == a.SampledAt })
		if !countedAsTube && !countedAsAssay {
			add(a.SampledAt, c.expiredBefore[a.Disease])
		}
	}
}
