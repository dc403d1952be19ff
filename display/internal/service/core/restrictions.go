package core

import (
	"strconv"
	"strings"

	"qianma/cluster/mishap"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/divisions"
)

// County returns the county that contains a division. Figures and tasks are grouped by it.
func County(division string) string { return divisions.Code(division).County() }

// NamesCounty reports whether a division is a county or lies within a county. It is true for 520103, and
// false for the city 520100 and the province 520000.
func NamesCounty(division string) bool { return len(strings.TrimRight(division, "0")) > 4 }

// Elsewhere reports whether a restriction's scope excludes the place where the code is shown. An empty
// place means the whole province.
func Elsewhere(scope, province, place string) bool {
	if scope == "" || scope == "national" || scope == "province" {
		return false // the province is this one
	}
	if place == "" {
		place = province
	}
	return place != "" && !colour.Meet(scope, place)
}

// RestrictionOf converts a restriction to an input of package colour.
func RestrictionOf(f *displaypb.Restricted) colour.Restriction {
	r := colour.Restriction{Cause: colour.Code(f.Cause.String()), Level: colour.Level(f.Level), From: f.From, Until: f.Until, Source: f.Source, Ends: EndingOf(f)}
	if f.Rule != "" {
		r.Rule = RuleRef(f.Rule, f.RuleVersion)
	}
	return r
}

// Start returns when a restriction begins, as seen now. A restriction that was to begin at once has begun, even if a fast
// clock dated it ahead.
func Start(f *displaypb.Restricted, now int64) int64 {
	if f.From <= f.At {
		return min(f.From, now)
	}
	return f.From
}

// RuleRef names a rule set and its version.
func RuleRef(name string, version uint32) string {
	return name + "@" + strconv.FormatUint(uint64(version), 10)
}

// InForce reports whether a restriction has begun, has not ended and is not released. It does not consider
// tests, which may have ended the restriction too.
func InForce(h *rules.Held, now int64) bool {
	return h.ReleasedAt == 0 && now >= h.Fact.From && now < h.End()
}

// IsCase reports whether a cause says that the restricted person is infected.
func IsCase(c displaypb.Cause) bool {
	return c == displaypb.Confirmed || c == displaypb.Asymptomatic || c == displaypb.InitialPositive
}

// Began returns when a restriction began to colour the code. That is its stated start, or the time of the
// first edition with that start if that is later. For example, a contact from 1 March that was first listed
// on 3 March began on 3 March.
func Began(s *rules.State, h *rules.Held) int64 {
	firstSentAt := h.Fact.At
	for _, rows := range [][]rules.Held{s.Held, s.Waiting} {
		for i := range rows {
			if edition := &rows[i].Fact; edition.From == h.Fact.From && references.OneTable(edition, &h.Fact) {
				firstSentAt = min(firstSentAt, edition.At)
			}
		}
	}
	return max(firstSentAt, h.Fact.From)
}

// AppendRestrictions appends a document's unreleased restrictions to dst. A replaced or shortened
// restriction gets its earlier end. Scope is set only on restrictions that do not apply at place.
func AppendRestrictions(dst []colour.Restriction, s *rules.State, province, place string, now int64) []colour.Restriction {
	for i := range s.Held {
		if h := &s.Held[i]; h.ReleasedAt == 0 && !mishap.ShowRestriction.Omitted() {
			r := RestrictionOf(&h.Fact)
			r.From, r.Until = Start(&h.Fact, now), h.End()
			if Elsewhere(h.Fact.Scope, province, place) {
				r.Scope = h.Fact.Scope
			}
			dst = append(dst, r)
		}
	}
	return dst
}
