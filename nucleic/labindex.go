package nucleic

import (
	"context"
	"encoding/json"
	"time"

	"qianma/cluster/node"
	"qianma/cluster/rpc"
	"qianma/nucleic/rules"
)

const (
	methodLabPlaces = "nucleic.LabPlaces"

	// loadRestFactor keeps the loading of an index that is reset again and again to a twentieth of a processor.
	loadRestFactor = 20
)

// labIndexes finds a lab's waiting tubes in any shard of this carrier.
type labIndexes struct {
	node   *node.Node
	shards []rules.LabIndex
}

type labPlacesRequest struct {
	Shard int
	Query rules.LabQuery
}

type labPlacesAnswer struct {
	Places     [][]byte
	IsComplete bool
}

// serve keeps the indexes of this process's shards loaded until ctx ends, and answers processes without those shards.
func (l *labIndexes) serve(ctx context.Context, n *node.Node) {
	l.node = n
	n.RPC.Permit(map[string]rpc.Callers{methodLabPlaces: {Kin: true}})
	n.RPC.Handle(methodLabPlaces, l.answer)
	var restUntil time.Duration
	n.Every(time.Second, func() {
		if began := n.Clock.Elapsed(); began >= restUntil {
			restUntil = began + loadRestFactor*l.load(ctx)
		}
	})
}

// load returns the time that it spent on shards that could be read. The others are tried again by the next call.
func (l *labIndexes) load(ctx context.Context) (spent time.Duration) {
	n := l.node
	for shard := range l.shards {
		index, began := &l.shards[shard], n.Clock.Elapsed()
		if !n.Replica.Serves(shard) {
			index.Reset()
		} else if !index.IsLoaded() && index.Load(ctx, n.Replica, shard) == nil {
			spent += n.Clock.Elapsed() - began
		}
	}
	return spent
}

// find implements api.Config.LabPlaces.
func (l *labIndexes) find(ctx context.Context, shard int, q rules.LabQuery) (places [][]byte, ok bool) {
	n := l.node
	if n.Replica.Serves(shard) {
		return l.shards[shard].Find(q)
	}
	request, _ := json.Marshal(labPlacesRequest{shard, q}) // it has only bytes and numbers
	holders := n.Current().Holders(n.Config.Carrier, n.Config.Subsystem, shard)
	for _, holder := range holders {
		var answer labPlacesAnswer
		short, cancel := context.WithTimeout(ctx, askLimit/time.Duration(len(holders))) // a hung holder leaves time for the others
		raw, err := n.Calls.Call(short, holder.Name, methodLabPlaces, request)
		cancel()
		if err == nil && json.Unmarshal(raw, &answer) == nil && answer.IsComplete {
			return answer.Places, true
		}
	}
	return nil, false
}

func (l *labIndexes) answer(ctx context.Context, request []byte) ([]byte, error) {
	var r labPlacesRequest
	if err := json.Unmarshal(request, &r); err != nil {
		return nil, err
	}
	var answer labPlacesAnswer
	if r.Shard >= 0 && r.Shard < len(l.shards) && l.node.Replica.Serves(r.Shard) {
		v, err := l.node.Replica.View(ctx, r.Shard, true) // the caller's view may be of a replica that is ahead
		if err == nil && v.Close() == nil {
			answer.Places, answer.IsComplete = l.shards[r.Shard].Find(r.Query)
		}
	}
	return json.Marshal(answer)
}
