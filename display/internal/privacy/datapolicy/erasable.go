package datapolicy

import (
	"cmp"
	"context"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/person/consent"
	"qianma/display/internal/person/sessions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/index"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/task/help"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

const (
	// syncWait bounds the wait for the other carrier's facts, and for the newest tests.
	syncWait      = 5 * time.Second
	retryInterval = 200 * time.Millisecond
	// maxTestDataAge is how far each carrier's test data may lag. A rule set may tolerate much more.
	maxTestDataAge = time.Minute
)

var (
	errUnconfirmed = problem.New(problem.Unavailable, "the other carrier does not confirm that nothing about this person is missing here; nothing was erased",
		"try again when qianma status shows both carriers")
	errJoined = problem.New(codeRestricted, "a measure, finding or declaration within its term may have ended only through a linked document, and a link can be wrong; nothing was erased",
		"ask again after its term, or when the documents are unlinked")
	errFollowed = problem.New(codeRestricted, "the hub was told of this person's measure, and may not have heard yet that it has ended; nothing was erased",
		"ask again after the measure's term")
	errTestsBehind = problem.New(problem.Unavailable, "the newest tests have not all arrived; nothing was erased",
		"try again in a minute; if it stays so, look in qianma status for what is behind, or a wrong clock")
	errStale = problem.New(problem.Unavailable, "this person's records are not all known, or not up to date; nothing was erased",
		"try again when qianma status shows nothing down or behind")
)

// Elsewhere reports whether a document's data export would have any record from display, nucleic or vaccine.
// sure is false unless all of them have answered.
type Elsewhere func(context.Context, identity.Person) (found, sure bool)

// checkErasure refuses to erase a person who has, or may have, an open matter. It fills in NamedUntil,
// Passports and Measured. Measured is read first, so that the checks see every measure that the erasure covers.
// The last check before the erasure is committed also waits for the newest tests. asked is the request's document, or nil.
func (h *Handler) checkErasure(ctx context.Context, f *displaypb.PersonErased, asked *identity.Document, isLastCheck bool) (err error) {
	if !h.syncWithOtherCarrier(ctx) {
		return errUnconfirmed
	}
	tx, people := h.Begin(ctx), documents(f.Person, f.Others)
	for _, p := range people {
		f.Measured = max(f.Measured, forget.Measured(tx.Reader(displaypb.Person(p)), displaypb.Person(p), f.ApprovedAt))
	}
	err = fillMentions(h.Core, tx, f, asked)
	if err = cmp.Or(tx.Close(), err); err != nil {
		return err
	}
	if !isLastCheck {
		return h.checkNothingOpen(ctx, f, 0)
	}
	return h.checkWithNewestTests(ctx, f)
}

// checkWithNewestTests repeats checkNothingOpen until the tests up to the approval have arrived, or syncWait has passed.
func (h *Handler) checkWithNewestTests(ctx context.Context, f *displaypb.PersonErased) (err error) {
	waitCtx, cancel := context.WithTimeout(ctx, syncWait)
	defer cancel()
	for {
		if err = h.checkNothingOpen(ctx, f, f.ApprovedAt); err != errTestsBehind {
			return err
		}
		select {
		case <-waitCtx.Done():
			return err
		case <-time.After(retryInterval):
		}
	}
}

// recheckErasure repeats checkErasure at the approval, and refuses if the proposal is outdated.
func (h *Handler) recheckErasure(ctx context.Context, f *displaypb.PersonErased) error {
	rechecked := *f
	err := h.checkErasure(ctx, &rechecked, nil, true)
	if at := h.Erased(f.Person); at > 0 && (at >= f.ApprovedAt || problem.Is(err, codeUnknown)) {
		return problem.New(codeUnknown, "another proposal has erased this person, on "+formatDay(at)+"; the last copy is gone by "+formatDay(at+lastCopyLifetime)+unlessLater,
			"refuse or withdraw this one; it need not be sent again")
	}
	if err == nil && f.Measured != 0 && rechecked.Measured > f.Measured {
		return office.Outdated("a measure on the person was imposed and has ended")
	}
	if err == nil && rechecked.NamedUntil > f.NamedUntil {
		return office.Outdated("a record of another person has come to name this one for longer")
	}
	return err
}

// checkNothingOpen refuses an erasure while anything still depends on the person's records, or if the person
// has no records. It returns errTestsBehind unless the test data is complete up to testsAsOf.
func (h *Handler) checkNothingOpen(ctx context.Context, f *displaypb.PersonErased, testsAsOf int64) (err error) {
	people := documents(f.Person, f.Others)
	// Proposals are read before records, so a proposal that is approved in between is seen twice.
	if err := h.checkProposals(ctx, people, matchesErased(h.Core, f)); err != nil {
		return err
	}
	tx := h.Begin(ctx)
	defer func() { err = cmp.Or(tx.Close(), err) }()
	if err := h.checkDecisions(tx, people); err != nil {
		return err
	}
	hasGrants, grantsErr := checkGrants(h.grants, people)
	hasCodeRecords, err := h.checkCode(ctx, people[0], testsAsOf)
	if err != nil {
		return err
	}
	if len(people) > 1 {
		if err := h.checkEachUnlinked(ctx, tx, people); err != nil {
			return err
		}
	}
	if hubMayLackRelease(tx, people, h.Now()) {
		return errFollowed
	}
	if isAskedAbout(h.Core, tx, people) {
		return h.Explain(codeArrival)
	}
	if err := cmp.Or(checkFollowers(h.Core, tx, people), grantsErr); err != nil {
		return err
	}
	if hasCodeRecords || hasGrants {
		return nil
	}
	return h.checkHasOtherData(ctx, tx, people[0])
}

// checkDecisions refuses if the person's links have changed, deletion is paused, an order preserves the
// person's records, or the person is on a pending list.
func (h *Handler) checkDecisions(tx *core.Tx, people []identity.Person) error {
	joined := tx.Documents(people[0])
	if len(joined) != len(people) || slices.ContainsFunc(joined, func(p identity.Person) bool { return !slices.Contains(people, p) }) {
		return office.Outdated("documents of the person were joined or parted")
	}
	if isPaused(h.Core, tx.Shard(shard), h.started) {
		return h.Explain(codePaused)
	}
	if isPreserved(tx.Shard(shard), people, h.Now()) {
		return h.Explain(codePreserved)
	}
	for _, p := range people {
		if slices.ContainsFunc(tx.State(displaypb.Person(p)).Waiting, h.mayBeApproved) {
			return h.Explain(codeUndecided)
		}
	}
	return nil
}

// checkHasOtherData refuses an erasure that would delete nothing, as after a mistyped document number.
func (h *Handler) checkHasOtherData(ctx context.Context, tx *core.Tx, person identity.Person) error {
	if h.hasNonCodeRecords(tx, displaypb.Person(person)) {
		return nil
	}
	if inPlaces, err := placesHasData(ctx, h.askPlaces, person); inPlaces || err != nil {
		return err
	}
	if found, sure := h.hasRecordsElsewhere(ctx, person); found {
		return nil
	} else if !sure {
		return errStale
	}
	if at := retention.ErasedUntil(tx.Shard(shard), person); at > 0 {
		return problem.New(codeUnknown, "this person was erased on "+formatDay(at)+", and nothing has come since; the last copy is gone by "+formatDay(at+lastCopyLifetime)+unlessLater, "nothing needs to be done")
	}
	return h.Explain(codeUnknown)
}

// checkFollowers refuses while another province bases a colour on this province's data about any of the documents.
func checkFollowers(c *core.Core, tx *core.Tx, people []identity.Person) error {
	var follows []*displaypb.Followed
	for _, p := range people {
		follows = append(follows, travel.Follows(tx.Reader(displaypb.Person(p)), displaypb.Person(p))...)
	}
	peersShard := tx.Shard(peers.Shard)
	if until := travel.MayBeAskedUntil(follows, peersShard, peers.NewBook(c).In(peersShard), c.Now()); until != 0 {
		return problem.New(codeFollowed, "another province still follows or checks this person, until "+formatDay(until)+" at the latest; nothing was erased", fixFollowed).With("followed_until", formatDay(until))
	}
	return nil
}

// isAskedAbout reports whether another province may still answer a question about the person's arrival.
// An erasure would delete the handles that end the question, and lose an answer in transit.
func isAskedAbout(c *core.Core, tx *core.Tx, people []identity.Person) bool {
	var entries []stored.Entry
	for _, p := range people {
		entries = append(entries, travel.Entries(tx.Reader(displaypb.Person(p)), displaypb.Person(p))...)
	}
	peersShard, now := tx.Shard(peers.Shard), c.Now()
	for _, a := range travel.Arrivals(entries, now) {
		for _, f := range a.Followings(entries, peers.NewBook(c).In(peersShard), c.RuleSets.Active(now), c.Division, now) {
			if f.MayBeAnswered(f.Peer.IsLive(peersShard, now), now) {
				return true
			}
		}
	}
	return false
}

// checkEachUnlinked refuses if unlinking the documents might bring back a colour for any of them.
func (h *Handler) checkEachUnlinked(ctx context.Context, tx *core.Tx, people []identity.Person) (refusal error) {
	readUnlinked := func(p identity.Person, s *rules.State) {
		s.Alone = true
		s.Read(tx.Reader(displaypb.Person(p)), displaypb.Person(p))
		s.Alone, s.Joins = false, nil // the state serves other codes afterwards
		if slices.ContainsFunc(s.Held, func(row rules.Held) bool { return core.InForce(&row, max(h.Now(), row.Fact.From)) }) {
			refusal = errJoined
		}
	}
	blocksErasure := func(r colour.Reason) bool {
		if r.Code == colour.DiseaseMeasure {
			return true
		}
		isFinding := r.Other != nil || slices.Contains(findings, r.Code)
		return isFinding && r.Level > colour.Green
	}
	err := h.codes.Preview(ctx, people, readUnlinked, func(_ int, _, unlinked colour.Verdict) {
		if slices.ContainsFunc(unlinked.Reasons, blocksErasure) {
			refusal = errJoined
		} else if unlinked.Blind && refusal == nil {
			refusal = errStale
		}
	})
	return cmp.Or(err, refusal)
}

// hubMayLackRelease reports whether the hub follows the person, and a national restriction is still within its
// original term. The caller has ruled out restrictions in force, so that restriction ended early. Unlike a
// province, the hub does not ask again, so after an erasure it might never learn of the release.
func hubMayLackRelease(tx *core.Tx, people []identity.Person, now int64) bool {
	follows := func(f *displaypb.Followed) bool { return f.Unasked && now < f.Until }
	national := func(row rules.Held) bool { return now < row.Fact.Until && protocol.IsNational(row.Fact.Cause.String()) }
	var followed, ended bool
	for _, document := range people {
		p := displaypb.Person(document)
		followed = followed || slices.ContainsFunc(travel.Follows(tx.Reader(p), p), follows)
		s := tx.State(p) // a row that is not in force may have been, as on a list that was withdrawn
		ended = ended || slices.ContainsFunc(slices.Concat(s.Held, s.Waiting), national)
	}
	return followed && ended
}

// hasNonCodeRecords reports whether display has records of a document that do not affect its code, such as
// sessions.
func (h *Handler) hasNonCodeRecords(tx *core.Tx, p displaypb.Person) bool {
	r := tx.Reader(p)
	_, _, _, found := rules.DocumentOf(r, p)
	core.EachContact(r, p, func(*displaypb.ContactListed) { found = true })
	help.Each(r, p, func(displaypb.ID, *displaypb.HelpRequested) { found = true })
	sessions.Each(r, p, func(displaypb.Body, bool) { found = true })
	for shard := range h.Proposer.Shards() {
		index.Each(tx.Shard(shard), p, func(displaypb.ID, int64, displaypb.Body) { found = true })
	}
	return found || len(travel.Follows(r, p)) > 0 || len(consent.Of(tx, identity.Person(p))) > 0
}

// syncWithOtherCarrier fetches all facts from the other carrier's displays, and reports whether it succeeded.
func (h *Handler) syncWithOtherCarrier(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, syncWait)
	defer cancel()
	return !h.AnyShard(func(shard int) bool { return !h.Remote.Sync(ctx, shard) })
}

