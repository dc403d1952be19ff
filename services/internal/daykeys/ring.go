package daykeys

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/atomicfile"
	"qianma/cluster/clock"
)

const (
	countFile = "left.json"
	goneMax   = 400 // destroyed keys that are remembered, for a holder that comes back
	leftMax   = (Life + 1) * 24 * time.Hour
	downMax   = 90 * 24 * time.Hour // a longer gap is taken for a wrong clock
)

// Peers gives a message to Ring.Hear of every other holder, and returns the answers that came.
type Peers func(ctx context.Context, message []byte) [][]byte

// Ring is one process's keys. It is safe for concurrent use.
type Ring struct {
	dir   string
	clock clock.Clock
	peers Peers
	keys  atomic.Pointer[[]*Key] // by id

	mu   sync.Mutex
	due  map[string]time.Duration // by id: the Elapsed at which a key's time is counted out
	gone []string
	down time.Duration // for which this holder was stopped, by its clock, and that is not counted yet
}

// count is the message between holders, and without its keys the countFile.
type count struct {
	Keys [][]byte                 `json:"keys,omitempty"`
	Left map[string]time.Duration `json:"left"`
	Gone []string                 `json:"gone"`
	At   int64                    `json:"at,omitzero"` // by the writer's clock, in Unix milliseconds
	Down time.Duration            `json:"down,omitzero"`
}

// Open reads a folder, or makes it.
func Open(dir string, c clock.Clock, peers Peers) (*Ring, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	keys, broken, err := Load(dir)
	for _, name := range broken {
		err = errors.Join(err, shred(filepath.Join(dir, name)))
	}
	r := &Ring{dir: dir, clock: c, peers: peers, due: map[string]time.Duration{}}
	r.keys.Store(&keys)
	for _, k := range keys {
		r.due[k.ID.String()] = c.Elapsed() + leftMax // unless the file or a peer knows better
	}
	raw, _ := os.ReadFile(filepath.Join(dir, countFile))
	_ = r.merge(raw)
	var was count
	if json.Unmarshal(raw, &was) == nil && was.At != 0 {
		r.down = max(0, was.Down+c.Now().Sub(time.UnixMilli(was.At)))
	}
	return r, err
}

func (r *Ring) today() Day { return DayOf(r.clock.Now().UnixMilli()) }

func (r *Ring) past(k *Key) bool { return k.ID.Day()+Life <= r.today() }

// Held are all keys on this disk, the oldest first.
func (r *Ring) Held() []*Key { return *r.keys.Load() }

// Live are those that may be used.
func (r *Ring) Live() []*Key {
	keys := r.Held()
	for len(keys) > 0 && r.past(keys[0]) {
		keys = keys[1:]
	}
	return keys
}

// Overdue counts those that are held though their date has passed.
func (r *Ring) Overdue() int {
	return len(slices.DeleteFunc(slices.Clone(r.Held()), func(k *Key) bool { return !r.past(k) }))
}

// For is the key that seals a day; nil: there is none.
func (r *Ring) For(d Day) *Key {
	for _, k := range r.Live() {
		if k.ID.Day() == d {
			return k
		}
	}
	return nil
}

// Hear answers a peer's message.
func (r *Ring) Hear(_ context.Context, message []byte) ([]byte, error) {
	if err := errors.Join(r.merge(message), r.destroy()); err != nil {
		return nil, err
	}
	return r.encode(r.Held()), nil
}

// Tend compares with the peers, destroys what is due, and notes the count. It returns how many peers answered.
func (r *Ring) Tend(ctx context.Context) (answered int, err error) {
	answers := r.peers(ctx, r.encode(r.Held()))
	for _, answer := range answers {
		err = errors.Join(err, r.merge(answer))
	}
	r.countDowntime(answers)
	return len(answers), errors.Join(err, r.destroy(), atomicfile.Replace(filepath.Join(r.dir, countFile), r.encode(nil), 0o600))
}

