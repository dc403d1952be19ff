// Package kinds is how a part of display declares a kind of fact: one value, from which the
// machine, the sentences of refusals and the approval of proposals are made.
//
// It promises that a kind which takes two people is never accepted with one, whatever its
// judge says. It knows no kind itself.
package kinds

import (
	"errors"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/signer"
	"qianma/display/internal/store/territory"
)

// Of declares the kind whose facts are of type F. Number and name are those of the contract.
type Of[F displaypb.Body] struct {
	Since     uint32 // version of the rules that brought it
	About     Subject
	Signers   machine.Signers
	Retention machine.Retention
	Refusals  []machine.Refusal // those that are not common to all kinds

	// Lifetime says when a fact expires, and whose erasure deletes it. Only a kind that is
	// about no person and is kept for ever may leave it out.
	Lifetime func(F) Lifetime
	// Mentions returns the fields that can name other people. Nil: there are none.
	Mentions func(F) Mentions
	// Export finds a person's facts in their shard: see InTable. The person's export shows the
	// Summary of each fact, without texts that name other people.
	Export func(machine.Reader, displaypb.Person) []F

	// Judge says whether a command may become a fact, and with which code. It does not write.
	Judge func(*Command, F) (machine.Status, string)
	// Fold merges a fact. Order and repetition must not matter. It writes only to tables
	// that are declared with keyspace.Declare.
	Fold func(Change, F)
	// Indexes are the keys that Fold sets to 1 for a fact together with others, as those are held now.
	// Nil: it has none. Package forget finds all other rows by Fold.
	Indexes func(machine.Reader, F) [][]byte

	// Approval is given if, and only if, Signers is machine.TwoPeople.
	Approval *Approval[F]
	// Summary is what an approver is shown. A kind that takes two people has one.
	Summary func(F) Summary
	// Depends is the code that a fact is refused with if a row that it belongs with is refused;
	// "": the common one.
	Depends string
}

// Subject is whose a fact is. The zero value says nothing, and is refused.
type Subject uint8

// The subjects.
const (
	Person    Subject = iota + 1 // its field person: it lies in that person's shard, and may change that code
	Everybody                    // it lies in shard 0, and may change every code
	Office                       // it lies in shard 0, and changes no code
)

// Approval is how the second person signs a fact.
type Approval[F displaypb.Body] struct {
	Role access.Role // of the approver: access.Approver or access.Operator
	// Names returns the fields that name the two.
	Names func(F) (author string, approver *string)
	// Exempt reports whether this fact needs no second person. Nil: every one does.
	Exempt func(machine.Reader, F) bool
	// Offices are those whose decision it is: divisions, or Province. Proposer and approver have
	// to be each of them, or above it. The caller owns the slice.
	Offices func(Lookup, F) []string
	// Restore returns the facts that keep people as restricted as they were, for an approval
	// that met a withdrawal at the other carrier. Nil: the fact stands.
	Restore func(F) []displaypb.Body
	// Review corrects the judge's answer for an approved fact that is committed. Unlike the judge
	// it sees lists and references. Nil: the answer stands.
	Review func(Lookup, F, machine.Row) machine.Row
}

func (a *Approval[F]) isComplete() bool {
	mayApprove := a.Role == access.Approver || a.Role == access.Operator
	return mayApprove && a.Names != nil && a.Offices != nil
}

// Province is the office above all others.
const Province = territory.Province

// Lookup reads what is held, in whichever shard it lies.
type Lookup interface {
	// Restrictions are those that a person is or was under.
	Restrictions(displaypb.Person) []Restriction
	// Reader is one of a person's shard; for the zero Person, of shard 0.
	Reader(displaypb.Person) machine.Reader
	// Now is in Unix ms.
	Now() int64
}

// Restriction is one that a person is or was under.
type Restriction struct {
	ID         displaypb.ID
	Fact       displaypb.Restricted
	ReleasedAt int64 // Unix ms; 0: not released
	ReplacedAt int64 // from when a newer one of its reference holds instead, Unix ms; 0: there is none
}

