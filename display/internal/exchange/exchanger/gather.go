package exchanger

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"
	"strconv"
	"time"

	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// batchPeople is how many people are gathered at a time: all their documents fit one lookup.
const batchPeople = pb.MaxPersons / core.MaxDocuments

var errUnknown = problem.New(problem.Unavailable, "cannot prepare records for the other province: this display's data is incomplete", "try again in a moment, or at another display").After(time.Second)

// followed holds this province's records about a person whom a peer follows, or of whom the hub may have to be notified.
type followed struct {
	person    displaypb.Person
	follows   []*displaypb.Followed // the active questions
	document  *identity.Document    // the number that a notice gives the hub; nil if unknown
	documents []identity.Person     // person, then the linked documents
	states    []rules.State         // parallel to documents
	records   []pb.Person           // parallel to documents
	outside   []colour.Test         // other provinces' tests, which can end a restriction but are never forwarded
	marks     map[string]uint64
	complete  int64 // the records of both carriers are complete up to this time; 1 if unknown
	unknown   bool  // a list that may restrict the person is incomplete at this replica
}

// gather reads the records of up to batchPeople people. It omits people about whom there is nothing to send.
func (s *Service) gather(ctx context.Context, store *source.Watch, trusted peers.List, people []displaypb.Person) ([]*followed, error) {
	if s.AnyShard(s.IsUnknown) {
		return nil, errUnknown
	}
	// Read the watermarks before the records that they cover.
	marks, complete, err := s.readWatermarks(ctx)
	if err != nil {
		return nil, err
	}
	tx := s.Begin(ctx)
	var all []*followed
	for _, p := range people {
		if f := s.readDisplayRecords(tx, trusted, p); f != nil {
			f.marks = marks
			f.complete = complete
			all = append(all, f)
		}
	}
	if err := tx.Close(); err != nil || len(all) == 0 {
		return nil, err
	}
	return all, s.readRecords(ctx, store, all, marks)
}

// readWatermarks returns the watermarks of display's shards, and the time up to which all shards are
// complete. It waits for each shard, because a change is announced before it is visible.
func (s *Service) readWatermarks(ctx context.Context) (map[string]uint64, int64, error) {
	marks, complete := map[string]uint64{}, s.Now()
	for shard := range s.Proposer.Shards() {
		basis := s.BasisOf(shard)
		complete = min(complete, basis.AsOf, cmp.Or(basis.OthersAsOf, complete))
		v, err := s.Proposer.View(ctx, shard, true)
		if err != nil {
			return nil, 0, err
		}
		_ = v.Close() // nothing was read
		for origin, mark := range s.config.Marks(shard) {
			marks[markName(pb.OriginKey(origin.String()))] = mark.Seq
		}
	}
	return marks, complete, nil
}

func markName(origin uint64) string { return strconv.FormatUint(origin, 36) }

// isActive reports whether the peer of a stored question must still get statements.
func isActive(tx *core.Tx, trusted peers.List, f *displaypb.Followed, now int64) bool {
	peer := trusted.Find(f.Peer)
	if peer == nil || now >= f.Until {
		return false
	}
	if f.Unasked {
		return peer == trusted.Hub()
	}
	return !travel.IsEnded(tx.Shard(peers.Shard), f.Peer, f.Handle)
}

// readDisplayRecords reads display's records about a person. It returns nil if no peer needs them.
func (s *Service) readDisplayRecords(tx *core.Tx, trusted peers.List, p displaypb.Person) *followed {
	now, hub := s.Now(), trusted.Hub()
	f := &followed{person: p}
	for _, follower := range travel.Follows(tx.Reader(p), p) {
		if isActive(tx, trusted, follower, now) {
			f.follows = append(f.follows, follower)
		}
	}
	if len(f.follows) == 0 && (hub == nil || !s.mayBeNational(tx.State(p), now)) {
		return nil
	}
	var lists core.ListReader
	lists.Reset(s.Lists, true)
	own := rules.State{Lists: &lists, Editions: s.RuleSets}
	own.Read(tx.Reader(p), p)
	joined := s.Joined(identity.Person(p), &own, core.Basis{})
	tx.Fail(joined.Err)
	f.documents = append([]identity.Person{identity.Person(p)}, joined.Persons...)
	f.states = append([]rules.State{own}, joined.States...)
	f.unknown = slices.ContainsFunc(f.states, func(state rules.State) bool { return lists.MayRestrict(&state, now) })
	if hub != nil {
		if documents := travel.Documents(tx.Reader(p), s.Vault, p, now); len(documents) > 0 {
			f.document = &documents[0]
			if normal, _, err := documents[0].Normalize(); err == nil {
				f.document = &normal
			}
		}
	}
	return f
}

