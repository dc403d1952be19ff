// Package kinds declares display's kinds of fact. The state machine, the error messages and the
// approval of proposals are all derived from one declaration for each kind.
//
// If a kind needs two signers, this package rejects a fact with one signer, whatever the kind's Judge returns.
package kinds

import (
	"errors"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/signer"
	"qianma/display/internal/store/territory"
	"qianma/internal/domain/identity"
)

// Of declares the kind whose facts have type F. The kind's number and name come from display.proto.
type Of[F displaypb.Body] struct {
	Since     uint32 // the version of the rules that introduced the kind
	About     Subject
	Signers   machine.Signers
	Retention machine.Retention
	Refusals  []machine.Refusal // the kind's own error codes

	// Lifetime says when a fact expires, and whose erasure deletes it. Only a kind that is
	// about no person and is kept for ever may leave it out.
	Lifetime func(F) Lifetime
	// Mentions returns the fields that can name other people. Nil: there are none.
	Mentions func(F) Mentions
	// Export finds a person's facts in their shard: see InTable. The person's export shows the
	// Summary of each fact, without texts that name other people.
	Export func(machine.Reader, displaypb.Person) []F

	// Judge validates a command, and returns its status and an error or warning code. It does not write.
	Judge func(*Command, F) (machine.Status, string)
	// Fold merges a fact. Order and repetition must not matter. It writes only to tables
	// that are declared with keyspace.Declare.
	Fold func(Change, F)
	// Indexes returns the index keys that Fold derives from a fact together with other stored facts.
	// It may be nil. Package forget finds a fact's other keys by running Fold.
	Indexes func(machine.Reader, F) [][]byte

	// Approval is given if, and only if, Signers is machine.TwoPeople.
	Approval *Approval[F]
	// Summary describes a fact to its approver. It is required with Approval.
	Summary func(F) Summary
	// Depends overrides the error code that a fact gets when a row submitted with it is rejected.
	Depends string
}

// Subject says whom a fact is about, which selects its shard. The zero value is invalid.
type Subject uint8

const (
	Person    Subject = iota + 1 // stored in the shard of the fact's field Person, and may change that person's code
	Everybody                    // stored in shard 0, and may change every code
	Office                       // stored in shard 0, and changes no code
)

// Approval is how the second person signs a fact.
type Approval[F displaypb.Body] struct {
	Role access.Role // of the approver: access.Approver or access.Operator
	// Names returns the fact's author, and a pointer to its approver.
	Names func(F) (author string, approver *string)
	// Exempt reports whether a fact needs no approver. It may be nil.
	Exempt func(machine.Reader, F) bool
	// Offices returns the responsible offices: divisions, or Province. The territories of both signers
	// must cover every office. The caller owns the slice.
	Offices func(Lookup, F) []string
	// Restore returns the facts that undo a release, if one carrier approved the fact while the other
	// withdrew it. If Restore is nil, the fact stays in force.
	Restore func(F) []displaypb.Body
	// Review corrects the result reported for an approved, committed fact. Unlike Judge,
	// it can read lists and references. It may be nil.
	Review func(Lookup, F, machine.Row) machine.Row
}

func (a *Approval[F]) isComplete() bool {
	mayApprove := a.Role == access.Approver || a.Role == access.Operator
	return mayApprove && a.Names != nil && a.Offices != nil
}

// Province is the office above all others.
const Province = territory.Province

// Lookup reads stored state across all shards.
type Lookup interface {
	// Restrictions returns a person's current and past restrictions.
	Restrictions(displaypb.Person) []Restriction
	// Reader reads a person's shard, or shard 0 for the zero Person.
	Reader(displaypb.Person) machine.Reader
	// Now is in Unix ms.
	Now() int64
}

// Restriction is a person's current or past restriction.
type Restriction struct {
	ID         displaypb.ID
	Fact       displaypb.Restricted
	ReleasedAt int64 // Unix ms; 0: not released
	ReplacedAt int64 // when a newer restriction with the same reference takes over, in Unix ms, or 0
}

