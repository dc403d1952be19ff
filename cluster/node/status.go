package node

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"qianma/cluster/breaker"
	"qianma/cluster/exercise"
	"qianma/cluster/fact"
	"qianma/cluster/feed"
	"qianma/cluster/replica"
	"qianma/cluster/web"
)

// MarksAnswer is the response of GET /v1/marks: this process's mark for every origin.
type MarksAnswer struct {
	Process string              `json:"process"`
	Origins map[string]MarkJSON `json:"origins"`
	Shards  []ShardJSON         `json:"shards,omitempty"`
	// Holders has the processes of this carrier for each shard, where shards are placed.
	Holders [][]string `json:"holders,omitempty"`
	// Moving are the shards whose copy here is being resynchronised or removed, and may be
	// incomplete.
	Moving []int `json:"moving,omitempty"`
}

// MarkJSON is a fact.Mark.
type MarkJSON struct {
	Seq    uint64 `json:"seq"`
	Digest string `json:"digest"`
}

// ShardJSON is a process's status of one replicated group.
type ShardJSON struct {
	Shard   int    `json:"shard"`
	Role    string `json:"role"`
	Leader  string `json:"leader"`
	Term    uint64 `json:"term"`
	Applied uint64 `json:"applied"`
}

// StatusAnswer is the response of GET /v1/status, for operators.
type StatusAnswer struct {
	Process   string                 `json:"process"`
	Carrier   string                 `json:"carrier"`
	Subsystem string                 `json:"subsystem"`
	Version   string                 `json:"version"`
	Broker    bool                   `json:"broker"`                   // connected to NATS
	Refusal   string                 `json:"broker_refusal,omitempty"` // why NATS does not make the streams
	Registry  bool                   `json:"registry"`                 // connected to etcd
	Alarms    []string               `json:"etcd_alarms,omitempty"`    // with nospace it takes no writes
	Breakers  []breaker.State        `json:"breakers"`
	Feeds     map[string]feed.Status `json:"feeds"`
	Ends      []web.End              `json:"ends,omitempty"` // expiries of certificates and keys that must be renewed
	Shards    []replica.Status       `json:"shards,omitempty"`
	Expected  map[string]uint64      `json:"expected,omitempty"` // facts that the province is known to have had, by origin
	// Placements are the versions of the maps that the process uses, under carrier/subsystem. A
	// build that reads its topology only at its start lacks the field.
	Placements map[string]uint64 `json:"placements"`
	// Exercises are the drill and the load run that are under way.
	Exercises []exercise.Run `json:"exercises,omitempty"`
}

// Marks turns marks into their JSON form.
func Marks(marks map[fact.Origin]fact.Mark, into map[string]MarkJSON) {
	for o, m := range marks {
		into[o.String()] = MarkJSON{m.Seq, hex.EncodeToString(m.Digest[:])}
	}
}

// Describe returns the part of the status that every daemon has.
func (b *Base) Describe() StatusAnswer {
	a := StatusAnswer{
		Process: b.Config.Name, Carrier: b.Config.Carrier, Subsystem: b.Config.Subsystem, Version: Build(),
		Broker: b.jetStream != nil && b.jetStream.Connected(), Registry: b.Registry.Up(), Alarms: b.Registry.Alarms(), Breakers: b.Breakers.States(), Feeds: map[string]feed.Status{},
		Ends: b.Web.EndsNow(), Exercises: exercise.UnderWay(b.Registry, b.Clock.Now()),
	}
	a.Placements = map[string]uint64{}
	for _, m := range b.Current().Placements {
		a.Placements[m.Carrier+"/"+m.Subsystem] = m.Version
	}
	if b.jetStream != nil {
		a.Refusal = b.jetStream.Refusal()
	}
	return a
}

func (n *Node) publishStatus() {
	n.showWanted()
	n.Web.HandleClass(web.Operations, "GET /v1/marks", func(w http.ResponseWriter, _ *http.Request) error {
		return web.WriteJSON(w, http.StatusOK, n.marks())
	})
	n.Web.HandleClass(web.Operations, "GET /v1/status", func(w http.ResponseWriter, _ *http.Request) error {
		return web.WriteJSON(w, http.StatusOK, n.status())
	})
	for shard := range n.Replica.Shards() {
		n.Web.Check(fmt.Sprintf("shard-%d-has-a-leader", shard), func(context.Context) error {
			if leader, _ := n.Replica.Leader(shard); leader != "" || !n.Replica.Holds(shard) {
				return nil
			}
			if slices.ContainsFunc(n.Replica.Status(), func(s replica.Status) bool { return s.Shard == shard && len(s.Lost) > 0 }) {
				return fmt.Errorf("the majority has lost its disks: qianma recover --carrier %s --subsystem %s", n.Config.Carrier, n.Config.Subsystem)
			}
			return errors.New("no leader is known: writes wait")
		})
	}
}

func (n *Node) marks() MarksAnswer {
	a := MarksAnswer{Process: n.Config.Name, Origins: map[string]MarkJSON{}}
	for shard := range n.Replica.Shards() {
		if n.Replica.Holds(shard) && !n.answersFor(shard) {
			a.Moving = append(a.Moving, shard)
		}
		Marks(n.Replica.Marks(shard), a.Origins)
	}
	for _, s := range n.Replica.Status() {
		a.Shards = append(a.Shards, ShardJSON{s.Shard, s.Role, s.Leader, s.Term, s.Applied})
	}
	placed, _ := n.Current().Placement(n.Config.Carrier, n.Config.Subsystem)
	a.Holders = placed.Holders
	return a
}

func (n *Node) status() StatusAnswer {
	a := n.Describe()
	a.Shards, a.Expected = n.Replica.Status(), n.expected.byName()
	for _, l := range n.feeds {
		if f := l.follower.Load(); f != nil {
			a.Feeds[l.topic] = f.Status()
		}
	}
	return a
}
