package main

import (
	"maps"
	"os"
	"slices"

	"qianma/chaos/internal/overlay"
)

// plant is a bug that is inserted into the code of cluster/ at build time, to test that the simulation finds it. The
// source tree is never changed. Every program contains all plants, disabled; a schedule names the plant to enable.
type plant struct {
	why   string
	edits []replacement
}

type replacement = overlay.Edit

func plantNames() []string { return slices.Sorted(maps.Keys(plants)) }

var plants = map[string]plant{
	"log-not-synced": {"entries and votes are acknowledged before they are on disk", []replacement{
		{"cluster/raftlog/store.go", "b.Commit(pebble.Sync)", `b.Commit(map[bool]*pebble.WriteOptions{true: pebble.NoSync, false: pebble.Sync}[planted("log-not-synced")])`},
	}},
	"names-not-synced": {"a directory's names are not synced", []replacement{
		{"cluster/raftlog/store.go", "	d, err := fs.OpenDir(dir)\n", "	if planted(\"names-not-synced\") {\n		return nil\n	}\n	d, err := fs.OpenDir(dir)\n"},
	}},
	"log-behind-snapshot": {"a log begins behind its snapshot, whose term raft does not find then", []replacement{
		{"cluster/raftlog/group.go", "	if hi < g.last {\n		if hi--", `	if hi < g.last && !planted("log-behind-snapshot") {
		if hi--`},
	}},
	"state-not-flushed": {"the log is cut behind a state that is not on disk", []replacement{
		{"cluster/replica/state/snapshot.go", "if err := z.gen.db.Flush(); err != nil {", `if planted("state-not-flushed") {
	} else if err := z.gen.db.Flush(); err != nil {`},
	}},
	"vote-in-two-steps": {"hashicorp/raft#661: a vote's term and candidate become durable one after the other", []replacement{
		{"cluster/raftlog/group.go", "	if string(key) == string(keyVoteTerm) {", `	if string(key) == string(keyVoteTerm) && planted("vote-in-two-steps") {
		defer mishap.Point("mid-vote").Hit()
	} else if string(key) == string(keyVoteTerm) {`},
		{"cluster/raftlog/group.go", "	\"github.com/hashicorp/raft\"\n", "	\"github.com/hashicorp/raft\"\n\n	\"qianma/cluster/mishap\"\n"},
	}},
	"heartbeats-beside": {"hashicorp/raft#695: heartbeats are handled beside the main loop", []replacement{
		{"cluster/replica/transport.go", "func (*transport) SetHeartbeatHandler(func(raft.RPC)) {}", `func (t *transport) SetHeartbeatHandler(h func(raft.RPC)) {
	if planted("heartbeats-beside") {
		t.NetworkTransport.SetHeartbeatHandler(h)
	}
}`},
	}},
	"stale-tail": {"hashicorp/raft#697: a tail that contradicts an installed snapshot stays", []replacement{
		{"cluster/replica/reconcile.go", "	if last == 0 || first > meta.Index {", `	if last == 0 || first > meta.Index || planted("stale-tail") {`},
		{"cluster/replica/reconcile.go", "loop := i.times >= 2", `loop := i.times >= 2 && !planted("stale-tail")`},
	}},
	"stuck-transfer": {"hashicorp/raft#696: nobody sees that a leader refuses every entry", []replacement{
		{"cluster/replica/guards.go", "if since := n.transferStuckAt.Load(); since != 0 &&", `if since := n.transferStuckAt.Load(); since != 0 && !planted("stuck-transfer") &&`},
	}},
	"callers-forgotten": {"raft is stopped under calls that wait for it", []replacement{
		{"cluster/replica/restart.go", "	if in != nil && in.uses == 0 {", `	if in != nil && (in.uses == 0 || planted("callers-forgotten")) {
		in.uses = -1 << 30`},
		{"cluster/replica/instance.go", "ended.IsNil() {", `ended.IsNil() && !planted("callers-forgotten") {`},
	}},
	"pipeline-goes-on": {"a pipeline is used on after a refusal, whose answers nobody reads", []replacement{
		{"cluster/replica/transport.go", "	return newPipeline(p, stored), nil", `	if planted("pipeline-goes-on") {
		return p, nil
	}
	return newPipeline(p, stored), nil`},
	}},
	"messages-by-number": {"a message holds entries by their number alone", []replacement{
		{"cluster/replica/pipeline.go", "size > messageBytes && i > 0", `size > messageBytes && i > 0 && !planted("messages-by-number")`},
	}},
	"small-messages": {"no fault: messages are bounded so low that a schedule need not send megabytes", []replacement{
		{"cluster/replica/pipeline.go", "const messageBytes = 2 << 20", `var messageBytes = map[bool]int{false: 2 << 20, true: 4 << 10}[planted("small-messages")]`},
	}},
	"damage-unseen": {"a replica whose disk has lost a table is started again and again", []replacement{
		{"cluster/raftlog/store.go", `if errors.Is(err, fs.ErrNotExist) || err != nil &&`, `if planted("damage-unseen") {
	} else if errors.Is(err, fs.ErrNotExist) || err != nil &&`},
	}},
	"word-not-awaited": {"a carrier that was restored writes before the other one has said what it remembers", []replacement{
		{"cluster/replica/othercarrier.go", "	t := time.NewTimer(c.cfg.Tuning.AwaitWord)", `	if planted("word-not-awaited") {
		return
	}
	t := time.NewTimer(c.cfg.Tuning.AwaitWord)`},
	}},
	"word-not-heeded": {"a restored replica that heard the other carrier before its election writes to its old origin", []replacement{
		{"cluster/replica/othercarrier.go", "	if !c.lostFacts(own, there) {", `	if !c.lostFacts(own, there) || planted("word-not-heeded") {`},
	}},
	"place-lost": {"a member's former life leaves before its new one is there", []replacement{
		{"cluster/replica/members.go", "	if !member {\n", `	late := !member && planted("place-lost")
	if !member && !late {
`},
		{"cluster/replica/members.go", "	if voter {\n		return nil\n	}\n", `	if voter {
		return nil
	}
	if late {
		if err := m.raft.addNonvoter(name, life); err != nil {
			return err
		}
	}
`},
	}},
	"death-by-timeout": {"a leader whose process is gone is waited for", []replacement{
		{"cluster/replica/election.go", "	if state == leaderAnswers {", `	if state == leaderAnswers || planted("death-by-timeout") && state == leaderGone {`},
	}},
	"hang-by-timeout": {"a leader that hangs is waited for", []replacement{
		{"cluster/replica/election.go", "	if !p.agreed {", `	if !p.agreed || planted("hang-by-timeout") && state == leaderSilent {`},
	}},
	"old-answers-count": {"a linearizable read counts answers to messages from before the question", []replacement{
		{"cluster/replica/confirm.go", "	asked := f.begun()\n", `	if planted("old-answers-count") {
		if err := ra.VerifyLeader().Error(); err != nil || ra.CurrentTerm() != term || n.ready.Load() != term {
			return errNotLeader
		}
		return nil
	}
	asked := f.begun()
`},
	}},
	"snapshot-of-an-election": {"raft's own barrier is counted by a snapshot and not by the state", []replacement{
		{"cluster/replica/raftnode.go", "	h := n.header(state.KindRotate)\n", `	if planted("snapshot-of-an-election") {
		in, done, err := n.acquire()
		if err != nil {
			return err
		}
		defer done()
		return in.raft.Barrier(n.cfg.Tuning.RPCTimeout).Error()
	}
	h := n.header(state.KindRotate)
`},
	}},
	"early-receipt": {"a receipt says replicated as soon as the other carrier has said anything", []replacement{
		{"cluster/replica/replicated.go", "there := func() bool { return c.seq(o) >= r.Last }", `there := func() bool { return c.seq(o) >= r.Last || planted("early-receipt") && c.seq(o) > 0 }`},
	}},
	"horizon-of-one": {"the later of the carriers' horizons counts", []replacement{
		{"cluster/retention/terms.go", "			before = min(before, votes[i].Horizons[c])", `			if planted("horizon-of-one") {
				before = max(before, votes[i].Horizons[c])
				continue
			}
			before = min(before, votes[i].Horizons[c])`},
	}},
	"follower-by-the-time": {"a follower's deadlines are of the time, which may be set", []replacement{
		{"cluster/clock/clock.go", "func (real) Elapsed() time.Duration                 { return time.Since(began) + 1 }", `func (real) Elapsed() time.Duration {
	if planted("follower-by-the-time") {
		return time.Duration(time.Now().UnixNano())
	}
	return time.Since(began) + 1
}`},
	}},
}

