package oracle

import (
	"maps"
	"slices"
	"time"
)

// proposal is a decision that waits for a second person.
type proposal struct {
	maker   string
	role    string   // of the second person
	offices []Office // both people must cover these
	subject string   // see contested
	effect  string   // equal for proposals of the same decision; "": never compared
	// undoable means that a withdrawal undoes an approval at the other carrier, whichever carrier changed the subject.
	undoable bool
	commit   func() Answer
	// outdated reports whether the proposal has lost its intended effect, and cannot be approved. It may be nil.
	outdated func() bool
	recheck  func() Answer // like outdated, but may return Unspecified; Done: still valid

	at          time.Time
	made, ended event
	stopped     event    // by a refusal or a withdrawal, even concurrently with an approval
	decisions   []string // who ended it, and how
}

// propose records a decision as pending, if the caller may make it.
func (m *Model) propose(by Caller, role string, p proposal) Answer {
	if slices.Contains(p.offices, unknownCounty) {
		return Unspecified
	}
	if !by.Is(role, p.offices...) {
		return Refused
	}
	if first, ok := m.pendingWithEffect(by, p.effect); ok {
		m.repeats[m.step] = first
		return Waits
	}
	if p.role = "approver"; role == "operator" {
		p.role = role
	}
	p.maker, p.at, p.made = by.Name, m.now, m.recorded()
	m.proposals[m.step] = &p
	return Waits
}

// pendingWithEffect returns the oldest proposal with the given effect that the caller may see and that can still be approved.
func (m *Model) pendingWithEffect(by Caller, effect string) (n int, ok bool) {
	for _, n := range slices.Sorted(maps.Keys(m.proposals)) {
		p := m.proposals[n]
		if effect == "" || p.effect != effect || !m.waits(p) {
			continue
		}
		isVisible := by.Name == p.maker || by.Is("officer", p.offices...)
		if isVisible && (p.outdated == nil || !p.outdated()) {
			return n, true
		}
	}
	return 0, false
}

// ProposalOf returns the step that made a step's proposal, or 0. The same decision does not wait twice, so that may be
// an earlier step.
func (m *Model) ProposalOf(step int) int {
	if m.proposals[step] != nil {
		return step
	}
	return m.repeats[step]
}

func (m *Model) waits(p *proposal) bool {
	return m.knows(p.made) && !m.knows(p.ended) && m.isWithinHours(7*24, p.at)
}

// pending reports whether a proposal about the subject waits.
func (m *Model) pending(subject string) bool {
	for _, p := range m.proposals {
		if p.subject == subject && m.waits(p) {
			return true
		}
	}
	return false
}

// Decide applies "approve", "refuse" or "withdraw" to the proposal of step n.
func (m *Model) Decide(by Caller, n int, how string) Answer {
	p := m.proposals[n]
	if p == nil {
		return Unspecified
	}
	mayDecide, isMaker := by.Is(p.role, p.offices...), by.Name == p.maker
	switch {
	case m.knows(p.ended) && slices.Contains(p.decisions, by.Name+" "+how):
		return Done | Refused // a repeat changes nothing
	case !m.waits(p), !mayDecide && !(isMaker && how == "withdraw"), isMaker && how == "approve":
		return Refused
	case isMaker && how == "refuse", (how == "approve" || !p.undoable) && m.contested(p.subject):
		return Unspecified
	case how == "approve" && p.outdated != nil && p.outdated():
		return Refused
	case how == "approve" && slices.ContainsFunc(m.rows, func(r *row) bool { return r.n == n && r.list == nil && m.usesRevertedRule(r, p.at) }):
		return Refused
	case how == "approve" && p.recheck != nil && p.recheck() != Done:
		return p.recheck()
	}
	answer := Done
	if how == "approve" {
		answer = p.commit()
	}
	if answer != Unspecified {
		if m.record(&p.ended); how != "approve" {
			m.record(&p.stopped)
		}
		p.decisions = append(p.decisions, by.Name+" "+how)
	}
	return answer
}

// Target is an object that a later step can refer to.
type Target struct {
	N       int // the step that made it
	Office  Office
	Person  Person
	Maker   string
	Current bool // it is pending, in force or open
}

// Proposals returns all proposals that were made.
func (m *Model) Proposals() (out []Target) {
	for n, p := range m.proposals {
		out = append(out, Target{N: n, Office: p.offices[0], Maker: p.maker, Current: m.waits(p)})
	}
	return sorted(out)
}

// Divided returns the proposals that are pending at this carrier, and have ended at the other.
func (m *Model) Divided() []Target {
	return where(m.Proposals(), func(p Target) bool { return p.Current && len(m.proposals[p.N].ended) > 0 })
}

func sorted(all []Target) []Target {
	slices.SortStableFunc(all, func(a, b Target) int { return a.N - b.N })
	return all
}
