package exchanger

import (
	"context"
	"time"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/travel"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

const (
	// passInterval is the time between two passes.
	passInterval = 10 * time.Minute
	// batchInterval is the time between two batches of a pass that is not urgent.
	batchInterval = 2 * time.Second
	// recordsPerStep is how many records one step searches for national measures.
	recordsPerStep = 5000
)

// pass is the state of a scan that queues every question and statement again, to repair losses on either side.
type pass struct {
	missed bool             // changes may have gone unseen, so the next pass begins at once, and is urgent
	urgent bool             // batches follow each other without waiting for batchInterval
	due    time.Duration    // when the next batch is due, by Clock.Elapsed
	after  displaypb.Person // the last traveller offered

	searching    bool            // the pass also scans all records, for restrictions to send to the hub
	searchCursor identity.Person // the cursor of that scan
}

// travellersAfter returns the next batch of people who have arrived or are followed, ordered by shard and pseudonym.
func (s *Service) travellersAfter(ctx context.Context, after displaypb.Person) (people []displaypb.Person, err error) {
	shard := 0
	if after != (displaypb.Person{}) {
		shard = s.ShardOf(identity.Person(after))
	}
	for ; shard < s.Proposer.Shards() && len(people) < batchPeople; shard++ {
		err := s.ReadNewest(ctx, shard, func(v machine.View) {
			people = append(people, travel.After(v, after, batchPeople-len(people))...)
		})
		if err != nil {
			return people, err
		}
		after = displaypb.Person{} // read the next shard from its start
	}
	return people, nil
}

// advance runs the pass's next batch if it is due, and reports whether another batch should follow at once.
func (x *sender) advance(ctx context.Context, trusted peers.List, storeReadable bool) (urgent bool, err error) {
	p, backlogged := &x.pass, false
	for _, l := range x.lanes {
		if l.takeRecovered() {
			p.missed = true
		}
		backlogged = backlogged || l.backlogged()
	}
	if p.missed && !p.urgent && !p.searching {
		*p = pass{urgent: true, searching: trusted.Hub() != nil}
	}
	if !backlogged && x.Clock.Elapsed() >= p.due {
		err = x.offer(ctx, trusted, storeReadable)
	}
	if err == nil && p.searching && !p.urgent {
		return true, x.search(ctx)
	}
	return p.urgent && !backlogged, err
}

// offer queues the questions and statements of the next batch of travellers.
func (x *sender) offer(ctx context.Context, trusted peers.List, storeReadable bool) error {
	p := &x.pass
	people, err := x.travellersAfter(ctx, p.after)
	if err != nil {
		return err
	}
	tx := x.Begin(ctx)
	var rows []row
	for _, person := range people {
		rows = append(rows, x.questionRows(tx, trusted, person)...)
		x.changed[person] = true
	}
	if err := tx.Close(); err != nil {
		return err
	}
	x.queue(rows...)
	if storeReadable {
		_ = x.queueStatements(ctx, trusted, people, true) // after an error the people stay in x.changed, and are retried
	}
	switch now := x.Clock.Elapsed(); {
	case len(people) < batchPeople:
		p.urgent, p.due, p.after = false, now+passInterval, displaypb.Person{}
	case p.urgent:
		p.after = people[batchPeople-1]
	default:
		p.due, p.after = now+batchInterval, people[batchPeople-1]
	}
	return nil
}

// search scans the next recordsPerStep records for restrictions of which the hub must be notified.
func (x *sender) search(ctx context.Context) error {
	state, now, last, seen := x.NewState(), x.Now(), x.pass.searchCursor, 0
	err := x.EachPerson(ctx, last, func(_ machine.View, p displaypb.Person, fill func(*rules.State)) bool {
		fill(&state)
		if x.mayBeNational(&state, now) {
			x.changed[p] = true
		}
		last, seen = identity.Person(p), seen+1
		return seen < recordsPerStep
	})
	if err == nil {
		x.pass.searchCursor, x.pass.searching = last, seen == recordsPerStep
	}
	return err
}
