// Package caseload keeps the open cases of one kind, such as appeals, in memory by county.
//
// Every open office page polls for its cases, but the replica stores them by person. An Index reads the
// replica once, and then only the people whose records have changed. It shows every acknowledged write,
// as a view does.
package caseload

import (
	"context"
	"slices"
	"sync"
	"time"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
)

// Case is an open case. Value is shared, and must not be modified.
type Case[T any] struct {
	Person   displaypb.Person
	Division string
	Value    T
}

// Reader calls add with a person's open cases. The zero Person stands for everybody in the shard.
type Reader[T any] func(shard machine.Reader, person displaypb.Person, add func(Case[T]))

const (
	// maxChanged is the number of changed people above which the index reads all cases instead.
	maxChanged = 4096
	// rebuildAfter bounds how long the index can miss a change. Without a quorum, update may read a
	// touched person before the change is visible.
	rebuildAfter = time.Minute
)

// Index is safe for concurrent use. The zero value is ready.
type Index[T any] struct {
	// Unwatched says that nobody calls Touch, so every request reads all cases.
	Unwatched bool

	changesMu sync.Mutex // never held during a read, because the state machine takes it
	changed   []displaypb.Person
	complete  bool // if false, changed may lack people, and all cases must be read

	mu         sync.Mutex
	builtAt    time.Duration
	byCounty   map[string]map[displaypb.Person][]Case[T]
	countiesOf map[displaypb.Person][]string
}

// Touch notes that a person's records have changed. The zero Person stands for everybody.
func (x *Index[T]) Touch(p displaypb.Person) {
	x.changesMu.Lock()
	defer x.changesMu.Unlock()
	if p == (displaypb.Person{}) || len(x.changed) == maxChanged {
		x.changed, x.complete = nil, false
	}
	if x.complete {
		x.changed = append(x.changed, p)
	}
}

func (x *Index[T]) takeChanged() (changed []displaypb.Person, complete bool) {
	x.changesMu.Lock()
	defer x.changesMu.Unlock()
	changed, complete = x.changed, x.complete
	x.changed, x.complete = nil, !x.Unwatched
	return changed, complete
}

// Within returns the cases of a division and its lower divisions, or all cases if division is empty. They
// are in no order, and at least as new as the views of tx.
func (x *Index[T]) Within(ctx context.Context, c *core.Core, tx *core.Tx, division string, read Reader[T]) (found []T, err error) {
	tx.ViewAll() // from here on, Touch has been called for every acknowledged write
	if err := tx.Err(); err != nil {
		return nil, err
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.update(ctx, c, read); err != nil {
		x.Touch(displaypb.Person{})
		return nil, err
	}
	for county, people := range x.byCounty {
		if division != "" && county != "" && !colour.Meet(county, division) {
			continue
		}
		for _, cases := range people {
			for i := range cases {
				if division == "" || colour.Within(cases[i].Division, division) {
					found = append(found, cases[i].Value)
				}
			}
		}
	}
	return found, nil
}

// update reads what has changed. It opens views of its own, because Touch is called before views show the change.
func (x *Index[T]) update(ctx context.Context, c *core.Core, read Reader[T]) error {
	changed, complete := x.takeChanged()
	now := c.Clock.Elapsed()
	rebuild := !complete || now-x.builtAt > rebuildAfter
	if !rebuild && len(changed) == 0 {
		return nil
	}
	tx := c.Begin(ctx)
	defer tx.Close()
	if rebuild {
		x.byCounty, x.countiesOf = map[string]map[displaypb.Person][]Case[T]{}, map[displaypb.Person][]string{}
		x.builtAt = now
		for shard := range c.Proposer.Shards() {
			read(tx.Shard(shard), displaypb.Person{}, x.add)
		}
		return tx.Err()
	}
	for _, p := range changed {
		x.remove(p)
		read(tx.Reader(p), p, x.add)
	}
	return tx.Err()
}

func (x *Index[T]) add(c Case[T]) {
	county := core.County(c.Division)
	if x.byCounty[county] == nil {
		x.byCounty[county] = map[displaypb.Person][]Case[T]{}
	}
	x.byCounty[county][c.Person] = append(x.byCounty[county][c.Person], c)
	if !slices.Contains(x.countiesOf[c.Person], county) {
		x.countiesOf[c.Person] = append(x.countiesOf[c.Person], county)
	}
}

func (x *Index[T]) remove(p displaypb.Person) {
	for _, county := range x.countiesOf[p] {
		delete(x.byCounty[county], p)
	}
	delete(x.countiesOf, p)
}
