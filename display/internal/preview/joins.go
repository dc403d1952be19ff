package preview

import (
	"context"
	"slices"
	"strings"

	"qianma/cluster/identity"
	"qianma/display/displaypb"
	"qianma/display/internal/kinds"
)

// A join or a parting states no colour: it passes on whatever its documents have when it is approved.
// So its proposal keeps the levels that it led to when it was made.

// further are the documents that are joined to either of a row's two.
func (s *scenario) further(ctx context.Context, row *Row) (also []Row) {
	seen := row.People()
	for _, named := range row.People() {
		for _, p := range s.held.Documents(named) {
			if !slices.Contains(seen, p) {
				seen, also = append(seen, p), append(also, Row{Summary: kinds.Summary{Kind: "document", Person: p.String()}})
			}
		}
	}
	s.complete(ctx, also, true)
	return also
}

// Shown are the people whom a row shows.
func (r *Row) Shown() []identity.Person {
	people := r.People()
	for _, also := range r.Also {
		people = append(people, also.People()...)
	}
	return people
}

// Effect is each document's level after a join or a parting; "": the facts are neither, or the colours are not known.
func (p *Previewer) Effect(ctx context.Context, facts []displaypb.Body) (string, error) {
	all, _, err := p.levels(ctx, facts)
	return strings.Join(all, " "), err
}

// Departs reports whether facts would now change a document's level to another than in their earlier Effect.
func (p *Previewer) Departs(ctx context.Context, facts []displaypb.Body, effect string) (bool, error) {
	if effect == "" {
		return false, nil
	}
	_, changed, err := p.levels(ctx, facts)
	return slices.ContainsFunc(changed, func(level string) bool { return !slices.Contains(strings.Fields(effect), level) }), err
}

// levels are written as pseudonym:level.
func (p *Previewer) levels(ctx context.Context, facts []displaypb.Body) (all, changed []string, err error) {
	if slices.ContainsFunc(facts, func(f displaypb.Body) bool {
		return f.Kind() != displaypb.KindJoined && f.Kind() != displaypb.KindParted
	}) {
		return nil, nil, nil
	}
	rows, err := p.Facts(ctx, facts, facts[:1], true) // a second is its copy for another shard
	if err != nil {
		return nil, nil, err
	}
	pair := rows[0]
	other := Row{Summary: kinds.Summary{Person: pair.Other}, LevelFrom: pair.OtherLevelFrom, LevelTo: pair.OtherLevelTo}
	for _, r := range append(pair.Also, pair, other) {
		if r.LevelTo == "" {
			return nil, nil, nil
		}
		if all = append(all, r.Person+":"+r.LevelTo); r.LevelFrom != r.LevelTo {
			changed = append(changed, all[len(all)-1])
		}
	}
	return all, changed, nil
}
