package forget

import (
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/index"
	"qianma/display/internal/store/keyspace"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

var (
	spaceErased = keyspace.Declare('x', "digests of erased rows", keyspace.Nobody)
	_           = keyspace.Declare(retention.Table, "erasures and horizons", keyspace.Nobody)
)

var Kinds = []*kinds.Kind{erasedKind, clearedKind}

// erasedKind is the placeholder that a sweep leaves for an erased row. It is rejected as a command.
var erasedKind = kinds.Declare(kinds.Of[*displaypb.RowErased]{
	Since: 6, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Measures,
	Lifetime: func(f *displaypb.RowErased) kinds.Lifetime { return kinds.From(f.At).NeededUntil(f.Until) },
	Judge: func(*kinds.Command, *displaypb.RowErased) (machine.Status, string) {
		return machine.Rejected, rules.CodeMalformed
	},
	Fold:     foldErased,
	Refusals: retention.Refusals,
})

// Machine is the state machine of a shard. It extends rules.Rules with erasures and the carriers' votes on
// retention.
type Machine struct {
	*rules.Rules
	kinds     *kinds.Table
	watcher   rules.Watcher
	preserved preservedCache
	hasher    *identity.Hasher
}

var _ retention.Forgetter = (*Machine)(nil)

// New returns the machine of a shard. The watcher may be nil.
func New(table *kinds.Table, w rules.Watcher) *Machine {
	return &Machine{Rules: rules.NewWith(table, w), kinds: table, watcher: w}
}

// Unobserved implements machine.Observed.
func (m *Machine) Unobserved() machine.Machine {
	if m.watcher == nil {
		return m
	}
	return New(m.kinds, nil).Keyed(m.hasher)
}

// Sought implements machine.Seeker: every reader asks whether its person is erased.
func (m *Machine) Sought() []byte { return append(m.Rules.Sought(), retention.Table) }

// Decide implements machine.Machine. It validates a command against the state without erased people, and
// then rejects the command if it is itself erased or expired.
func (m *Machine) Decide(r machine.Reader, at int64, command []byte) machine.Decision {
	if retention.Is(command) {
		return retention.Decide(r, at, command)
	}
	head := retention.HeadOf(r)
	if head.Erasures == 0 && len(head.Horizons) == 0 {
		return m.Rules.Decide(r, at, command)
	}
	d := m.Rules.Decide(Hide(r), at, command)
	if f, k := m.decode(command); k != nil && d.Status != machine.Rejected {
		if code := Refuses(r, &head, k.Retention, f); code != "" {
			return machine.Decision{Status: machine.Rejected, Code: code}
		}
	}
	return d
}

// Refuses returns retention.CodeErased or retention.CodeExpired if a new fact is already erased or expired,
// and otherwise "".
func Refuses(r machine.Reader, head *retention.Head, class retention.Class, f displaypb.Body) string {
	l := kinds.LifetimeOf(f)
	if l.At == 0 {
		return ""
	}
	if l.Term != 0 { // a measure's age counts from its end, however late it is sent
		l.At, l.Until = min(l.At, l.Term), l.Term-kinds.ApprovalTime
	}
	if head.Erasures > 0 {
		erased := erasedIn(r).covers(l) && !erasedIn(r).spares(r, f)
		if erased || RepeatsErasedMeasure(r, f) {
			return retention.CodeErased
		}
	}
	if !l.Dependent && head.Horizons.Passed(class, l.Until) {
		return retention.CodeExpired
	}
	return ""
}

// Fold implements machine.Machine.
func (m *Machine) Fold(tx machine.Tx, fact []byte) error {
	if !retention.Is(fact) {
		err := m.Rules.Fold(tx, fact)
		if err == nil {
			index.Fold(tx, fact)
		}
		return err
	}
	if e, ok := retention.DecodeErasure(fact); ok && m.watcher != nil {
		m.watcher.Touched(e.Person)
		m.watcher.Touched(displaypb.Person{}) // the erasure may also change lists, and the codes of wards
	}
	return retention.Fold(tx, fact)
}

// CanonicalRows implements machine.Canonical. It omits the tables of package index, in which replicas may differ.
func (*Machine) CanonicalRows(key, value []byte, emit func(key, value []byte)) {
	if key[0] != index.SpacePerson && key[0] != index.SpaceApproved {
		emit(key, value)
	}
}

// decode returns a nil kind for a fact that this build does not understand.
func (m *Machine) decode(fact []byte) (displaypb.Body, *kinds.Kind) {
	f, err := displaypb.Decode(fact)
	if err != nil {
		return nil, nil
	}
	k, _ := m.kinds.Lookup(uint8(f.Kind()))
	return f, k
}
