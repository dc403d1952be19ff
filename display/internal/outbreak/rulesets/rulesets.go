package rulesets

import (
	"cmp"
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/rulemerge"
	"qianma/display/rules"
	"qianma/internal/jsondiff"
)

// versionApprovedAt is the first version of the state machine in which a publication can record its approval
// time, and which document of a contested version it reverts.
const versionApprovedAt = 6

type publishInput struct {
	RuleSet jsontext.Value `json:"rule_set"`
	publisher
}

// publish is POST /v1/rule-sets. A rule set needs an operator and an approver.
func (h *Handler) publish(req *office.Request, in *publishInput) error {
	if err := in.sign(req); err != nil {
		return err
	}
	document, err := h.withoutCopiedRevert(in.RuleSet)
	if err != nil {
		return err
	}
	return h.publishSet(req, document, 0, &in.publisher)
}

// withoutCopiedRevert removes takes_back from a draft that was copied from an earlier revert. Otherwise the
// draft would count as a restored copy too, and reverting it would also revert the restored rules.
func (h *Handler) withoutCopiedRevert(draft jsontext.Value) (jsontext.Value, error) {
	var fields map[string]json.RawMessage
	rs, err := colour.ParseRuleSet(draft)
	if err != nil || !h.RuleSets.RepeatsTakingBack(rs) || json.Unmarshal(draft, &fields) != nil {
		return draft, nil
	}
	delete(fields, "takes_back")
	return json.Marshal(fields)
}

// publisher holds the signers, office and time of a publication.
type publisher struct {
	Operator string   `json:"operator"`
	Approver string   `json:"approver"`
	Source   string   `json:"source"`
	At       web.Time `json:"at"`
}

// sign checks that the caller has authority over the whole province, and fills in the office and the signers.
func (signers *publisher) sign(req *office.Request) error {
	if bad := req.Visit.Over(kinds.Province); bad != nil {
		return problem.New(bad.Code, "rules are the province's, and this access token is for a part of it; nothing was done", "give the draft to an operator of the whole province")
	}
	if bad := req.Source(&signers.Source); bad != nil {
		return bad
	}
	return req.Sign(&signers.Operator, &signers.Approver)
}

// publishSet validates a rule set, and commits or proposes it. For a revert, takesBackFrom is the start of the
// reverted rule set; otherwise it is 0.
func (h *Handler) publishSet(req *office.Request, document jsontext.Value, takesBackFrom int64, signers *publisher) error {
	document = document.Clone()
	if err := document.Canonicalize(); err != nil { // so that formatting does not change the fact
		return problem.New(problem.Malformed, "the rule set is not JSON", "see GET /v1/rule-sets for one that is")
	}
	rs, err := colour.ParseRuleSet(document)
	if err != nil {
		return problem.New(rules.CodeDocument, "the rule set has faults: "+err.Error(), "correct them; GET /v1/rule-sets shows one that is in force")
	}
	rs.TakesBackFrom, rs.Digest = takesBackFrom, displaypb.IDOf(document)
	if err := h.validate(req, rs); err != nil {
		return err
	}
	all, published, _, err := h.published(req.Context)
	separated := slices.Clone(published)
	if err = cmp.Or(err, separateEqualStarts(all, separated)); err != nil {
		return err
	}
	rows := []office.Row{h.rowOf(req, separated, rs, document, signers)}
	if rs.TakesBack == "" || !rows[0].Awaits() {
		return req.SubmitOne(rows[0])
	}
	cancellations, err := h.cancellationRows(req, published, rs, signers)
	if err != nil {
		return err
	}
	return req.Propose(append(rows, cancellations...))
}

// validate checks a parsed rule set's names, its start, and its consistency with retention.
func (h *Handler) validate(req *office.Request, rs *colour.RuleSet) error {
	if err := rs.Names(); err != nil {
		return problem.New(rules.CodeDocument, "the rule set has faults: "+err.Error(), "correct them; /openapi.yaml lists the causes")
	}
	if err := h.validateGrace(rs, req.At); err != nil {
		return err
	}
	if rs.ValidityInTokens != nil && h.Version(rules.RuleSetShard) < versionGrace {
		return problem.New(problem.Unsupported, "not all processes can read validity_in_tokens yet", "finish the upgrade first")
	}
	if later := h.RuleSets.Overtaking(rs, req.At); later != nil && req.Visit.Enforced() {
		return problem.New(rules.CodeDocument, "the rule set would never be in force: "+later.Ref()+" holds instead, from "+rest.FormatTime(later.Begins())+" on",
			"give it a later effective_from, such as now")
	}
	if old := h.RuleSets.Undone(rs); old != nil && req.Visit.Enforced() {
		return problem.New(rules.CodeDocument, "the rule set begins at the same moment as "+old.Ref()+", and would undo what that shortens or reverts",
			"give it a later effective_from; if "+old.Ref()+" is a mistake, revert it first")
	}
	return h.checkRetention(req.Snapshot, rs)
}

