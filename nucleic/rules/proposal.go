package rules

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
)

// A change that needs approval is stored as a proposal in its tube's shard. An approval is two commands in one
// commit: the Decided, and a Submitted that wraps it and becomes the change. So feed consumers see an ordinary
// fact, and need not know about proposals.

// ProposalLife is how long a proposal waits for approval before it expires.
const ProposalLife = 7 * 24 * time.Hour

// maxAttempts bounds how often one person proposes one change.
const maxAttempts = 32

// decideSubmitted validates one operator's command, and then decides whether it needs approval.
func (m *Machine) decideSubmitted(r machine.Reader, at int64, s nucleicpb.Submitted) machine.Decision {
	f := &m.fact
	if _, err := f.Decode(s.Fact); err != nil {
		return rejected(Malformed)
	}
	if f.Kind == nucleicpb.KindDecided {
		return m.approvedChange(r, &f.Decided)
	}
	if other, ok := decideByDisease(m, r, at, f, true); ok {
		return other
	}
	d := m.decide(r, at, f, s.Fact)
	if m.isUnclearSwab(r, f, d.Status) {
		return rejected(SwabUnclear)
	}
	if m.receptionDiffers(r, f.Result(), d.Status) {
		return rejected(ReceptionDiffers)
	}
	if d.Fact == nil || !m.needsImpact(r, f) {
		return d
	}
	if _, err := f.Decode(d.Fact); err != nil {
		return rejected(Malformed)
	}
	w := m.weigh(r, m.tube(r, f.Tube()), f)
	waits := w.needsApproval(f, s.AsLab != 0)
	if doubted, held := m.checkDoubt(r, f.Result(), w.before); doubted {
		finds := isFinding(f.Result())
		if !finds && !held {
			return rejected(UseUnclear)
		}
		waits, d.Code = waits || !finds || w.lowersRisk(nil), cmp.Or(d.Code, UseInDoubt)
	}
	switch {
	case f.Kind == nucleicpb.KindRegistered && w.before.revisesAnotherDay(&f.Registered):
		return rejected(RevisionUnclear)
	case takesFindingAway(m, r, f): // an approver would not see the finding
		return rejected(findings.Stands)
	case waits && m.version < VersionProposals:
		return rejected(UpgradeUnfinished)
	case waits:
		proposal := propose(r, f, nucleicpb.Proposed{
			Tube: f.Tube(), Change: d.Fact, Effect: appendEffects(nil, w.ifApproved(*f)), By: s.By, ProposedAt: at / int64(time.Millisecond),
			Number: s.Number, OtherNumber: s.OtherNumber,
		})
		if proposal.Fact != nil && d.Code == OtherSwabsVoided {
			proposal.Code += " " + OtherSwabsVoided
		}
		return proposal
	case m.version >= VersionProposals && markUnseen(f, 1):
		d.Fact = f.Append(nil)
	}
	return d
}

// isUnclearSwab reports whether a swab was classified as a duplicate although it may be a different swab.
func (m *Machine) isUnclearSwab(r machine.Reader, f *nucleicpb.Fact, status machine.Status) bool {
	return status == machine.Duplicate && f.Kind == nucleicpb.KindRegistered && !m.tube(r, f.Tube()).repeats(r, &f.Registered)
}

// repeats reports whether reg is already stored with about the same time, or was revised. The person's swab at
// another time may belong to another use, which only a result that has not arrived would show.
func (t *tube) repeats(r machine.Reader, reg *nucleicpb.Registered) bool {
	if held := t.find(reg.Person); held != nil && held.sampledAt == reg.SampledAt {
		return true
	}
	return slices.ContainsFunc(slices.AppendSeq(t.swabsOf(r, reg.Person), t.swabRows(r, tableRecalled)), func(s nucleicpb.Registered) bool {
		return bytes.Equal(s.Person, reg.Person) && (s.Rev() > reg.Rev() || nucleicpb.WithinSkew(s.SampledAt, reg.SampledAt))
	})
}

// markUnseen sets Alone in a fact that may remove a finding held by the other carrier, and reports whether it did.
func markUnseen(f *nucleicpb.Fact, alone uint32) bool {
	switch res := f.Result(); {
	case f.Kind == nucleicpb.KindCorrected:
		f.Corrected.Alone = alone
	case mayOverrule(res) && (res.Outcome != nucleicpb.OutcomePositive || res.Status == nucleicpb.StatusWithdrawn):
		res.Alone = alone
	default:
		return false
	}
	return true
}

