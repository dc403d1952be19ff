package decisions

import (
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/territory"
)

// Codes that an approved row is answered with.
const (
	CodeReferenceClosed = "reference_closed"
	CodeReplaced        = "restriction_replaced"
	CodeNotHereYet      = "restriction_not_here_yet"
)

// Restriction is how a restriction is approved.
var Restriction = &kinds.Approval[*displaypb.Restricted]{
	Role:    access.Approver,
	Names:   func(f *displaypb.Restricted) (string, *string) { return f.Operator, &f.Approver },
	Exempt:  func(_ machine.Reader, f *displaypb.Restricted) bool { return f.Rule != "" },
	Offices: func(_ kinds.Lookup, f *displaypb.Restricted) []string { return []string{f.Source} },
	Review:  reviewRestricted,
}

func SummarizeRestriction(f *displaypb.Restricted) kinds.Summary {
	return kinds.Summary{
		Kind: "restriction", Level: colour.Level(f.Level).String(), Reason: f.Cause.String(), Evidence: f.Evidence, From: kinds.Time(f.From), Until: kinds.Time(f.Until),
		Source: f.Source, Scope: f.Scope, Reference: f.Reference, Negatives: f.Negatives, LastContact: kinds.Time(f.LastContact),
	}
}

// reviewRestricted adjusts the result of an approved restriction to what happened while it awaited
// approval. It reports CodeReferenceClosed if the reference was released, and CodeReplaced if a newer
// restriction under the reference was approved first.
func reviewRestricted(lookup kinds.Lookup, f *displaypb.Restricted, answer machine.Row) machine.Row {
	if f.Reference == "" {
		return answer
	}
	for _, h := range lookup.Restrictions(f.Person) {
		switch {
		case !h.Fact.Same(f):
		case h.ReleasedAt != 0:
			return machine.Row{Status: machine.Rejected, Code: CodeReferenceClosed}
		case h.ReplacedAt != 0:
			answer.Code = CodeReplaced
		}
	}
	return answer
}

// Release is how a release is approved.
var Release = &kinds.Approval[*displaypb.Released]{
	Role:    access.Approver,
	Names:   func(f *displaypb.Released) (string, *string) { return f.Operator, &f.Approver },
	Exempt:  func(_ machine.Reader, f *displaypb.Released) bool { return f.Rule != "" },
	Offices: releaseOffices,
	Restore: contestRelease,
	Review:  reviewReleased,
}

func SummarizeRelease(f *displaypb.Released) kinds.Summary {
	s := kinds.Summary{Kind: "release", Reason: f.Reason, Evidence: f.Evidence, Source: f.Source}
	for _, id := range f.Restrictions {
		s.Restrictions = append(s.Restrictions, id.String())
	}
	return s
}

// sourcesOf returns the offices that imposed the restrictions and references that a release names. allKnown is
// false if this replica does not know one of the ids.
func sourcesOf(lookup kinds.Lookup, f *displaypb.Released) (sources []string, allKnown bool) {
	known := lookup.Restrictions(f.Person)
	for _, id := range f.Restrictions {
		at := slices.IndexFunc(known, func(h kinds.Restriction) bool { return h.ID == id })
		if at < 0 {
			at = slices.IndexFunc(known, func(h kinds.Restriction) bool {
				r := &h.Fact
				return id == displaypb.ReferenceID(r.Source, r.Reference, r.Level) || HorizonOf(id, HorizonID(r, r.Level, 0)) != 0
			})
		}
		if at >= 0 {
			sources = append(sources, known[at].Fact.Source)
		}
	}
	return sources, len(sources) == len(f.Restrictions)
}

// releaseOffices returns the releasing office and the offices that imposed the restrictions. An unknown id
// could belong to any office, so it adds the province.
func releaseOffices(lookup kinds.Lookup, f *displaypb.Released) []string {
	sources, allKnown := sourcesOf(lookup, f)
	if !allKnown {
		sources = append(sources, kinds.Province)
	}
	return append(sources, f.Source)
}

