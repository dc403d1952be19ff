package rounds

import (
	"bytes"
	"encoding/json/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/rest"
)

// board keeps the rounds that codes tell of beside the replica. It reads them again when they may
// have changed, and once a second of use. No code waits for another's reading.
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
	readingLife = 1000 // milliseconds
	onCodeMax   = 3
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
	if b.ReadLocal(shard, func(held machine.Reader) {
		all := endLapsed(b.outbreaks.Board.In(held), now, closingFrom(held, now-followTime)...)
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

// meeting are the rounds that meet a home: those that have not closed, the soonest first, and then the others, the last first.
func (s *reading) meeting(home string, now int64) []*round {
	if home == "" {
		return nil
	}
	near := slices.Concat(s.byPlace[home[:6]], s.byPlace[home[:4]+"00"], s.byPlace[home[:2]+"0000"])
	slices.SortFunc(near, func(a, b *round) int {
		if min(a.Closes, b.Closes) <= now {
			a, b = b, a
		}
		return bytes.Compare(a.id[:], b.id[:])
	})
	return slices.DeleteFunc(slices.Compact(near), func(r *round) bool { return !r.meets(home) })
}

// notice is a round on somebody's code.
type notice struct {
	*round
	is standing
}

// onCode are the rounds for which a judged person has no swab. Whoever has one for all costs no read.
func (b *board) onCode(e *code.Evaluation) (told []notice) {
	now := e.Input.Now
	s := b.current(now)
	if len(s.all) == 0 || swabbed(e, s.opensLast, latest) {
		return nil
	}
	residence.Local(b.Core, e.States(), func(lives residence.Home, read residence.Reader) { told = b.notices(s, e, lives, read) })
	return told // none where a shard cannot be read: the code says that it lacks data
}

func (b *board) notices(s *reading, e *code.Evaluation, lives residence.Home, read residence.Reader) (told []notice) {
	now := e.Input.Now
	var unsure []notice // those of other townships must not push the county's own out
	for _, r := range s.meeting(lives.Division, now) {
		is := r.standingOf(b.Core, b.outbreaks, read, e, lives)
		hasSwab, closed := is == tested || is == testedLate, now >= r.Closes
		if hasSwab || closed && is != due {
			continue
		}
		if !r.covers(lives.Division) {
			unsure = append(unsure, notice{r, is})
			continue
		}
		told = append(told, notice{r, is})
		if closed || len(told) == onCodeMax { // only the latest missed round is shown
			break
		}
	}
	told = append(told, unsure...)
	return told[:min(len(told), onCodeMax)]
}

// appendAnswer implements code.Contributor.Answer.
func (b *board) appendAnswer(out []byte, e *code.Evaluation, _ colour.Lang) []byte {
	var told []code.AnswerRound
	for _, n := range b.onCode(e) {
		told = append(told, code.AnswerRound{Round: n.id.String(), Title: n.Title, Opens: rest.FormatTime(n.Opens), Closes: rest.FormatTime(n.Closes), Standing: string(n.is)})
	}
	if len(told) > 0 {
		if raw, err := json.Marshal(told); err == nil {
			return append(append(out, `,"rounds":`...), raw...)
		}
	}
	return out
}

// plain implements code.Contributor.Plain.
func (b *board) plain(e *code.Evaluation) (lines []string) {
	civil := func(at int64) string { return time.UnixMilli(at + zone).UTC().Format("01-02 15:04") }
	for _, n := range b.onCode(e) {
		switch when := "请在 " + civil(n.Opens) + " 至 " + civil(n.Closes) + " 检测"; {
		case e.Input.Now >= n.Closes:
			lines = append(lines, n.Title+"：已截止，没有查到您的采样，请尽快检测")
		case n.is == due || n.is == movedIn:
			lines = append(lines, n.Title+"："+when)
		case n.is == unplaced || n.is == unknown:
			lines = append(lines, n.Title+"：住在范围内且未采样的，"+when)
		}
	}
	return lines
}

// open counts the rounds that are.
func (b *board) open() (n float64) {
	now := b.Now()
	for _, r := range b.current(now).all {
		if r.stateAt(now) == stateOpen {
			n++
		}
	}
	return n
}
