package travel

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	pb "qianma/middle-store/middlestorepb"
)

// maxConcurrent limits the concurrent statements, of which none replaces another, that a carrier accepts for one handle.
const maxConcurrent = 8

const codeUnordered = "statements_unordered"

// A person's record keeps only the statements that no other statement of the same arrival replaces.
// An arrival's statements expire together, so a replaced statement is never needed again.
var heardKind = kinds.Declare(kinds.Of[*displaypb.Heard]{
	Since: peers.Since, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Travel,
	Lifetime: func(f *displaypb.Heard) kinds.Lifetime { return kinds.From(f.ArrivedAt).AsDependent() },
	Judge:    validateStatement,
	Fold:     foldStatement,
	Refusals: []machine.Refusal{{Code: codeUnordered, Message: "eight statements stand whose marks this one does not cover", Fix: "send marks that only grow"}},
})

// validateStatement accepts a statement unless it is already stored or replaced, or exceeds maxConcurrent.
func validateStatement(c *kinds.Command, f *displaypb.Heard) (machine.Status, string) {
	s, existing := statementOf(c.ID, f), storedForHandle(c, f)
	if slices.ContainsFunc(existing, s.yieldsTo) {
		return machine.Duplicate, ""
	}
	if len(slices.DeleteFunc(existing, s.replaces)) >= maxConcurrent {
		return machine.Rejected, codeUnordered
	}
	return machine.Accepted, ""
}

// foldStatement stores a statement, and removes the statements that it replaces.
func foldStatement(c kinds.Change, f *displaypb.Heard) {
	s, existing := statementOf(c.ID, f), storedForHandle(c.Tx, f)
	if slices.ContainsFunc(existing, s.yieldsTo) {
		return
	}
	isReplaced := func(e stored.Entry) bool {
		return e.Tag == stored.TagHeard && slices.ContainsFunc(existing, func(o statement) bool { return o.id == displaypb.ID(e.Key) && s.replaces(o) })
	}
	rec, _ := stored.RecordOf(c.Tx, f.Person).Without(isReplaced).With(stored.Entry{Tag: stored.TagHeard, Key: c.ID[:], Value: stored.Dated(f.ArrivedAt, c.Fact)})
	c.Tx.Set(stored.PersonKey(f.Person), rec)
}

// statement is a stored Heard fact, with its id and parsed marks.
type statement struct {
	*displaypb.Heard
	id    displaypb.ID
	marks pb.Marks
}

func statementOf(id displaypb.ID, f *displaypb.Heard) statement {
	marks, _ := pb.ParseMarks(f.Marks) // without marks, a statement covers no other marks
	return statement{f, id, marks}
}

func statementsIn(entries []stored.Entry) (all []statement) {
	for _, e := range entries {
		if e.Tag != stored.TagHeard {
			continue
		}
		if f, ok := stored.DatedFact[*displaypb.Heard](e.Value); ok {
			all = append(all, statementOf(displaypb.ID(e.Key), f))
		}
	}
	return all
}

// storedForHandle returns the stored statements that have f's handle and sender.
func storedForHandle(r machine.Reader, f *displaypb.Heard) []statement {
	return slices.DeleteFunc(statementsIn(Entries(r, f.Person)), func(o statement) bool {
		return o.Arrival != f.Arrival || o.Province != f.Province || o.Peer != f.Peer
	})
}

// isAuthorized reports whether peer p may make the statement. p is nil if the sender is no longer trusted.
func (s statement) isAuthorized(p *peers.Peer) bool {
	return p != nil && (p.Hub || p.Province == s.Province)
}

// complete returns the time up to which s has the records of all the sender's sites.
func (s statement) complete() int64 { return cmp.Or(s.CompleteAt, s.MadeAt) }

// answersQuestionOf reports whether s also answers o's question. A statement for an earlier arrival does not, because it expires sooner.
func (s statement) answersQuestionOf(o statement) bool {
	return s.Person == o.Person && s.Province == o.Province && s.ArrivedAt >= o.ArrivedAt
}

// replaces reports whether s is a newer version of o. It is a strict partial order.
// Timestamps decide only between equal marks.
func (s statement) replaces(o statement) bool {
	if !s.answersQuestionOf(o) || !s.marks.Covers(o.marks) {
		return false
	}
	if !o.marks.Covers(s.marks) {
		return true
	}
	return cmp.Or(cmp.Compare(s.MadeAt, o.MadeAt), bytes.Compare(s.id[:], o.id[:])) > 0
}

// outdates reports whether s shows that the sender has lost facts on which o was based: long after o was made,
// no site has those facts, so no marks will ever cover o's. The relation is not an order, so only readers apply it, never the fold.
func (s statement) outdates(o statement) bool {
	longAfter := s.CompleteAt > o.MadeAt+protocol.Skew
	if !s.answersQuestionOf(o) || !longAfter {
		return false
	}
	return !s.marks.Covers(o.marks) && !o.marks.Covers(s.marks)
}

func (s statement) supersedes(o statement) bool { return s.replaces(o) || s.outdates(o) }

// corrects reports whether s retracts test t of an older statement o, whose arrival may get no more statements.
// o must be about a document that s includes.
func (s statement) corrects(o statement, t displaypb.HeardTest) bool {
	if t.Pool == 1 && colour.Outcome(t.Outcome) == colour.OutcomePositive {
		return false // an individual positive keeps its own arrival open, and is corrected there
	}
	if s.Province != o.Province || !s.includesDocumentOf(o) {
		return false
	}
	isNewer := s.marks.Covers(o.marks) && !o.marks.Covers(s.marks)
	return isNewer && !slices.Contains(s.Tests, t)
}

// includesDocumentOf reports whether s is about o's document, directly or through a link at the sender.
func (s statement) includesDocumentOf(o statement) bool {
	if s.Person == o.Person {
		return true
	}
	return len(o.Documents) > 0 && slices.Contains(s.Documents, o.Documents[0])
}

// currentStatements returns the statements that are neither replaced nor outdated.
func currentStatements(all []statement) []statement {
	return withoutEnded(withoutEnded(all, statement.replaces), statement.outdates)
}

// withoutEnded returns a copy of all without each statement s for which ends(other, s) holds for some other.
func withoutEnded(all []statement, ends func(other, s statement) bool) []statement {
	return slices.DeleteFunc(slices.Clone(all), func(s statement) bool {
		return slices.ContainsFunc(all, func(other statement) bool { return ends(other, s) })
	})
}

// yieldsTo reports whether o makes s redundant: o is the same statement, or a newer version.
func (s statement) yieldsTo(o statement) bool { return s.id == o.id || o.replaces(s) }

// Repeats reports whether storing f would change no record: a stored statement has the same content,
// f covers no statement with other content, and f outdates no statement.
func Repeats(r machine.Reader, f *displaypb.Heard) bool {
	s, existing := statementOf(displaypb.ID{}, f), storedForHandle(r, f)
	if !slices.ContainsFunc(existing, s.hasContentOf) {
		return false
	}
	for _, o := range existing {
		if !s.hasContentOf(o) && s.marks.Covers(o.marks) {
			return false
		}
	}
	current := currentStatements(statementsIn(Entries(r, f.Person)))
	return !slices.ContainsFunc(current, s.outdates)
}

func (s statement) hasContentOf(o statement) bool {
	return slices.Equal(s.Tests, o.Tests) &&
		slices.Equal(s.Doses, o.Doses) &&
		slices.Equal(s.Measures, o.Measures) &&
		slices.Equal(s.Ended, o.Ended) &&
		slices.Equal(s.Documents, o.Documents)
}