// Command is the context in which Judge validates a command.
type Command struct {
	machine.Reader              // of the command's shard
	ID             displaypb.ID // the id that the fact will have
	Now            int64        // the proposer's time, Unix ms
	Version        uint32       // the shard's rules version
}

// Change is the context in which Fold applies a fact.
type Change struct {
	Tx      machine.Tx
	ID      displaypb.ID
	Fact    []byte  // the encoded fact; valid only during the call
	Watcher Watcher // never nil. The machine tells it of the fact's subject
}

// Watcher is notified of changes, so that caches can be invalidated.
type Watcher interface {
	Touched(p displaypb.Person)
	Acted(about displaypb.ID, p displaypb.Person)
}

// ListWatcher is notified when a list is opened, approved or withdrawn. A Watcher may implement it.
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

// Kind is a declaration without its type parameter. Its methods must be given facts of its own kind.
type Kind struct {
	machine.Kind
	About   Subject
	Role    access.Role // the approver's role, if the kind needs two signers
	Depends string
	typed
}

// Awaits reports whether a fact has yet to be approved: it has to be proposed, not committed.
func (k *Kind) Awaits(f displaypb.Body) bool {
	approver := k.Approver(f)
	return approver != nil && *approver == Awaited
}

// typed calls the functions of an Of[F] with facts of the interface type.
type typed interface {
	// Decide calls Of.Judge, and then checks the signatures.
	Decide(*Command, displaypb.Body) (machine.Status, string)
	// Apply calls Of.Fold.
	Apply(Change, displaypb.Body)
	// Indexes calls Of.Indexes, or returns nil.
	Indexes(machine.Reader, displaypb.Body) [][]byte
	// Approver returns a pointer to the fact's approver, or nil if the kind needs no approval.
	Approver(displaypb.Body) *string
	// Offices and Restore call the functions of Approval, or return nil.
	Offices(Lookup, displaypb.Body) []string
	Restore(displaypb.Body) []displaypb.Body
	// Review calls Approval.Review, or returns the row unchanged.
	Review(Lookup, displaypb.Body, machine.Row) machine.Row
	// Summarize calls Of.Summary, and fills in the person.
	Summarize(displaypb.Body) Summary
	// Export calls Of.Export. It returns false if the kind declares no export.
	Export(machine.Reader, displaypb.Person) (facts []displaypb.Body, ok bool)
	// Validate returns an error if the declaration is incomplete.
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

// Declare registers a kind. The declaration is validated when the Kind is added to a Table.
// Call Declare only during package initialisation.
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

// CodeTwoPeople is the error code for a fact that lacks an approver.
const CodeTwoPeople = "approver_missing"

// Awaited is the placeholder for the approver of a proposed fact. No principal can have this name.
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

func (d *declared[F]) Offices(lookup Lookup, f displaypb.Body) []string {
	if a := d.of.Approval; a != nil {
		return a.Offices(lookup, f.(F))
	}
	return nil
}

func (d *declared[F]) Restore(f displaypb.Body) []displaypb.Body {
	if a := d.of.Approval; a != nil && a.Restore != nil {
		return a.Restore(f.(F))
	}
	return nil
}

func (d *declared[F]) Review(lookup Lookup, f displaypb.Body, answer machine.Row) machine.Row {
	if a := d.of.Approval; a != nil && a.Review != nil {
		return a.Review(lookup, f.(F), answer)
	}
	return answer
}

func (d *declared[F]) Summarize(f displaypb.Body) Summary {
	s := Summary{Kind: "other"}
	if d.of.Summary != nil {
		s = d.of.Summary(f.(F))
	}
	if s.Person == "" && d.of.About == Person {
		s.Person = identity.Person(displaypb.PersonOf(f)).String()
	}
	return s
}