const (
	versionGrace = 8                          // the first version of the state machine that accepts a grace period
	maxGrace     = 12*time.Hour + time.Minute // the minute allows for the sender's clock
)

func (h *Handler) validateGrace(rs *colour.RuleSet, now int64) error {
	if rs.Grace != (colour.Grace{}) && h.Version(rules.RuleSetShard) < versionGrace {
		return problem.New(problem.Unsupported, "not all processes can read a grace period yet", "finish the upgrade, or publish a longer validity.hours")
	}
	if rs.Grace.Applies(max(now, rs.Begins()) + maxGrace.Milliseconds()) {
		return problem.New(rules.CodeDocument, "the grace period would last over 12 hours", "give it an earlier end; for a lasting change, raise validity.hours")
	}
	return nil
}

// rowOf returns the row that publishes rs. known has the rule sets that this carrier knows.
func (h *Handler) rowOf(req *office.Request, known []*colour.RuleSet, rs *colour.RuleSet, document jsontext.Value, signers *publisher) office.Row {
	f := &displaypb.RuleSetPublished{
		Name: rs.Name, Version: rs.Version, EffectiveFrom: rs.EffectiveFrom.UnixMilli(), At: rest.TimeOr(signers.At, req.At),
		Operator: signers.Operator, Approver: signers.Approver, Source: signers.Source, Document: document,
	}
	if h.Version(rules.RuleSetShard) >= versionApprovedAt {
		f.TakesBackFrom = rs.TakesBackFrom
		if h.Awaits(f) {
			f.ApprovedAt = req.At
			f.Knew = rulemerge.Knowing(known)
			f.Retracts = rulemerge.Retracting(known, rs)
		}
	}
	return h.RowIn(rules.RuleSetShard, f)
}

// cancellationRows returns the rows that cancel each scheduled rule set which would bring back a change that revert
// removes.
func (h *Handler) cancellationRows(req *office.Request, published []*colour.RuleSet, revert *colour.RuleSet, signers *publisher) (rows []office.Row, err error) {
	sets := append(slices.Clone(published), revert)
	for _, rs := range published { // in order of start, so that no cancellation restores a cancelled rule set
		scheduled := rs.Begins() > max(req.At, revert.Begins()) && colour.Active(sets, rs.Begins()) == rs
		if !scheduled || !rulemerge.Carries(published, rs, revert) {
			continue
		}
		var document jsontext.Value
		if document, err = json.Marshal(colour.Retraction(sets, rs, req.At)); err != nil {
			return nil, err
		}
		cancellation, err := colour.ParseRuleSet(document)
		if err = cmp.Or(err, document.Canonicalize()); err != nil {
			return nil, err
		}
		cancellation.TakesBackFrom, cancellation.Digest = rs.Begins(), displaypb.IDOf(document)
		rows = append(rows, h.rowOf(req, sets, cancellation, document, signers))
		sets = append(sets, cancellation)
	}
	return rows, nil
}

type revertInput struct {
	RuleSet       string   `json:"rule_set"`
	EffectiveFrom web.Time `json:"effective_from"` // selects among the rule sets of a contested version
	publisher
}

// revert is POST /v1/rule-sets/withdrawal. It publishes the previous rules as a new version, which also
// restores the terms that the reverted rule set shortened. No publication is ever removed.
func (h *Handler) revert(req *office.Request, in *revertInput) error {
	if err := in.sign(req); err != nil {
		return err
	}
	if done, err := h.Approvals.Done(req.HTTP, req.Options); err != nil {
		return err
	} else if done {
		return req.SubmitOne(office.Held())
	}
	all, sets, _, err := h.published(req.Context)
	if err != nil {
		return err
	}
	if err := separateEqualStarts(all, sets); err != nil {
		return err
	}
	rs, err := revertOf(req, sets, in)
	if err != nil {
		return err
	}
	document, err := json.Marshal(rs)
	if err != nil {
		return err
	}
	return h.publishSet(req, document, rs.TakesBackFrom, &in.publisher)
}

