package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/catalog"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/member"
	"qianma/cluster/replica/state"
	"qianma/cluster/retention"
)

// Methods of the governor's processes.
const (
	methodVotes    = "retention.votes"
	methodHorizons = "retention.horizons"
)

const (
	voteInterval = time.Second // also how soon an erasure takes effect in the other subsystems
	voteTimeout  = 30 * time.Second
	callTimeout  = 2 * time.Second
)

// Govern makes shard 0 the source of retention decisions: its leader votes according to orders, and
// all other shards of the carrier copy its votes. Call it before Serve.
func (n *Node) Govern(orders func(context.Context) (retention.Orders, error)) {
	n.RPC.Handle(methodVotes, func(ctx context.Context, raw []byte) ([]byte, error) {
		var q retention.Query
		if err := member.Read(raw, &q); err != nil {
			return nil, err
		}
		return n.answerDecided(ctx, q.Known, func(r machine.Reader) any { return votes{q.Answer(r), n.expected.byName()} })
	})
	n.RPC.Handle(methodHorizons, func(ctx context.Context, _ []byte) ([]byte, error) {
		return n.answerDecided(ctx, 0, func(r machine.Reader) any { return retention.Agree(retention.Votes(r), nil).Whole() })
	})
	n.RPC.Handle(methodExpireBrief, func(context.Context, []byte) ([]byte, error) { n.briefWanted.Store(true); return nil, nil })
	n.RPC.Handle(member.MethodPause, n.servePause)
	carriers := append(slices.Clone(n.Topology.Others(n.Config.Carrier)), n.Config.Carrier)
	slices.Sort(carriers)
	n.emptyStreams()
	var watch retention.Watch
	steady := func(now time.Time) bool { return watch.Steady(now.UnixMilli(), n.Clock.Elapsed().Milliseconds()) }
	steady(n.Clock.Now())
	n.vote(0, func(ctx context.Context, v *retention.Voter) error {
		if err := n.checkRestored(nil); err != nil {
			return err
		}
		before := n.Clock.Now()
		decided, err := orders(ctx)
		if err != nil || n.Clock.Now().Sub(before).Abs() > voteTimeout { // the orders are from a different time than the vote
			return err
		}
		return v.Cast(ctx, retention.Ballot{Carrier: v.Carrier, Carriers: carriers, Now: before.UnixMilli(), Orders: decided, Brief: n.briefWanted.Load(), Steady: steady(before)})
	})
}

// votes is the response of methodVotes.
type votes struct {
	retention.Page
	Expected map[string]uint64 `json:"expected,omitempty"` // for a process that was down when a restore announced them
}

// checkRestored fails while this subsystem lacks facts that the province has had. During a restore
// both carriers lack the same facts, such as a preservation order, so one carrier's vote would not
// correct the other's.
func (n *Node) checkRestored(more map[string]uint64) error {
	for _, expected := range []map[string]uint64{n.expected.byName(), more} {
		for name, seq := range expected {
			o, err := fact.ParseOrigin(name)
			isOurs := err == nil && o.Subsystem == n.Config.Subsystem && n.answersFor(int(o.Shard))
			if isOurs && n.Replica.Marks(int(o.Shard))[o].Seq < seq {
				return fmt.Errorf("facts of %s are not restored yet", name)
			}
		}
	}
	return nil
}

// answersFor reports whether this process leads or serves a shard. It is false for a copy that is
// elsewhere, or still being resynchronised.
func (n *Node) answersFor(shard int) bool {
	_, leads := n.Replica.Leader(shard)
	return leads || n.serves(shard)
}

// answerDecided reads shard 0. Most requests find nothing new, and skip the linearizable read while
// this replica is in contact with its leader.
func (n *Node) answerDecided(ctx context.Context, known uint64, read func(machine.Reader) any) ([]byte, error) {
	v, err := n.Replica.View(ctx, 0, false)
	if err != nil {
		return nil, err
	}
	if leader, _ := n.Replica.Leader(0); leader == "" || n.Replica.CatchingUp(0) || retention.HeadOf(v).Sum() != known {
		if err := v.Close(); err != nil {
			return nil, err
		}
		if v, err = n.Replica.View(ctx, 0, true); err != nil {
			return nil, err
		}
	}
	raw, err := json.Marshal(read(v))
	return raw, errors.Join(err, v.Close())
}