// Command is what a judge is given beside the decoded command.
type Command struct {
	machine.Reader              // of the command's shard
	ID             displaypb.ID // that the fact will have
	Now            int64        // the proposer's time, Unix ms
	Version        uint32       // of the rules
}

// Change is what a fold is given beside the decoded fact.
type Change struct {
	Tx      machine.Tx
	ID      displaypb.ID
	Fact    []byte  // as it is encoded; valid during the call
	Watcher Watcher // never nil. The machine tells it of the fact's subject
}

// Watcher is told what has changed, so that caches can drop it.
type Watcher interface {
	Touched(p displaypb.Person)
	Acted(about displaypb.ID, p displaypb.Person)
}

// ListWatcher is a Watcher that is also told of openings, approvals and withdrawals of lists.
type ListWatcher interface {
	// Listed is given the fact's time, and the fact if it is the opening.
	Listed(list displaypb.ID, opened *displaypb.ListOpened, at int64)
}

// SetHead stores the fact under a key, and tells a ListWatcher.
func (c Change) SetHead(key []byte, fact displaypb.Body) {
	c.Tx.Set(key, c.Fact)
	if w, ok := c.Watcher.(ListWatcher); ok {
		switch f := fact.(type) {
		case *displaypb.ListOpened:
			w.Listed(c.ID, f, f.At)
		case *displaypb.ListApproved:
			w.Listed(f.List, nil, f.At)
		case *displaypb.ListWithdrawn:
			w.Listed(f.List, nil, f.At)
		}
	}
}

// Kind is a declaration that takes any fact. Its methods must be given facts of its kind.
type Kind struct {
	machine.Kind
	About   Subject
	Role    access.Role // of the approver, where it takes two people
	Depends string
	typed
}

// Awaits reports whether a fact has yet to be approved: it has to be proposed, not committed.
func (k *Kind) Awaits(f displaypb.Body) bool {
	approver := k.Approver(f)
	return approver != nil && *approver == Awaited
}

// typed is what a Kind does with its facts.
type typed interface {
	// Decide is the kind's judge, with the check of the signatures after it.
	Decide(*Command, displaypb.Body) (machine.Status, string)
	// Apply is the kind's fold.
	Apply(Change, displaypb.Body)
	// Indexes is that of the declaration, and returns nil where it has none.
	Indexes(machine.Reader, displaypb.Body) [][]byte
	// Approver is the field that names the second person; nil: there is none.
	Approver(displaypb.Body) *string
	// Offices and Restore are those of Approval, and return nil where the kind has none.
	Offices(Lookup, displaypb.Body) []string
	Restore(displaypb.Body) []displaypb.Body
	// Review is that of Approval, and returns the answer as it is where the kind has none.
	Review(Lookup, displaypb.Body, machine.Row) machine.Row
	// Summarize is the kind's summary, with the person filled in.
	Summarize(displaypb.Body) Summary
	// Export is that of the declaration. ok is false where the kind has none.
	Export(machine.Reader, displaypb.Person) (facts []displaypb.Body, ok bool)
	// Validate says what the declaration lacks.
	Validate() error

	lifetime(displaypb.Body) Lifetime
	mentions(displaypb.Body) Mentions
}

// declarations has every kind of this program, by number. Only Declare writes it.
var declarations [256]typed

func declarationOf(f displaypb.Body) typed {
	if f == nil {
		return nil
	}
	return declarations[uint8(f.Kind())]
}

// Table is all kinds that a machine knows.
type Table = machine.Kinds[*Kind]