// orders is source code that is added to package replica. Its methods let a schedule trigger actions that otherwise only
// a guard or a shutdown triggers. cluster/simulated looks for these methods.
const orders = `package replica

func (r *Replica) HandOver(to string) {
	ra := r.slots[0].group.Load().raft.currentRaft()
	if ra == nil {
		return
	}
	for _, s := range ra.GetConfiguration().Configuration().Servers {
		if name, _ := splitID(s.ID); name == to {
			ra.LeadershipTransferToServer(s.ID, s.Address)
		}
	}
}

func (r *Replica) Stand() { r.slots[0].group.Load().raft.campaign() }

func (r *Replica) Renew() { r.slots[0].group.Load().raft.requestRestart("schedule") }

func (r *Replica) Fill() {
	n := r.slots[0].group.Load().raft
	ra := n.currentRaft()
	if ra == nil || !n.leads() {
		return
	}
	for range 8 { // nobody waits for them
		h := n.header(4) // as barrier writes it
		h.Held.Seq = 0
		ra.Apply(append(h.Append(nil), 0, 0, 0, 0), 0)
	}
}
`

// moved holds an error for each plant that no longer applies to the code.
var moved = map[string]error{}

// writeOverlay writes the files that plants change, and the overlay file for `go build -overlay`.
func writeOverlay(dir string) (file string, err error) {
	root, err := os.Getwd()
	if err != nil {
		return "", err
	}
	edits := map[string][]replacement{}
	for name, p := range plants {
		edits[name] = p.edits
	}
	file, moved, err = overlay.Write(root, dir, edits, map[string]string{"cluster/replica/orders.go": orders})
	return file, err
}