// checkProposals refuses while an unfinished proposal, other than an erasure, is about any of the documents
// or mentions its number. The proposal could be stored a week later, which the receipt does not allow for.
func (h *Handler) checkProposals(ctx context.Context, people []identity.Person, namesPerson func(string) bool) error {
	waiting, err := h.Approvals.WaitingFor(ctx, access.Approver, true)
	concerns := func(f displaypb.Body) bool {
		k, ok := h.Kinds.Lookup(uint8(f.Kind()))
		if !ok || k == erasureKind {
			return false
		}
		if slices.ContainsFunc(index.MentionsIn(f), namesPerson) {
			return true
		}
		named := k.Summarize(f).People()
		preservesEverybody := k == orderKind && len(named) == 0
		return preservesEverybody || slices.ContainsFunc(named, func(p identity.Person) bool { return slices.Contains(people, p) })
	}
	for _, facts := range waiting {
		if slices.ContainsFunc(facts, concerns) {
			return h.Explain(codeUndecided)
		}
	}
	return err
}

// mayBeApproved reports whether a row that is not in force is on a list that is not decided.
func (h *Handler) mayBeApproved(row rules.Held) bool {
	list := h.Lists.Find(cmp.Or(row.List, row.Matched), true)
	return list.Approved == nil && list.Withdrawn == nil && core.InForce(&row, max(h.Now(), row.Fact.From))
}

