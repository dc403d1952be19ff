package source

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync/atomic"
	"time"

	pb "qianma/middle-store/middlestorepb"
)

// Follower writes everybody with a positive or doubtful test to the last-known copy, whether or not they ask
// for their code. Without it, the copy would show them green when the middle stores stop answering. It is
// for processes that build no tasks, since building tasks has the same effect.
//
// It follows a store's log of reports and late swabs. Where the log cannot be resumed, it also lists all reports
// that can still colour a code, and gives new reports priority. Its memory holds a few pages, however many
// people are positive. Calls of Step must not overlap.
type Follower struct {
	source *Source

	store    int                  // which of the source's stores is followed
	failedAt time.Duration        // when a store last failed; a clock.Elapsed value
	cursors  map[string]pb.Cursor // by store, so that returning to a store needs no listing
	listed   extent               // what the last listing covered
	covid    tubeQueue
	assays   tubeQueue
	people   []pb.PersonID // to look up
	failing  bool

	// completeAt is the clock.Elapsed time before which the copy has every report. It is nil until a listing has ended.
	completeAt atomic.Pointer[time.Duration]
}

const (
	// maxFollowerLag is how far the follower may trail the process's last answer from a store, before the
	// process stops showing green from its copy.
	maxFollowerLag = 2 * time.Second
	// pollTimeout is short, so that the follower leaves a store that hangs within maxFollowerLag.
	pollTimeout = time.Second
	// returnAfter is how long after a failure the follower tries the first store again, which is the store that codes ask.
	returnAfter = 30 * time.Second
	// followerBatch is large enough for a store to treat a full lookup as a scan, which yields to codes.
	followerBatch = 2 * Batch
)

// extent is how much a listing covers.
type extent struct {
	reach  int64 // how far back tests matter, in milliseconds
	assays bool
}

// Follow returns the source's follower. Call it once. From then on MayLackFinding depends on the follower's steps.
func (s *Source) Follow() *Follower {
	f := &Follower{
		source: s, cursors: map[string]pb.Cursor{},
		covid:  tubeQueue{listMethod: pb.MethodPositives, swabsMethod: pb.MethodSwabs},
		assays: tubeQueue{listMethod: pb.MethodAssayPositives, swabsMethod: pb.MethodAssaySwabs},
	}
	s.follower.Store(f)
	return f
}

// MayLackFinding reports whether an answer that is not from a store may lack a positive test that the
// stores had when they last answered. Without a Follower, it relies on SetPositivesUnread.
func (s *Source) MayLackFinding(person pb.PersonID, a *Answer) bool {
	if a.Kind == MiddleStore || a.Kind == OtherCarrier {
		return false
	}
	if known := s.knownFindingsOf(person); !known.isEmpty() && (a.Kind == None || known.outdates(a)) {
		return true // the copy has dropped the write
	}
	f := s.follower.Load()
	if f == nil {
		return s.positivesUnread.Load() || a.Kind == None && s.inWave.Load()
	}
	completeAt := f.completeAt.Load()
	return completeAt == nil || time.Duration(s.lastAnsweredAt.Load())-*completeAt > maxFollowerLag
}

// SetPositivesUnread is for a process that finds positives by building tasks. unread says that the process
// knows of positive tubes whose people it has yet to look up. wave says that it remembers only the positives
// of people whom it has kept (UpdateKnown).
func (s *Source) SetPositivesUnread(unread, wave bool) {
	s.positivesUnread.Store(unread)
	s.inWave.Store(wave)
}

// Step does a bounded piece of work. It returns true if nothing is left to do, or a call has failed.
func (f *Follower) Step(ctx context.Context) (done bool) {
	done, err := f.step(ctx)
	if err != nil && !f.failing && ctx.Err() == nil {
		f.source.cfg.Logger.Info("positives cannot be followed; it is tried again", "error", err)
	}
	f.failing = err != nil
	return done || f.failing
}