// revertOf returns the rule set whose publication reverts the rule set that the request names.
func revertOf(req *office.Request, sets []*colour.RuleSet, in *revertInput) (*colour.RuleSet, error) {
	var named []*colour.RuleSet // in force or scheduled
	for _, rs := range sets {
		matches := rs.Ref() == in.RuleSet && rs.Begins() == rest.TimeOr(in.EffectiveFrom, rs.Begins())
		if matches && colour.Active(sets, max(req.At, rs.Begins())) == rs {
			named = append(named, rs)
		}
	}
	if len(named) > 1 && req.Visit.Enforced() {
		return nil, rest.Invalid("each carrier has published a rule set "+in.RuleSet+", from "+rest.FormatTime(named[0].Begins())+" and from "+rest.FormatTime(named[1].Begins())+"; nothing was done",
			"say which with effective_from, or --from of qianma rules take-back").With("cause", "contested")
	}
	if len(named) > 0 {
		if rs := colour.Retraction(sets, named[0], req.At); rs != nil {
			return rs, nil
		}
	}
	if current := successorOf(sets, in.RuleSet, req.At); current != "" {
		return nil, rest.Invalid("that rule set was replaced by later ones, and only the one in force or a scheduled one is reverted",
			"take back "+current+", and then each copy that this puts in force, until the copy of "+in.RuleSet+" is reverted too: that undoes its shorten. Then publish again what is still wanted")
	}
	return nil, rest.Invalid("that rule set is neither in force nor going to be, or there are no earlier rules that were not reverted", "GET /v1/rule-sets lists them with their states")
}

// successorOf returns the reference of the rule set in force, if the rule set ref was in force earlier and has
// not been reverted. Otherwise it returns "".
func successorOf(sets []*colour.RuleSet, ref string, now int64) string {
	active := colour.Active(sets, now)
	if active == nil {
		return ""
	}
	for _, rs := range sets {
		if rs.Ref() != ref || rs == core.Builtin || rs.TakesBack != "" {
			continue
		}
		wasInForce := rs.Begins() < active.Begins() && colour.Active(sets, rs.Begins()) == rs
		if wasInForce && !colour.Mistaken(sets, rs) {
			return active.Ref()
		}
	}
	return ""
}

// separateEqualStarts handles a rule set that was in force until another was published with the same, backdated start.
// By its start alone, the earlier rule set would seem never to have applied, and a revert could not restore it.
// separateEqualStarts replaces it in sets with a copy that begins a few milliseconds sooner.
func separateEqualStarts(all []publication, sets []*colour.RuleSet) error {
	published := slices.Clone(sets)
	for _, p := range all {
		f := &p.Fact
		earlier := slices.DeleteFunc(slices.Clone(published), func(rs *colour.RuleSet) bool { return rs.Version >= f.Version })
		replaced := colour.Active(earlier, f.EffectiveFrom)
		if f.At <= f.EffectiveFrom || replaced == nil || replaced.Begins() != f.EffectiveFrom {
			continue
		}
		moved := *replaced
		moved.EffectiveFrom = moved.EffectiveFrom.Add(-time.Duration(len(published)-len(earlier)) * time.Millisecond)
		document, err := json.Marshal(&moved)
		if err != nil {
			return err
		}
		rs, err := colour.ParseRuleSet(document)
		if err != nil {
			return err
		}
		rs.EffectiveFrom, rs.Origin = replaced.EffectiveFrom, replaced.Origin // only Begins has moved
		sets[slices.Index(published, replaced)] = rs
	}
	return nil
}

// Answer is a rule set with who published it.
type Answer struct {
	ID            string          `json:"id,omitempty"` // empty for the built-in rule set
	Ref           string          `json:"ref"`
	EffectiveFrom string          `json:"effective_from"`
	State         string          `json:"state"`
	Active        bool            `json:"active"`
	Contested     bool            `json:"contested"` // two documents were published as this version
	Operator      string          `json:"operator,omitempty"`
	Approver      string          `json:"approver,omitempty"`
	Source        string          `json:"source,omitempty"`
	PublishedAt   string          `json:"published_at,omitempty"`
	RuleSet       json.RawMessage `json:"rule_set"`

	Revives string            `json:"revives,omitempty"` // a reverted rule set whose change this rule set contains
	Without string            `json:"without,omitempty"` // a rule set whose changes a merge removed from this rule set
	With    string            `json:"with,omitempty"`    // a rule set whose changes a merge added
	Changes []jsondiff.Change `json:"changes,omitempty"` // on request

	digest displaypb.ID
}

