package rounds

import (
	"bytes"
	"encoding/json/v2"
	"slices"
	"sync"
	"sync/atomic"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/rest"
)

// board caches the rounds that codes show. It reloads them when they may have changed, or when the cache is a
// second old. A request never waits for another request's reload, but uses the previous reading.
type board struct {
	*core.Core
	outbreaks Outbreaks
	mu        sync.Mutex // held while they are read
	last      atomic.Pointer[reading]
}

type reading struct {
	all         []*round
	byPlace     map[string][]*round // by the first six digits of each division
	opensLast   int64
	at, changes int64
}

const (
	readingLife     = 1000 // milliseconds
	maxRoundsOnCode = 3
)

func newBoard(c *core.Core, declared Outbreaks) *board {
	b := &board{Core: c, outbreaks: declared}
	b.last.Store(&reading{})
	return b
}

func (b *board) current(now int64) *reading {
	last, changes := b.last.Load(), b.Changes.Shared.Load()
	fresh := last.changes == changes && max(now-last.at, last.at-now) < readingLife
	if fresh || !b.mu.TryLock() {
		return last
	}
	defer b.mu.Unlock()
	next := &reading{byPlace: map[string][]*round{}, at: now, changes: changes}
	if b.ReadLocal(shard, func(reader machine.Reader) {
		all := markLapsed(b.outbreaks.Board.In(reader), now, closingFrom(reader, now-followUpTime)...)
		next.all = slices.DeleteFunc(all, func(r *round) bool { return r.ended != nil })
	}) != nil {
		next.all = last.all
	}
	for _, r := range next.all {
		next.opensLast = max(next.opensLast, r.Opens)
		for _, d := range r.divisions {
			next.byPlace[d[:6]] = append(next.byPlace[d[:6]], r)
		}
	}
	b.last.Store(next)
	return next
}

// roundsOverlapping returns the rounds whose area overlaps a home division. Rounds that have not closed come first, by
// earliest closing. Closed rounds follow, by latest closing. Ids sort by closing: see idOf.
func (cached *reading) roundsOverlapping(home string, now int64) []*round {
	if home == "" {
		return nil
	}
	// Look up the home's county, city and province.
	near := slices.Concat(cached.byPlace[home[:6]], cached.byPlace[home[:4]+"00"], cached.byPlace[home[:2]+"0000"])
	slices.SortFunc(near, func(a, b *round) int {
		if min(a.Closes, b.Closes) <= now {
			a, b = b, a
		}
		return bytes.Compare(a.id[:], b.id[:])
	})
	return slices.DeleteFunc(slices.Compact(near), func(r *round) bool { return !r.overlaps(home) })
}

// notice is a round on somebody's code.
type notice struct {
	*round
	status standing
}

// onCode returns the rounds to show on an evaluated code: those for which the person has no swab. If the person
// was swabbed after the latest opening, it reads nothing.
func (b *board) onCode(e *code.Evaluation) (shown []notice) {
	now := e.Input.Now
	cached := b.current(now)
	if len(cached.all) == 0 || hasSwabBetween(e, cached.opensLast, latest) {
		return nil
	}
	home := e.Home(b.Core)
	if !residence.OnDemand(b.Core, func(read residence.Reader) { shown = b.notices(cached, e, home, read) }) {
		return nil // the code says that it lacks data
	}
	return shown
}

func (b *board) notices(cached *reading, e *code.Evaluation, home residence.Home, read residence.Reader) (shown []notice) {
	now := e.Input.Now
	var unsure []notice // rounds that may be for another township; they come last, so the limit drops them first
	for _, r := range cached.roundsOverlapping(home.Division, now) {
		status := r.standingOf(b.Core, b.outbreaks, read, e, home)
		hasSwab, closed := status == tested || status == testedLate, now >= r.Closes
		if hasSwab || closed && status != due {
			continue
		}
		if !r.covers(home.Division) {
			unsure = append(unsure, notice{r, status})
			continue
		}
		shown = append(shown, notice{r, status})
		if closed || len(shown) == maxRoundsOnCode { // only the latest missed round is shown
			break
		}
	}
	shown = append(shown, unsure...)
	return shown[:min(len(shown), maxRoundsOnCode)]
}

// appendAnswer implements code.Contributor.Answer.
func (b *board) appendAnswer(out []byte, e *code.Evaluation, lang colour.Lang) []byte {
	var shown []code.AnswerRound
	for _, n := range b.onCode(e) {
		n.addSteps(e, lang)
		shown = append(shown, code.AnswerRound{Round: n.id.String(), Title: n.Title, Opens: rest.FormatTime(n.Opens), Closes: rest.FormatTime(n.Closes), Standing: string(n.status)})
	}
	if len(shown) > 0 {
		if raw, err := json.Marshal(shown); err == nil {
			return append(append(out, `,"rounds":`...), raw...)
		}
	}
	return out
}

// countOpen returns the number of open rounds.
func (b *board) countOpen() (n float64) {
	now := b.Now()
	for _, r := range b.current(now).all {
		if r.stateAt(now) == stateOpen {
			n++
		}
	}
	return n
}