// revisesAnotherDay reports whether reg would replace a swab that is Apart or more away in time. Feed consumers
// would keep both swabs.
func (l *history) revisesAnotherDay(reg *nucleicpb.Registered) bool {
	return slices.ContainsFunc(l.swabs, func(old nucleicpb.Registered) bool {
		return bytes.Equal(old.Person, reg.Person) && old.Rev() < reg.Rev() &&
			nucleicpb.AtLeastApart(old.SampledAt, reg.SampledAt)
	})
}

func mayOverrule(res *nucleicpb.Resulted) bool {
	return res != nil && (res.Revision > 1 || res.Status != nucleicpb.StatusFinal)
}

// needsImpact reports whether a fact's effects must be computed. It is false for nearly all swabs and first
// results, so they cost no more than without access control.
func (m *Machine) needsImpact(r machine.Reader, f *nucleicpb.Fact) bool {
	switch f.Kind {
	case nucleicpb.KindRegistered:
		t := m.tube(r, f.Tube())
		return t.sum.results > 0 || t.sum.hasNonNegative || f.Registered.Rev() > 1
	case nucleicpb.KindResulted:
		t, res := m.tube(r, f.Tube()), &f.Resulted
		return t.sum.results > 0 || mayOverrule(res) || t.mayPrecedeSwab(res) || t.sum.received && !bytes.Equal(t.sum.receiver, res.Lab)
	}
	return f.Kind == nucleicpb.KindAmended || f.Kind == nucleicpb.KindCorrected
}

var idText = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

// propose derives a proposal's ID from its proposer, change and effect. So a repeat maps to the pending proposal
// at either carrier, and gets a new ID if the earlier proposal has ended.
func propose(r machine.Reader, change *nucleicpb.Fact, p nucleicpb.Proposed) machine.Decision {
	content := slices.Concat(p.By, []byte{0}, change.AppendIdentity(nil), p.Effect)
	if res := change.Result(); res != nil { // the identity omits some fields that the approver sees
		content = fmt.Appendf(content, "%d", res.TestedAt)
	} else if reg := swabOf(change); reg.Person != nil {
		content = fmt.Appendf(content, "%d %d %s", reg.SampledAt, reg.Pool, reg.Site)
	}
	for attempt := range byte(maxAttempts) {
		sum := sha256.Sum256(append(content, attempt))
		p.ID = idText.AppendEncode([]byte("q_"), sum[:16])
		if held := readProposal(r, p.ID); held.State(p.ProposedAt) == Waiting {
			p = held.Proposed
		} else if held.ID != nil || len(held.Decisions) > 0 {
			continue
		}
		return machine.Decision{Status: machine.Accepted, Code: AwaitsApproval + " " + string(p.ID), Fact: p.AppendFact(nil)}
	}
	return rejected(TubeCrowded)
}

// Awaited returns the proposal ID in a row's AwaitsApproval code.
func Awaited(code string) (id string, ok bool) {
	return strings.CutPrefix(strings.TrimSuffix(code, " "+OtherSwabsVoided), AwaitsApproval+" ")
}

// decideDecided ends a pending proposal. An approval requires that the effect is still the one shown to the approver.
func (m *Machine) decideDecided(r machine.Reader, f *nucleicpb.Fact, command []byte) machine.Decision {
	d := &f.Decided
	p := readProposal(r, d.ID)
	switch held := p.Decision(d.Decision); {
	case held != nil && bytes.Equal(held.By, d.By):
		return duplicate
	case p.State(d.DecidedAt) != Waiting || !bytes.Equal(p.Tube, d.Tube):
		return rejected(ProposalEnded)
	case d.Decision != nucleicpb.DecisionApproved:
		return accepted(command)
	case bytes.EqualFold(p.By, d.By):
		return rejected(OwnProposal)
	}
	if shown, _ := ReadProposal(r, d.ID); isMasked(decoded(shown.Change)) {
		return rejected(retention.CodeErased)
	}
	change, ok := p.Fact()
	if code := cmp.Or(m.tooLate(r, change), m.swabTooLate(r, new(swabOf(change)))); code != "" {
		return rejected(code)
	}
	t := m.tube(r, p.Tube)
	if !ok || t.lostRosterEntry(r, swabOf(change)) {
		return rejected(ProposalOutdated)
	}
	if w := m.weigh(r, t, change); !bytes.Equal(appendEffects(nil, w.ifApproved(*change)), p.Effect) || w.before.revisesAnotherDay(&change.Registered) {
		return rejected(ProposalOutdated)
	}
	return accepted(command)
}

