package state

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"qianma/cluster/machine"
)

// Goal: what a snapshot holds, when one is needed and what a power cut leaves can be read
// and extended without Go. Method: the scripts under testdata/snapshots drive states as
// raft does, entry by entry. Below the line stands what each named state is afterwards. To
// accept new answers run the test with -rewrite, and read the difference.
func TestSnapshotScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/snapshots", func(t *testing.T, path string) {
		g := &group{t: t, states: map[string]*replicaState{}}
		datadriven.RunTest(t, path, g.run)
	})
}

// group is a log and the states that are made of it.
type group struct {
	t      *testing.T
	log    []*raft.Log // what is left of it
	last   uint64
	states map[string]*replicaState
}

// replicaState is one state with its disk.
type replicaState struct {
	*driven
	disk *vfs.MemFS
}

// run answers one block.
//
//	write a b    commits one entry for each word below, which a and b apply; a leads
//	replay c     c applies what the log still has
//	snapshot a   a records one, and the log is cut behind it
//	send a c     c gets a's snapshot
//	crash a      a loses its power, and starts again
func (g *group) run(t *testing.T, d *datadriven.TestData) string {
	var names []string
	for _, a := range d.CmdArgs {
		names = append(names, a.Key)
	}
	first := g.state(names[0])
	var err error
	switch d.Cmd {
	case "write":
		g.write(first, strings.Fields(d.Input))
		for _, name := range names {
			err = errors.Join(err, g.replay(g.state(name)))
		}
	case "replay":
		err = g.replay(first)
	case "snapshot":
		err = g.snapshot(first)
	case "send":
		err = send(first, g.state(names[1]))
		names = names[1:]
	case "crash":
		first.disk = first.disk.CrashClone(vfs.CrashCloneCfg{})
		first.close()
		first.driven = openOn(g.t, first.disk)
	default:
		d.Fatalf(t, "there is no command %s", d.Cmd)
	}
	var out []string
	if err != nil {
		out = []string{"error: " + err.Error()}
	}
	for _, name := range names {
		out = append(out, name+": "+g.state(name).show(t))
	}
	return strings.Join(out, "\n")
}

// state is the one of a name, empty when it is first named.
func (g *group) state(name string) *replicaState {
	if g.states[name] == nil {
		disk := vfs.NewCrashableMem()
		g.states[name] = &replicaState{openOn(g.t, disk), disk}
	}
	return g.states[name]
}

// write has the leader propose each word, and apply it before the next.
func (g *group) write(leader *replicaState, words []string) {
	if g.last == 0 {
		h := leader.Header(KindGenesis, 1, 1)
		g.commit(leader, binary.BigEndian.AppendUint64(h.Append(nil), 1))
	}
	for _, w := range words {
		h := leader.Header(KindPropose, 1, g.last)
		g.commit(leader, AppendProposal(h.Append(nil), &machine.Proposal{Commands: [][]byte{[]byte(w)}}))
	}
}

func (g *group) commit(leader *replicaState, entry []byte) {
	g.last++
	l := &raft.Log{Index: g.last, Term: 1, Type: raft.LogCommand, Data: entry}
	g.log = append(g.log, l)
	leader.Apply(l)
}

func (g *group) replay(s *replicaState) error {
	if at := s.Meta().Index; at < g.last && (len(g.log) == 0 || g.log[0].Index > at+1) {
		return fmt.Errorf("the log has lost entry %d: a snapshot is needed", at+1)
	}
	s.ApplyBatch(g.log) // what the state holds already is left out
	return s.stopped
}

func (g *group) snapshot(s *replicaState) error {
	at := s.Meta().Index
	frozen, err := s.Snapshot()
	if err != nil {
		return err
	}
	defer frozen.Release()
	sink, err := s.Snapshots().Create(raft.SnapshotVersionMax, at, 1, raft.Configuration{}, 0, nil)
	if err != nil {
		return err
	}
	g.log = slices.DeleteFunc(g.log, func(l *raft.Log) bool { return l.Index <= at })
	return frozen.Persist(sink)
}

func send(from, to *replicaState) error {
	meta, stream, err := from.Snapshots().Open(from.LastSnapshot().ID)
	if err != nil {
		return err
	}
	defer stream.Close()
	if _, _, err := Prepare(context.Background(), stream, nil); err != nil {
		return err
	}
	sink, err := to.Snapshots().Create(meta.Version, meta.Index, meta.Term, meta.Configuration, meta.ConfigurationIndex, nil)
	if err != nil {
		return err
	}
	if _, err := io.Copy(sink, stream); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	if err := sink.Close(); err != nil {
		return err
	}
	_, name, err := to.Snapshots().Open(sink.ID())
	if err != nil {
		return err
	}
	return to.Restore(name)
}

// show is what a state holds, and of which entries.
func (s *replicaState) show(t *testing.T) string {
	v, err := s.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	held := []string{}
	v.Scan(nil, nil, func(key, _ []byte) bool { held = append(held, string(key)); return true })
	out := fmt.Sprintf("applied %d, ", s.Meta().Index)
	if meta := s.LastSnapshot(); meta != nil {
		out += fmt.Sprintf("snapshot at %d, ", meta.Index)
	}
	return out + fmt.Sprintf("holds %v", held)
}
