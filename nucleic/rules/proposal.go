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

// A change that takes two people is kept as a proposal in the shard of its tube. An approval is
// two commands of one commit: the Decided, and a Submitted around it, which becomes the change.
// So whoever reads the feed meets an ordinary fact, and needs to know nothing of proposals.

// ProposalLife is how long a proposal waits.
const ProposalLife = 7 * 24 * time.Hour

// maxAttempts bounds how often one person proposes one change.
const maxAttempts = 32

// decideSubmitted judges what one person asks for, and then whether that person may do it alone.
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
	if m.unclear(r, f, d.Status) {
		return rejected(SwabUnclear)
	}
	if m.receptionDiffers(r, f.Result(), d.Status) {
		return rejected(ReceptionDiffers)
	}
	if d.Fact == nil || !m.needsWeighing(r, f) {
		return d
	}
	if _, err := f.Decode(d.Fact); err != nil {
		return rejected(Malformed)
	}
	w := m.weigh(r, m.tube(r, f.Tube()), f)
	waits := w.takesTwo(f, s.AsLab != 0)
	if doubted, held := m.doubt(r, f.Result(), w.before); doubted {
		finds := isFinding(f.Result())
		if !finds && !held {
			return rejected(UseUnclear)
		}
		waits, d.Code = waits || !finds || w.weakens(nil), cmp.Or(d.Code, UseInDoubt)
	}
	switch {
	case f.Kind == nucleicpb.KindRegistered && w.before.revisesAnotherDay(&f.Registered):
		return rejected(RevisionUnclear)
	case takesFindingAway(m, r, f): // an approver would not be shown it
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

// unclear reports whether a swab would pass for a duplicate that may be none.
func (m *Machine) unclear(r machine.Reader, f *nucleicpb.Fact, status machine.Status) bool {
	return status == machine.Duplicate && f.Kind == nucleicpb.KindRegistered && !m.tube(r, f.Tube()).repeats(r, &f.Registered)
}

// repeats reports whether a swab is held with about its time, or was revised. Another one of its person may be
// of another use, which only a result that has not arrived would tell.
func (t *tube) repeats(r machine.Reader, reg *nucleicpb.Registered) bool {
	if held := t.find(reg.Person); held != nil && held.sampledAt == reg.SampledAt {
		return true
	}
	return slices.ContainsFunc(slices.AppendSeq(t.swabsOf(r, reg.Person), t.swabRows(r, tableRecalled)), func(s nucleicpb.Registered) bool {
		return bytes.Equal(s.Person, reg.Person) && (s.Rev() > reg.Rev() || nucleicpb.WithinSkew(s.SampledAt, reg.SampledAt))
	})
}

// markUnseen sets Alone in a fact that may take away a finding of the other carrier, and reports whether it is one.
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

// revisesAnotherDay reports whether a row would replace a swab that lies Apart from it, which
// whoever reads the feed would keep beside it.
func (l *life) revisesAnotherDay(reg *nucleicpb.Registered) bool {
	return slices.ContainsFunc(l.swabs, func(old nucleicpb.Registered) bool {
		return bytes.Equal(old.Person, reg.Person) && old.Rev() < reg.Rev() &&
			nucleicpb.AtLeastApart(old.SampledAt, reg.SampledAt)
	})
}

func mayOverrule(res *nucleicpb.Resulted) bool {
	return res != nil && (res.Revision > 1 || res.Status != nucleicpb.StatusFinal)
}

// needsWeighing is false for nearly all swabs and first results, which so cost no more than
// without a pass.
func (m *Machine) needsWeighing(r machine.Reader, f *nucleicpb.Fact) bool {
	switch f.Kind {
	case nucleicpb.KindRegistered:
		t := m.tube(r, f.Tube())
		return t.sum.results > 0 || t.sum.found || f.Registered.Rev() > 1
	case nucleicpb.KindResulted:
		t, res := m.tube(r, f.Tube()), &f.Resulted
		return t.sum.results > 0 || mayOverrule(res) || t.mayPrecedeSwab(res) || t.sum.received && !bytes.Equal(t.sum.receiver, res.Lab)
	}
	return f.Kind == nucleicpb.KindAmended || f.Kind == nucleicpb.KindCorrected
}

var idText = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

// propose names a proposal by its maker, its change and its effect. So a repeat is the one that
// waits, at either carrier, and one that has ended gets a successor.
func propose(r machine.Reader, change *nucleicpb.Fact, p nucleicpb.Proposed) machine.Decision {
	content := slices.Concat(p.By, []byte{0}, change.AppendIdentity(nil), p.Effect)
	if res := change.Result(); res != nil { // an identity leaves out some of what the approver signs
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

// Awaited is the proposal that the code of a row says it waits in.
func Awaited(code string) (id string, ok bool) {
	return strings.CutPrefix(strings.TrimSuffix(code, " "+OtherSwabsVoided), AwaitsApproval+" ")
}

// decideDecided ends a proposal that waits. An approval needs the effect to be what was shown.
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
	if !ok || t.lostPlace(r, swabOf(change)) {
		return rejected(ProposalOutdated)
	}
	if w := m.weigh(r, t, change); !bytes.Equal(appendEffects(nil, w.ifApproved(*change)), p.Effect) || w.before.revisesAnotherDay(&change.Registered) {
		return rejected(ProposalOutdated)
	}
	return accepted(command)
}

// swabOf is the swab that a change binds; the zero one, if none.
func swabOf(change *nucleicpb.Fact) (reg nucleicpb.Registered) {
	switch change.Kind {
	case nucleicpb.KindRegistered:
		reg = change.Registered
	case nucleicpb.KindCorrected:
		reg, _ = change.Corrected.Bound()
	}
	return reg
}

// lostPlace reports whether a swab has lost its place in the roster while it waited: to a void, or
// to its person's swab of another use or pool.
func (t *tube) lostPlace(r machine.Reader, reg nucleicpb.Registered) bool {
	held := t.find(reg.Person)
	if held == nil {
		return false
	}
	twin := t.twin(r, &reg)
	return held.voided >= reg.Rev() || twin != nil && twin.Pool != reg.Pool ||
		reg.Again == 0 && held.revision >= reg.Rev() && (twin == nil || twin.Again != 0)
}

// markApproved marks a change whose approver is shown no positive, and so answers for none. It reports whether it did.
func (w *weighing) markApproved(change *nucleicpb.Fact) bool {
	held := slices.ContainsFunc(w.before.results, func(res nucleicpb.Resulted) bool { return res.Outcome == nucleicpb.OutcomePositive })
	shown := slices.ContainsFunc(w.effects, func(e Effect) bool {
		return e.Was == nucleicpb.OutcomePositive || e.Was == nucleicpb.OutcomeConflict && held
	})
	return !shown && markUnseen(change, nucleicpb.NoPositiveSeen)
}

// ifApproved is the effects of the change as its approval would store it.
func (w *weighing) ifApproved(change nucleicpb.Fact) []Effect {
	if w.markApproved(&change) {
		return w.before.weigh(&change).effects
	}
	return w.effects
}

// approvedChange is the change of a proposal, if this very approval was taken.
func (m *Machine) approvedChange(r machine.Reader, d *nucleicpb.Decided) machine.Decision {
	p := readProposal(r, d.ID)
	if held := p.Decision(nucleicpb.DecisionApproved); held == nil || held.DecidedAt != d.DecidedAt || !bytes.Equal(held.By, d.By) || p.ID == nil {
		return duplicate
	}
	change, ok := p.Fact()
	if !ok || !m.weigh(r, m.tube(r, p.Tube), change).markApproved(change) {
		return accepted(p.Change)
	}
	change.Corrected.DoorAt = d.DecidedAt // a void takes back the positives that came before its approval
	return accepted(change.Append(nil))
}

// foldProposal folds a proposal or its decision, which may come first.
func (m *Machine) foldProposal(tx machine.Tx, f *nucleicpb.Fact, raw []byte) {
	id := f.Proposed.ID
	if f.Kind == nucleicpb.KindDecided {
		id = f.Decided.ID
	}
	old, _ := tx.Get(plainKey(nil, tableProposal, id))
	merged, changed, contest := mergeFact(old, f, raw)
	if contest.settle(tx, tableProposal, id); changed {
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
	if key := plainKey(nil, tableProposal, id); len(merged) == 0 {
		tx.Delete(key)
	} else {
		tx.Set(key, merged)
	}
}

// Proposal is a change that waits for a second person, or did.
type Proposal struct {
	nucleicpb.Proposed
	Decisions []nucleicpb.Decided // several only where both carriers took one
}

// State is what has become of a proposal.
type State string

// The states.
const (
	Waiting   State = "waiting"
	Approved  State = "approved"
	Refused   State = "refused"
	Withdrawn State = "withdrawn"
	Expired   State = "expired"
	Contested State = "contested" // approved, and refused or withdrawn at the other carrier: the change stands
)

// ReadProposal reads a proposal, without the erased; ok is false where this shard does not hold it.
func ReadProposal(r machine.Reader, id []byte) (p *Proposal, ok bool) {
	p = readProposal(r, id)
	p.hide(r)
	return p, p.ID != nil
}

func readProposal(r machine.Reader, id []byte) *Proposal {
	held, _ := r.Get(plainKey(nil, tableProposal, id))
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

// Decision is the decision of a kind; nil: there is none.
func (p *Proposal) Decision(kind nucleicpb.Decision) *nucleicpb.Decided {
	if i := slices.IndexFunc(p.Decisions, func(d nucleicpb.Decided) bool { return d.Decision == kind }); i >= 0 {
		return &p.Decisions[i]
	}
	return nil
}

// State is what has become of the proposal at a time, in Unix milliseconds.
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

// Fact is the change; ok is false where this build does not know its kind.
func (p *Proposal) Fact() (f *nucleicpb.Fact, ok bool) {
	f = new(nucleicpb.Fact)
	kind, _ := f.Decode(p.Change)
	return f, kind == nucleicpb.KindRegistered || kind == nucleicpb.KindCorrected || f.Result() != nil
}

// Effects is what the change did to each swab concerned when it was proposed.
func (p *Proposal) Effects() []Effect { return readEffects(p.Effect) }

// EffectsIn is Effects with the time and pool of each swab, which are not stored. They are known
// while the change would still do the same to its tube, or where the person has but one swab in it.
func (p *Proposal) EffectsIn(t *Tube) []Effect {
	change, ok := p.Fact()
	if ok && t.life != nil {
		l := *t.life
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

// OpenProposals is those that wait at a time or are contested, the oldest first.
func OpenProposals(now int64) Range {
	return rangeOf([]byte{tableUndecided}, now-ProposalLife.Milliseconds()+1, math.MaxInt64)
}

// ProposalsBy is those that somebody has made since a time, the newest first.
func ProposalsBy(by []byte, since int64) Range {
	return rangeOf(makerPrefix(by), math.MinInt64, -since)
}
