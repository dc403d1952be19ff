package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// query holds one request's reads: a view of each shard that it touches, opened at first use.
type query struct {
	api     *API
	ctx     context.Context
	visit   *access.Visit
	views   map[int]machine.View
	local   bool // read the local replica, without asking a quorum
	mayMove bool // placing a report may rely on a move of its specimen
	stale   bool
	err     error // from the first view that failed to open; its shard reads as empty

	offices   map[string]string // by site; the swabs of a query share a few sites
	labels    map[string]*nucleicpb.Label
	spellings []*rules.Spellings // by shard; filled by the first search
}

func (a *API) newQuery(ctx context.Context) *query {
	return &query{api: a, ctx: ctx, views: map[int]machine.View{}}
}

// read runs fn with a new query. The error of a failed view takes precedence over fn's, because fn then saw no data.
func (a *API) read(r *http.Request, fn func(*query) error) error {
	q := &query{api: a, ctx: r.Context(), visit: web.Visit(r), views: map[int]machine.View{}}
	err := fn(q)
	return cmp.Or(q.close(), err)
}

// close closes the views, and returns an error unless all of them could be read.
func (q *query) close() error {
	for _, v := range q.views {
		q.err = errors.Join(q.err, v.Close())
	}
	return q.err
}

func (q *query) view(shard int) machine.Reader {
	if v, open := q.views[shard]; open {
		return v
	}
	if q.err != nil {
		return emptyReader{}
	}
	v, stale, err := q.open(shard)
	if q.err = err; err != nil {
		return emptyReader{}
	}
	q.views[shard], q.stale = v, q.stale || stale || q.api.isCatchingUp(shard)
	return v
}

func (q *query) open(shard int) (v machine.View, stale bool, err error) {
	if q.local {
		v, err = q.api.proposer.View(q.ctx, shard, false)
		return v, true, err
	}
	return q.api.intake.View(q.ctx, shard)
}

func (a *API) isCatchingUpAnywhere() bool {
	for shard := range a.proposer.Shards() {
		if a.isCatchingUp(shard) {
			return true
		}
	}
	return false
}

func (a *API) isCatchingUp(shard int) bool { return a.catchingUp != nil && a.catchingUp(shard) }

type emptyReader struct{}

func (emptyReader) Get([]byte) ([]byte, bool)                        { return nil, false }
func (emptyReader) Scan(_, _ []byte, _ func(key, value []byte) bool) {}

func (q *query) tube(code []byte) (*rules.Tube, bool) {
	return rules.ReadTube(q.view(q.api.shardOf(code)), code)
}

// prefetchTubes is how many tubes are fetched ahead of a filter that may stop at any of them.
const prefetchTubes = 250

// prefetch loads the tubes of entries from remote shards in advance.
func (q *query) prefetch(entries []rules.Entry) {
	byShard := map[int][]rules.Entry{}
	for _, e := range entries {
		shard := q.api.shardOf(e.Tube)
		byShard[shard] = append(byShard[shard], e)
	}
	for shard, part := range byShard {
		prefetch(q.view(shard), part)
	}
}

func prefetch(shard machine.Reader, entries []rules.Entry) {
	machine.Prefetch(shard, func(r machine.Reader) {
		for i := range entries {
			rules.ReadTube(r, entries[i].Tube)
			otherMembers(r, entries[i].Tube)
		}
	})
}

// freshness returns how up to date the views read so far are.
func (q *query) freshness() freshness {
	var asOf int64
	for _, v := range q.views {
		asOf = max(asOf, v.AsOf())
	}
	return freshnessAt(asOf, q.stale)
}

// asError converts a problem to an error, and a nil problem to a nil error.
func asError(p *problem.Problem) error {
	if p == nil {
		return nil
	}
	return p
}
