package datapolicy

import (
	"encoding/binary"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/signer"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

const (
	codeSpan       = "span_invalid"
	codeTerm       = "term_invalid"
	codeOrders     = "too_many_orders"
	codeNoOrder    = "order_unknown"
	codePreserving = "order_in_force"
	codeNobody     = "order_finds_nobody"

	findsNobody = "no application, test, dose or measure is known under this document, so its number may be wrong"

	// MaxTerm is how long an order lasts unless it is renewed.
	MaxTerm = 365 * retention.Day
	// maxOrders leaves room in a vote for the tests that measures count.
	maxOrders = 5000
)

var orderKind = kinds.Declare(kinds.Of[*displaypb.PreservationOrdered]{
	Since: version, About: kinds.Office, Signers: machine.TwoPeople, Retention: retention.Measures,
	Lifetime: func(f *displaypb.PreservationOrdered) kinds.Lifetime {
		return kinds.From(f.At).ErasedWithAny(f.Others).NeededUntil(f.Ends)
	},
	Judge: validateOrder,
	Fold:  func(c kinds.Change, f *displaypb.PreservationOrdered) { c.Tx.Set(termKey(f.Ends, c.ID), c.Fact) },
	Approval: &kinds.Approval[*displaypb.PreservationOrdered]{
		Role:    access.Approver,
		Names:   func(f *displaypb.PreservationOrdered) (string, *string) { return f.Operator, &f.Approver },
		Offices: func(_ kinds.Lookup, f *displaypb.PreservationOrdered) []string { return officesOf(f.Person, f.Source) },
	},
	Summary: func(f *displaypb.PreservationOrdered) kinds.Summary {
		return withPerson(kinds.Summary{Kind: "preservation", Evidence: f.Case, Source: f.Source, From: kinds.Time(f.From), Until: kinds.Time(f.Until)}, f.Person, f.Others)
	},
	Refusals: []machine.Refusal{
		{Code: codeSpan, Message: "an order needs a person, or a time span that ends after it begins", Fix: "name a person, or both from and until"},
		{Code: codeTerm, Message: "an order ends in the future, and within 365 days", Fix: "give it such an end, and renew it before then"},
		{Code: codeOrders, Message: "5,000 preservation orders are in force, which is the most", Fix: "lift some, or preserve a time span"},
		{Code: codePreserving, Message: "the order is in force; it brings back nothing that had expired or was erased", Fix: "to renew it, order the same again before it ends"},
		{Code: codeNobody, Message: "the order is in force, but " + findsNobody, Fix: "compare the number and its kind with the document; if either is wrong, order again and lift this one"},
	},
})

var liftKind = kinds.Declare(kinds.Of[*displaypb.PreservationLifted]{
	Since: version, About: kinds.Office, Signers: machine.TwoPeople, Retention: retention.Measures,
	Lifetime: func(f *displaypb.PreservationLifted) kinds.Lifetime {
		return kinds.From(f.At).ErasedWithAny(f.Others) // even the shortest retention period outlasts the lifted order
	},
	Judge: func(c *kinds.Command, f *displaypb.PreservationLifted) (machine.Status, string) {
		notLifted := func(term displaypb.ID) bool { return !has(c, stored.LiftKey(term)) }
		return commandStatus(validateSigners(c, f.Operator, f.Approver, f.At), !slices.ContainsFunc(f.Terms, notLifted))
	},
	Fold: func(c kinds.Change, f *displaypb.PreservationLifted) {
		for _, term := range f.Terms {
			c.Tx.Set(stored.LiftKey(term), []byte{1})
		}
	},
	Approval: &kinds.Approval[*displaypb.PreservationLifted]{
		Role:    access.Approver,
		Names:   func(f *displaypb.PreservationLifted) (string, *string) { return f.Operator, &f.Approver },
		Offices: func(_ kinds.Lookup, f *displaypb.PreservationLifted) []string { return officesOf(f.Person, f.Source) },
	},
	Summary: func(f *displaypb.PreservationLifted) kinds.Summary {
		return withPerson(kinds.Summary{Kind: "preservation_lift", Evidence: f.Case, Source: f.Source, From: kinds.Time(f.From), Until: kinds.Time(f.Until)}, f.Person, f.Others)
	},
	Refusals: []machine.Refusal{{Code: codeNoOrder, Message: "no such preservation order is in force", Fix: "qianma retention show lists those that are"}},
})

// officesOf returns the office responsible for an order: source, or the province if the order is about
// everybody.
func officesOf(p displaypb.Person, source string) []string {
	if p == (displaypb.Person{}) {
		return []string{kinds.Province}
	}
	return []string{source}
}

// withPerson adds a person, if there is one, to a summary.
func withPerson(s kinds.Summary, p displaypb.Person, others []displaypb.ID) kinds.Summary {
	if p != (displaypb.Person{}) {
		s.Person, s.Documents = identity.Person(p).String(), documents(p, others)[1:]
	}
	return s
}

func areValidLinks(others []displaypb.ID) bool {
	return len(others) < core.MaxDocuments && !slices.Contains(others, displaypb.ID{})
}

// hasValidSpan checks the period that an order preserves. Only an order about one person may leave an end open.
func hasValidSpan(f *displaypb.PreservationOrdered) bool {
	if f.Person == (displaypb.Person{}) {
		return 0 < f.From && f.From < f.Until
	}
	openEnded := f.Until == 0
	return f.From >= 0 && (openEnded || f.From < f.Until)
}

func validateOrder(c *kinds.Command, f *displaypb.PreservationOrdered) (machine.Status, string) {
	refusal := validateSigners(c, f.Operator, f.Approver, f.At)
	switch orders, id := OrdersInForce(c, c.Now), orderID(f); {
	case signer.Blank(f.Case) || rules.Length(f.Case) > rules.MaxText:
		refusal = rules.CodeText
	case !rules.IsDivision(f.Source):
		refusal = rules.CodeDivision
	case !areValidLinks(f.Others):
		refusal = rules.CodePerson
	case !hasValidSpan(f):
		refusal = codeSpan
	case f.Ends <= c.Now || f.Ends > f.At+MaxTerm:
		refusal = codeTerm
	case len(orders) >= maxOrders && !slices.ContainsFunc(orders, func(o *Order) bool { return o.ID == id }):
		refusal = codeOrders
	}
	return commandStatus(refusal, has(c, termKey(f.Ends, c.ID)))
}

func termKey(ends int64, id displaypb.ID) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{space, 'o'}, uint64(max(ends, 0))), id[:]...)
}

