package preview

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
)

// A join links two documents of one person, and a parting unlinks them. Neither fact states a colour: its
// effect depends on what restricts the documents at the time of approval. So the proposal stores the
// effect that it had when it was made (Effect), and the approval checks for changes (Departs).

// affectedPeople returns the people whom a row names. For a join or a parting, it adds the documents that are
// linked to either side.
func affectedPeople(tx *core.Tx, row *Row) []identity.Person {
	all := append(row.People(), row.Documents...)
	if !row.isJoinOrParting() {
		return all
	}
	for _, named := range row.People() {
		for _, p := range tx.Documents(named) {
			if !slices.Contains(all, p) {
				all = append(all, p)
			}
		}
	}
	return all
}

// Reached returns the people for whom a decision on the row must be audited.
func (p *Previewer) Reached(ctx context.Context, row *Row) []identity.Person {
	tx := p.Codes.Begin(ctx)
	defer tx.Close() // a failed read is treated as "no links"
	return affectedPeople(tx, row)
}

func (r *Row) isJoinOrParting() bool { return r.Kind == "join" || r.Kind == "parting" }

// addDocuments fills in row.Also and row.Shared for a join or a parting: the other linked documents, and
// the restrictions that any of the documents has before or after the approval.
func (s *scenario) addDocuments(ctx context.Context, row *Row) {
	for i, p := range affectedPeople(s.tx, row) {
		shown := map[displaypb.Restricted]bool{}
		for _, h := range slices.Concat(s.tx.State(displaypb.Person(p)).Held, s.restrictionsAfter(p)) {
			if core.InForce(&h, max(h.Fact.From, s.Codes.Now())) && !shown[h.Fact] {
				row.Shared, shown[h.Fact] = append(row.Shared, decisions.SummarizeRestriction(s.shortened(&h.Fact))), true
			}
		}
		if i >= len(row.People()) {
			row.Also = append(row.Also, Row{Summary: kinds.Summary{Kind: "document", Person: p.String()}})
		}
	}
	s.addNamesAndColours(ctx, row.Also, true)
}

// addReasons records in the row of a join or a parting which reasons a document gains and loses. It also
// adds to r.Shared the reasons that are not listed there yet, such as tests and declarations.
func (r *Row) addReasons(before, after *colour.Verdict) {
	for _, ended := range lostReasons(before, after) {
		r.reasonChanges = append(r.reasonChanges, "-"+effectWord(ended))
		if r.Kind == "join" { // the other document's tests or releases end the reason
			r.Lifts = append(r.Lifts, ended)
		}
	}
	for _, gained := range lostReasons(after, before) {
		r.reasonChanges = append(r.reasonChanges, "+"+effectWord(gained))
	}
	for _, remainder := range append(remainders(before), remainders(after)...) {
		if !slices.ContainsFunc(r.Shared, func(s kinds.Summary) bool { return s.Reason == remainder.Reason }) {
			r.Shared = append(r.Shared, kinds.Summary{Kind: "reason", Reason: remainder.Reason, Level: remainder.Level})
		}
	}
}

// lostReasons returns the non-green reasons of the first verdict that the second verdict lacks, or has only with
// a lower level or an earlier end.
func lostReasons(from, to *colour.Verdict) (out []kinds.Summary) {
	for _, r := range from.Reasons {
		isKept := func(o colour.Reason) bool {
			sameReason := o.Code == r.Code && o.Source == r.Source
			milder := o.Level < r.Level || o.Until < r.Until
			if !sameReason || milder {
				return false
			}
			return r.Other == nil || o.Other.Disease == r.Other.Disease
		}
		if r.Level > colour.Green && !slices.ContainsFunc(to.Reasons, isKept) {
			out = append(out, kinds.Summary{Kind: "reason", Reason: string(r.Code), Level: r.Level.String(), Source: r.Source, Until: kinds.Time(r.Until)})
		}
	}
	return out
}

