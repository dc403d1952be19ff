package travel

import (
	"cmp"
	"fmt"
	"slices"

	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/store/stored"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// Kept is how long received records still count after the queries about their arrival have ended.
const Kept = retention.TravelDays * retention.Day

// peerRetention is how long another province is assumed to keep a swab. In its statements, a deleted swab looks like a voided swab.
const peerRetention = 30 * retention.Day

// Arrival is a declared arrival with its actual end.
type Arrival struct {
	*displaypb.Arrived
	End int64 // equals Until, unless the arrival was ended early
}

// Follows reports whether the arrival is still active. An early end applies at once, regardless of the clock.
func (a Arrival) Follows(now int64) bool { return a.End == a.Until && now < a.Until }

// Document decrypts the document with which the arrival was declared.
func (a Arrival) Document(v *vault.Vault) (identity.Document, error) {
	details, err := v.Open(a.Person, a.KeyID, a.Sealed)
	return identity.Document{Kind: identity.Kind(a.DocumentKind), Number: details.Number, Country: a.Country}, err
}

// Arrivals returns the unexpired arrivals among the entries, newest first.
func Arrivals(entries []stored.Entry, now int64) (all []Arrival) {
	for _, f := range factsIn[*displaypb.Arrived](entries, stored.TagArrived) {
		if now < stored.FollowedUntil(entries, f.Arrival, f.Until)+Kept {
			all = append(all, Arrival{f, stored.EndOf(entries, f.Arrival, f.Until)})
		}
	}
	slices.SortStableFunc(all, func(a, b Arrival) int { return cmp.Compare(b.At, a.At) })
	return all
}

// HeardAt returns when a province made its newest statement for an arrival, or 0.
func HeardAt(entries []stored.Entry, arrival displaypb.ID, province string) (at int64) {
	for _, f := range factsIn[*displaypb.Heard](entries, stored.TagHeard) {
		if f.Arrival == arrival && f.Province == province {
			at = max(at, f.MadeAt)
		}
	}
	return at
}

// Item holds the fields that a received Test and a received Measure have in common.
type Item struct {
	Ref       displaypb.ID // identifies the record in a SetAside
	Person    displaypb.Person
	Province  string
	ArrivedAt int64 // the time of an arrival through which the record was received
	Aside     int64 // the time until which the record is set aside, or 0
}

// Test is a test received from another province.
type Test struct {
	Item
	displaypb.HeardTest
	Lapses int64 // when the arrival's records expire or the sender may delete the test, whichever is first
}

// countsAs reports whether the test has the outcome and is not set aside.
func (t Test) countsAs(outcome colour.Outcome) bool {
	return t.Aside == 0 && colour.Outcome(t.Outcome) == outcome
}

// Measure is a restriction received from another province.
type Measure struct {
	Item
	displaypb.HeardMeasure
}

// Dose is a dose received from another province.
type Dose struct {
	Province string
	displaypb.HeardDose
}

// Known is the merged content of the statements about a person.
type Known struct {
	Tests    []Test
	Doses    []Dose
	Measures []Measure
}

// Read merges the statements among the entries of a person's documents, ignoring peers that are no longer trusted.
// If a peer's trust cannot be read, Read includes the peer's statements and also returns the error.
func Read(book *peers.Book, entries []stored.Entry, now int64) (k Known, readErr error) {
	all := slices.DeleteFunc(statementsIn(entries), func(s statement) bool {
		peer, err := book.Trusted(s.Peer)
		readErr = cmp.Or(readErr, err)
		return !s.isAuthorized(peer) && err == nil
	})
	current := slices.DeleteFunc(slices.Clone(all), func(s statement) bool { return now >= stored.FollowedUntil(entries, s.Arrival, s.Until)+Kept })
	k = merge(current, entries)
	if len(current) < len(all) && now < stored.RestartedUntil(entries) {
		k.Tests = merge(all, entries).Tests
	}
	return k, readErr
}

// merge combines statements, and marks the records that the entries set aside.
func merge(all []statement, entries []stored.Entry) (k Known) {
	current := currentStatements(all)
	aside := factsIn[*displaypb.SetAside](entries, stored.TagSetAside)
	for _, s := range all {
		k.add(s, all, current, aside)
	}
	return k
}

// add merges the records of s, except those that another statement has ended or superseded.
func (k *Known) add(s statement, all, current []statement, aside []*displaypb.SetAside) {
	ended := func(id displaypb.ID) bool {
		return slices.ContainsFunc(all, func(o statement) bool {
			sameFollowing := o.Arrival == s.Arrival && o.Province == s.Province
			return sameFollowing && slices.Contains(o.Ended, id) && !s.supersedes(o)
		})
	}
	item := func(traits ...any) Item {
		ref := displaypb.IDOf(fmt.Appendln([]byte(s.Province), traits...))
		return Item{ref, s.Person, s.Province, s.ArrivedAt, asideUntil(aside, ref)}
	}
	for _, t := range s.Tests {
		restated := func(o statement) bool {
			if t.SampledAt < o.ArrivedAt-protocol.Term {
				return false // o is for a later arrival, and does not reach back to this test
			}
			return o.supersedes(s) || o.corrects(s, t)
		}
		if !ended(t.ID) && !slices.ContainsFunc(all, restated) {
			k.addTest(Test{item(t.ID, t.Outcome, t.Pool), t, min(s.Until+Kept, t.SampledAt+peerRetention)})
		}
	}
	isCurrent := slices.ContainsFunc(current, func(o statement) bool { return o.id == s.id })
	if !isCurrent {
		return
	}
	k.addDoses(s)
	for _, m := range s.Measures { // m.ID changes with each version of a list, so Ref does not use it
		if !ended(m.ID) {
			k.addMeasure(Measure{item(m.Office, m.Cause, m.From), m})
		}
	}
}

// addDoses adds the doses of s that k does not have yet.
func (k *Known) addDoses(s statement) {
	for _, d := range s.Doses {
		sameDose := func(o Dose) bool {
			sameNumber := o.Province == s.Province && o.Dose == d.Dose
			return sameNumber || o.Day == d.Day
		}
		if !slices.ContainsFunc(k.Doses, sameDose) {
			k.Doses = append(k.Doses, Dose{s.Province, d})
		}
	}
}

// outcomesByRisk lists the outcomes from the lowest risk to the highest.
var outcomesByRisk = []colour.Outcome{colour.OutcomeNone, colour.OutcomeNegative, colour.OutcomeInvalid, colour.OutcomeInconclusive, colour.OutcomeConflict, colour.OutcomePositive}

// outweighs reports whether t wins over o, another version of the same test. The higher revision wins if both
// have a revision. Otherwise, or with equal revisions, the higher risk wins.
func (t Test) outweighs(o Test) bool {
	if t.Revision != o.Revision && min(t.Revision, o.Revision) > 0 {
		return t.Revision > o.Revision
	}
	return slices.Index(outcomesByRisk, colour.Outcome(t.Outcome)) > slices.Index(outcomesByRisk, colour.Outcome(o.Outcome))
}

// addTest adds t, or merges t with the known version of the same test.
func (k *Known) addTest(t Test) {
	if i := slices.IndexFunc(k.Tests, func(o Test) bool { return o.ID == t.ID && o.Province == t.Province }); i < 0 {
		k.Tests = append(k.Tests, t)
	} else if t.outweighs(k.Tests[i]) {
		k.Tests[i] = t
	} else if t.Outcome == k.Tests[i].Outcome {
		k.Tests[i].Lapses = max(k.Tests[i].Lapses, t.Lapses)
	}
}

// addMeasure adds m. Of two versions of a restriction, it keeps the version that ends later.
func (k *Known) addMeasure(m Measure) {
	if i := slices.IndexFunc(k.Measures, func(o Measure) bool { return o.Ref == m.Ref }); i < 0 {
		k.Measures = append(k.Measures, m)
	} else if m.Until > k.Measures[i].Until {
		k.Measures[i] = m
	}
}
