package replica

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"qianma/cluster/machine"
)

// versionedState counts its views, whose AsOf is the version at their opening.
type versionedState struct{ version, opened, closed int64 }

func (s *versionedState) view() (machine.View, error) {
	s.opened++
	return &versionedView{state: s, version: s.version}, nil
}

type versionedView struct {
	machine.Reader
	state   *versionedState
	version int64
	err     error
}

func (v *versionedView) Get([]byte) ([]byte, bool) {
	v.err = errors.New("the disk has failed")
	return nil, false
}

func (v *versionedView) AsOf() int64  { return v.version }
func (v *versionedView) Err() error   { return v.err }
func (v *versionedView) Close() error { v.state.closed++; return v.err }

func TestViewsAreReusedOnlyWhileTheyAreCurrent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s versionedState
		pool := viewPool{open: s.view}
		take := func(when string, wantOpened int64) machine.View {
			v, err := pool.take()
			if err != nil || v.AsOf() != s.version || s.opened != wantOpened {
				t.Fatalf("%s: version %d of %d, %d views opened, want %d: %v", when, v.AsOf(), s.version, s.opened, wantOpened, err)
			}
			return v
		}
		first := take("at first", 1)
		first.Close()
		first.Close()
		held := take("without a change", 1)
		take("beside another reader", 2).Close()
		pool.change(func() {
			take("before the write", 3).Close()
			s.version++
			take("after the write", 4).Close()
		})
		failed := take("after the change", 5)
		held.Close()
		if failed.Get(nil); failed.Close() == nil {
			t.Error("a failed read was not reported")
		}
		take("after an outdated and a failed view were closed", 6).Close()

		<-time.After(viewLife)
		synctest.Wait()
		if s.closed != s.opened {
			t.Errorf("an idle pool has closed %d of %d views", s.closed, s.opened)
		}
	})
}
