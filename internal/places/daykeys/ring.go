package daykeys

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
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
	goneMax   = 400 // how many destroyed keys to remember, for a holder that returns
	leftMax   = (Life + 1) * 24 * time.Hour
	downMax   = 90 * 24 * time.Hour // a longer gap is assumed to be a wrong clock
)

// Peers sends a message to Ring.Hear on every other key holder, and returns the responses that arrive.
type Peers func(ctx context.Context, message []byte) [][]byte

// Config configures a Ring.
type Config struct {
	Dir   string
	Clock clock.Clock
	Peers Peers
	// Host returns this machine's name, in which case its disk stores shares instead of keys. If nil or "", it stores keys.
	Host func() string
	Log  *slog.Logger // may be nil
}

// Ring is one process's keys. It is safe for concurrent use.
type Ring struct {
	dir   string
	clock clock.Clock
	peers Peers
	host  func() string
	keys  atomic.Pointer[[]*Key] // by id

	mu    sync.Mutex
	files map[string][]byte        // by id: the key or the share that is on the disk
	due   map[string]time.Duration // by id: the Elapsed value at which a key's lifetime runs out
	gone  []string
	down  time.Duration // this holder's downtime, by its own clock, not yet deducted from due
}

// count is the message between holders. Without Keys, Shares and Host, it is also the content of countFile.
type count struct {
	Keys   [][]byte                 `json:"keys,omitempty"`
	Shares [][]byte                 `json:"shares,omitempty"` // of the keys that the writer lacks
	Host   string                   `json:"host,omitempty"`
	Left   map[string]time.Duration `json:"left"`
	Gone   []string                 `json:"gone"`
	At     int64                    `json:"at,omitzero"` // by the writer's clock, in Unix milliseconds
	Down   time.Duration            `json:"down,omitzero"`
}

// Open loads the keys in c.Dir, creating the folder if necessary.
func Open(c Config) (*Ring, error) {
	if err := os.MkdirAll(c.Dir, 0o700); err != nil {
		return nil, err
	}
	keys, files, broken, err := load(c.Dir)
	for _, name := range broken {
		err = errors.Join(err, shred(filepath.Join(c.Dir, name)))
	}
	if err != nil {
		return nil, err
	}
	r := &Ring{dir: c.Dir, clock: c.Clock, peers: c.Peers, host: c.Host, files: files, due: map[string]time.Duration{}}
	if r.host == nil {
		r.host = func() string { return "" }
	}
	r.keys.Store(&keys)
	for id := range files {
		r.due[id] = c.Clock.Elapsed() + leftMax // until countFile or a peer gives an earlier time
	}
	if err := r.resume(); err != nil && len(keys) > 0 && c.Log != nil {
		c.Log.Warn("the count of the keys' time cannot be read; unless a peer has it, they stay up to 15 days too long: then confirm the date with qianma trips keys --today",
			"file", filepath.Join(c.Dir, countFile), "error", err)
	}
	return r, nil
}

// resume restores the keys' remaining lifetimes from countFile.
func (r *Ring) resume() error {
	raw, err := os.ReadFile(filepath.Join(r.dir, countFile))
	if err != nil {
		return err
	}
	var was count
	if err := json.Unmarshal(raw, &was); err != nil {
		return err
	}
	if was.At != 0 {
		r.down = max(0, was.Down+r.clock.Now().Sub(time.UnixMilli(was.At)))
	}
	return r.take(count{Left: was.Left, Gone: was.Gone})
}

func (r *Ring) today() Day { return DayOf(r.clock.Now().UnixMilli()) }

func (r *Ring) past(k *Key) bool { return k.ID.Day()+Life <= r.today() }

// Held returns all keys on this disk, whole or as a share, oldest first.
func (r *Ring) Held() []*Key { return *r.keys.Load() }

// Live returns the keys that are complete and not expired.
func (r *Ring) Live() []*Key {
	keys := r.Held()
	today := r.today()
	if unusable := func(k *Key) bool { return !k.isKnown() || k.ID.Day()+Life <= today }; slices.ContainsFunc(keys, unusable) {
		return slices.DeleteFunc(slices.Clone(keys), unusable)
	}
	return keys
}

// Overdue counts the keys that are still held although their date has passed.
func (r *Ring) Overdue() int {
	return len(slices.DeleteFunc(slices.Clone(r.Held()), func(k *Key) bool { return !r.past(k) }))
}

// For returns the key that encrypts a day's records, or nil.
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

