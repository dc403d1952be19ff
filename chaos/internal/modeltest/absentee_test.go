//go:build !race

package modeltest

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/checksum"
	"qianma/cluster/retention"
	"qianma/middle-store/store"
)

// absence is longer than the period of tests and its margin.
const absence = 40 * 24 * time.Hour

// peopleTable has a row for each swab.
const peopleTable = "'p'"

// absentee is a middle store that is down while facts come and expire.
type absentee struct {
	*carrier // of which only the store is used
	left     time.Time
}

// comeBack has it catch up, be compared with a store that was never away, and go down again.
func (a *absentee) comeBack(p *memory) error {
	if a.carrier == nil {
		a.carrier = &carrier{p: p, disk: vfs.NewMem()}
	} else if p.Now().Sub(a.left) < absence {
		return nil
	}
	a.left = p.Now()
	a.openStore()
	for _, from := range p.carriers {
		a.fold(from)
	}
	var differs error
	got, want := sumsOf(a.store), sumsOf(p.carriers[0].store)
	// An order may have come after the other store's sweep, and before this one's.
	preservesMore := retention.TermsOf(p.carriers[0].display.State(0)).PreservedSum != 0 && got.Rows[peopleTable].Count > want.Rows[peopleTable].Count
	if !preservesMore && !reflect.DeepEqual(got, want) {
		differs = fmt.Errorf("a middle store that was away has %+v, and one that was not %+v", got, want)
	}
	return errors.Join(differs, a.store.Close())
}

// sumsOf waits for the sweep that a store owes.
func sumsOf(s *store.Store) checksum.Sums {
	for {
		pinned := must(s.Pin())
		sums := must(pinned.Sum(context.Background()))
		if check(pinned.Close()); !pinned.Basis().Sweeping {
			return sums
		}
		synctest.Sleep(time.Second)
	}
}