// Declare makes a Kind of a declaration. The table that it is put into checks it.
// Call it only while packages are initialised.
func Declare[F displaypb.Body](d Of[F]) *Kind {
	var none F
	k := &Kind{About: d.About, Depends: d.Depends, typed: &declared[F]{d}, Kind: machine.Kind{
		Number: uint8(none.Kind()), Name: none.Kind().String(), Since: d.Since, Signers: d.Signers, Retention: d.Retention, Refusals: d.Refusals,
	}}
	if d.Approval != nil {
		k.Role = d.Approval.Role
	}
	declarations[k.Number] = k.typed
	return k
}

// CodeTwoPeople refuses what lacks its second person.
const CodeTwoPeople = "approver_missing"

// Awaited stands for the approver of a proposed fact until there is one. No name can be it.
const Awaited = access.Proven

// awaitedSince is the version of the rules from which Awaited is never committed.
const awaitedSince = 6

type declared[F displaypb.Body] struct{ of Of[F] }

func (d *declared[F]) Validate() error {
	a := d.of.Approval
	deletable := d.of.About == Person || d.of.Retention != machine.Forever
	switch {
	case d.of.About < Person || d.of.About > Office:
		return errors.New("it does not say whose it is: set About")
	case deletable && d.of.Lifetime == nil:
		return errors.New("it expires or is about a person, so it needs a Lifetime")
	case d.of.Export != nil && (d.of.About != Person || d.of.Summary == nil):
		return errors.New("it has an Export, so it must be about a person and have a Summary")
	case d.of.Judge == nil || d.of.Fold == nil:
		return errors.New("it needs a Judge and a Fold")
	case (d.of.Signers == machine.TwoPeople) != (a != nil):
		return errors.New("it has an Approval if, and only if, Signers is machine.TwoPeople")
	case a != nil && (!a.isComplete() || d.of.Summary == nil):
		return errors.New("it takes two people, so it needs Approval.Role, Approval.Names, Approval.Offices and a Summary")
	}
	return nil
}

func (d *declared[F]) Decide(c *Command, body displaypb.Body) (machine.Status, string) {
	f, a := body.(F), d.of.Approval
	status, code := d.of.Judge(c, f)
	if a == nil || status == machine.Rejected || status == machine.Duplicate {
		return status, code
	}
	author, approver := a.Names(f)
	switch {
	case *approver == Awaited && c.Version >= awaitedSince:
		return machine.Rejected, CodeTwoPeople
	case signer.TwoPeople(author, *approver):
		return status, code
	case a.Exempt != nil && a.Exempt(c.Reader, f):
		return status, code
	}
	return machine.Rejected, CodeTwoPeople
}

func (d *declared[F]) Apply(c Change, f displaypb.Body) { d.of.Fold(c, f.(F)) }

func (d *declared[F]) Indexes(r machine.Reader, f displaypb.Body) [][]byte {
	if d.of.Indexes == nil {
		return nil
	}
	return d.of.Indexes(r, f.(F))
}

func (d *declared[F]) Approver(f displaypb.Body) (approver *string) {
	if a := d.of.Approval; a != nil {
		_, approver = a.Names(f.(F))
	}
	return approver
}

func (d *declared[F]) Offices(held Lookup, f displaypb.Body) []string {
	if a := d.of.Approval; a != nil {
		return a.Offices(held, f.(F))
	}
	return nil
}

func (d *declared[F]) Restore(f displaypb.Body) []displaypb.Body {
	if a := d.of.Approval; a != nil && a.Restore != nil {
		return a.Restore(f.(F))
	}
	return nil
}

func (d *declared[F]) Review(held Lookup, f displaypb.Body, answer machine.Row) machine.Row {
	if a := d.of.Approval; a != nil && a.Review != nil {
		return a.Review(held, f.(F), answer)
	}
	return answer
}

func (d *declared[F]) Summarize(f displaypb.Body) Summary {
	s := Summary{Kind: "other"}
	if d.of.Summary != nil {
		s = d.of.Summary(f.(F))
	}
	if s.Person == "" && d.of.About == Person {
		s.Person = identity.Person(f.PersonOf()).String()
	}
	return s
}