// Tend syncs with the peers, destroys expired keys, and saves the remaining lifetimes. It returns how many peers answered.
func (r *Ring) Tend(ctx context.Context) (answered int, err error) {
	message := r.encode(r.Held())
	answers := r.peers(ctx, message)
	err = r.merge(message) // a holder that no longer keeps shares needs no peer to write its keys
	for _, answer := range answers {
		err = errors.Join(err, r.merge(answer))
	}
	r.countDowntime(answers)
	return len(answers), errors.Join(err, r.destroy(), atomicfile.Replace(filepath.Join(r.dir, countFile), r.encode(nil), 0o600))
}

// countDowntime deducts this holder's downtime from its keys' lifetimes, once peers answer and all agree with its date. It
// never moves an expiry before the key's expiry date, since a peer may have counted the same time.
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

// Provide creates and distributes the keys that no peer has, from the oldest retained day until ahead from now.
func (r *Ring) Provide(ctx context.Context, ahead time.Duration) error {
	if len(r.lacking(ahead)) == 0 {
		return nil
	}
	if _, err := r.Tend(ctx); err != nil {
		return err
	}
	made := count{Host: r.host(), Left: map[string]time.Duration{}}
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

// Confirm trusts an operator's date instead of the counted lifetimes. The next Tend destroys the overdue keys.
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
	if len(keys) > 0 {
		c.Host = r.host()
	}
	for _, k := range keys {
		if k.isKnown() {
			c.Keys = append(c.Keys, k.stored)
		} else if share := r.files[k.ID.String()]; len(share) == shareSize {
			c.Shares = append(c.Shares, share)
		}
	}
	raw, _ := json.Marshal(c) // it cannot fail on these types
	return raw
}

func (r *Ring) merge(raw []byte) error {
	var c count
	differs := func(all [][]byte, size int) bool {
		return slices.ContainsFunc(all, func(b []byte) bool { return len(b) != size })
	}
	if json.Unmarshal(raw, &c) != nil || differs(c.Keys, storedSize) || differs(c.Shares, shareSize) {
		return errors.New("a list of the keys of days cannot be read")
	}
	return r.take(c)
}

// take adopts a message's keys. Of two remaining lifetimes it keeps the shorter, since no holder counts time that has not
// passed.
func (r *Ring) take(c count) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range c.Gone {
		r.noteGone(id)
	}
	keys, host := slices.Clone(r.Held()), r.host()
	for _, k := range r.keysIn(c) {
		id := k.ID.String()
		i := slices.IndexFunc(keys, func(held *Key) bool { return held.ID == k.ID })
		if i < 0 && (r.past(k) || slices.Contains(r.gone, id)) {
			continue
		}
		if i >= 0 {
			keys[i] = k
		}
		switch {
		case host != "" && c.Host != host: // another host has it, so a share is enough
			err = errors.Join(err, r.write(id, k.shareFor(host)))
		case host == "" || i < 0:
			err = errors.Join(err, r.write(id, k.stored))
		}
		if i < 0 && r.files[id] != nil {
			keys, r.due[id] = append(keys, k), r.clock.Elapsed()+leftMax
		}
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

// keysIn returns the keys in a message, and the keys that its shares reconstruct together with ours.
func (r *Ring) keysIn(c count) (keys []*Key) {
	for _, stored := range c.Keys {
		keys = append(keys, keyOf(stored))
	}
	for _, theirs := range c.Shares {
		if ours := r.files[ID(theirs).String()]; len(ours) == shareSize {
			if k := combine(ours, theirs); k != nil {
				keys = append(keys, k)
			}
		}
	}
	return keys
}

func (r *Ring) path(id string, content []byte) string {
	return filepath.Join(r.dir, id+suffixOf(content))
}

// write makes a key or a share the only file of an id.
func (r *Ring) write(id string, content []byte) error {
	old := r.files[id]
	if bytes.Equal(old, content) {
		return nil
	}
	err := atomicfile.Replace(r.path(id, content), content, 0o600)
	if err == nil && old != nil && len(old) != len(content) {
		err = shred(r.path(id, old))
	}
	if err == nil {
		r.files[id] = content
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

// destroy shreds the keys whose lifetime has run out, if their day has expired or is so far ahead that a clock was wrong.
func (r *Ring) destroy() (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	keys := slices.DeleteFunc(slices.Clone(r.Held()), func(k *Key) bool {
		id := k.ID.String()
		if r.clock.Elapsed() < r.due[id] || !r.past(k) && k.ID.Day() <= r.today()+1 {
			return false
		}
		if failed := errors.Join(shred(filepath.Join(r.dir, id+keySuffix)), shred(filepath.Join(r.dir, id+shareSuffix))); failed != nil {
			err = failed
			return false
		}
		delete(r.due, id)
		delete(r.files, id)
		r.noteGone(id)
		return true
	})
	r.keys.Store(&keys)
	return err
}
