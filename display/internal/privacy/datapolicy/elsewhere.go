package datapolicy

import (
	"cmp"
	"slices"
	"strings"

	"qianma/cluster/identity"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/person/consent"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/index"
	"qianma/display/rules"
)

// A sweep takes an erased person out of other people's facts, except where a release or a later edition finds
// a measure by that text, or it is sealed. An erasure looks for those, and says when they expire.

// findNames fills in NamedUntil and Passports. asked is the document of the request, and may be nil.
func findNames(c *core.Core, held *core.Tx, f *displaypb.PersonErased, asked *identity.Document) error {
	people := documents(f.Person, f.Others)
	numbered, err := numbers(c, held, people, asked)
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
	until, unread := namedUntil(c, held, people, names, goneWith(c, f))
	f.NamedUntil = until
	return cmp.Or(err, unread)
}

// goneWith tells the identifiers of the person whom an erasure is about.
func goneWith(c *core.Core, f *displaypb.PersonErased) func(string) bool {
	erased := func(p displaypb.Person) bool { return slices.Contains(tombstones(f), identity.Person(p)) }
	return func(identifier string) bool { return forget.Names(c.Hasher, identifier, erased) }
}

// tombstones are the pseudonyms that an erasure is kept under.
func tombstones(f *displaypb.PersonErased) []identity.Person {
	return documents(f.Person, slices.Concat(f.Others, f.Passports))
}

// namedUntil is PersonErased.NamedUntil, where sweeps redact the names that are gone.
func namedUntil(c *core.Core, held *core.Tx, people []identity.Person, names []string, gone func(string) bool) (until int64, err error) {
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
			index.EachMention(held.Shard(shard), name, func(f displaypb.Body) {
				if index.Outlasts(f, name, gone) {
					found(f)
				}
			})
		}
	}
	for _, ward := range wards(c, held, people) {
		rules.EachAppeal(held.Reader(displaypb.Person(ward)), displaypb.Person(ward), func(a *rules.Appeal) bool {
			if slices.Contains(people, identity.Person(a.Fact.Filer)) {
				return true
			}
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

// numbers are those of some documents, as far as they are held or asked for. They have no country.
func numbers(c *core.Core, held *core.Tx, people []identity.Person, asked *identity.Document) (all []identity.Document, err error) {
	if asked != nil {
		if normal, _, bad := asked.Normalize(); bad == nil {
			all = append(all, normal)
		}
	}
	for _, document := range people {
		p := displaypb.Person(document)
		if kind, keyID, sealed, ok := rules.DocumentOf(held.Reader(p), p); ok {
			said, unread := c.Unseal(p, keyID, sealed)
			all = append(all, identity.Document{Kind: identity.Kind(kind), Number: said.Number})
			err = cmp.Or(err, unread)
		}
	}
	return all, err
}

// wards are the documents of all whose guardian somebody is or was.
func wards(c *core.Core, held *core.Tx, people []identity.Person) (all []identity.Person) {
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
