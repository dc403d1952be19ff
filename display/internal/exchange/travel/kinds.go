package travel

import (
	"bytes"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

// Limits for one document.
const (
	maxArrivals = 16 // within protocol.Term
	maxSetAside = 64
)

// CodeTooMany refuses an arrival beyond maxArrivals.
const CodeTooMany = "too_many_arrivals"

const codeTooManyAside = "too_many_set_aside"

// Kinds are the kinds of fact of this package.
var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.Arrived]{
		Since: peers.Since, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Travel,
		Lifetime: func(f *displaypb.Arrived) kinds.Lifetime {
			return kinds.From(f.At).AsDependent() // an arrival is needed only until it ends, which may be at once
		},
		Judge: validateArrival,
		Fold: func(c kinds.Change, f *displaypb.Arrived) {
			stored.Add(c.Tx, f.Person, stored.TagArrived, f.Arrival[:], stored.Dated(f.At, c.Fact))
			c.Tx.Set(travellerKey(f.Person, f.Arrival[:]), stored.Dated(f.At, nil))
			for _, from := range f.From {
				c.Tx.Set(handleKey(from.Handle), stored.Dated(f.At, f.Person[:]))
			}
		},
		Refusals: []machine.Refusal{{Code: CodeTooMany, Message: "this document has 16 arrivals in 14 days", Fix: "one arrival keeps a province followed for 14 days; declare the next when the oldest has run out"}},
	}),
	kinds.Declare(kinds.Of[*displaypb.ArrivalEnded]{
		Since: peers.Since, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Travel,
		Lifetime: func(f *displaypb.ArrivalEnded) kinds.Lifetime { return kinds.From(f.ArrivedAt).NeededUntil(f.Until) },
		Judge: func(c *kinds.Command, f *displaypb.ArrivalEnded) (machine.Status, string) {
			return duplicateIf(f.At >= f.Until || stored.RecordOf(c, f.Person).Has(stored.TagArrivalEnded, f.Arrival[:]))
		},
		Fold: func(c kinds.Change, f *displaypb.ArrivalEnded) {
			stored.Add(c.Tx, f.Person, stored.TagArrivalEnded, f.Arrival[:], stored.Dated(f.ArrivedAt, stored.Dated(f.At, nil)))
		},
	}),
	heardKind,
	kinds.Declare(kinds.Of[*displaypb.SetAside]{
		Since: peers.Since, About: kinds.Person, Signers: machine.TwoPeople, Retention: retention.Travel,
		Lifetime: func(f *displaypb.SetAside) kinds.Lifetime { return kinds.From(f.At).NeededUntil(f.Until) },
		Mentions: func(f *displaypb.SetAside) kinds.Mentions { return kinds.InTexts(&f.Evidence) },
		Export:   kinds.InRecord[*displaypb.SetAside](stored.TagSetAside),
		Judge:    validateSetAside,
		Fold: func(c kinds.Change, f *displaypb.SetAside) {
			stored.Add(c.Tx, f.Person, stored.TagSetAside, c.ID[:], stored.Dated(f.At, c.Fact))
		},
		Approval: &kinds.Approval[*displaypb.SetAside]{
			Role:    access.Approver,
			Names:   func(f *displaypb.SetAside) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(_ kinds.Lookup, f *displaypb.SetAside) []string { return []string{f.Source} },
		},
		Summary: func(f *displaypb.SetAside) kinds.Summary {
			return kinds.Summary{Kind: "set_aside", Reason: f.What, Scope: f.Province, From: kinds.Time(f.From), Until: kinds.Time(f.Until), Evidence: f.Evidence, Source: f.Source}
		},
		Refusals: []machine.Refusal{{Code: codeTooManyAside, Message: "64 things are set aside for this document", Fix: "ask the other province to correct its records"}},
	}),
	followedKind, followEndedKind,
}

func duplicateIf(exists bool) (machine.Status, string) {
	if exists {
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

func travellerKey(p displaypb.Person, id []byte) []byte {
	return slices.Concat([]byte{stored.SpaceTraveller}, p[:], id)
}

func handleKey(handle displaypb.ID) []byte {
	return append([]byte{stored.SpaceExchange, stored.TableHandles}, handle[:]...)
}

// PersonOf returns the person whose arrival has the handle. found is false if the arrival is not in r's shard.
func PersonOf(r machine.Reader, handle displaypb.ID) (p displaypb.Person, found bool) {
	const dateSize = 8 // the prefix that stored.Dated adds
	if row, ok := r.Get(handleKey(handle)); ok {
		return displaypb.Person(row[dateSize:]), true
	}
	return p, false
}

// After returns up to limit people of a shard who have arrived or are followed, in order of pseudonym, starting
// after the given person.
func After(r machine.Reader, after displaypb.Person, limit int) (people []displaypb.Person) {
	r.Scan(stored.After(travellerKey(after, nil)), []byte{stored.SpaceTraveller + 1}, func(key, _ []byte) bool {
		if !bytes.HasPrefix(key[1:], after[:]) {
			after = displaypb.Person(key[1:])
			people = append(people, after)
		}
		return len(people) < limit
	})
	return people
}

// Entries returns all entries of a person's record.
func Entries(r machine.Reader, p displaypb.Person) []stored.Entry {
	return slices.Collect(stored.RecordOf(r, p).All())
}

// factsIn decodes the entries that have the given tag.
func factsIn[F displaypb.Body](entries []stored.Entry, tag byte) (all []F) {
	for _, e := range entries {
		if e.Tag != tag {
			continue
		}
		if f, ok := stored.DatedFact[F](e.Value); ok {
			all = append(all, f)
		}
	}
	return all
}

func validateArrival(c *kinds.Command, f *displaypb.Arrived) (machine.Status, string) {
	all := factsIn[*displaypb.Arrived](Entries(c, f.Person), stored.TagArrived)
	if slices.ContainsFunc(all, func(a *displaypb.Arrived) bool { return a.Arrival == f.Arrival }) {
		return machine.Duplicate, ""
	}
	if len(slices.DeleteFunc(all, func(a *displaypb.Arrived) bool { return a.Until <= f.At })) >= maxArrivals {
		return machine.Rejected, CodeTooMany
	}
	return machine.Accepted, ""
}

func validateSetAside(c *kinds.Command, f *displaypb.SetAside) (machine.Status, string) {
	switch all := factsIn[*displaypb.SetAside](Entries(c, f.Person), stored.TagSetAside); {
	case strings.TrimSpace(f.Evidence) == "" || rules.Length(f.Evidence) > rules.MaxSentence:
		return machine.Rejected, rules.CodeText
	case !rules.IsDivision(f.Source):
		return machine.Rejected, rules.CodeDivision
	case asideUntil(all, f.Item) >= f.Until:
		return machine.Duplicate, ""
	case len(all) >= maxSetAside:
		return machine.Rejected, codeTooManyAside
	}
	return machine.Accepted, ""
}

// asideUntil returns the time until which a received record is set aside, or 0.
func asideUntil(all []*displaypb.SetAside, item displaypb.ID) (until int64) {
	for _, f := range all {
		if f.Item == item {
			until = max(until, f.Until)
		}
	}
	return until
}
