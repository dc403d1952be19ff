// Package labs records when each lab last sent a result, so that an office notices a feed that has stopped.
//
// The times are not replicated facts: each process records the requests that it served, and merges the other
// processes' records on each query. A lost record makes a lab look silent, never active.
package labs

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/atomicfile"
)

// Heard is a lab's last delivery.
type Heard struct {
	At       time.Time `json:"at"`
	Division string    `json:"division,omitempty"` // of its access token
}

// Limits of a Register.
const (
	maxLabs = 10_000
	keptFor = 30 * 24 * time.Hour
)

// Register holds each lab's last delivery. It is safe for concurrent use. The zero value is in-memory and has no peers.
type Register struct {
	// Peers returns the output of Encode from the other processes, and whether all of them answered.
	Peers func(context.Context) (records [][]byte, complete bool)

	mu         sync.Mutex
	deliveries map[string]Heard
	dirty      bool
}

// Note records a delivery.
func (r *Register) Note(lab string, h Heard) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.deliveries == nil {
		r.deliveries = map[string]Heard{}
	}
	before, known := r.deliveries[lab]
	hasRoom := known || len(r.deliveries) < maxLabs
	if hasRoom && h.At.After(before.At) {
		r.deliveries[lab], r.dirty = h, true
	}
}

// Encode returns the record for Merge.
func (r *Register) Encode() []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	raw, _ := json.Marshal(r.deliveries) // times and strings always marshal
	return raw
}

// Merge keeps the later time of each lab. It skips a damaged record.
func (r *Register) Merge(record []byte) {
	var heard map[string]Heard
	if json.Unmarshal(record, &heard) == nil {
		for lab, h := range heard {
			r.Note(lab, h)
		}
	}
}

// Save writes the record to a file, if the record has changed.
func (r *Register) Save(path string) error {
	r.mu.Lock()
	dirty := r.dirty
	r.dirty = false
	r.mu.Unlock()
	if !dirty {
		return nil
	}
	err := atomicfile.Replace(path, r.Encode(), 0o600)
	if err != nil {
		r.mu.Lock()
		r.dirty = true
		r.mu.Unlock()
	}
	return err
}

// Lab is a lab that has a grant in force, or has sent a result within keptFor.
type Lab struct {
	ID           string    `json:"lab"`
	Division     string    `json:"division,omitempty"`
	LastResultAt time.Time `json:"last_result_at,omitzero"`
	GrantUntil   time.Time `json:"grant_until,omitzero"`
	Silent       bool      `json:"silent"`
}

// List returns the labs, the longest silent first. complete is false if a process did not answer.
func (r *Register) List(ctx context.Context, grants []access.Grant, now time.Time, silence time.Duration) (list []Lab, complete bool) {
	complete = true
	if r.Peers != nil {
		var records [][]byte
		records, complete = r.Peers(ctx)
		for _, record := range records {
			r.Merge(record)
		}
	}
	byID := granted(grants)
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.deliveries, func(_ string, h Heard) bool { return now.Sub(h.At) > keptFor })
	for id, h := range r.deliveries {
		byID[id] = Lab{ID: id, Division: h.Division, LastResultAt: h.At.UTC(), GrantUntil: byID[id].GrantUntil}
	}
	for _, lab := range byID {
		lab.Silent = now.Sub(lab.LastResultAt) > silence
		list = append(list, lab)
	}
	slices.SortFunc(list, func(a, b Lab) int { return cmp.Or(a.LastResultAt.Compare(b.LastResultAt), cmp.Compare(a.ID, b.ID)) })
	return list, complete
}

// granted returns the labs that have a grant in force, each with its latest end.
func granted(grants []access.Grant) map[string]Lab {
	byID := map[string]Lab{}
	for _, g := range grants {
		inForce := g.State == access.Enrolled || g.State == access.Granted
		if inForce && g.Unit != "" && g.Until.After(byID[g.Unit].GrantUntil) {
			byID[g.Unit] = Lab{ID: g.Unit, Division: g.Division, GrantUntil: g.Until}
		}
	}
	return byID
}