// countDowntime counts the time for which this holder was stopped, once peers answer and all of them have its date.
// That brings no count ahead of the date, since a peer may have counted the same time.
func (r *Ring) countDowntime(answers [][]byte) {
	differs := func(answer []byte) bool {
		var c count
		return json.Unmarshal(answer, &c) != nil || DayOf(c.At) != r.today()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.down == 0 || len(answers) == 0 || slices.ContainsFunc(answers, differs) {
		return
	}
	if r.down <= downMax {
		for _, k := range r.Held() {
			id, byDate := k.ID.String(), r.clock.Elapsed()+time.UnixMilli((k.ID.Day()+Life).Start()).Sub(r.clock.Now())
			r.due[id] = min(r.due[id], max(r.due[id]-r.down, byDate))
		}
	}
	r.down = 0
}

// Provide makes and spreads the keys that no peer has, from the oldest day that is kept until some time ahead.
func (r *Ring) Provide(ctx context.Context, ahead time.Duration) error {
	if len(r.lacking(ahead)) == 0 {
		return nil
	}
	if _, err := r.Tend(ctx); err != nil {
		return err
	}
	made := count{Left: map[string]time.Duration{}}
	for _, d := range r.lacking(ahead) {
		k := newKey(d)
		made.Keys, made.Left[k.ID.String()] = append(made.Keys, k.stored), time.UnixMilli((d + Life).Start()).Sub(r.clock.Now())
	}
	if err := r.take(made); err != nil {
		return err
	}
	_, err := r.Tend(ctx)
	return err
}

func (r *Ring) lacking(ahead time.Duration) (days []Day) {
	now := r.clock.Now()
	for d := DayOf(now.UnixMilli()) - Life + 1; d <= DayOf(now.Add(ahead).UnixMilli()); d++ {
		if r.For(d) == nil {
			days = append(days, d)
		}
	}
	return days
}

// Confirm takes a person's word for the date in the place of the count. The next Tend destroys what is overdue.
func (r *Ring) Confirm(today Day) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, k := range r.Held() {
		if k.ID.Day()+Life <= today {
			r.due[k.ID.String()] = 0
		}
	}
}

func (r *Ring) encode(keys []*Key) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := count{Left: map[string]time.Duration{}, Gone: r.gone, At: r.clock.Now().UnixMilli(), Down: r.down}
	for id, due := range r.due {
		c.Left[id] = due - r.clock.Elapsed()
	}
	for _, k := range keys {
		c.Keys = append(c.Keys, k.stored)
	}
	raw, _ := json.Marshal(c) // it cannot fail on these types
	return raw
}

func (r *Ring) merge(raw []byte) error {
	var c count
	if json.Unmarshal(raw, &c) != nil || slices.ContainsFunc(c.Keys, func(k []byte) bool { return len(k) != storedSize }) {
		return errors.New("a list of the keys of days cannot be read")
	}
	return r.take(c)
}

// take adopts keys, and of two counts the one that is further: nobody counts time that has not passed.
func (r *Ring) take(c count) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range c.Gone {
		r.noteGone(id)
	}
	keys := slices.Clone(r.Held())
	for _, stored := range c.Keys {
		k := keyOf(stored)
		id := k.ID.String()
		if _, held := r.due[id]; held || r.past(k) || slices.Contains(r.gone, id) {
			continue
		}
		if err = atomicfile.Replace(filepath.Join(r.dir, id+keySuffix), stored, 0o600); err != nil {
			break
		}
		keys, r.due[id] = append(keys, k), r.clock.Elapsed()+leftMax
	}
	slices.SortFunc(keys, func(a, b *Key) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	r.keys.Store(&keys)
	for id, left := range c.Left {
		if due, held := r.due[id]; held {
			r.due[id] = min(due, r.clock.Elapsed()+left)
		}
	}
	return err
}

func (r *Ring) noteGone(id string) {
	if _, held := r.due[id]; held {
		r.due[id] = 0
	}
	if i, known := slices.BinarySearch(r.gone, id); !known {
		r.gone = slices.Insert(r.gone, i, id)
		r.gone = r.gone[max(0, len(r.gone)-goneMax):]
	}
}

// destroy takes the keys that are counted out, and whose day is past, or so far ahead that a clock was wrong.
func (r *Ring) destroy() (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	keys := slices.DeleteFunc(slices.Clone(r.Held()), func(k *Key) bool {
		id := k.ID.String()
		if r.clock.Elapsed() < r.due[id] || !r.past(k) && k.ID.Day() <= r.today()+1 {
			return false
		}
		if failed := shred(filepath.Join(r.dir, id+keySuffix)); failed != nil {
			err = failed
			return false
		}
		delete(r.due, id)
		r.noteGone(id)
		return true
	})
	r.keys.Store(&keys)
	return err
}
