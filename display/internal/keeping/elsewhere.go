package keeping

import (
	"cmp"
	"slices"
	"strings"

	"qianma/cluster/identity"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/consent"
	"qianma/display/internal/core"
	"qianma/display/internal/forget"
	"qianma/display/internal/index"
	"qianma/display/rules"
)

// Other people's measures and appeals can name somebody. Approvals and releases know those by the digest
// of their content, so an erasure cannot change them. It finds them, and says when they expire.

// namedUntil is PersonErased.NamedUntil. asked is the document of the request, and may be nil.
func namedUntil(c *core.Core, held *core.Lookup, people []identity.Person, asked *identity.Document) (until int64, err error) {
	names, err := identifiers(c, held, people)
	if asked != nil {
		names = append(names, index.Identifiers(asked.Number)...)
	}
	found := func(f displaypb.Body) {
		whose := f.PersonOf()
		if lead, ok := f.(*displaypb.Lead); ok { // it goes with its match
			whose = rules.TaskOf(held.Reader(whose), lead.List, whose).Match
		}
		if !slices.Contains(people, identity.Person(whose)) {
			until = max(until, forget.PeriodFrom(held.Reader(f.PersonOf()), f))
		}
	}
	for shard := range c.Proposer.Shards() {
		for _, name := range names {
			index.EachMention(held.Shard(shard), name, found)
		}
	}
	for _, ward := range wards(c, held, people) {
		rules.EachAppeal(held.Reader(displaypb.Person(ward)), displaypb.Person(ward), func(a *rules.Appeal) bool {
			said, unread := c.Unseal(a.Fact.Person, a.Fact.KeyID, a.Fact.Sealed)
			if err = cmp.Or(err, unread); slices.ContainsFunc(names, func(name string) bool { return strings.Contains(said.By+" "+said.Note, name) }) {
				found(a.Fact)
				for i := range a.Answers {
					found(&a.Answers[i])
				}
			}
			return true
		})
	}
	return until, err
}

// identifiers are the pseudonyms of some documents, and those of their numbers that are held.
func identifiers(c *core.Core, held *core.Lookup, people []identity.Person) (all []string, err error) {
	for _, document := range people {
		p := displaypb.Person(document)
		number := func(keyID string, sealed []byte) {
			said, unread := c.Unseal(p, keyID, sealed)
			all, err = append(all, index.Identifiers(said.Number)...), cmp.Or(err, unread)
		}
		all = append(all, document.String())
		if _, keyID, sealed, ok := rules.DocumentOf(held.Reader(p), p); ok {
			number(keyID, sealed)
		}
	}
	return all, err
}

// wards are the documents of all whose guardian somebody is or was.
func wards(c *core.Core, held *core.Lookup, people []identity.Person) (all []identity.Person) {
	add := func(ward displaypb.Person) {
		if p := identity.Person(ward); !slices.Contains(all, p) && !slices.Contains(people, p) {
			all = append(all, held.Documents(p)...)
		}
	}
	for _, p := range people {
		for _, f := range consent.Of(held, p) {
			add(f.Person)
		}
		for shard := range c.Proposer.Shards() {
			index.Each(held.Shard(shard), displaypb.Person(p), func(_ displaypb.ID, _ int64, f displaypb.Body) { add(f.PersonOf()) })
		}
	}
	return all
}

// goneBy is when the last copy of an erased person is gone; never, while a record that names them has no period.
func (all policies) goneBy(f *displaypb.PersonErased) int64 {
	days, from := all.final(f.ApprovedAt)
	switch {
	case f.NamedUntil == 0:
		return f.ApprovedAt + lastCopy
	case days[retention.Measures] == 0:
		return never
	}
	return max(from, f.NamedUntil+int64(days[retention.Measures]+1)*retention.Day+retention.Margin) + lastCopy
}