// checkCode refuses if the records behind a person's code show an open matter, or are out of date.
// known reports whether there are any such records.
func (h *Handler) checkCode(ctx context.Context, p identity.Person, testsAsOf int64) (known bool, refusal error) {
	now := h.Now()
	sets, rulesKnown := h.RuleSets.Coming(now)
	declared, err := h.board.Newest(ctx)
	if err != nil {
		return false, err
	}
	err = h.codes.EvaluateMany(ctx, []identity.Person{p}, now, func(_ int, c *code.Evaluation) {
		known = c.Known(h.codes, p)
		c.Judge(now, h.Division, "")
		age := now - min(c.Verdict.AsOf, c.Input.RestrictionsAsOf)
		outOfDate := c.Verdict.Stale || c.Input.LastKnown || age > maxTestDataAge.Milliseconds()
		switch blocker := erasureBlocker(c.Input, sets); {
		case blocker != "":
			refusal = h.Explain(blocker)
		case awaitsFinding(c, declared, now):
			refusal = h.Explain(codePending)
		case !rulesKnown || outOfDate:
			refusal = errStale
		case c.Verdict.AsOf < testsAsOf:
			refusal = errTestsBehind
		}
	})
	return known, cmp.Or(err, refusal)
}

// findings are the reasons that come from a test result or a declaration. A missing test is not a finding.
var findings = []colour.Code{colour.Positive, colour.PoolPositive, colour.ResultsConflict, colour.Inconclusive, colour.DeclaredSymptoms, colour.DeclaredContact}