// isSharedWithProvinces reports whether a restriction is sent to other provinces. It must have a national cause,
// must not be limited to a place, and must come from an office of this province.
func (s *Service) isSharedWithProvinces(f *displaypb.Restricted) bool {
	return protocol.IsNational(f.Cause.String()) && !rules.IsDivision(f.Scope) && protocol.ProvinceOf(f.Source) == protocol.ProvinceOf(s.Division)
}

// allRestrictions returns all restrictions of a document, including the rows of lists that are not in force.
func allRestrictions(s *rules.State) []rules.Held {
	return slices.Concat(s.Held, s.Waiting, s.Otherwise, s.TakenOff)
}

// mayBeNational reports whether a document has a restriction that is shared with provinces, or would be after a decision about a list.
func (s *Service) mayBeNational(state *rules.State, now int64) bool {
	return slices.ContainsFunc(allRestrictions(state), func(h rules.Held) bool { return h.Fact.Until > now && s.isSharedWithProvinces(&h.Fact) })
}

// readRecords fills in each person's tests and doses from the middle store, and adds the store's watermarks to
// marks.
func (s *Service) readRecords(ctx context.Context, store *source.Watch, all []*followed, marks map[string]uint64) error {
	now := s.Now()
	since := now - 2*protocol.Term
	var ids []pb.PersonID
	for _, f := range all {
		for _, p := range f.documents {
			ids = append(ids, pb.PersonID(p))
		}
		for _, follower := range f.follows {
			if !follower.Unasked {
				since = min(since, follower.At-protocol.Term)
			}
		}
		from := f.countsFrom(now)
		since = min(since, from)
		if from == now { // no past test counts towards ending a restriction
			continue
		}
		if err := s.readOutsideTests(ctx, f, now); err != nil {
			return err
		}
	}
	resp, err := store.Lookup(ctx, ids, since)
	if err != nil {
		return core.Unread(err)
	}
	for _, m := range resp.Marks {
		marks[markName(m.Origin)] = m.Seq
	}
	var complete int64
	if len(resp.Freshness) > 0 {
		complete = slices.MinFunc(resp.Freshness, func(a, b pb.Freshness) int { return cmp.Compare(a.AsOf, b.AsOf) }).AsOf
	}
	for _, f := range all {
		f.complete = max(1, min(f.complete, complete)) // JSON omits 0, and the peer would then assume complete data
		f.records, resp.Persons = resp.Persons[:len(f.documents)], resp.Persons[len(f.documents):]
	}
	return nil
}

// readOutsideTests fills in the person's tests from other provinces.
func (s *Service) readOutsideTests(ctx context.Context, f *followed, now int64) error {
	mayHaveTests := slices.ContainsFunc(f.states, func(s rules.State) bool { return len(s.Extra) > 0 })
	if !mayHaveTests {
		return nil
	}
	return s.codes.EvaluateMany(ctx, f.documents[:1], now, func(_ int, c *code.Evaluation) {
		c.Judge(now, s.Division, "")
		f.outside = slices.DeleteFunc(slices.Clone(c.Input.Tests), func(t colour.Test) bool { return t.Province == "" })
	})
}

// countsFrom returns the earliest time from which tests count towards ending a restriction of the person, or else now.
func (f *followed) countsFrom(now int64) int64 {
	from := now
	for _, s := range f.states {
		for _, h := range s.Held {
			recent := h.Fact.Until > now-protocol.Term
			for e := new(core.EndingOf(&h.Fact)); e != nil && recent; e = e.Or {
				if e.Negatives > 0 {
					from = min(from, e.After)
				}
			}
		}
	}
	return from
}

// subjectShared is the subject of all lists and rule sets. A subject is a number that identifies what has changed:
// a middle store reports subjects, and subjectOf gives the subject of a record. Subjects may collide.
const subjectShared = 0

func subjectOf(p identity.Person) uint32 { return binary.BigEndian.Uint32(p[:]) }

// subjects returns what the person's statements depend on, apart from the person's own record.
func (f *followed) subjects() (all []uint32) {
	for i, p := range f.documents {
		all = append(all, f.records[i].Subjects...)
		if i > 0 {
			all = append(all, subjectOf(p))
		}
		if len(allRestrictions(&f.states[i])) > 0 {
			all = append(all, subjectShared)
		}
	}
	return all
}
