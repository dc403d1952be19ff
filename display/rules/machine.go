package rules

import (
	"cmp"
	"errors"
	"time"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// RuleSetShard is the shard every rule set belongs to.
const RuleSetShard = 0

// Watcher is told what has changed, so that caches beside the machine can drop
// it. Calls come from the goroutine that folds, before the change is visible
// in a view; they must not block.
type Watcher interface {
	// Touched names a person of whom something changed; the zero Person stands
	// for the rule sets.
	Touched(p displaypb.Person)
	// Acted names a task about which something was done; Touched is called as well.
	Acted(about displaypb.ID, p displaypb.Person)
	// Replaced says that anything may have changed.
	Replaced()
}

// unwatched is the watcher of a machine that has none.
type unwatched struct{}

func (unwatched) Touched(displaypb.Person)             {}
func (unwatched) Acted(displaypb.ID, displaypb.Person) {}

// Rules is display's state machine for one shard.
type Rules struct {
	kinds   *kinds.Table // nil: those of this package
	watcher Watcher
	version uint32
}

var (
	_ machine.Observed  = (*Rules)(nil)
	_ machine.Seeker    = (*Rules)(nil)
	_ machine.Versioned = (*Rules)(nil)
)

// New returns the machine of a shard, with the kinds of this package. The watcher may be nil.
func New(w Watcher) *Rules { return NewWith(own, w) }

// NewWith is like New, with the kinds in table.
func NewWith(table *kinds.Table, w Watcher) *Rules { return &Rules{kinds: table, watcher: w} }

// Factory makes the machine of each shard with the kinds of this package alone. A display
// runs those of api.Machines, which also know proposals.
func Factory(w Watcher) func(shard int) machine.Machine {
	return func(int) machine.Machine { return New(w) }
}

func (m *Rules) table() *kinds.Table { return cmp.Or(m.kinds, own) }

// Sought implements machine.Seeker: every code asks for its person's record, and most
// people have none. Every row of a list asks for a home and a document number. Applications write
// neither, so these tables have about as many people as have a record.
func (*Rules) Sought() []byte {
	return []byte{stored.SpacePerson, stored.SpaceHome, stored.SpaceNumber}
}

// RulesNewest implements machine.Versioned.
func (m *Rules) RulesNewest() uint32 {
	newest := m.table().Newest()
	if newest == versionGrace-1 { // that version adds a field, and no kind
		return versionGrace
	}
	return newest
}

// UseRules implements machine.Versioned.
func (m *Rules) UseRules(version uint32) { m.version = version }

// Unobserved implements machine.Observed.
func (m *Rules) Unobserved() machine.Machine {
	if m.watcher == nil {
		return m
	}
	return &Rules{kinds: m.kinds}
}

// Reset implements machine.Machine.
func (m *Rules) Reset() {
	if m.watcher != nil {
		m.watcher.Replaced()
	}
}

func reject(code string) machine.Decision {
	return machine.Decision{Status: machine.Rejected, Code: code}
}

// Decide implements machine.Machine.
func (m *Rules) Decide(r machine.Reader, at int64, command []byte) machine.Decision {
	f, err := displaypb.DecodeUpTo(command, m.lastKind())
	if errors.Is(err, displaypb.ErrUnknown) {
		return reject(CodeUnsupported)
	}
	if err != nil {
		return reject(CodeMalformed)
	}
	k, ok := m.table().Accepts(uint8(f.Kind()), m.version)
	switch {
	case !ok:
		return reject(CodeUnsupported)
	case k.About == kinds.Person && displaypb.PersonOf(f) == displaypb.Person{}:
		return reject(CodePerson)
	}
	var d machine.Decision
	d.Status, d.Code = k.Decide(&kinds.Command{Reader: r, ID: displaypb.FactID(command), Now: at / int64(time.Millisecond), Version: m.version}, f)
	if d.Status == machine.Accepted || d.Status == machine.Conflicts {
		d.Fact = command
	}
	return d
}

// lastKind returns the highest kind that the version accepts. Those above it are skipped unread, as
// a build of that version skips them.
func (m *Rules) lastKind() (last displaypb.Kind) {
	for k := range m.table().All() {
		if k.Since <= m.version {
			last = max(last, displaypb.Kind(k.Number))
		}
	}
	return last
}

// Fold implements machine.Machine.
func (m *Rules) Fold(tx machine.Tx, fact []byte) error {
	f, err := displaypb.Decode(fact)
	if err != nil {
		return err
	}
	k, ok := m.table().Lookup(uint8(f.Kind()))
	if !ok {
		return displaypb.ErrUnknown
	}
	c := kinds.Change{Tx: tx, ID: displaypb.FactID(fact), Fact: fact, Watcher: unwatched{}}
	if m.watcher != nil {
		c.Watcher = m.watcher
	}
	k.Apply(c, f)
	switch k.About {
	case kinds.Person:
		notifyPerson(c, f)
	case kinds.Everybody:
		c.Watcher.Touched(displaypb.Person{})
	}
	return nil
}
