package replica

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"qianma/cluster/replica/state"
)

// silentPeer is a group of two, whose other member answers no call.
type silentPeer struct {
	configuration
	level []byte // that the group was given
}

func (s *silentPeer) apply(_ state.Kind, level []byte) (any, error) {
	s.level = level
	return nil, nil
}

func (*silentPeer) members() []Member { return []Member{{Name: "a"}, {Name: "b"}} }

func (*silentPeer) Call(context.Context, string, string, []byte) ([]byte, error) {
	return nil, errors.New("no answer")
}

// Hosts come up minutes apart. One missed answer must not leave their group in the first release's format.
func TestAGroupThatFormsLateWaitsForItsMembers(t *testing.T) {
	running, err := three(t, nil).leader().group(0)
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		p := &process{cfg: Config{Name: "a", Calls: new(silentPeer)}, started: time.Now().Add(-time.Hour)}
		p.layout.Store(new(Layout))
		group := new(silentPeer)
		m := newMembership(&shared{process: p, log: slog.New(slog.DiscardHandler), fsm: running.fsm}, group, nil)
		if m.firstLevel(t.Context()) == nil {
			t.Fatal("the group begins after one missed answer")
		}
		<-time.After(firstLevelTimeout)
		if err := m.firstLevel(t.Context()); err != nil {
			t.Fatal("a member that stays away keeps the group from beginning:", err)
		}
		if want := m.fsm.MaxVersions().Append(nil); !bytes.Equal(group.level, want) {
			t.Errorf("the group begins at level %v, want %v", group.level, want)
		}
	})
}