// erasureBlocker returns the error code for anything that colours the person's code in any place, or may do so
// under a scheduled rule set or when a result arrives. It returns "" if there is nothing.
func erasureBlocker(in colour.Input, sets []*colour.RuleSet) string {
	now := in.Now
	isActive := func(r colour.Restriction) bool { return r.Until > max(now, r.From) && !r.Ends.Reached(in.Tests, now) }
	if slices.ContainsFunc(in.Restrictions, isActive) {
		return codeRestricted
	}
	for _, r := range in.Outbreaks.Reasons {
		switch {
		case r.Code == colour.DiseaseMeasure:
			return codeRestricted
		case r.Level > colour.Green:
			return codeColoured
		case r.Code == colour.DiseasePending:
			return codePending
		}
	}
	for _, rs := range sets {
		var v colour.Verdict
		in.Now = max(now, rs.Begins())
		rs.Evaluate(&in, &v)
		if slices.ContainsFunc(v.Reasons, func(r colour.Reason) bool { return r.Level > colour.Green && slices.Contains(findings, r.Code) }) {
			return codeColoured
		}
		awaitsResult := func(t colour.Test) bool {
			return t.Outcome == colour.OutcomeNone && now-t.Sampled < rs.Reach().Milliseconds()
		}
		if slices.ContainsFunc(in.Tests, awaitsResult) {
			return codePending
		}
	}
	return ""
}
