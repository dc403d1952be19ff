package api

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/contract/particulars"
	"qianma/nucleic/rules"
)

// contact holds the optional details of a swab's person, besides the document.
type contact struct {
	Name  string `json:"name"`
	Phone string `json:"phone"`
}

var errStarting = problem.New(problem.Unavailable, "this process is starting, or the shard has no leader; nothing was stored", "send the request to another process, or again later").After(time.Second)

// shardLookup caches sealParticulars' lookup for the last swab. A tube's swabs are consecutive, and share it.
type shardLookup struct {
	shard    int
	upgraded bool
	at       time.Time
}

// sealParticulars encrypts a swab's personal details, for the commands added to s from now on. Until the upgrade
// is finished it keeps nothing, because release 0.4 would never delete the details.
func (a *API) sealParticulars(s *submission, tube, person []byte, given particulars.Particulars) {
	s.sealed = s.sealed[:0]
	if a.sealer == nil || given.Fields() == 0 || s.err != nil {
		return
	}
	shard := a.shardOf(tube)
	if s.lookup.at.IsZero() || s.lookup.shard != shard {
		s.err = a.awaitVersion(s.ctx, shard)
		s.lookup = shardLookup{shard: shard, upgraded: a.version(shard) >= rules.VersionParticulars, at: a.clock.Now()}
	}
	if s.lookup.upgraded {
		const usualBytes = 96
		s.sealed = a.sealer.Seal(slices.Grow(s.sealed, usualBytes), person, given, s.lookup.at)
	}
}

// versionWait is short, because a sender tries every process of a starting carrier before it tries the other carrier.
const versionWait = 500 * time.Millisecond

// awaitVersion waits until this process has caught up once with a shard whose local rules keep no particulars. The
// leader's rules may be newer, and a swab would lose its particulars. Versions never decrease, so other cases need
// no check: a starved process would get no answer in time, and refuse every swab for as long as the load lasts.
func (a *API) awaitVersion(ctx context.Context, shard int) error {
	if _, caughtUp := a.caughtUp.Load(shard); caughtUp || a.version(shard) >= rules.VersionParticulars {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, versionWait)
	defer cancel()
	view, err := a.proposer.View(ctx, shard, true)
	if err != nil {
		return errStarting
	}
	a.caughtUp.Store(shard, true)
	return view.Close()
}

// markAddedParticulars answers a repeated swab as a duplicate, also if its particulars were new. It reports
// whether it changed an outcome.
func markAddedParticulars(outcomes []web.Outcome) (changed bool) {
	for i := range outcomes {
		if outcomes[i].Code == rules.ParticularsAdded {
			outcomes[i], changed = web.Outcome{Status: machine.Duplicate}, true
		}
	}
	return changed
}

// Particulars answers particulars.Method. No HTTP route of nucleic shows particulars.
func (a *API) Particulars(ctx context.Context, request []byte) ([]byte, error) {
	var asked []particulars.Query
	if json.Unmarshal(request, &asked) != nil || len(asked) > particulars.MaxQueries {
		return nil, problem.New(problem.Malformed, "not a request of "+particulars.Method, "check that both processes run versions that belong together")
	}
	byShard := map[int][]particulars.Query{}
	for _, one := range asked {
		shard := a.shardOf([]byte(one.Barcode))
		byShard[shard] = append(byShard[shard], one)
	}
	q := &query{api: a, ctx: ctx, views: map[int]machine.View{}}
	var found []particulars.Found
	for shard, part := range byShard {
		view := q.view(shard)
		machine.Prefetch(view, func(ahead machine.Reader) { readParticulars(ahead, part) })
		found = append(found, readParticulars(view, part)...)
	}
	if err := q.close(); err != nil {
		return nil, err
	}
	if len(found) == 0 && q.stale {
		return nil, errSwabsUnknown
	}
	return json.Marshal(found)
}

func readParticulars(r machine.Reader, asked []particulars.Query) (found []particulars.Found) {
	for _, one := range asked {
		found = append(found, rules.ReadParticulars(r, one)...)
	}
	return found
}
