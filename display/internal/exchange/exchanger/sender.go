package exchanger

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/service/core"
	"qianma/display/source"
)

const (
	// touchedPerStep is how many changed records one step reads.
	touchedPerStep = 2000
	// rereadDelay is how long after a list or a rule set has changed their people are read once more: both are cached.
	rereadDelay = 3 * time.Second
)

// sender finds the rows to send to peers. It exists only while its process is the leader.
type sender struct {
	*Service
	lifetime context.Context // cancelling it stops all deliveries
	stop     context.CancelFunc
	lanes    map[string]*lane
	store    *source.Watch

	watched  watched
	changed  map[displaypb.Person]bool // people whose statements must be rebuilt
	shared   int64                     // the value of Changes.Shared at the last step
	rules    string                    // the reference of the rule set in force at the last step
	rereadAt time.Duration             // when rereadDelay ends, or 0
	stopped  bool                      // no outbreak was in force at the last step
	pass     pass
}

func newSender(s *Service) *sender {
	x := &sender{Service: s, lanes: map[string]*lane{}, store: s.Source.Watch(), changed: map[displaypb.Person]bool{}, watched: watched{indexOf: map[displaypb.Person]int32{}}}
	x.lifetime, x.stop = context.WithCancel(context.Background())
	return x
}

// step queues the rows for recent changes, advances the pass, and starts deliveries. It returns true if no work is left for now.
func (x *sender) step(ctx context.Context, trusted peers.List) (done bool, err error) {
	x.openLanes(trusted)
	stopped := x.isStopped()
	if x.stopped && !stopped {
		x.pass.missed = true // an outbreak has begun: send the withheld rows at once
	}
	x.stopped = stopped

	subjects, more, err := x.readTouched(ctx, trusted)
	if err != nil {
		return true, err
	}
	inStore, allChanged, storeErr := x.store.Changes(ctx)
	if allChanged {
		x.pass.missed = true
	}
	x.watched.mark(slices.Concat(subjects, inStore, x.sharedSubjects()), x.changed)
	if storeErr == nil {
		before := len(x.changed)
		storeErr = x.queueStatements(ctx, trusted, x.nextChanged(), false)
		if left := len(x.changed); left > 0 && left < before {
			more = true
		}
	}

	// Questions are sent even without a middle store. Peers then get no hello, and show this province as silent.
	urgent, passErr := x.advance(ctx, trusted, storeErr == nil)
	healthy := storeErr == nil && !x.AnyShard(x.IsUnknown)
	deliverErr := x.deliver(trusted, healthy)
	return !more && !urgent, cmp.Or(passErr, deliverErr)
}

// openLanes opens a lane for each trusted peer, and closes the lanes of peers whose trust has changed.
func (x *sender) openLanes(trusted peers.List) {
	for province, l := range x.lanes {
		if p := trusted.Find(province); p == nil || p.TrustedAt != l.trustedAt || p.Hub != l.hub {
			l.close()
			delete(x.lanes, province)
			x.pass.missed = true // this peer's questions may now go to the hub
		}
	}
	for _, p := range trusted {
		if x.lanes[p.Province] == nil {
			x.lanes[p.Province] = newLane(x.lifetime, x.Service, p)
			x.pass.missed = true
		}
	}
}

// readTouched queues the questions for new arrivals, and notes whose statements the changed records may affect.
func (x *sender) readTouched(ctx context.Context, trusted peers.List) (subjects []uint32, more bool, err error) {
	touched, complete := x.touched.Pending()
	if !complete {
		x.touched.Begin()
		x.pass.missed = true
		return nil, false, nil
	}
	more = len(touched) > touchedPerStep
	touched = touched[:min(len(touched), touchedPerStep)]
	if len(touched) == 0 {
		return nil, false, nil
	}
	tx := x.Begin(ctx)
	var rows []row
	for _, person := range touched {
		p := displaypb.Person(person)
		subjects = append(subjects, subjectOf(person))
		rows = append(rows, x.questionRows(tx, trusted, p)...)
		if x.mayNeedStatement(tx, trusted, p) {
			x.changed[p] = true
		}
	}
	if err := tx.Close(); err != nil {
		return nil, false, err
	}
	x.queue(slices.DeleteFunc(rows, func(r row) bool { return r.repeat })...)
	x.touched.Done(len(touched))
	return subjects, more, nil
}