// orderID returns an id that an order shares with its renewals.
func orderID(f *displaypb.PreservationOrdered) displaypb.ID {
	return stored.TermID(displaypb.PreservationOrdered{Person: f.Person, From: f.From, Until: f.Until, Case: f.Case, Source: territory.Office(f.Source)})
}

// Order is a preservation order with its renewals. The embedded fact is the term that ends last.
type Order struct {
	*displaypb.PreservationOrdered
	ID        displaypb.ID
	Documents []identity.Person // the documents in all its terms; the zero Person means everybody
	terms     []displaypb.ID
}

// OrdersInForce returns the orders that are not lifted and end after the given time. r must read shard 0.
func OrdersInForce(r machine.Reader, at int64) (orders []*Order) {
	var terms []*displaypb.PreservationOrdered
	r.Scan(termKey(at+1, displaypb.ID{}), []byte{space, 'o' + 1}, func(_, value []byte) bool {
		if f, err := displaypb.Decode(value); err == nil {
			terms = append(terms, f.(*displaypb.PreservationOrdered))
		}
		return true
	})
	byID := map[displaypb.ID]*Order{}
	for _, f := range terms {
		id, term := orderID(f), stored.TermID(*f)
		if has(r, stored.LiftKey(term)) {
			continue
		}
		if byID[id] == nil {
			byID[id] = &Order{ID: id}
			orders = append(orders, byID[id])
		}
		o := byID[id]
		o.PreservationOrdered = f
		o.terms = append(o.terms, term)
		o.Documents = append(o.Documents, documents(f.Person, f.Others)...)
	}
	return orders
}

// isPreserved reports whether an order in force may cover any existing record of the documents.
func isPreserved(r machine.Reader, people []identity.Person, now int64) bool {
	named := func(p identity.Person) bool { return p == identity.Person{} || slices.Contains(people, p) }
	return slices.ContainsFunc(OrdersInForce(r, now), func(o *Order) bool { return o.From <= now && slices.ContainsFunc(o.Documents, named) })
}