// swabOf returns the swab that a change registers, or the zero value.
func swabOf(change *nucleicpb.Fact) (reg nucleicpb.Registered) {
	switch change.Kind {
	case nucleicpb.KindRegistered:
		reg = change.Registered
	case nucleicpb.KindCorrected:
		reg, _ = change.Corrected.Bound()
	}
	return reg
}

// lostRosterEntry reports whether a proposed swab lost its roster entry while it awaited approval: to a void, or to the
// same person's swab in another use or pool.
func (t *tube) lostRosterEntry(r machine.Reader, reg nucleicpb.Registered) bool {
	held := t.find(reg.Person)
	if held == nil {
		return false
	}
	twin := t.swabInSameUse(r, &reg)
	return held.voided >= reg.Rev() || twin != nil && twin.Pool != reg.Pool ||
		reg.Again == 0 && held.revision >= reg.Rev() && (twin == nil || twin.Again != 0)
}

// markApproved sets NoPositiveSeen on a change whose approver is shown no positive, and reports whether it did.
func (w *impact) markApproved(change *nucleicpb.Fact) bool {
	held := slices.ContainsFunc(w.before.results, func(res nucleicpb.Resulted) bool { return res.Outcome == nucleicpb.OutcomePositive })
	shown := slices.ContainsFunc(w.effects, func(e Effect) bool {
		return e.Was == nucleicpb.OutcomePositive || e.Was == nucleicpb.OutcomeConflict && held
	})
	return !shown && markUnseen(change, nucleicpb.NoPositiveSeen)
}

// ifApproved returns the effects of the change in the form in which an approval would store it.
func (w *impact) ifApproved(change nucleicpb.Fact) []Effect {
	if w.markApproved(&change) {
		return w.before.weigh(&change).effects
	}
	return w.effects
}

// approvedChange returns a proposal's change, if d is the approval that was accepted.
func (m *Machine) approvedChange(r machine.Reader, d *nucleicpb.Decided) machine.Decision {
	p := readProposal(r, d.ID)
	if held := p.Decision(nucleicpb.DecisionApproved); held == nil || held.DecidedAt != d.DecidedAt || !bytes.Equal(held.By, d.By) || p.ID == nil {
		return duplicate
	}
	change, ok := p.Fact()
	if !ok || !m.weigh(r, m.tube(r, p.Tube), change).markApproved(change) {
		return accepted(p.Change)
	}
	change.Corrected.DoorAt = d.DecidedAt // a void retracts the positives that arrived before its approval
	return accepted(change.Append(nil))
}

// foldProposal folds a proposal or its decision, in either order.
func (m *Machine) foldProposal(tx machine.Tx, f *nucleicpb.Fact, raw []byte) {
	id := f.Proposed.ID
	if f.Kind == nucleicpb.KindDecided {
		id = f.Decided.ID
	}
	old, _ := tx.Get(idKey(nil, tableProposal, id))
	merged, changed, contest := mergeFact(old, f, raw)
	if contest.storeLoser(tx, tableProposal, id); changed {
		storeProposal(tx, id, old, merged)
	}
}

func storeProposal(tx machine.Tx, id, old, merged []byte) {
	for _, stale := range decodeProposal(old).indexKeys() {
		tx.Delete(stale)
	}
	for _, fresh := range decodeProposal(merged).indexKeys() {
		tx.Set(fresh, nil)
	}
	if key := idKey(nil, tableProposal, id); len(merged) == 0 {
		tx.Delete(key)
	} else {
		tx.Set(key, merged)
	}
}

// Proposal is a change that needs or needed a second person's approval.
type Proposal struct {
	nucleicpb.Proposed
	Decisions []nucleicpb.Decided // several only if both carriers accepted a decision
}

// State is the status of a proposal.
type State string

const (
	Waiting   State = "waiting"
	Approved  State = "approved"
	Refused   State = "refused"
	Withdrawn State = "withdrawn"
	Expired   State = "expired"
	Contested State = "contested" // approved, and refused or withdrawn at the other carrier: the change stands
)

// ReadProposal reads a proposal, with erased people removed. ok is false if this shard does not hold it.
func ReadProposal(r machine.Reader, id []byte) (p *Proposal, ok bool) {
	p = readProposal(r, id)
	p.maskErased(r)
	return p, p.ID != nil
}

