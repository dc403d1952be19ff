// Package preview shows an approver what proposed facts would do: whom they affect, how each colour would
// change, and whether they are stricter than the rule set. It applies the facts to an in-memory overlay
// of the stored state, and evaluates each code with and without the overlay.
//
// It writes nothing, and leaves access checks to its callers.
package preview

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/rowset"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/internal/jsondiff"
)

// Previewer computes the effects of proposed facts. It is safe for concurrent use.
type Previewer struct {
	Codes *code.Handler
	Kinds *kinds.Table // all of display's kinds of fact
	// Undo returns the revisions that withdrawing the lists would make to the people's rows on later editions.
	Undo func(ctx context.Context, lists []displaypb.ID, people []displaypb.Person) ([]*displaypb.RowsRevised, error)
	// Detail adds to a full row the effects of a fact other than a change of colour.
	Detail func(tx kinds.Lookup, f displaypb.Body, row *Row)
	// Receipt returns the message for the approver after such a fact is committed, or nil.
	Receipt func(context.Context, displaypb.Body) *problem.Problem
	// Retell rebuilds that message from the proposed facts and the code. It returns nil to use the code's default message.
	Retell func(proposed []displaypb.Body, approvedAt int64, code string) *problem.Problem
}

// Row is one proposed fact as an approver sees it.
type Row struct {
	kinds.Summary
	Ending
	Marks []string `json:"marks,omitempty"` // core.MarkGraver, core.MarkLonger

	// Brief leaves the fields below empty. A row that has them is a "full row".
	// The colours are absent if they are unknown, or if the proposal no longer awaits approval.
	Name           string            `json:"name,omitempty"`
	Number         string            `json:"number,omitempty"`
	OtherName      string            `json:"other_name,omitempty"`
	OtherNumber    string            `json:"other_number,omitempty"`
	Doubtful       bool              `json:"doubtful,omitzero"` // one of the numbers cannot be right
	ColourFrom     string            `json:"colour_from,omitempty"`
	ColourTo       string            `json:"colour_to,omitempty"`
	LevelFrom      string            `json:"level_from,omitempty"`
	LevelTo        string            `json:"level_to,omitempty"`
	OtherFrom      string            `json:"other_colour_from,omitempty"`
	OtherTo        string            `json:"other_colour_to,omitempty"`
	OtherLevelFrom string            `json:"other_level_from,omitempty"`
	OtherLevelTo   string            `json:"other_level_to,omitempty"`
	Lifts          []kinds.Summary   `json:"lifts,omitempty"`   // the restrictions or declarations that it ends or replaces
	Remains        []Remainder       `json:"remains,omitempty"` // for a row meant to free a person: what would still restrict them
	Changes        []jsondiff.Change `json:"changes,omitempty"`
	ReplacedBy     string            `json:"replaced_by,omitempty"` // for a rule set: the scheduled rule set that replaces it at Until
	CallsOff       string            `json:"calls_off,omitempty"`   // for a rule set: the scheduled rule set that it cancels
	Rejected       string            `json:"rejected,omitempty"`    // error code, if the row was rejected at approval
	Remark         string            `json:"remark,omitempty"`      // warning code, if the row was accepted with a warning
	Message        string            `json:"message,omitempty"`     // explains Rejected or Remark
	Details        map[string]string `json:"details,omitempty"`

	WhatIf *WhatIf `json:"what_if,omitempty"` // for a new edition of a disease file

	// ReplacesOther says that one of Lifts has another reason or case, and that no row continues it.
	ReplacesOther bool `json:"replaces_other,omitzero"`

	// Also lists, for a pending link or unlinking of two documents, the other documents linked to either.
	Also []Row `json:"also,omitempty"`
	// Shared lists what restricts any of these documents, now or later, with or without the approval.
	Shared        []kinds.Summary `json:"shared,omitempty"`
	reasonChanges []string        // the reasons that the two documents gain or lose

	// Follows is set if the row is on a later edition, and changes as a side effect of the decision on the
	// previewed list. It is the pseudonym under which the previewed list has the person.
	Follows string `json:"-"`
}

