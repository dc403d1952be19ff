package office

import (
	"context"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Snapshot is a read transaction at one moment, with the rule set of that moment. It caches what
// the rows of one request share, such as their list.
type Snapshot struct {
	Tx      *core.Tx
	Office  *Office
	Context context.Context
	At      int64
	RuleSet *colour.RuleSet
	State   rules.State // filled by StateOf

	Conflicts    map[displaypb.ID]approvals.Conflict // by task; filled by ReadConflicts
	SwabsUnknown bool                                // the middle stores could not say where somebody was swabbed

	lists  map[displaypb.ID]rules.List
	head   *retention.Head // nil until it is read
	tables map[table][]rules.List
}

// Open takes a snapshot, which the caller must close.
func (o *Office) Open(ctx context.Context) *Snapshot {
	now := o.Now()
	return &Snapshot{Tx: o.Begin(ctx), Office: o, Context: ctx, At: now, RuleSet: o.RuleSets.Active(now), lists: map[displaypb.ID]rules.List{}, State: o.NewState()}
}

// Close ends the transaction. Err still reports its failure afterwards.
func (s *Snapshot) Close() { _ = s.Tx.Close() }

// Err returns the transaction's first failed read.
func (s *Snapshot) Err() error { return s.Tx.Err() }

// ViewOf returns the transaction's view of a document's shard.
func (s *Snapshot) ViewOf(p identity.Person) (machine.View, error) {
	return s.Tx.View(s.Office.ShardOf(p))
}

// StateOf returns the state of a single document, which is valid until the next call.
func (s *Snapshot) StateOf(p identity.Person) *rules.State {
	s.State.Read(s.Tx.Reader(displaypb.Person(p)), displaypb.Person(p))
	return &s.State
}

// StateAlone returns the state that a document would have without its links. The caller may keep it.
func (s *Snapshot) StateAlone(p identity.Person) *rules.State {
	unlinked := s.Office.NewState()
	unlinked.Alone = true
	unlinked.Read(s.Tx.Reader(displaypb.Person(p)), displaypb.Person(p))
	return &unlinked
}

// Documents returns p, followed by the documents that are linked to p. It calls StateOf(p).
func (s *Snapshot) Documents(p identity.Person) []identity.Person {
	return append([]identity.Person{p}, s.Tx.Linked(p, s.StateOf(p))...)
}

// ReadConflicts fills Conflicts, once.
func (s *Snapshot) ReadConflicts() error {
	if s.Conflicts != nil {
		return nil
	}
	if _, err := s.Tx.View(approvals.Shard); err != nil { // from here on, a local view has every acknowledged write
		return err
	}
	v, err := s.Office.Proposer.View(s.Context, approvals.Shard, false)
	if err != nil {
		return err
	}
	defer v.Close()
	s.Conflicts = map[displaypb.ID]approvals.Conflict{}
	for _, c := range s.Office.Approvals.Conflicts(v) {
		s.Conflicts[c.Task()] = c
	}
	return nil
}

// Restriction returns a document's restriction with the given id, or nil. The result points into s.State,
// so it is valid only until the next call of StateOf.
func (s *Snapshot) Restriction(p identity.Person, id displaypb.ID) *rules.Held {
	restrictions := s.StateOf(p).Held
	for i := range restrictions {
		if restrictions[i].Is(id) {
			return &restrictions[i]
		}
	}
	return nil
}

// List returns a list. It reads each list once, so all rows of a request see the same version.
func (s *Snapshot) List(id displaypb.ID) (l rules.List, err error) {
	l, ok := s.lists[id]
	if !ok {
		if l, err = s.Office.NewestList(s.Context, id); err == nil {
			s.lists[id] = l
		}
	}
	return l, err
}
