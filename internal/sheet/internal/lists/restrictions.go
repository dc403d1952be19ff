package lists

import (
	"cmp"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

type restrictionRules struct {
	record.CommonRules
	meaning *mapping.Meaning
	terms   *CarriedTerms

	// State of the current row:
	endsUnread  bool // it has an unreadable ending condition, which no option may replace
	untilUnread bool // it has an unreadable end, which may be later than its last contact implies
}

// NewRestrictionRules returns the rules of a list of restrictions. terms may be filled until the first pass.
func NewRestrictionRules(m *mapping.Meaning, terms *CarriedTerms) record.Rules {
	return &restrictionRules{meaning: m, terms: terms}
}

func (r *restrictionRules) Begin() { r.terms.someRowSkipped = false }

func (r *restrictionRules) Prepare(values []string) *reject.Reject {
	r.endsUnread, r.untilUnread = false, false
	r.meaning.Kind.SplitEnding(values)
	return nil
}

func (r *restrictionRules) Fill(values []string, column int, preset string) bool {
	field := r.meaning.Kind.Columns[column].Field
	hasOwnCondition := r.endsUnread && strings.HasPrefix(field, schema.EndsWith)
	if values[column] == "" && !hasOwnCondition && !r.skipsStoredValue(column, values) {
		values[column] = preset
	}
	return field != "last_contact" || !r.untilUnread
}

// CanSendWithout lets a row be sent without its unreadable end, unless the cell says that the restriction is over.
func (r *restrictionRules) CanSendWithout(values []string, column int) bool {
	field := r.meaning.Kind.Columns[column].Field
	if field == "until" {
		if hints.IsOver(values[column]) {
			return false
		}
		r.untilUnread = true
	}
	if field == "until" || field == schema.EndsWith {
		dropTests(r.meaning.Kind, values, column)
		r.endsUnread = true
	}
	return true
}

func (r *restrictionRules) End(s *record.Summary) {
	if r.terms.someRowSkipped {
		s.Note("terms_left", "rows of another reason than their list's get the term of the rules, and at least its colour, not those of the first upload; to give them others, name the options again or write them into the rows")
	}
}

// CarriedTerms are the colour and the end that an upload chose for the reason of its list.
type CarriedTerms struct {
	Reason         string // "": the list had several
	Columns        []int  // the kind's columns whose values come from the stored options, not from this upload
	someRowSkipped bool   // some row did not get these terms
}

// applyTo reports whether the terms apply to a row: its reason is the list's, or has a lower risk.
func (t *CarriedTerms) applyTo(reason string) bool {
	if t.Reason == "" {
		return !parse.IsInfection(reason)
	}
	return reason == t.Reason || parse.IsHigherLevel(parse.UsualLevel(t.Reason), parse.UsualLevel(reason)) || t.Reason == "close_contact" && reason == "secondary_contact"
}

// skipsStoredValue reports whether a row, whose reason has been parsed, must not get a column's stored value. A stored colour still
// applies as the row's minimum level.
func (r *restrictionRules) skipsStoredValue(column int, values []string) bool {
	if !slices.Contains(r.terms.Columns, column) || r.terms.applyTo(values[r.meaning.Kind.At("reason")]) {
		return false
	}
	if least := r.meaning.Kind.At(schema.LeastLevel); column == r.meaning.Kind.At("level") {
		values[least] = strings.TrimPrefix(cmp.Or(values[least], r.meaning.Fixed[least])+celltext.PartsApart+r.meaning.Fixed[column], celltext.PartsApart)
	}
	r.terms.someRowSkipped = true
	return true
}

// dropTests clears a row's ending tests if its end or condition, in column c, is unreadable and may require more. The tests
// alone would release the person too early.
func dropTests(k *schema.Kind, values []string, c int) {
	if k.Columns[c].Field == "until" && parse.SomeDay.MatchString(values[c]) || !parse.MayRequireMore(values[c], values[k.At(schema.EndsApart)]) {
		return
	}
	for i := range k.Columns {
		if strings.HasPrefix(k.Columns[i].Field, schema.EndsWith+".") {
			values[i] = ""
		}
	}
}
