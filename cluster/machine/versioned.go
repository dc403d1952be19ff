package machine

// Versioned is a Machine whose rules differ from those of the first release. Each change has a
// version number, and Decide keeps the old behaviour until the replica reports that version. The
// package comment has the whole contract.
type Versioned interface {
	Machine
	// RulesNewest returns the version of the rules that this build knows. It is a
	// constant. The rules of the first release are version 0.
	RulesNewest() uint32
	// UseRules sets the version that Decide uses from now on. It is never above RulesNewest. A
	// machine that has not been told uses version 0. The calls come from the goroutine that uses
	// the machine; Reset does not change the version.
	UseRules(version uint32)
}

// RulesOf returns the newest version of the rules that a machine knows.
func RulesOf(m Machine) uint32 {
	if v, ok := m.(Versioned); ok {
		return v.RulesNewest()
	}
	return 0
}

// UseRules sets a machine's rules version, capped at the newest that the machine supports.
func UseRules(m Machine, version uint32) {
	if v, ok := m.(Versioned); ok {
		v.UseRules(min(version, v.RulesNewest()))
	}
}