// effectWord encodes a reason or restriction as one word of an Effect.
func effectWord(r kinds.Summary) string {
	return fmt.Sprintf("%s:%s:%s:%s:%d:%d:%d", r.Level, r.Reason, r.Source, r.Scope, r.From, r.Until, r.Negatives)
}

// Shown returns the people who appear in a row, including those in r.Also.
func (r *Row) Shown() []identity.Person {
	people := r.People()
	for _, also := range r.Also {
		people = append(people, also.People()...)
	}
	return people
}

// Effect returns an encoding of what the join or parting among facts would do now, or "" if there is neither.
func (p *Previewer) Effect(ctx context.Context, facts []displaypb.Body) (string, error) {
	all, _, err := p.effects(ctx, facts)
	return strings.Join(all, " "), err
}

var errColoursUnknown = problem.New(problem.Unavailable, "no middle store answers, so it is not known which colours this would change; nothing was done", "approve it again in a moment")

// Departs reports whether facts would now make a change that is missing from effect, an earlier result of
// Effect. It fails while the risk levels cannot be computed.
func (p *Previewer) Departs(ctx context.Context, facts []displaypb.Body, effect string) (bool, error) {
	if effect == "" {
		return false, nil
	}
	all, changed, err := p.effects(ctx, facts)
	if slices.ContainsFunc(all, func(word string) bool { return strings.HasSuffix(word, "::") }) { // both levels are empty
		err = errColoursUnknown
	}
	shown := strings.Fields(effect)
	return slices.ContainsFunc(changed, func(word string) bool { return !slices.Contains(shown, word) }), err
}

// effects returns the words of an Effect, and the subset of them that describe a change.
//
// Each document has a word with its levels before and after, such as "p_…:green:red". Both levels are
// empty while no middle store is reachable. Further words name each shared, gained or lost reason, each
// other linked document, and each parting that a join would undo.
func (p *Previewer) effects(ctx context.Context, facts []displaypb.Body) (all, changed []string, err error) {
	i := slices.IndexFunc(facts, func(f displaypb.Body) bool {
		return f.Kind() == displaypb.KindJoined || f.Kind() == displaypb.KindParted
	})
	if i < 0 {
		return nil, nil, nil
	}
	rows, err := p.Facts(ctx, facts, facts[i:i+1], true) // any second such fact is a copy for the other shard
	if err != nil {
		return nil, nil, err
	}
	joinRow := rows[0]
	other := Row{Summary: kinds.Summary{Person: joinRow.Other}, LevelFrom: joinRow.OtherLevelFrom, LevelTo: joinRow.OtherLevelTo}
	for _, r := range append(joinRow.Also, joinRow, other) {
		all = append(all, r.Person+":"+r.LevelFrom+":"+r.LevelTo)
		if r.LevelFrom != r.LevelTo {
			changed = append(changed, all[len(all)-1])
		}
	}
	var reasonWords []string
	if facts[i].Kind() == displaypb.KindJoined {
		reasonWords, err = p.partings(ctx, joinRow.Shown())
	}
	for _, r := range joinRow.Shared {
		reasonWords = append(reasonWords, effectWord(r))
	}
	for _, r := range joinRow.Also {
		all = append(all, r.Person)
		if len(joinRow.Shared) > 0 {
			changed = append(changed, r.Person)
		}
	}
	reasonWords = append(reasonWords, joinRow.reasonChanges...)
	return append(all, reasonWords...), append(changed, reasonWords...), err
}

// partings returns the ids of the former joins between the given documents. A new join that connects the
// documents would undo those partings.
func (p *Previewer) partings(ctx context.Context, documents []identity.Person) (ids []string, err error) {
	tx := p.Codes.Begin(ctx)
	for _, document := range documents {
		for _, j := range tx.State(displaypb.Person(document)).Joins {
			if j.Parted && slices.Contains(documents, identity.Person(j.Other)) {
				ids = append(ids, j.ID.String())
			}
		}
	}
	return ids, tx.Close()
}
