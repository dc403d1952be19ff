package core

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/references"
	"qianma/display/internal/store/rowset"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// MaxDocuments limits the linked documents that are read for a code. A person with more documents is never green.
const MaxDocuments = 8

// linkedDocuments are the documents that are linked to a given document, directly or indirectly.
type linkedDocuments struct {
	Persons []identity.Person
	States  []rules.State // of each document in Persons
	Basis   Basis
	Cut     bool  // there are more than MaxDocuments
	Err     error // a document could not be read, so there may be more
}

// Joined reads the documents linked to p. own is p's state, and basis is the Basis of that state.
func (c *Core) Joined(p identity.Person, own *rules.State, basis Basis) linkedDocuments {
	return c.JoinedAs(p, own, basis, nil)
}

// JoinedAs is Joined, but lets reread replace each state after it is read. reread may be nil.
func (c *Core) JoinedAs(p identity.Person, own *rules.State, basis Basis, reread func(identity.Person, *rules.State)) linkedDocuments {
	out, seen := linkedDocuments{Basis: basis}, appendJoined([]identity.Person{p}, own)
	for i := 1; i < len(seen); i++ {
		out.Cut = i == MaxDocuments
		if out.Cut {
			break
		}
		s, shard := rules.State{Lists: own.Lists, Editions: own.Editions}, c.ShardOf(seen[i])
		out.Basis = out.Basis.And(c.BasisOf(shard))
		if err := s.Peek(c.Proposer, shard, displaypb.Person(seen[i])); err != nil {
			out.Basis, out.Err = Basis{}, err
		} else if reread != nil {
			reread(seen[i], &s)
		}
		out.Persons = append(out.Persons, seen[i])
		out.States = append(out.States, s)
		seen = appendJoined(seen, &s)
	}
	return out
}

// Documents returns p, followed by the documents linked to p at this replica.
func (c *Core) Documents(p identity.Person) ([]identity.Person, error) {
	var s rules.State
	err := s.Peek(c.Proposer, c.ShardOf(p), displaypb.Person(p))
	found := c.Joined(p, &s, Basis{})
	return append([]identity.Person{p}, found.Persons...), Unread(cmp.Or(err, found.Err))
}

// ReplaceJoined applies the linked documents' restrictions to s. It ends the rows that a later edition under a linked
// document replaces, and releases the rows whose event was released under a linked document.
func (l *Lists) ReplaceJoined(s *rules.State) { l.ReplaceJoinedBy(s, l.peek) }

func (r *ListReader) ReplaceJoined(s *rules.State) { r.lists.ReplaceJoined(s) }

// Documents implements rowset.Lists.
func (l *Lists) Documents(p displaypb.Person) []displaypb.Person { return DocumentsBy(p, l.peek) }

// Documents implements rowset.Lists.
func (r *ListReader) Documents(p displaypb.Person) []displaypb.Person { return r.lists.Documents(p) }

// DocumentsBy returns p and its directly or indirectly linked documents, up to MaxDocuments in all. read
// fills in the state of a document.
func DocumentsBy(p displaypb.Person, read func(identity.Person, *rules.State)) (all []displaypb.Person) {
	seen, s := []identity.Person{identity.Person(p)}, rules.State{}
	for i := 0; i < min(len(seen), MaxDocuments); i++ {
		read(seen[i], &s)
		seen, all = appendJoined(seen, &s), append(all, displaypb.Person(seen[i]))
	}
	return all
}

func (l *Lists) peek(p identity.Person, into *rules.State) {
	_ = into.Peek(l.config.Proposer, l.config.ShardOf(p), displaypb.Person(p)) // a document that cannot be read replaces nothing
}

// listsWithoutLinks hides the method ReplaceJoined of a set of lists, so that reading a state follows no links.
type listsWithoutLinks struct {
	rowset.Lists
	rowset.ByTime
}

// ReplaceJoinedBy is ReplaceJoined with a custom function for reading the linked documents. Editions approved under
// release 0.2 replace nothing across documents, because their approvers were told that the old row stays.
func (l *Lists) ReplaceJoinedBy(s *rules.State, read func(identity.Person, *rules.State)) {
	rowLists, _ := s.Lists.(rowset.Lists)
	linked := rules.State{Lists: listsWithoutLinks{rowLists, s.Lists}, Until: s.Until}
	seen := appendJoined([]identity.Person{identity.Person(s.Held[0].Fact.Person)}, s)
	all := slices.Clone(s.Held)
	for i := 1; i < min(len(seen), MaxDocuments); i++ {
		read(seen[i], &linked)
		seen = appendJoined(seen, &linked)
		all = append(all, linked.Held...)
		// Waiting rows are included because a release outlasts the withdrawal of its edition.
		for n, row := range slices.Concat(linked.Held, linked.Waiting) {
			inForce := n < len(linked.Held)
			l.applyLinkedRow(s, &row, inForce)
		}
	}
	s.SettleEvents(all)
}

// applyLinkedRow marks the restrictions of s that a linked document's row replaces or releases. Only a row
// in force replaces anything.
func (l *Lists) applyLinkedRow(s *rules.State, row *rules.Held, inForce bool) {
	from := max(row.Fact.From, 1)
	for i := range s.Held {
		h := &s.Held[i]
		if inForce && references.Replaces(row, h) && !l.isLegacyRow(row) {
			h.ReplacedAt = min(from, cmp.Or(h.ReplacedAt, from))
		}
		if inheritsRelease(h, row) && !l.isLegacyRow(h) {
			h.ReleasedAt, h.ReleasedBy = row.ReleasedAt, row.ReleasedBy
		}
	}
}

// isLegacyRow reports whether h is on a list that was approved under release 0.2.
func (l *Lists) isLegacyRow(h *rules.Held) bool {
	return h.List != (displaypb.ID{}) && l.Find(h.List, false).isApprovedByTime()
}

// inheritsRelease reports whether the release of a linked document's restriction also releases h.
// Both must be the same event, and h must not have a higher level.
func inheritsRelease(h, linked *rules.Held) bool {
	if linked.ReleasedAt == 0 || h.ReleasedAt != 0 || h.Fact.Level > linked.Fact.Level {
		return false
	}
	if references.Continues(h, linked) {
		return true
	}
	return linked.Matched != (displaypb.ID{}) && references.Continues(linked, h) // a matched lead does not replace the row before it
}

// appendJoined appends to seen the documents that s is linked to, unless seen already has them.
func appendJoined(seen []identity.Person, s *rules.State) []identity.Person {
	for _, j := range s.Joins {
		if other := identity.Person(j.Other); !j.Parted && !slices.Contains(seen, other) {
			seen = append(seen, other)
		}
	}
	return seen
}

// JoinedStates returns the states of a person's linked documents.
func (c *Core) JoinedStates(p identity.Person, own *rules.State) (all []*rules.State, err error) {
	if len(own.Joins) == 0 {
		return nil, nil
	}
	found := c.Joined(p, own, Basis{})
	for _, s := range found.States {
		all = append(all, &s)
	}
	return all, Unread(found.Err)
}