// WhatIf counts the people whose risk level a new edition of a disease file would change.
type WhatIf struct {
	Outbreak bool   `json:"outbreak"`         // an outbreak of the disease is in force; otherwise no colour changes
	Unknown  bool   `json:"unknown,omitzero"` // some people could not be evaluated
	Turned   []Turn `json:"turned"`
}

// Turn counts the people who change from one colour and level to another.
type Turn struct {
	From      string `json:"from"`
	FromLevel string `json:"from_level"`
	To        string `json:"to"`
	ToLevel   string `json:"to_level"`
	People    int    `json:"people"`
}

// Ending says which tests count among the Negatives of a restriction.
type Ending struct {
	HoursApart     int        `json:"hours_apart,omitzero"`
	NegativesAfter kinds.Time `json:"negatives_after,omitzero"`
	PoolsCount     bool       `json:"pools_count,omitzero"`
}

// Brief returns a fact's row without names and colours, which need reads.
func (p *Previewer) Brief(f displaypb.Body) Row {
	var row Row
	if k, ok := p.Kinds.Lookup(uint8(f.Kind())); ok {
		row.Summary = k.Summarize(f)
	}
	if r, ok := f.(*displaypb.Restricted); ok {
		row.Until, row.Marks = kinds.Time(p.shortened(r).Until), p.Codes.RuleSets.Marks(r)
		row.Ending = Ending{int(r.HoursApart), kinds.Time(r.NegativesAfter), r.PoolsCount}
	}
	return row
}

// Say sets the message that a row got at its approval.
func (r *Row) Say(notice *problem.Problem) {
	r.Message, r.Details = notice.Message, maps.Collect(notice.Details)
}

// shortened returns a copy of f with its end shortened by later rule sets.
func (p *Previewer) shortened(f *displaypb.Restricted) *displaypb.Restricted {
	shorter := *f
	shorter.Until = p.Codes.RuleSets.EndBy(f, math.MaxInt64)
	return &shorter
}

// Facts returns full rows for the facts in page. all holds every fact of the proposal, including those in page.
// isPending means that the proposal awaits approval.
func (p *Previewer) Facts(ctx context.Context, all, page []displaypb.Body, isPending bool) (rows []Row, err error) {
	s := p.open(ctx)
	defer func() { err = errors.Join(err, s.tx.Close()) }()
	if err := s.fold(all); err != nil {
		return nil, err
	}
	for _, f := range page {
		row := p.Brief(f)
		switch f := f.(type) {
		case *displaypb.RuleSetPublished:
			row.Changes = p.Codes.RuleSets.Changes(f)
			var next *colour.RuleSet
			row.CallsOff, next = p.Codes.RuleSets.Outlook(f, all, p.Codes.Now())
			if next != nil {
				row.ReplacedBy, row.Until = next.Ref(), kinds.Time(next.Begins())
			}
		case *displaypb.Released:
			row.Lifts = s.releasedRestrictions(f, isPending)
		case *displaypb.Restricted:
			row.Lifts, row.ReplacesOther = s.replacedRestrictions(f, isPending)
		case *displaypb.Corrected:
			row.Lifts = s.withdrawnDeclaration(f)
		case *displaypb.Joined, *displaypb.Parted:
			if isPending {
				s.addDocuments(ctx, &row)
			}
		}
		rows = append(rows, row)
	}
	s.addNamesAndColours(ctx, rows, isPending)
	for i, f := range page {
		p.Detail(s.tx, f, &rows[i])
	}
	return rows, nil
}

// Revisions holds, for each person on a list, the facts that the list's approval would commit to update
// what rows inherit. See editions.Reviser.
type Revisions map[displaypb.Person][]*displaypb.RowsRevised

// List returns full rows for some people on a list. facts are the withdrawals of the list and its duplicates.
// If facts is empty, List previews the list's approval.
func (p *Previewer) List(ctx context.Context, list displaypb.ID, people []displaypb.Person, revisions Revisions, facts []displaypb.Body, isPending bool) (rows []Row, err error) {
	s := p.open(ctx)
	defer func() { err = errors.Join(err, s.tx.Close()) }()
	withdrawal, lists := len(facts) > 0, ListsOf(list, facts)
	if withdrawal {
		s.withdrawn = lists
	} else {
		s.approved = list
	}
	if withdrawal && isPending {
		if err := s.undo(ctx, people); err != nil {
			return nil, err
		}
	}
	for _, person := range people {
		if err := s.revise(revisions[person]); err != nil {
			return nil, err
		}
		for _, f := range Listed(s.tx, lists[max(0, firstListWith(s.tx, lists, person))], person, revisions) {
			rows = append(rows, s.listRow(f, withdrawal, isPending))
		}
		if isPending && (withdrawal || len(revisions[person]) > 0) {
			rows = append(rows, s.sideEffectRows(person)...)
		}
	}
	s.addNamesAndColours(ctx, rows, isPending)
	return rows, nil
}