func readProposal(r machine.Reader, id []byte) *Proposal {
	held, _ := r.Get(idKey(nil, tableProposal, id))
	return decodeProposal(held)
}

func decodeProposal(held []byte) *Proposal {
	p := new(Proposal)
	var f nucleicpb.Fact
	eachFact(held, func(raw []byte) bool {
		switch kind, _ := f.Decode(raw); kind {
		case nucleicpb.KindProposed:
			p.Proposed = f.Proposed
		case nucleicpb.KindDecided:
			p.Decisions = append(p.Decisions, f.Decided)
		}
		return true
	})
	return p
}

// Decision returns the decision of the given kind, or nil.
func (p *Proposal) Decision(kind nucleicpb.Decision) *nucleicpb.Decided {
	if i := slices.IndexFunc(p.Decisions, func(d nucleicpb.Decided) bool { return d.Decision == kind }); i >= 0 {
		return &p.Decisions[i]
	}
	return nil
}

// State returns the proposal's status at a time in Unix milliseconds.
func (p *Proposal) State(now int64) State {
	was := func(kind nucleicpb.Decision) bool { return p.Decision(kind) != nil }
	switch approved, refused, withdrawn := was(nucleicpb.DecisionApproved), was(nucleicpb.DecisionRefused), was(nucleicpb.DecisionWithdrawn); {
	case approved && (refused || withdrawn):
		return Contested
	case approved:
		return Approved
	case refused:
		return Refused
	case withdrawn:
		return Withdrawn
	case now >= p.Until():
		return Expired
	}
	return Waiting
}

// Until is when the proposal expires.
func (p *Proposal) Until() int64 { return p.ProposedAt + ProposalLife.Milliseconds() }

// Fact decodes the proposed change. ok is false if this build does not know its kind.
func (p *Proposal) Fact() (f *nucleicpb.Fact, ok bool) {
	f = new(nucleicpb.Fact)
	kind, _ := f.Decode(p.Change)
	return f, kind == nucleicpb.KindRegistered || kind == nucleicpb.KindCorrected || f.Result() != nil
}

// Effects returns the change's effect on each affected swab, as computed when it was proposed.
func (p *Proposal) Effects() []Effect { return readEffects(p.Effect) }

// EffectsIn is like Effects, but adds each swab's time and pool, which are not stored. They are known if the
// change would still have the same effect on its tube, or if the person has only one swab in the tube.
func (p *Proposal) EffectsIn(t *Tube) []Effect {
	change, ok := p.Fact()
	if ok && t.history != nil {
		l := *t.history
		if now := l.weigh(change).ifApproved(*change); bytes.Equal(appendEffects(nil, now), p.Effect) {
			return now
		}
	}
	effects, bound := p.Effects(), swabOf(change)
	for i := range effects {
		e := &effects[i]
		own := slices.DeleteFunc(slices.Clone(t.Members), func(m Member) bool { return !bytes.Equal(m.Person, e.Person[:]) })
		if e.Was == NotInTube {
			e.SampledAt, e.Pool = bound.SampledAt, bound.Pool
		} else if len(own) == 1 {
			e.SampledAt, e.Pool = own[0].SampledAt, own[0].Pool
		}
	}
	return effects
}

func (p *Proposal) indexKeys() (keys [][]byte) {
	if p.ID == nil {
		return nil
	}
	if state := p.State(p.ProposedAt); state == Waiting || state == Contested {
		keys = append(keys, timeKey(nil, tableUndecided, p.ProposedAt, p.ID))
	}
	if p.State(p.ProposedAt) == Contested {
		keys = append(keys, appendPlace(pairKey(nil, tableContested, p.Tube, nil), p.ProposedAt, p.ID))
	}
	return append(keys, appendPlace(makerPrefix(p.By), -p.ProposedAt, p.ID))
}

func makerPrefix(by []byte) []byte { return pairKey(nil, tableByMaker, bytes.ToLower(by), nil) }

// OpenProposals returns the range of proposals that are pending or contested at now, the oldest first.
func OpenProposals(now int64) Range {
	return rangeOf([]byte{tableUndecided}, now-ProposalLife.Milliseconds()+1, math.MaxInt64)
}

// ProposalsBy returns the range of one operator's proposals since a time, the newest first.
func ProposalsBy(by []byte, since int64) Range {
	return rangeOf(makerPrefix(by), math.MinInt64, -since)
}