// States of a rule set.
const (
	ruleSetActive    = "in_force"
	ruleSetScheduled = "scheduled"
	ruleSetPast      = "past"       // replaced, possibly by a rule set with the same start
	ruleSetTakenBack = "taken_back" // reverted as a mistake
	ruleSetUnknown   = "unknown"    // only a newer build can parse the rule set
)

// publication is a rule set's fact, with the document that applies.
type publication struct {
	rules.Published
	without, with string
	digest        displaypb.ID // of the document that was published
}

// published returns all publications in the replica. sets has the built-in rule set, followed by the
// publications that this build can parse, after merging concurrent changes.
func (h *Handler) published(ctx context.Context) (all []publication, sets []*colour.RuleSet, stale bool, err error) {
	v, stale, err := h.Intake.View(ctx, rules.RuleSetShard)
	if err != nil {
		return nil, nil, false, err
	}
	parsed, indexInAll := []*colour.RuleSet{core.Builtin}, []int{-1}
	for i, p := range rules.RuleSets(v) {
		all = append(all, publication{Published: p, digest: displaypb.IDOf(p.Fact.Document)})
		if rs, err := core.RuleSetOf(&p.Fact); err == nil {
			parsed, indexInAll = append(parsed, rs), append(indexInAll, i)
		}
	}
	for i, m := range rulemerge.Merge(parsed) {
		sets = append(sets, m.RuleSet)
		if m.RuleSet != parsed[i] {
			p := &all[indexInAll[i]]
			p.without, p.with = m.Without, m.With
			p.Fact.Document, _ = json.Marshal(m.RuleSet) // it was read from JSON
		}
	}
	return all, sets, stale, v.Close()
}

// showRuleSets is GET /v1/rule-sets. It lists all rule sets, in the order in which they
// come into force.
func (h *Handler) showRuleSets(w http.ResponseWriter, r *http.Request) error {
	published, sets, stale, err := h.published(r.Context())
	if err != nil {
		return err
	}
	document, err := json.Marshal(core.Builtin)
	if err != nil {
		return err
	}
	shown := []Answer{{Ref: core.Builtin.Ref(), EffectiveFrom: rest.FormatTime(core.Builtin.EffectiveFrom.UnixMilli()), RuleSet: document}}
	for _, p := range published {
		shown = append(shown, Answer{
			ID: p.ID.String(), Ref: core.RuleRef(p.Fact.Name, p.Fact.Version), EffectiveFrom: rest.FormatTime(p.Fact.EffectiveFrom), Contested: p.Contested,
			Operator: p.Fact.Operator, Approver: p.Fact.Approver, Source: p.Fact.Source, PublishedAt: rest.FormatTime(p.Fact.At), RuleSet: p.Fact.Document, Without: p.without, With: p.with, digest: p.digest,
		})
		if r.URL.Query().Get("changes") == "true" {
			shown[len(shown)-1].Changes = h.RuleSets.Changes(&p.Fact)
		}
	}
	setStates(shown, sets, h.Now())
	return web.WriteJSON(w, http.StatusOK, struct {
		RuleSets []Answer `json:"rule_sets"`
		Stale    bool     `json:"stale"`
	}{shown, stale})
}

// setStates fills in the state of each answer. If both carriers published one document, the second copy is past.
func setStates(answers []Answer, sets []*colour.RuleSet, now int64) {
	seen := map[displaypb.ID]bool{}
	for i := range answers {
		a := &answers[i]
		a.State = ruleSetPast
		if !seen[a.digest] {
			a.State, a.Revives = stateOf(sets, a, now)
		}
		a.Active = a.State == ruleSetActive
		seen[a.digest] = true
	}
}

func stateOf(sets []*colour.RuleSet, shown *Answer, now int64) (state, revives string) {
	i := slices.IndexFunc(sets, func(rs *colour.RuleSet) bool { return rs.Digest == shown.digest })
	switch {
	case i < 0:
		return ruleSetUnknown, ""
	case colour.Active(sets, now) == sets[i]:
		return ruleSetActive, rulemerge.Revived(sets, sets[i])
	case colour.Mistaken(sets, sets[i]):
		return ruleSetTakenBack, ""
	case sets[i].Begins() > now && colour.Active(sets, sets[i].Begins()) == sets[i]:
		return ruleSetScheduled, rulemerge.Revived(sets, sets[i])
	}
	return ruleSetPast, ""
}
