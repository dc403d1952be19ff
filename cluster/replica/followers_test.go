package replica

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// Goal: only voters that follow in the leader's own term and have answered what
// was sent after the question count, however late, early or often answers come.
func TestOnlyAnswersToWhatCameAfterTheQuestionCount(t *testing.T) {
	members := []raft.Server{{ID: "a"}, {ID: "b"}, {ID: "c"}, {ID: "d", Suffrage: raft.Nonvoter}}
	var f followers
	want := func(what string, ok bool) {
		t.Helper()
		if got := f.majority(members, "a", 3, 10); got != ok {
			t.Errorf("%s: a majority %v, want %v", what, got, ok)
		}
	}
	want("nobody has answered", false)
	f.follows("b", 3, 10)
	want("an answer to what was sent before", false)
	f.follows("d", 3, 12)
	want("a member without a vote", false)
	f.follows("c", 2, 13)
	want("an answer of an earlier term", false)
	f.follows("b", 3, 11)
	f.follows("b", 3, 9) // overtaken on another connection
	want("one of two followers", true)
	if f.majority(members, "d", 3, 10) {
		t.Error("a leader without a vote was counted")
	}
	if !f.majority(members[:1], "a", 3, 10) {
		t.Error("a leader that is alone is no majority")
	}
}

// valve holds back what has come for a process, as a pause of the process does.
type valve struct {
	mu   sync.Mutex
	shut chan struct{} // nil: what comes is read
	held int           // pieces that lie unread
}

func (v *valve) close() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.shut = make(chan struct{})
}

func (v *valve) open() {
	v.mu.Lock()
	defer v.mu.Unlock()
	close(v.shut)
	v.shut = nil
}

func (v *valve) holding() int {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.held
}

func (v *valve) pass() {
	v.mu.Lock()
	shut := v.shut
	if shut != nil {
		v.held++
	}
	v.mu.Unlock()
	if shut != nil {
		<-shut
	}
}

type valvedConn struct {
	net.Conn
	valve *valve
}

func (c valvedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 {
		c.valve.pass()
	}
	return n, err
}

type valvedDialer struct {
	Dialer
	valve *valve
}

func (d valvedDialer) Group(ctx context.Context, name, group string) (net.Conn, error) {
	c, err := d.Dialer.Group(ctx, name, group)
	if err != nil {
		return nil, err
	}
	return valvedConn{c, d.valve}, nil
}

// Goal: a leader that was stopped while another was elected shows no view without
// what that one acknowledged. Method: answers from before lie unread at the old
// leader, which is cut off; it is asked for a view, and then reads them. Once it
// has stepped down it is joined with the others again, and has to show the write.
func TestALeaderThatWasPausedMissesNoWrite(t *testing.T) {
	valves := map[string]*valve{}
	w := three(t, func(c *Config) {
		// Leadership moves when the test wants it, until the lease ends the old lead.
		c.Tuning.Heartbeat, c.Tuning.Lease = 10*time.Second, 4*time.Second
		valves[c.Name] = new(valve)
		c.Dialer = valvedDialer{c.Dialer, valves[c.Name]}
	})
	old := w.leader()
	old.put(t, toyCommand(1, "before"))
	v := valves[old.name]
	v.close()
	raftOf(old).VerifyLeader() // has a heartbeat sent to each follower
	until(t, "their answers to heartbeats and to entries to lie unread", func() bool { return v.holding() == 4 })
	w.split([]string{old.name}, w.besides(old))
	w.node(w.besides(old)[0]).group0().raft.campaign()
	w.leaderOf(w.besides(old)...).put(t, toyCommand(2, "after"))

	shown := make(chan string, 1)
	go func() { shown <- old.dump(t, true) }()
	until(t, "the question", func() bool {
		old.group0().reader.mu.Lock()
		defer old.group0().reader.mu.Unlock()
		return old.group0().reader.running
	})
	pause(t.Context(), 50*time.Millisecond) // raft has the question; too short a pause would only prove less
	v.open()
	until(t, "an answer, or the end of the old lead", func() bool {
		_, leads := old.Leader(0)
		return !leads || len(shown) > 0
	})
	w.heal()
	if got, want := <-shown, w.leader().dump(t, true); got != want {
		t.Errorf("the old leader shows %s; acknowledged was %s", got, want)
	}
}
