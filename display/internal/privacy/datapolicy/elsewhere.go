package datapolicy

import (
	"cmp"
	"slices"
	"strings"

	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/person/consent"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/index"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Other people's facts can mention an erased person, for example by a document number in the evidence. A sweep
// redacts such mentions, with two exceptions: encrypted texts, and references by which a release or a later
// version of a list finds its restriction. This file finds those mentions, so that the erasure's receipt can
// say when they expire.

// fillMentions sets f.NamedUntil and f.Passports. requested is the document in the request, and may be nil.
func fillMentions(c *core.Core, tx *core.Tx, f *displaypb.PersonErased, requested *identity.Document) error {
	people := documents(f.Person, f.Others)
	numbered, err := documentNumbers(c, tx, people, requested)
	var names []string
	for _, p := range people {
		names = append(names, p.String())
	}
	for _, d := range numbered {
		names = append(names, index.Identifiers(d.Number)...)
		if id := displaypb.ID(forget.Passport(c.Hasher, d.Number)); d.Kind == identity.Passport && !slices.Contains(f.Passports, id) {
			f.Passports = append(slices.Clip(f.Passports), id)
		}
	}
	until, readErr := namedUntil(c, tx, people, names, matchesErased(c, f))
	f.NamedUntil = until
	return cmp.Or(err, readErr)
}

// matchesErased returns a function that reports whether an identifier found in a text names the person whom f
// erases.
func matchesErased(c *core.Core, f *displaypb.PersonErased) func(string) bool {
	erased := func(p displaypb.Person) bool { return slices.Contains(tombstones(f), identity.Person(p)) }
	return func(identifier string) bool { return forget.Names(c.Hasher, identifier, erased) }
}

// tombstones returns the pseudonyms under which an erasure is recorded.
func tombstones(f *displaypb.PersonErased) []identity.Person {
	return documents(f.Person, slices.Concat(f.Others, f.Passports))
}

// namedUntil finds other people's records that will still contain one of names after the sweep, and returns the
// latest time from which the retention period of such a record runs, or 0. isRedacted reports whether the sweep
// redacts an identifier.
func namedUntil(c *core.Core, tx *core.Tx, people []identity.Person, names []string, isRedacted func(string) bool) (until int64, err error) {
	onMention := func(f displaypb.Body) {
		owner := displaypb.PersonOf(f)
		if lead, ok := f.(*displaypb.Lead); ok { // a lead is erased with the person to whom it was matched
			owner = rules.TaskOf(tx.Reader(owner), lead.List, owner).Match
		}
		if !slices.Contains(people, identity.Person(owner)) {
			until = max(until, forget.PeriodFrom(tx.Reader(displaypb.PersonOf(f)), f))
		}
	}
	for shard := range c.Proposer.Shards() {
		for _, name := range names {
			index.EachMention(tx.Shard(shard), name, func(f displaypb.Body) {
				if index.Outlasts(f, name, isRedacted) {
					onMention(f)
				}
			})
		}
	}
	err = eachAppealMention(c, tx, people, names, onMention)
	return until, err
}

// eachAppealMention calls found with each appeal of the person's wards whose encrypted text contains one of
// names, and with its answers. It skips the appeals that the person filed. It continues past a text that cannot
// be decrypted, and returns the first such error.
func eachAppealMention(c *core.Core, tx *core.Tx, people []identity.Person, names []string, found func(displaypb.Body)) (err error) {
	for _, ward := range wards(c, tx, people) {
		rules.EachAppeal(tx.Reader(displaypb.Person(ward)), displaypb.Person(ward), func(a *rules.Appeal) bool {
			if slices.Contains(people, identity.Person(a.Fact.Filer)) {
				return true
			}
			details, readErr := c.Unseal(a.Fact.Person, a.Fact.KeyID, a.Fact.Sealed)
			err = cmp.Or(err, readErr)
			if slices.ContainsFunc(names, func(name string) bool { return strings.Contains(details.By+" "+details.Note, name) }) {
				found(a.Fact)
				for i := range a.Answers {
					found(&a.Answers[i])
				}
			}
			return true
		})
	}
	return err
}

// documentNumbers returns the requested document, if any, and the decrypted stored documents of people. The stored
// documents have no country.
func documentNumbers(c *core.Core, tx *core.Tx, people []identity.Person, requested *identity.Document) (all []identity.Document, err error) {
	if requested != nil {
		if normal, _, bad := requested.Normalize(); bad == nil {
			all = append(all, normal)
		}
	}
	for _, document := range people {
		p := displaypb.Person(document)
		if kind, keyID, sealed, ok := rules.DocumentOf(tx.Reader(p), p); ok {
			details, readErr := c.Unseal(p, keyID, sealed)
			all = append(all, identity.Document{Kind: identity.Kind(kind), Number: details.Number})
			err = cmp.Or(err, readErr)
		}
	}
	return all, err
}

// wards returns the documents of everybody for whom the person is or was a guardian. people are that person's
// documents.
func wards(c *core.Core, tx *core.Tx, people []identity.Person) (all []identity.Person) {
	add := func(ward displaypb.Person) {
		if p := identity.Person(ward); !slices.Contains(all, p) && !slices.Contains(people, p) {
			all = append(all, tx.Documents(p)...)
		}
	}
	for _, p := range people {
		for _, f := range consent.Of(tx, p) {
			add(f.Person)
		}
		for shard := range c.Proposer.Shards() {
			index.Each(tx.Shard(shard), displaypb.Person(p), func(_ displaypb.ID, _ int64, f displaypb.Body) { add(displaypb.PersonOf(f)) })
		}
	}
	return all
}

// goneBy returns when the last copy of an erased person's data is deleted. It returns never if another person's
// record names them and the policy has no period for measures.
func (all policies) goneBy(f *displaypb.PersonErased) int64 {
	days, from := all.final(f.ApprovedAt)
	switch {
	case f.NamedUntil == 0:
		return f.ApprovedAt + lastCopyLifetime
	case days[retention.Measures] == 0:
		return never
	}
	return max(from, f.NamedUntil+int64(days[retention.Measures]+1)*retention.Day+retention.Margin) + lastCopyLifetime
}
