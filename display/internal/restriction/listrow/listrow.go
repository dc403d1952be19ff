// Package listrow defines a list's row as it is sent, and fills in the defaults from its list and the
// rule set. It reads no stored state.
package listrow

import (
	"cmp"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/event"
	"qianma/display/rules"
)

// Input is a row of POST /v1/lists/rows/batch: a restriction that takes effect when its list is approved.
// Omitted fields default to the list's values.
type Input struct {
	restrictions.Input
	List      string `json:"list"`
	Division  string `json:"division"`  // where the person lives
	Territory string `json:"territory"` // the list's territory, for checking a row before the list is opened
	Title     string `json:"title"`     // the list's title, for the same purpose
	Name      string `json:"name"`
	Phone     string `json:"phone"`
	// LevelAtLeast is for an ambiguous colour in the file, which may be either the colour to impose or the
	// person's colour when the list was made. It can only raise the row's level.
	LevelAtLeast string `json:"level_at_least"`
	// LastContact is when the person was last exposed. Where no end is stated, the time
	// that the rules give an exposure is counted from it.
	LastContact web.Time `json:"last_contact"`
	// Adds makes the row add to the restrictions in force under its reference, instead of replacing them.
	Adds bool `json:"adds"`
	// Mends is set, together with Adds, on a corrected row. It is the id of the list that rejected the
	// original row. The row is treated as part of that edition.
	Mends string `json:"mends"`
	// Unread names the fields that the uploader omitted because it could not parse their cells.
	Unread []string `json:"unread"`
	// OtherContacts lists the person's other rows in the file. Without it, a second case could be mistaken
	// for the correction of a case whose row is not in this request.
	OtherContacts []OtherContact `json:"other_contacts"`
	// OwnEvidence says that Evidence names a case, even though it equals the list's title.
	OwnEvidence bool `json:"own_evidence"`
	// Proof is a keyed hash that shows that a contact search found the person: see CheckFound.
	Proof string `json:"proof"`

	contactMillis    int64
	untilFromContact bool // Until was computed from LastContact
}

// Said returns the row's statement, which records the cells that the sender filled in. f is the parsed
// restriction, and least the parsed LevelAtLeast.
func (in *Input) Said(f *displaypb.Restricted, least displaypb.Level, rs *colour.RuleSet, enforced bool) editions.Said {
	return editions.Said{Fact: *f, Statement: displaypb.Statement{
		Level: in.Level != "", From: !in.From.IsZero(), Until: !in.Until.IsZero(), Counted: in.untilFromContact, EndsWith: in.EndsWith != nil,
		Evidence: in.OwnEvidence && in.Mends == "", Adds: in.Adds, Enforced: enforced, Least: least, Rule: rs.Name, RuleVersion: rs.Version,
	}}
}

// maxContactAhead is how far in the future a last contact may be. A date means the end of that day, so
// today's date is up to 24 hours ahead.
const maxContactAhead = 24*time.Hour + rules.Skew

// CountFromContact sets in.Until, for an exposure without an end, to the last contact plus the rule set's
// term. It refuses to count from a contact in the future.
func (in *Input) CountFromContact(rs *colour.RuleSet, now int64) *problem.Problem {
	cause, _ := displaypb.ParseCause(in.Reason)
	_, term, hasTerm := rs.For(in.Reason)
	inFuture := in.LastContact.UnixMilli() > now+maxContactAhead.Milliseconds()
	if !inFuture {
		in.contactMillis = rest.TimeOr(in.LastContact, 0)
	}
	if in.LastContact.IsZero() || !in.Until.IsZero() || !hasTerm || !event.IsExposure(cause) {
		return nil
	}
	in.Until.Time, in.untilFromContact = in.LastContact.Add(term), true
	if inFuture {
		return rest.Explain(rest.CodeContactAhead)
	}
	return nil
}

// Contact returns the last contact in Unix ms, or 0 if it is absent or in the future. Call
// CountFromContact first.
func (in *Input) Contact() int64 { return in.contactMillis }

// Expired reports whether the term that follows from the last contact is over.
func (in *Input) Expired(now int64) bool { return in.untilFromContact && in.Until.UnixMilli() <= now }

// Fill sets the omitted fields to the list's defaults, and clears the fields that a list's row may not set.
func (in *Input) Fill(l *displaypb.ListOpened) {
	in.At, in.Approver, in.Rule, in.RuleVersion = web.Time{}, "", "", 0
	in.Source = cmp.Or(in.Source, l.Source)
	in.Operator = cmp.Or(in.Operator, l.Operator)
	in.Reference = cmp.Or(in.Reference, l.Reference)
	in.Title = cmp.Or(l.Title, in.Title, l.Reference, in.Reference)
	in.Evidence = cmp.Or(in.Evidence, in.Title)
	in.Territory = cmp.Or(in.Territory, l.Territory)
	if l.Cause != 0 {
		in.Reason = cmp.Or(in.Reason, l.Cause.String())
	}
}

// Backdate gives f the start and term that it would have had if the row had been sent at sentAt.
func (in *Input) Backdate(f *displaypb.Restricted, sentAt int64) {
	if in.From.IsZero() {
		if in.Until.IsZero() {
			f.Until += sentAt - f.From
		}
		f.From = sentAt
	}
	f.TermAt = sentAt
}

// InheritsUnread reports whether f, which continues an earlier edition, may have inherited a value in
// place of a cell that could not be parsed. The person might then be freed sooner than the office
// intended.
func (in *Input) InheritsUnread(f *displaypb.Restricted) bool {
	return slices.ContainsFunc(in.Unread, func(field string) bool {
		if field == "ends_with" {
			return in.EndsWith == nil && f.Negatives > 0
		}
		return field == "from" || field == "until" || field == "last_contact"
	})
}