// revise applies revisions that the approval of a list would commit.
func (s *scenario) revise(revisions []*displaypb.RowsRevised) error {
	for _, f := range revisions {
		s.revised = append(s.revised, displaypb.FactID(displaypb.Append(nil, f)))
		if err := s.fold([]displaypb.Body{f}); err != nil {
			return err
		}
	}
	return nil
}

// listRow returns the row for a restriction on a list that is being approved or withdrawn.
func (s *scenario) listRow(f *displaypb.Restricted, withdrawal, isPending bool) Row {
	row := s.Brief(f)
	if withdrawal {
		lifted := decisions.SummarizeRestriction(s.shortened(f))
		return Row{Summary: kinds.Summary{Kind: "list_withdrawal", Person: row.Person}, Lifts: []kinds.Summary{lifted}}
	}
	row.Lifts, row.ReplacesOther = s.replacedRestrictions(f, isPending)
	return row
}

// Listed returns a list's restrictions for a person with the revisions applied, whether or not they are in force.
func Listed(tx *core.Tx, list displaypb.ID, p displaypb.Person, revisions Revisions) (rows []*displaypb.Restricted) {
	s := tx.State(p)
	for _, f := range revisions[p] {
		if f.Of == list {
			s.Revise(f)
		}
	}
	for _, h := range slices.Concat(s.Held, s.Waiting) {
		if (h.List == list || h.Matched == list) && !h.KeptOut {
			rows = append(rows, &h.Fact)
		}
	}
	return rows
}

// Concerns reports whether facts, or a list, are about one of a caller's Interests, or answer an appeal
// that the caller filed. It returns core.ErrFilerUnknown only if it has found no other conflict of interest.
func (p *Previewer) Concerns(ctx context.Context, c *access.Caller, facts []displaypb.Body, list displaypb.ID) (concerns bool, err error) {
	tx := p.Codes.Begin(ctx)
	defer func() {
		if closeErr := tx.Close(); closeErr != nil || concerns {
			err = closeErr
		}
	}()
	for _, f := range facts {
		if answer, ok := f.(*displaypb.AppealAnswered); ok {
			if a := rules.AppealOf(tx.Reader(answer.Person), answer.Person, answer.Appeal); a != nil && !concerns && err == nil {
				concerns, err = p.Codes.Filed(tx, c, a.Fact)
			}
		}
	}
	if interests := p.Codes.Interests(tx, c); !concerns && len(interests) > 0 {
		concerns = p.isAboutAny(tx, interests, facts, list)
	}
	return concerns, err
}

// isAboutAny reports whether the list or the facts name any of the people.
func (p *Previewer) isAboutAny(tx *core.Tx, people []identity.Person, facts []displaypb.Body, list displaypb.ID) bool {
	for _, person := range people {
		if firstListWith(tx, ListsOf(list, facts), displaypb.Person(person)) >= 0 {
			return true
		}
	}
	for _, f := range facts {
		for _, person := range p.Brief(f).People() {
			if slices.Contains(people, person) {
				return true
			}
		}
	}
	return false
}

// scenario is the state as it would be after an approval.
type scenario struct {
	*Previewer
	tx     *core.Tx
	shards map[int]*overlay
	freed  map[displaypb.Person]bool        // the documents that have a proposed release
	after  map[identity.Person][]rules.Held // cache for restrictionsAfter; cleared by fold

	approved  displaypb.ID   // the list being approved, or zero
	revised   []displaypb.ID // ids of the revisions that the approval commits
	withdrawn []displaypb.ID // the lists being withdrawn
}