// copyVotes makes each shard copy the governor's votes.
func (n *Node) copyVotes(machines func(shard int) machine.Machine) {
	ask := func(ctx context.Context, q retention.Query) (retention.Page, error) {
		var v votes
		err := n.askGovernor(ctx, methodVotes, q, &v)
		return v.Page, errors.Join(err, n.checkRestored(v.Expected))
	}
	for shard := range n.Replica.Shards() {
		if shard > 0 || n.Config.Subsystem != catalog.Governor {
			late := n.latecomers(machines, shard)
			n.vote(shard, func(ctx context.Context, v *retention.Voter) error { v.Late = late; return v.Copy(ctx, ask) })
		}
	}
	n.Web.Metrics().MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "qianma_retention_lag_seconds",
		Help: "Age of the oldest trusted vote or finished sweep of any shard; 0 where nothing is to be deleted.",
	}, func() float64 { return n.retentionLag().Seconds() }))
}

func (n *Node) latecomers(machines func(shard int) machine.Machine, shard int) *retention.Latecomers {
	if n.Config.Subsystem == catalog.Governor { // its check reads the shards themselves
		return nil
	}
	rules, ok := machines(shard).(retention.Restater)
	if !ok {
		return nil
	}
	return &retention.Latecomers{Rules: rules, Blocks: n.Replica.Blocks, Now: n.Clock.Now}
}

// vote repeats step while this node leads a shard whose upgrade is finished.
func (n *Node) vote(shard int, step func(context.Context, *retention.Voter) error) {
	ctx, cancel := context.WithCancel(context.Background())
	n.wg.Go(func() { <-n.stop; cancel() })
	n.wg.Go(func() {
		v := &retention.Voter{Group: n.Replica, Shard: shard, Carrier: n.Config.Carrier}
		for failures := 0; n.awaitCopy(shard); {
			select {
			case <-n.Clock.After(voteInterval):
			case <-ctx.Done():
				return
			}
			if _, leads := n.Replica.Leader(shard); !leads || n.Replica.Format(shard) < state.FormatRelease03 {
				continue
			}
			bounded, done := context.WithTimeout(ctx, voteTimeout)
			err := step(bounded, v)
			done()
			if failures++; err == nil {
				failures = 0
			} else if failures%3600 == 60 { // after a minute, then hourly
				n.Log.Warn("retention decisions do not reach this shard; nothing more is deleted until they do", "shard", shard, "error", err)
			}
		}
	})
}

// retentionLag returns how long deletion has been stalled.
func (n *Node) retentionLag() (lag time.Duration) {
	for _, s := range n.Replica.Status() {
		if !s.SweepStuck.IsZero() {
			lag = max(lag, n.Clock.Now().Sub(s.SweepStuck))
		}
		if !n.serves(s.Shard) {
			continue
		}
		v, err := n.Replica.View(context.Background(), s.Shard, false)
		if err != nil {
			continue
		}
		for _, vote := range retention.Votes(v) {
			since := time.UnixMilli(min(vote.Trusted, s.Swept.UnixMilli()))
			lag = max(lag, n.Clock.Now().Sub(since))
		}
		_ = v.Close() // a store that cannot be read has reported that to its owner
	}
	return lag
}

// askGovernor calls the first of this carrier's governing processes that answers.
func (b *Base) askGovernor(ctx context.Context, method string, question, answer any) error {
	req, err := json.Marshal(question)
	if err != nil {
		return err
	}
	for _, p := range b.Current().Select(b.Config.Carrier, catalog.Governor) {
		short, cancel := context.WithTimeout(ctx, callTimeout)
		var raw []byte
		raw, err = b.Calls.Call(short, p.Name, method, req)
		cancel()
		if err == nil {
			return json.Unmarshal(raw, answer)
		}
	}
	return err
}

// Horizons asks for retention.Terms.Whole, which can take seconds. Without an answer there are none.
func (b *Base) Horizons() (h retention.Horizons) {
	if b.askGovernor(context.Background(), methodHorizons, nil, &h) != nil {
		return nil
	}
	return h
}
