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

	"qianma/chaos/internal/oracle"
	"qianma/cluster/checksum"
	"qianma/cluster/retention"
	"qianma/middle-store/store"
)

// longDowntime is longer than the period of tests and its margin.
const longDowntime = 40 * 24 * time.Hour

// peopleTable has a row for each swab.
const peopleTable = "'p'"

// absentee is a middle store that is down while facts come and expire.
type absentee struct {
	*carrier // of which only the store is used
	left     time.Time
}

// comeBack does nothing until the store has been down for downtime. It then catches the store up, compares
// it with a store that stayed up, and closes it.
func (a *absentee) comeBack(p *memory, downtime time.Duration) error {
	if a.carrier == nil {
		a.carrier = &carrier{p: p, disk: vfs.NewMem()}
	} else if p.Now().Sub(a.left) < downtime {
		return nil
	}
	period := oracle.Periods[oracle.Tests]
	missedRetention := p.Now().Sub(a.left) > time.Duration(period)*24*time.Hour
	a.left = p.Now()
	if stopped := a.catchUp(p); stopped != nil {
		if check(a.store.Close()); !missedRetention {
			return fmt.Errorf("a middle store was down for less than %d days, and stopped: %w", period, stopped)
		}
		a.folded = carrier{}.folded // its supervisor starts it again
		check(a.catchUp(p))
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

// catchUp opens the store, and folds what both carriers have.
func (a *absentee) catchUp(p *memory) error {
	a.openStore()
	return errors.Join(a.fold(p.carriers[0]), a.fold(p.carriers[1]))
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