func (p *Previewer) open(ctx context.Context) *scenario {
	return &scenario{Previewer: p, tx: p.Codes.Begin(ctx), shards: map[int]*overlay{}, freed: map[displaypb.Person]bool{}, after: map[identity.Person][]rules.Held{}}
}

func (s *scenario) shardOf(p displaypb.Person) *overlay {
	shard := s.Codes.ShardOf(identity.Person(p))
	if s.shards[shard] == nil {
		s.shards[shard] = &overlay{Reader: s.tx.Shard(shard), written: map[string][]byte{}}
	}
	return s.shards[shard]
}

// fold applies each fact to the overlay of every shard that has a person whom the fact concerns.
func (s *scenario) fold(facts []displaypb.Body) error {
	m := rules.NewWith(s.Kinds, nil)
	clear(s.after)
	for _, f := range facts {
		if r, ok := f.(*displaypb.Released); ok {
			s.freed[r.Person] = true
		}
		fact := displaypb.Append(nil, f)
		for _, p := range s.Brief(f).People() {
			if err := m.Fold(s.shardOf(displaypb.Person(p)), fact); err != nil {
				return err
			}
		}
	}
	return nil
}

// InForce implements rules.Lists.
func (s *scenario) InForce(list displaypb.ID, at int64) (approver string, ok bool) {
	return s.RowInForce(rowset.Row{List: list, At: at})
}

// RowInForce implements rowset.Lists.
func (s *scenario) RowInForce(row rowset.Row) (approver string, ok bool) {
	if row.List == s.approved {
		covered := !row.Revises || slices.Contains(s.revised, row.ID)
		return kinds.Awaited, covered && row.WithdrawnAt == 0
	}
	if slices.Contains(s.withdrawn, row.List) && !row.Revises {
		return kinds.Awaited, false
	}
	return s.Codes.Lists.RowInForce(row)
}

// Undone implements rowset.Lists.
func (s *scenario) Undone(list displaypb.ID) bool {
	return slices.Contains(s.withdrawn, list) || s.Codes.Lists.Undone(list)
}

// Opening implements rowset.Lists.
func (s *scenario) Opening(list displaypb.ID) *displaypb.ListOpened {
	return s.Codes.Lists.Opening(list)
}

// ReplaceJoined is core.Lists.ReplaceJoined within the scenario.
func (s *scenario) ReplaceJoined(state *rules.State) { s.Codes.Lists.ReplaceJoinedBy(state, s.read) }

// Documents implements rowset.Lists.
func (s *scenario) Documents(p displaypb.Person) []displaypb.Person {
	return core.DocumentsBy(p, s.read)
}

func (s *scenario) read(p identity.Person, into *rules.State) {
	into.Read(s.shardOf(displaypb.Person(p)), displaypb.Person(p))
}

// reread is like read, but also takes into account the scenario's approval or withdrawal of lists.
func (s *scenario) reread(p identity.Person, into *rules.State) {
	lists := into.Lists
	into.Lists = s
	into.Read(s.shardOf(displaypb.Person(p)), displaypb.Person(p))
	into.Lists = lists
}

// restrictionsAfter returns a document's restrictions as they would be after the approval.
func (s *scenario) restrictionsAfter(p identity.Person) []rules.Held {
	if _, known := s.after[p]; !known {
		state := s.Codes.NewState()
		s.reread(p, &state)
		s.after[p] = state.Held
	}
	return s.after[p]
}

// summariseMatching summarises the document's present restrictions for which match is true.
func (s *scenario) summariseMatching(p displaypb.Person, match func(*rules.Held) bool) (lifts []kinds.Summary) {
	for _, h := range s.tx.State(p).Held {
		if match(&h) {
			lifts = append(lifts, decisions.SummarizeRestriction(s.shortened(&h.Fact)))
		}
	}
	return lifts
}

// isEndedByApproval reports whether the approval releases or cuts short a restriction that is not over.
func (s *scenario) isEndedByApproval(h *rules.Held) bool {
	if h.ReleasedAt != 0 || h.End() <= s.Codes.Now() {
		return false
	}
	return slices.ContainsFunc(s.restrictionsAfter(identity.Person(h.Fact.Person)), func(after rules.Held) bool {
		return after.ID == h.ID && (after.ReleasedAt != 0 || after.End() < h.End())
	})
}