// mayNeedStatement reports whether a peer follows the person, or the hub may have to be notified of them.
func (x *sender) mayNeedStatement(tx *core.Tx, trusted peers.List, p displaypb.Person) bool {
	if _, watched := x.watched.get(p); watched {
		return true
	}
	if len(travel.Follows(tx.Reader(p), p)) > 0 {
		return true
	}
	return trusted.Hub() != nil && x.mayBeNational(tx.State(p), x.Now())
}

// sharedSubjects returns subjectShared when a list or the rule set has changed, and again after rereadDelay.
func (x *sender) sharedSubjects() []uint32 {
	now := x.Clock.Elapsed()
	switch shared, rules := x.Changes.Shared.Load(), x.RuleSets.Active(x.Now()).Ref(); {
	case shared != x.shared || rules != x.rules:
		x.shared, x.rules, x.rereadAt = shared, rules, now+rereadDelay
	case x.rereadAt != 0 && now >= x.rereadAt:
		x.rereadAt = 0
	default:
		return nil
	}
	return []uint32{subjectShared}
}

// nextChanged returns up to batchPeople people from x.changed, without removing them.
func (x *sender) nextChanged() (people []displaypb.Person) {
	for p := range x.changed {
		people = append(people, p)
		if len(people) == batchPeople {
			break
		}
	}
	return people
}

// queueStatements queues the people's changed statements, or all their statements if repair is set.
// A person who cannot be read stays in x.changed.
func (x *sender) queueStatements(ctx context.Context, trusted peers.List, people []displaypb.Person, repair bool) error {
	if len(people) == 0 {
		return nil
	}
	all, err := x.gather(ctx, x.store, trusted, people)
	if err == nil {
		err = x.notifyHub(ctx, all, trusted.Hub())
	}
	for _, p := range people {
		i := slices.IndexFunc(all, func(f *followed) bool { return f.person == p })
		incomplete := i >= 0 && all[i].unknown
		delete(x.changed, p)
		switch {
		case err != nil || incomplete:
			x.changed[p] = true
		case i < 0:
			x.watched.drop(p)
		default:
			x.queueStatementsOf(all[i], repair)
		}
	}
	return err
}

// notifyHub commits that the hub follows people with national restrictions. Notices are sent only after
// that commit, so that a later leader knows to send the release.
func (x *sender) notifyHub(ctx context.Context, all []*followed, hub *peers.Peer) error {
	var rows []intake.Row
	for _, f := range all {
		if follower := x.hubSubscription(f, hub); follower != nil {
			rows = append(rows, x.RowOf(follower).Row)
		}
	}
	_, _, err := x.commit(ctx, rows)
	return err
}

// queueStatementsOf queues a statement for each follower of one person, if the content has changed or repair is set.
func (x *sender) queueStatementsOf(f *followed, repair bool) {
	contents, sum := make([]protocol.Content, len(f.follows)), xxhash.New()
	for i, follower := range f.follows {
		contents[i] = x.content(f, follower)
		_, _ = sum.Write(encode([]any{follower.Peer, follower.Handle, contents[i]})) // it cannot fail
	}
	lastDigest, known := x.watched.get(f.person)
	x.watched.put(watch{f.person, sum.Sum64(), f.subjects()})
	unchanged := lastDigest == sum.Sum64()
	if unchanged && !repair {
		return
	}
	presumedSent := repair && !known // an earlier leader has probably sent it
	for i, follower := range f.follows {
		x.queue(x.statement(f, follower, contents[i], unchanged || presumedSent))
	}
}

func (x *sender) queue(rows ...row) {
	for _, r := range rows {
		x.lanes[r.peer].put(r)
	}
}

// deliver starts the lanes that have something to send.
func (x *sender) deliver(trusted peers.List, healthy bool) error {
	var self protocol.Self
	for _, p := range trusted {
		l := x.lanes[p.Province]
		if !l.ready(healthy) {
			continue
		}
		if self.Keys == nil {
			var keyErr error
			if err := x.ReadLocal(peers.Shard, func(r machine.Reader) { self, keyErr = x.book.Self(r) }); err != nil || keyErr != nil {
				return cmp.Or(err, keyErr)
			}
		}
		l.start(self, p, healthy)
	}
	return nil
}
