package suppliers

import (
	"bytes"
	"fmt"
	"iter"
	"regexp"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/keyspace"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/signer"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

const (
	rulesVersion = 7 // the first version that has these kinds of fact

	maxSuppliers = 64
	maxDueHours  = 31 * 24
)

// The package stores these keys in rules.ListShard. ^ inverts a time, so that later times sort first.
//
//	'S' 'n' supplier                       -> time, and the newest SupplierNamed
//	'S' 'd' supplier, 0, ^as of, list, id  -> SupplierDelivered, newest first
var (
	space            = keyspace.Declare('S', "suppliers", keyspace.Nobody)
	namesPrefix      = string([]byte{space, 'n'})
	deliveriesPrefix = string([]byte{space, 'd'})
)

func nameKey(supplier string) []byte { return []byte(namesPrefix + supplier) }

func deliveriesOf(supplier string) []byte { return []byte(deliveriesPrefix + supplier + "\x00") }

// deliveryPrefix returns a delivery's key without the fact's id. The time is inverted, so that the newest
// delivery sorts first.
func deliveryPrefix(f *displaypb.SupplierDelivered) []byte {
	return append(deliveriesOf(f.Supplier), stored.OrderedKey(^f.AsOf, f.List)...)
}

const (
	codeInvalid  = "supplier_invalid"
	codeUnknown  = "supplier_unknown"
	codeOutdated = "supplier_decided_since"
	codeTooMany  = "too_many_suppliers"
)

var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.SupplierNamed]{
		Since: rulesVersion, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
		Judge: validateSupplier,
		Fold: func(c kinds.Change, f *displaypb.SupplierNamed) {
			next := stored.Dated(f.At, c.Fact)
			if existing, _ := c.Tx.Get(nameKey(f.Supplier)); bytes.Compare(next, existing) > 0 {
				c.Tx.Set(nameKey(f.Supplier), next)
			}
		},
		Approval: &kinds.Approval[*displaypb.SupplierNamed]{
			Role:    access.Operator,
			Names:   func(f *displaypb.SupplierNamed) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(kinds.Lookup, *displaypb.SupplierNamed) []string { return []string{kinds.Province} },
		},
		Summary: summarize,
		Refusals: []machine.Refusal{
			{Code: codeInvalid, Message: "the supplier's id, name or period cannot be", Fix: "send an id of up to 32 small letters, digits and dashes, a name of up to 64 characters, and due_hours from 1 to 744"},
			{Code: codeOutdated, Message: "a later decision about this supplier is in force", Fix: "look at qianma suppliers list, and propose it again if it is still wanted"},
			{Code: codeTooMany, Message: "the province has 64 suppliers, which is the most", Fix: "retire one first"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.SupplierDelivered]{
		Since: rulesVersion, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.SupplierDelivered) kinds.Lifetime { return kinds.From(f.At) },
		Judge:    validateDelivery,
		Fold: func(c kinds.Change, f *displaypb.SupplierDelivered) {
			c.Tx.Set(append(deliveryPrefix(f), c.ID[:]...), c.Fact)
		},
		Refusals: []machine.Refusal{
			{Code: codeUnknown, Message: "the province has no supplier of this id", Fix: "qianma suppliers list shows the ids; two operators add one with qianma suppliers name"},
		},
	}),
}

var idPattern = regexp.MustCompile(`^[a-z][a-z0-9-]{0,31}$`)

func validateSupplier(c *kinds.Command, f *displaypb.SupplierNamed) (machine.Status, string) {
	existing := latestDecision(c, f.Supplier)
	switch {
	case !idPattern.MatchString(f.Supplier) || !isText(f.Chinese) || !isText(f.English):
		return machine.Rejected, codeInvalid
	case f.DueHours < 1 || f.DueHours > maxDueHours:
		return machine.Rejected, codeInvalid
	case !isText(f.Operator) || rules.Length(f.Approver) > rules.MaxText:
		return machine.Rejected, rules.CodeText
	case !rules.IsDivision(f.Source):
		return machine.Rejected, rules.CodeDivision
	case existing != nil && withoutSigners(*existing) == withoutSigners(*f):
		return machine.Duplicate, ""
	case existing != nil && existing.At >= f.At:
		return machine.Rejected, codeOutdated
	case (existing == nil || existing.Retired) && len(activeSuppliers(c)) >= maxSuppliers:
		return machine.Rejected, codeTooMany
	}
	return machine.Accepted, ""
}

// withoutSigners returns f without its signers and time, for comparison.
func withoutSigners(f displaypb.SupplierNamed) displaypb.SupplierNamed {
	f.Operator, f.Approver, f.At = "", "", 0
	return f
}

func isText(s string) bool { return !signer.Blank(s) && rules.Length(s) <= rules.MaxText }

// maxDeliveryAge is how far back a delivery may be dated.
const maxDeliveryAge = 366 * retention.Day

func validateDelivery(c *kinds.Command, f *displaypb.SupplierDelivered) (status machine.Status, code string) {
	switch existing := latestDecision(c, f.Supplier); {
	case existing == nil || existing.Retired:
		return machine.Rejected, codeUnknown
	case f.AsOf > c.Now+rules.Skew.Milliseconds() || f.AsOf < c.Now-maxDeliveryAge:
		return machine.Rejected, rules.CodeTime
	case !isText(f.Operator):
		return machine.Rejected, rules.CodeText
	}
	for existing := range deliveries(c, deliveryPrefix(f)) {
		if existing.NothingNew == f.NothingNew {
			return machine.Duplicate, ""
		}
	}
	return machine.Accepted, ""
}

func summarize(f *displaypb.SupplierNamed) kinds.Summary {
	s := kinds.Summary{Kind: "supplier", Reference: f.Supplier, Source: f.Source, Evidence: fmt.Sprintf("%s (%s), %d h", f.Chinese, f.English, f.DueHours)}
	if f.Retired {
		s.Kind = "supplier_retirement"
	}
	return s
}

// latestDecision returns the newest decision about a supplier, or nil.
func latestDecision(r machine.Reader, supplier string) *displaypb.SupplierNamed {
	row, _ := r.Get(nameKey(supplier))
	f, _ := stored.DatedFact[*displaypb.SupplierNamed](row)
	return f
}

// activeSuppliers returns the suppliers that are not retired, ordered by id.
func activeSuppliers(r machine.Reader) (all []*displaypb.SupplierNamed) {
	r.Scan(nameKey(""), stored.After(nameKey("")), func(_, row []byte) bool {
		if f, ok := stored.DatedFact[*displaypb.SupplierNamed](row); ok && !f.Retired {
			all = append(all, f)
		}
		return true
	})
	return all
}

// deliveries yields the deliveries with a key prefix, newest first.
func deliveries(r machine.Reader, prefix []byte) iter.Seq[*displaypb.SupplierDelivered] {
	return func(yield func(*displaypb.SupplierDelivered) bool) {
		r.Scan(prefix, stored.After(prefix), func(_, row []byte) bool {
			body, _ := displaypb.Decode(row) // it was decoded before it was stored
			f, ok := body.(*displaypb.SupplierDelivered)
			return !ok || yield(f)
		})
	}
}