func (f *Follower) step(ctx context.Context) (done bool, err error) {
	s := f.source
	stores, now := s.lanes.Load().any.peers, s.cfg.Clock.Elapsed()
	if len(stores) == 0 {
		return false, errNoStore
	}
	if s.cfg.Copy != nil && s.cfg.Copy.store.isBehind() {
		return true, nil
	}
	if now-f.failedAt > returnAfter {
		f.store = 0
	}
	store := storeClient{s, stores[f.store%len(stores)]}
	hasRoom, atEndOfLog := len(f.covid.fresh)+len(f.assays.fresh)+len(f.people) < pb.MaxPositives, false
	if hasRoom {
		if atEndOfLog, err = f.poll(ctx, store); err != nil {
			f.nextStore()
			return false, err
		}
		s.lastAnsweredAt.Store(int64(now))
	}
	// A late swab names its person, who is looked up even if nucleic cannot say who is in other tubes.
	if err := cmp.Or(f.readPeople(ctx, store), f.covid.read(ctx, store), f.assays.read(ctx, store)); err != nil {
		if !hasRoom { // otherwise the next poll shows whether the store or nucleic has failed
			f.nextStore()
		}
		return false, err
	}
	done = atEndOfLog && len(f.people) == 0 && f.covid.isEmpty() && f.assays.isEmpty()
	if done && !f.covid.awaitsNucleic() {
		f.completeAt.Store(&now)
	}
	return done, nil
}

func (f *Follower) nextStore() {
	f.store++
	f.failedAt = f.source.cfg.Clock.Elapsed()
}

// poll queues one page of a store's log.
func (f *Follower) poll(ctx context.Context, store storeClient) (atEnd bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	// No report is that late, so a store that cannot resume sends only a new cursor.
	page, err := store.positives(ctx, pb.MethodPositives, pb.PositivesRequest{ReportedAt: math.MaxInt64, Cursor: f.cursors[store.name]})
	if err != nil {
		return false, err
	}
	f.cursors[store.name] = page.Cursor
	s := f.source
	wanted := extent{s.reach.Load(), s.wantsAssays()}
	if !page.Resumed || wanted != f.listed {
		f.listed = wanted
		f.covid.listFrom(s.since(wanted.reach))
		if wanted.assays {
			f.assays.listFrom(s.assays.Load().since())
		}
	}
	f.covid.fresh = append(f.covid.fresh, page.Positives...)
	for _, update := range page.Updates {
		switch {
		case update.Person != pb.PersonID{}:
			f.people = append(f.people, update.Person)
		case !update.Assay:
			f.covid.fresh = append(f.covid.fresh, pb.Positive{Tube: update.Tube})
		case wanted.assays:
			f.assays.fresh = append(f.assays.fresh, pb.Positive{Tube: update.Tube})
		}
	}
	return !page.More, nil
}

func (f *Follower) readPeople(ctx context.Context, store storeClient) error {
	batch := f.people[:min(len(f.people), followerBatch)]
	if err := store.keep(ctx, batch, func(int, *pb.Person) {}); err != nil {
		return err
	}
	f.people = f.people[len(batch):]
	return nil
}

// storeClient asks one store, so that its answers about people are as new as its log.
type storeClient struct {
	source *Source
	name   string
}

func (c storeClient) call(ctx context.Context, method string, request []byte, decode func([]byte) error) error {
	ctx, cancel := context.WithTimeout(ctx, backgroundTimeout)
	defer cancel()
	answer, err := c.source.cfg.Caller.Call(ctx, c.name, method, request)
	if err != nil {
		return err
	}
	return decode(answer)
}

func (c storeClient) positives(ctx context.Context, method string, req pb.PositivesRequest) (*pb.PositivesResponse, error) {
	page := new(pb.PositivesResponse)
	if err := c.call(ctx, method, req.Append(nil), page.Decode); err != nil {
		return nil, err
	}
	return page, c.source.cfg.checkFloor(&page.Head)
}

// keep looks people up, writes their findings to the copy, and calls fn with each person's index and tests.
func (c storeClient) keep(ctx context.Context, people []pb.PersonID, fn func(i int, p *pb.Person)) error {
	s, done := c.source, 0
	for batch := range slices.Chunk(people, followerBatch) {
		resp := new(pb.LookupResponse)
		if err := c.call(ctx, pb.MethodLookup, s.newRequest(batch, s.since(s.reach.Load())).Append(nil), resp.Decode); err != nil {
			return err
		}
		if len(resp.Persons) != len(batch) {
			return pb.ErrMalformed
		}
		if err := s.cfg.checkFloor(resp); err != nil {
			return err
		}
		for i, person := range batch {
			if err := s.keepFindings(ctx, person, Answer{Kind: MiddleStore, Person: &resp.Persons[i], Batch: resp}); err != nil {
				return err
			}
			fn(done+i, &resp.Persons[i])
		}
		done += len(batch)
	}
	return nil
}
