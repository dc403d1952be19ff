// Package listfacts declares the kinds of fact in which lists are stored, and how each is validated
// (Judge) and applied (Fold).
package listfacts

import (
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

// rulesVersion is the version of the rules that introduced these kinds of fact.
const rulesVersion = 6

// Kinds declares the facts about lists that rules version 6 added. Package rules declares the older facts.
var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.RowWithdrawn]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.RowWithdrawn) kinds.Lifetime { return kinds.From(f.At).AsDependent() },
		Judge: func(c *kinds.Command, f *displaypb.RowWithdrawn) (machine.Status, string) {
			if f.Operator == "" || rules.Length(f.Operator) > rules.MaxText {
				return machine.Rejected, rules.CodeText
			}
			return validateTime(c, f.At)
		},
		Fold: func(c kinds.Change, f *displaypb.RowWithdrawn) {
			stored.Add(c.Tx, f.Person, stored.TagRetracted, f.Row[:], stored.OrderedKey(f.At, c.ID))
			rowset.FoldWithdrawn(c.Tx, f)
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.RowsSigned]{
		Since: rulesVersion, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.RowsSigned) kinds.Lifetime {
			return kinds.From(f.At).NeededUntil(f.At + kinds.ListTime)
		},
		Judge: func(c *kinds.Command, f *displaypb.RowsSigned) (machine.Status, string) {
			if !rowset.IsPart(f) {
				return machine.Rejected, rules.CodeMalformed
			}
			return validateTime(c, f.At)
		},
		Fold: func(c kinds.Change, f *displaypb.RowsSigned) { rowset.FoldSigned(c.Tx, f) },
	}),
	kinds.Declare(kinds.Of[*displaypb.ListSeen]{
		Since: rulesVersion, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.ListSeen) kinds.Lifetime { return kinds.From(f.At).NeededUntil(f.At + kinds.ListTime) },
		Judge:    func(c *kinds.Command, f *displaypb.ListSeen) (machine.Status, string) { return validateTime(c, f.At) },
		Fold:     func(c kinds.Change, f *displaypb.ListSeen) { rowset.FoldSeen(c.Tx, f) },
	}),
	kinds.Declare(kinds.Of[*displaypb.LeadMatched]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.LeadMatched) kinds.Lifetime { return kinds.From(f.At).AsDependent() },
		Judge: func(c *kinds.Command, f *displaypb.LeadMatched) (machine.Status, string) {
			if f.Division != "" && !rules.IsDivision(f.Division) {
				return machine.Rejected, rules.CodeDivision
			}
			return validateRecordSize(c, f.Person)
		},
		Fold: func(c kinds.Change, f *displaypb.LeadMatched) {
			stored.Add(c.Tx, f.Person, stored.TagMatched, f.Restriction[:], append(f.List[:], f.Division...))
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.RowsRevised]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.RowsRevised) kinds.Lifetime {
			l := kinds.From(0).AsDependent()
			for _, row := range f.Rows {
				l = l.Covering(row.Restriction)
			}
			return l
		},
		Mentions: func(f *displaypb.RowsRevised) kinds.Mentions {
			m := kinds.Mentions{Documents: kinds.Documents(f.Documents)}
			for i := range f.Rows {
				m.Facts = append(m.Facts, &f.Rows[i].Restriction)
			}
			return m
		},
		Judge: func(c *kinds.Command, f *displaypb.RowsRevised) (machine.Status, string) {
			return validateRecordSize(c, f.Person)
		},
		Fold: func(c kinds.Change, f *displaypb.RowsRevised) { rowset.FoldRevised(c.Tx, f, c.ID, c.Fact) },
	}),
	kinds.Declare(kinds.Of[*displaypb.ContactListed]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.ContactListed) kinds.Lifetime { return kinds.From(f.At) },
		Judge: func(c *kinds.Command, f *displaypb.ContactListed) (machine.Status, string) {
			switch {
			case !rules.IsDivision(f.Source):
				return machine.Rejected, rules.CodeDivision
			case len(f.Sealed) == 0 || len(f.Sealed) > maxContact || len(f.KeyID) > rules.MaxText:
				return machine.Rejected, rules.CodeSealed
			}
			return validateTime(c, f.At)
		},
		Fold: core.FoldContact,
	}),
}

// maxFacts is the number of facts in a person's record at which further matches and revisions are rejected.
const maxFacts = 8 * rules.MaxProposed

func validateRecordSize(c *kinds.Command, p displaypb.Person) (machine.Status, string) {
	var state rules.State
	state.Read(c, p)
	if state.Facts >= maxFacts {
		return machine.Rejected, rules.CodeTooMany
	}
	return machine.Accepted, ""
}

// maxContact limits the bytes of an encrypted name and telephone number. It allows for every byte being escaped.
const maxContact = 2048

func validateTime(c *kinds.Command, at int64) (machine.Status, string) {
	if at <= 0 || at > c.Now+rules.Skew.Milliseconds() {
		return machine.Rejected, rules.CodeTime
	}
	return machine.Accepted, ""
}