// releasedRestrictions returns the restrictions that a release names. For a waiting release it adds the restrictions that would end
// with them, including those of linked documents that have no release of their own.
func (s *scenario) releasedRestrictions(f *displaypb.Released, isPending bool) (lifts []kinds.Summary) {
	isReleased := func(h *rules.Held) bool {
		named := slices.ContainsFunc(f.Restrictions, h.Is)
		return named || (isPending && s.isEndedByApproval(h))
	}
	for i, p := range s.tx.Documents(identity.Person(f.Person)) {
		sameDocument := i == 0
		releasedByLink := isPending && !s.freed[displaypb.Person(p)]
		if sameDocument || releasedByLink {
			lifts = append(lifts, s.summariseMatching(displaypb.Person(p), isReleased)...)
		}
	}
	return lifts
}

// withdrawnDeclaration summarizes the declaration that a correction would withdraw.
func (s *scenario) withdrawnDeclaration(f *displaypb.Corrected) (lifts []kinds.Summary) {
	state := s.tx.State(f.Person)
	i := slices.Index(state.Ill, f.Target)
	if i < 0 {
		return nil
	}
	d := state.Declarations[i]
	if d.Symptoms {
		lifts = append(lifts, kinds.Summary{Kind: "declaration", Reason: string(colour.DeclaredSymptoms), From: kinds.Time(d.At)})
	}
	if d.Contact {
		lifts = append(lifts, kinds.Summary{Kind: "declaration", Reason: string(colour.DeclaredContact), From: kinds.Time(d.At)})
	}
	return lifts
}

// addNamesAndColours fills in the rows' masked names and numbers. If the proposal still awaits approval,
// it also fills in the colours before and after.
func (s *scenario) addNamesAndColours(ctx context.Context, rows []Row, isPending bool) {
	var people []identity.Person
	var setters []func(before, after colour.Verdict)
	for i := range rows {
		row := &rows[i]
		for n, p := range row.People() {
			name, number := s.Codes.Masked(s.tx.Reader(displaypb.Person(p)), displaypb.Person(p))
			row.Doubtful = row.Doubtful || s.Codes.Doubtful(s.tx.Reader(displaypb.Person(p)), displaypb.Person(p))
			setColours := row.setColours
			if n == 0 {
				row.Name, row.Number = name, number
			} else {
				row.OtherName, row.OtherNumber, setColours = name, number, row.setOtherColours
			}
			people = append(people, p)
			setters = append(setters, setColours)
		}
	}
	if !isPending || len(people) == 0 {
		return
	}
	// A decision does not depend on the middle stores: without them the rows have no colours.
	_ = s.Codes.Preview(ctx, people, s.reread, func(i int, before, after colour.Verdict) {
		if !before.Blind && !after.Blind {
			setters[i](before, after)
		}
	})
}

func (r *Row) setColours(before, after colour.Verdict) {
	r.ColourFrom, r.ColourTo, r.LevelFrom, r.LevelTo = before.Colour.String(), after.Colour.String(), before.Level.String(), after.Level.String()
	if isReleasingKind(r.Kind) {
		r.Remains = remainders(&after)
	} else if r.isJoinOrParting() {
		r.addReasons(&before, &after)
	}
}

func (r *Row) setOtherColours(before, after colour.Verdict) {
	r.OtherFrom, r.OtherTo, r.OtherLevelFrom, r.OtherLevelTo = before.Colour.String(), after.Colour.String(), before.Level.String(), after.Level.String()
	if r.isJoinOrParting() {
		r.addReasons(&before, &after)
	}
}

// overlay is a shard with writes that are never committed. Only Get sees the writes, not Scan. That
// suffices, because a person's state is stored under one key.
type overlay struct {
	machine.Reader
	written map[string][]byte // nil: deleted
}

func (o *overlay) Get(key []byte) ([]byte, bool) {
	if value, ok := o.written[string(key)]; ok {
		return value, value != nil
	}
	return o.Reader.Get(key)
}

func (o *overlay) Set(key, value []byte) { o.written[string(key)] = append([]byte{}, value...) }
func (o *overlay) Delete(key []byte)     { o.written[string(key)] = nil }
