package preview

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/kinds"
)

// A join or a parting states no colour: it passes on whatever its documents have when it is approved.
// So its proposal keeps the levels that it led to when it was made.

// reached are the people of a row and, of a join or a parting, the documents that are joined to either.
func reached(held *core.Tx, row *Row) []identity.Person {
	all := append(row.People(), row.Documents...)
	if !row.isPair() {
		return all
	}
	for _, named := range row.People() {
		for _, p := range held.Documents(named) {
			if !slices.Contains(all, p) {
				all = append(all, p)
			}
		}
	}
	return all
}

// Reached are those in whose record a decision on a row belongs.
func (p *Previewer) Reached(ctx context.Context, row *Row) []identity.Person {
	held := p.Codes.Begin(ctx)
	defer held.Close() // what cannot be read joins nobody
	return reached(held, row)
}

func (r *Row) isPair() bool { return r.Kind == "join" || r.Kind == "parting" }

// addDocuments gives the row of a join or a parting its further documents, and the restrictions of all that stand before or after it.
func (s *scenario) addDocuments(ctx context.Context, row *Row) {
	for i, p := range reached(s.held, row) {
		shown := map[displaypb.Restricted]bool{}
		for _, h := range slices.Concat(s.held.State(displaypb.Person(p)).Held, s.heldAfter(p)) {
			if core.InForce(&h, max(h.Fact.From, s.Codes.Now())) && !shown[h.Fact] {
				row.Shared, shown[h.Fact] = append(row.Shared, decisions.SummarizeRestriction(s.shortened(&h.Fact))), true
			}
		}
		if i >= len(row.People()) {
			row.Also = append(row.Also, Row{Summary: kinds.Summary{Kind: "document", Person: p.String()}})
		}
	}
	s.complete(ctx, row.Also, true)
}

// addReasons adds the tests and declarations that colour a person before or after a join or a parting, and what it changes of their reasons.
func (r *Row) addReasons(before, after *colour.Verdict) {
	for _, ended := range lost(before, after) {
		r.turns = append(r.turns, "-"+word(ended))
		if r.Kind == "join" { // by the other document's tests or releases
			r.Lifts = append(r.Lifts, ended)
		}
	}
	for _, gained := range lost(after, before) {
		r.turns = append(r.turns, "+"+word(gained))
	}
	for _, one := range append(remainders(before), remainders(after)...) {
		if !slices.ContainsFunc(r.Shared, func(s kinds.Summary) bool { return s.Reason == one.Reason }) {
			r.Shared = append(r.Shared, kinds.Summary{Kind: "reason", Reason: one.Reason, Level: one.Level})
		}
	}
}

// lost are the reasons against green that one verdict has and another lacks.
func lost(from, to *colour.Verdict) (out []kinds.Summary) {
	for _, r := range from.Reasons {
		kept := func(o colour.Reason) bool {
			sameReason := o.Code == r.Code && o.Source == r.Source
			milder := o.Level < r.Level || o.Until < r.Until
			if !sameReason || milder {
				return false
			}
			return r.Other == nil || o.Other.Disease == r.Other.Disease
		}
		if r.Level > colour.Green && !slices.ContainsFunc(to.Reasons, kept) {
			out = append(out, kinds.Summary{Kind: "reason", Reason: string(r.Code), Level: r.Level.String(), Source: r.Source, Until: kinds.Time(r.Until)})
		}
	}
	return out
}

func word(r kinds.Summary) string {
	return fmt.Sprintf("%s:%s:%s:%s:%d:%d:%d", r.Level, r.Reason, r.Source, r.Scope, r.From, r.Until, r.Negatives)
}

// Shown are the people whom a row shows.
func (r *Row) Shown() []identity.Person {
	people := r.People()
	for _, also := range r.Also {
		people = append(people, also.People()...)
	}
	return people
}

// Effect is what a join or a parting does; "": the facts have neither.
func (p *Previewer) Effect(ctx context.Context, facts []displaypb.Body) (string, error) {
	all, _, err := p.effects(ctx, facts)
	return strings.Join(all, " "), err
}

var errBlind = problem.New(problem.Unavailable, "no middle store answers, so it is not known which colours this would change; nothing was done", "approve it again in a moment")

// Departs reports whether facts would now change something that their earlier Effect lacks. It fails while levels are not known.
func (p *Previewer) Departs(ctx context.Context, facts []displaypb.Body, effect string) (bool, error) {
	if effect == "" {
		return false, nil
	}
	all, changed, err := p.effects(ctx, facts)
	if slices.ContainsFunc(all, func(word string) bool { return strings.HasSuffix(word, "::") }) {
		err = errBlind
	}
	shown := strings.Fields(effect)
	return slices.ContainsFunc(changed, func(word string) bool { return !slices.Contains(shown, word) }), err
}

// effects are a word each: pseudonym:before:after of the levels, the terms of all that is shared, gained or lost,
// the further documents, and the partings. Levels are empty while no middle store answers.
func (p *Previewer) effects(ctx context.Context, facts []displaypb.Body) (all, changed []string, err error) {
	i := slices.IndexFunc(facts, func(f displaypb.Body) bool {
		return f.Kind() == displaypb.KindJoined || f.Kind() == displaypb.KindParted
	})
	if i < 0 {
		return nil, nil, nil
	}
	rows, err := p.Facts(ctx, facts, facts[i:i+1], true) // a second is its copy for another shard
	if err != nil {
		return nil, nil, err
	}
	pair := rows[0]
	other := Row{Summary: kinds.Summary{Person: pair.Other}, LevelFrom: pair.OtherLevelFrom, LevelTo: pair.OtherLevelTo}
	for _, r := range append(pair.Also, pair, other) {
		all = append(all, r.Person+":"+r.LevelFrom+":"+r.LevelTo)
		if r.LevelFrom != r.LevelTo {
			changed = append(changed, all[len(all)-1])
		}
	}
	var more []string
	if facts[i].Kind() == displaypb.KindJoined {
		more, err = p.partings(ctx, pair.Shown())
	}
	for _, r := range pair.Shared {
		more = append(more, word(r))
	}
	for _, r := range pair.Also {
		all = append(all, r.Person)
		if len(pair.Shared) > 0 {
			changed = append(changed, r.Person)
		}
	}
	more = append(more, pair.turns...)
	return append(all, more...), append(changed, more...), err
}

// partings name the parted joins among some documents: a join that connects them undoes those.
func (p *Previewer) partings(ctx context.Context, documents []identity.Person) (ids []string, err error) {
	held := p.Codes.Begin(ctx)
	for _, document := range documents {
		for _, j := range held.State(displaypb.Person(document)).Joins {
			if j.Parted && slices.Contains(documents, identity.Person(j.Other)) {
				ids = append(ids, j.ID.String())
			}
		}
	}
	return ids, held.Close()
}
