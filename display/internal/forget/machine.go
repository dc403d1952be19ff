// Package forget adds retention to display's machine.
package forget

import (
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/internal/kinds"
	"qianma/display/rules"
)

// Machine is the rules of a shard, with votes and erasures.
type Machine struct {
	*rules.Rules
	kinds   *kinds.Table
	watcher rules.Watcher
}

// New returns the machine of a shard. The watcher may be nil.
func New(table *kinds.Table, w rules.Watcher) *Machine {
	return &Machine{Rules: rules.NewWith(table, w), kinds: table, watcher: w}
}

// Unobserved implements machine.Observed.
func (m *Machine) Unobserved() machine.Machine {
	if m.watcher == nil {
		return m
	}
	return New(m.kinds, nil)
}

// Decide implements machine.Machine.
func (m *Machine) Decide(r machine.Reader, at int64, command []byte) machine.Decision {
	if retention.Is(command) {
		return retention.Decide(r, at, command)
	}
	return m.Rules.Decide(r, at, command)
}

// Fold implements machine.Machine.
func (m *Machine) Fold(tx machine.Tx, fact []byte) error {
	if retention.Is(fact) {
		return retention.Fold(tx, fact)
	}
	return m.Rules.Fold(tx, fact)
}
