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

// SummarizeRestriction is the summary of a restriction.
func SummarizeRestriction(f *displaypb.Restricted) kinds.Summary {
	return kinds.Summary{
		Kind: "restriction", Level: colour.Level(f.Level).String(), Reason: f.Cause.String(), Evidence: f.Evidence, From: kinds.Time(f.From), Until: kinds.Time(f.Until),
		Source: f.Source, Scope: f.Scope, Reference: f.Reference, Negatives: f.Negatives, LastContact: kinds.Time(f.LastContact),
	}
}

// reviewRestricted tells what became of a restriction's reference while it waited: it was closed,
// or a newer restriction of it was approved first.
func reviewRestricted(held kinds.Lookup, f *displaypb.Restricted, answer machine.Row) machine.Row {
	if f.Reference == "" {
		return answer
	}
	for _, h := range held.Restrictions(f.Person) {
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
	Restore: contest,
	Review:  reviewReleased,
}

// SummarizeRelease is the summary of a release.
func SummarizeRelease(f *displaypb.Released) kinds.Summary {
	s := kinds.Summary{Kind: "release", Reason: f.Reason, Evidence: f.Evidence, Source: f.Source}
	for _, id := range f.Restrictions {
		s.Restrictions = append(s.Restrictions, id.String())
	}
	return s
}

// sourcesOf finds who imposed the restrictions and references that a release names. all is false
// if one of them is not held.
func sourcesOf(held kinds.Lookup, f *displaypb.Released) (sources []string, all bool) {
	known := held.Restrictions(f.Person)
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

// releaseOffices are the one that releases and those that imposed. An id that is not held may
// turn out to be anybody's.
func releaseOffices(held kinds.Lookup, f *displaypb.Released) []string {
	sources, all := sourcesOf(held, f)
	if !all {
		sources = append(sources, kinds.Province)
	}
	return append(sources, f.Source)
}

// reviewReleased drops CodeNotHereYet where the judge missed only rows of lists, and references.
func reviewReleased(held kinds.Lookup, f *displaypb.Released, answer machine.Row) machine.Row {
	if answer.Code == CodeNotHereYet {
		if _, all := sourcesOf(held, f); all {
			answer.Code = ""
		}
	}
	return answer
}

// ReleaseID names a release whoever approves it.
func ReleaseID(f displaypb.Released) displaypb.ID {
	f.Approver = ""
	return displaypb.FactID(displaypb.Append(nil, &f))
}

// contest undoes a release. One that was proposed under older rules is not kept by itself, and stands.
func contest(f *displaypb.Released) []displaypb.Body {
	if f.ProposedAt == 0 {
		return nil
	}
	return []displaypb.Body{&displaypb.ReleaseContested{Person: f.Person, Release: ReleaseID(*f), At: f.At}}
}

// AcceptanceID names the acceptance of an appeal whoever approves it.
func AcceptanceID(f displaypb.AppealAnswered) displaypb.ID {
	f.Approver = ""
	return displaypb.FactID(displaypb.Append(nil, &f))
}

// ContestAcceptance undoes the acceptance of an appeal, as contest does its releases.
func ContestAcceptance(f *displaypb.AppealAnswered) []displaypb.Body {
	return []displaypb.Body{&displaypb.ReleaseContested{Person: f.Person, Release: AcceptanceID(*f), At: f.At}}
}

// contestBrought undoes a discharge or a parting for its documents, if an acceptance has brought it.
func contestBrought(acceptance displaypb.ID, at int64, documents ...displaypb.Person) (out []displaypb.Body) {
	if acceptance == (displaypb.ID{}) {
		return nil
	}
	for _, p := range documents {
		out = append(out, &displaypb.ReleaseContested{Person: p, Release: acceptance, At: at})
	}
	return out
}

// KeepTerm has rules shorten a restriction as they do another.
func KeepTerm(f, was *displaypb.Restricted) {
	f.TermAt, f.FormerCauses, f.FormerAt = was.TermAt, was.FormerCauses, was.FormerAt
}

// CausesAt has a bit for each cause by which rules that came at a moment shorten a restriction.
func CausesAt(f *displaypb.Restricted, came int64) uint32 {
	switch {
	case event.TermAt(f) < came:
		return 1 << f.Cause
	case f.FormerAt < came:
		return f.FormerCauses
	}
	return 0
}

// Milder reports whether a restriction falls short of another in level, end or scope.
func Milder(f, other *displaypb.Restricted) bool {
	needsFewerTests := f.Negatives > 0 && (other.Negatives == 0 || f.Negatives < other.Negatives)
	endsSooner := f.Until < other.Until || needsFewerTests
	return f.Level < other.Level || endsSooner || !access.Above(f.Scope, other.Scope)
}

// ReferenceIDs name a reference under each spelling of its source. Release 0.2 closed it under the one that it was given.
func ReferenceIDs(source, reference string, level displaypb.Level) []displaypb.ID {
	source = territory.Office(source)
	ids := append(make([]displaypb.ID, 0, 3), displaypb.ReferenceID(source, reference, level))
	for len(source) == 6 || len(source) == 9 {
		source += "000"
		ids = append(ids, displaypb.ReferenceID(source, reference, level))
	}
	return ids
}