// reviewReleased removes the warning CodeNotHereYet if all of a release's ids are known after all. The
// kind's Judge warns too often, because it cannot see references or the rows of lists.
func reviewReleased(lookup kinds.Lookup, f *displaypb.Released, answer machine.Row) machine.Row {
	if answer.Code == CodeNotHereYet {
		if _, allKnown := sourcesOf(lookup, f); allKnown {
			answer.Code = ""
		}
	}
	return answer
}

// ReleaseID returns an id of a release that does not depend on its approver.
func ReleaseID(f displaypb.Released) displaypb.ID {
	f.Approver = ""
	return displaypb.FactID(displaypb.Append(nil, &f))
}

// contestRelease returns the fact that undoes a release. A release from older rules has no ProposedAt, and so no
// entry of its own (see FoldReleased). It cannot be undone.
func contestRelease(f *displaypb.Released) []displaypb.Body {
	if f.ProposedAt == 0 {
		return nil
	}
	return []displaypb.Body{&displaypb.ReleaseContested{Person: f.Person, Release: ReleaseID(*f), At: f.At}}
}

// AcceptanceID returns an id of an appeal's acceptance that does not depend on its approver.
func AcceptanceID(f displaypb.AppealAnswered) displaypb.ID {
	f.Approver = ""
	return displaypb.FactID(displaypb.Append(nil, &f))
}

// ContestAcceptance returns the fact that undoes the acceptance of an appeal. The acceptance's releases are
// undone separately, by contestRelease.
func ContestAcceptance(f *displaypb.AppealAnswered) []displaypb.Body {
	return []displaypb.Body{&displaypb.ReleaseContested{Person: f.Person, Release: AcceptanceID(*f), At: f.At}}
}

// contestAccepted returns the facts that undo a discharge or an unlinking under each document. It returns
// nil unless the acceptance of an appeal caused that decision.
func contestAccepted(acceptance displaypb.ID, at int64, documents ...displaypb.Person) (out []displaypb.Body) {
	if acceptance == (displaypb.ID{}) {
		return nil
	}
	for _, p := range documents {
		out = append(out, &displaypb.ReleaseContested{Person: p, Release: acceptance, At: at})
	}
	return out
}

// KeepTerm copies the history of the term from old to f, so that a rule set which shortens old also shortens f.
func KeepTerm(f, old *displaypb.Restricted) {
	f.TermAt, f.FormerCauses, f.FormerAt = old.TermAt, old.FormerCauses, old.FormerAt
}

// CausesAt returns the causes under which a rule set that took effect at effectiveAt may shorten f, with
// the bit 1<<cause set for each. That is f's own cause if its term was imposed before then, or else its
// former causes if they date from before then.
func CausesAt(f *displaypb.Restricted, effectiveAt int64) uint32 {
	switch {
	case event.TermAt(f) < effectiveAt:
		return 1 << f.Cause
	case f.FormerAt < effectiveAt:
		return f.FormerCauses
	}
	return 0
}

// Milder reports whether f is less strict than other in any respect: it has a lower level, can end sooner,
// or does not cover all of other's scope.
func Milder(f, other *displaypb.Restricted) bool {
	needsFewerTests := f.Negatives > 0 && (other.Negatives == 0 || f.Negatives < other.Negatives)
	endsSooner := f.Until < other.Until || needsFewerTests
	return f.Level < other.Level || endsSooner || !access.Above(f.Scope, other.Scope)
}

// ReferenceIDs returns a reference's id under each spelling of its source, such as 520103, 520103000 and
// 520103000000. Release 0.2 closed a reference under whichever spelling it was given.
func ReferenceIDs(source, reference string, level displaypb.Level) []displaypb.ID {
	source = territory.Office(source)
	ids := append(make([]displaypb.ID, 0, 3), displaypb.ReferenceID(source, reference, level))
	for len(source) == 6 || len(source) == 9 {
		source += "000"
		ids = append(ids, displaypb.ReferenceID(source, reference, level))
	}
	return ids
}
