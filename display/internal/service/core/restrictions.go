package core

import (
	"strconv"
	"strings"

	"qianma/cluster/divisions"
	"qianma/cluster/mishap"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
)

// County is the division that figures are told by.
func County(division string) string { return divisions.Code(division).County() }

// NamesCounty reports whether a division is a county or lies in one: the code of a city or province names none.
func NamesCounty(division string) bool { return len(strings.TrimRight(division, "0")) > 4 }

// Elsewhere reports whether a restriction does not hold where the code is shown: at the
// place that the question names, else in the province.
func Elsewhere(scope, province, place string) bool {
	if scope == "" || scope == "national" || scope == "province" {
		return false // the province is this one
	}
	if place == "" {
		place = province
	}
	return place != "" && !colour.Meet(scope, place)
}

// RestrictionOf is a restriction as package colour takes it.
func RestrictionOf(f *displaypb.Restricted) colour.Restriction {
	r := colour.Restriction{Cause: colour.Code(f.Cause.String()), Level: colour.Level(f.Level), From: f.From, Until: f.Until, Source: f.Source, Ends: EndingOf(f)}
	if f.Rule != "" {
		r.Rule = RuleRef(f.Rule, f.RuleVersion)
	}
	return r
}

// RuleRef names a rule set and its version.
func RuleRef(name string, version uint32) string {
	return name + "@" + strconv.FormatUint(uint64(version), 10)
}

// InForce reports whether a restriction is in force at a moment, as far as time and
// releases say.
func InForce(h *rules.Held, now int64) bool {
	return h.ReleasedAt == 0 && now >= h.Fact.From && now < h.End()
}

// Began is when a restriction began to colour a code: its stated beginning, unless the first edition
// with that came later.
func Began(s *rules.State, h *rules.Held) int64 {
	first := h.Fact.At
	for _, rows := range [][]rules.Held{s.Held, s.Waiting} {
		for i := range rows {
			if e := &rows[i].Fact; e.From == h.Fact.From && references.OneTable(e, &h.Fact) {
				first = min(first, e.At)
			}
		}
	}
	return max(first, h.Fact.From)
}

// AppendRestrictions adds what is imposed on a document and neither released nor
// replaced.
func AppendRestrictions(dst []colour.Restriction, s *rules.State, province, place string) []colour.Restriction {
	for i := range s.Held {
		if h := &s.Held[i]; h.ReleasedAt == 0 && !mishap.ShowRestriction.Omitted() {
			r := RestrictionOf(&h.Fact)
			r.Until = h.End()
			if Elsewhere(h.Fact.Scope, province, place) {
				r.Scope = h.Fact.Scope
			}
			dst = append(dst, r)
		}
	}
	return dst
}
