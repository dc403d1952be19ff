package figures

import (
	"bytes"
	"iter"
	"slices"
	"time"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Surveys are twenty minutes apart in a wave, so a gate's list does not wait for them to find new
// restrictions. The roster's index follows every change, and names the people whom the survey lacks.

func comparePeople(a, b displaypb.Person) int { return bytes.Compare(a[:], b[:]) }

// unlisted returns the candidates who are not in listed, which is sorted.
func unlisted(candidates iter.Seq[identity.Person], listed []displaypb.Person) (people []identity.Person) {
	for p := range candidates {
		if _, found := slices.BinarySearchFunc(listed, displaypb.Person(p), comparePeople); !found {
			people = append(people, p)
		}
	}
	return people
}

// checkCandidates reads a draft's next candidates, and adds those who belong on the list to d.people.
func (h *Handler) checkCandidates(snap *office.Snapshot, d *gateListDraft) error {
	next := d.candidates[:min(len(d.candidates), gateListPart)]
	var restricted []displaypb.Person
	err := h.Roster.Each(snap.Context, slices.Values(next), func(rec *roster.Record) bool {
		if h.isRestrictedToday(snap, rec, d.division) {
			restricted = append(restricted, displaypb.Person(rec.Person))
		}
		return true
	})
	if err == nil {
		d.candidates, d.people = d.candidates[len(next):], append(d.people, restricted...)
	}
	return err
}

func (h *Handler) isRestrictedToday(snap *office.Snapshot, rec *roster.Record, division string) bool {
	meets := func(other string) bool { return colour.Meet(other, division) }
	for i := range rec.Held {
		held := &rec.Held[i]
		today := held.Fact.From < midnightAfter(snap.At) && rec.Restricts(held, max(snap.At, held.Fact.From))
		if !today || core.Elsewhere(held.Fact.Scope, h.Division, "") {
			continue
		}
		home, _ := roster.Home(h.Core, rec.Reader, &rec.State, held) // on an error use the best guess, rather than fail the whole list
		if meets(home) || slices.ContainsFunc(gateDivisions(snap, displaypb.Person(rec.Person), held, home), meets) {
			return h.CovidCovers(rec.Person, &rec.State)
		}
	}
	return false
}

// approvalLag is how long an approval may take to reach this display. It is also the least time
// for which a gate's list is served before an approval outdates it.
const approvalLag = 15 * time.Second

// missesApproval reports whether an office in or above a division has approved a list of people
// that a gate's list may lack.
func (h *Handler) missesApproval(division string, list gateList) bool {
	if h.Now()-list.at < approvalLag.Milliseconds() {
		return false
	}
	since := list.begunAt - approvalLag.Milliseconds()
	decided, _ := h.Lists.Lately(since) // if lists cannot be read, neither can their people
	return slices.ContainsFunc(decided, func(l rules.List) bool {
		if l.Approved == nil || l.Approved.At <= since {
			return false
		}
		return !rules.IsDivision(l.Opened.Source) || colour.Meet(l.Opened.Source, division)
	})
}
