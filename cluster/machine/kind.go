package machine

import (
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"

	"qianma/cluster/problem"
)

// Kind declares one kind of fact. A subsystem embeds it in a type that adds the functions to
// validate and apply that kind, whose arguments differ between subsystems.
type Kind struct {
	Number    uint8  // the kind's number in the contract; never reused
	Name      string // the kind's name in the contract
	Since     uint32 // first rules version that accepts commands of this kind
	Signers   Signers
	Retention Retention
	// Refusals are the codes that this kind adds to those common to its subsystem.
	Refusals []Refusal
}

// Declaration returns k. A type that embeds a Kind is a Declared through it.
func (k *Kind) Declaration() *Kind { return k }

// Declared is a subsystem's own description of a kind. If it has a method Validate() error,
// NewKinds calls that too.
type Declared interface {
	comparable
	Declaration() *Kind
}

// Signers says who must sign a fact. NewKinds rejects the zero value.
type Signers uint8

// The signers.
const (
	OnePerson    Signers = iota + 1 // any one caller who may use the route
	TwoPeople                       // its author and an approver, both named in it
	SecondPerson                    // the fact is an approval, and the author of the approved fact may not sign it
)

// Retention is a kind's retention class; package retention defines the classes. NewKinds rejects
// the zero value.
type Retention uint8

// Forever is the retention of facts that never expire.
const Forever Retention = math.MaxUint8

// Refusal is an error code that Decide returns, with its texts. Codes are stored in receipts and
// never change; the texts may.
type Refusal struct {
	Code    string
	Message string // describes the error
	Fix     string // tells the caller how to resolve it
}

// Kinds is the table of a subsystem's kinds of fact. It never changes, and is safe for
// concurrent use.
type Kinds[K Declared] struct {
	byNumber [math.MaxUint8 + 1]K
	all      []K
	newest   uint32
	codes    []string
	problems map[string]*problem.Problem // built once, so that a refusal under load costs nothing
}

// NewKinds makes the table, with the refusals that any kind may answer with. It reports
// every declaration that is incomplete or contradicts another.
func NewKinds[K Declared](common []Refusal, kinds ...K) (*Kinds[K], error) {
	t := &Kinds[K]{all: slices.Clone(kinds), problems: map[string]*problem.Problem{}}
	faults := []error{t.addRefusals(common)}
	for _, k := range kinds {
		d := k.Declaration()
		if err := errors.Join(t.add(k), t.addRefusals(d.Refusals)); err != nil {
			faults = append(faults, fmt.Errorf("kind %d (%s): %w", d.Number, d.Name, err))
		}
	}
	if err := errors.Join(faults...); err != nil {
		return nil, err
	}
	return t, nil
}

// MustKinds is NewKinds for a package's variable: a program with a faulty declaration does
// not start.
func MustKinds[K Declared](common []Refusal, kinds ...K) *Kinds[K] {
	t, err := NewKinds(common, kinds...)
	if err != nil {
		panic(err)
	}
	return t
}

func (t *Kinds[K]) add(k K) error {
	d := k.Declaration()
	_, taken := t.Lookup(d.Number)
	switch {
	case d.Number == 0 || taken:
		return errors.New("its number is zero, or that of another kind")
	case d.Signers < OnePerson || d.Signers > SecondPerson:
		return errors.New("it does not say who must sign it: set Signers")
	case d.Retention == 0:
		return errors.New("it does not say how long it is kept: set Retention")
	}
	t.byNumber[d.Number], t.newest = k, max(t.newest, d.Since)
	if v, ok := any(k).(interface{ Validate() error }); ok {
		return v.Validate()
	}
	return nil
}

func (t *Kinds[K]) addRefusals(refusals []Refusal) error {
	for _, r := range refusals {
		switch known := t.problems[r.Code]; {
		case r.Code == "" || r.Message == "" || r.Fix == "":
			return fmt.Errorf("the refusal %q needs a code, a message and a fix", r.Code)
		case known == nil:
			t.codes = append(t.codes, r.Code)
			t.problems[r.Code] = problem.New(problem.Code(r.Code), r.Message, r.Fix)
		case known.Message != r.Message || known.Fix != r.Fix:
			return fmt.Errorf("the refusal %q is declared twice, with different sentences", r.Code)
		}
	}
	return nil
}

// Lookup finds a kind by its number. Fold uses it: it never looks at the version.
func (t *Kinds[K]) Lookup(number uint8) (k K, ok bool) {
	return t.byNumber[number], t.byNumber[number] != k
}

// Accepts is Lookup among the kinds that a version of the rules accepts. Decide uses it.
func (t *Kinds[K]) Accepts(number uint8, version uint32) (k K, ok bool) {
	if found, ok := t.Lookup(number); ok && found.Declaration().Since <= version {
		return found, true
	}
	return k, false
}

// All yields the kinds in the order in which they were given.
func (t *Kinds[K]) All() iter.Seq[K] { return slices.Values(t.all) }

// Newest returns the first rules version that accepts every kind.
func (t *Kinds[K]) Newest() uint32 { return t.newest }

// Codes lists every code that a row can carry.
func (t *Kinds[K]) Codes() []string { return slices.Clone(t.codes) }

// Explain returns the message and fix of a code, or nil if no kind declares the code.
func (t *Kinds[K]) Explain(code string) *problem.Problem { return t.problems[code] }
