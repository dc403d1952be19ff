package rules

import (
	"bytes"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/nucleic/internal/appointments/booking"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
)

// Machine is the nucleic subsystem's machine.Machine. It is not safe for concurrent use.
type Machine struct {
	cache  *cache
	head   *retention.Head // cached retention state; nil: not read yet
	fact   nucleicpb.Fact  // the fact being validated or folded
	keeper keeper          // decides whether a sweep keeps that fact
	key    [256]byte
	value  []byte

	findings findings.Rules

	labs, labIndexToKeep *LabIndex // see KeepLabIndex

	version uint32
	packed  bool // write a tube's members as one roster row
}

var (
	_ machine.Versioned = (*Machine)(nil)
	_ machine.Packer    = (*Machine)(nil)
	_ machine.Seeker    = (*Machine)(nil)
)

const (
	// Version 0 validates as the first release did, byte for byte: before log format 2, every replica validates commands.
	versionUses       = 1 // a barcode may be reused; a result for an unknown tube gets a warning
	versionAmendments = 2 // labs correct and withdraw results; changes need approval; a tube's limits apply to each use
)

// VersionProposals is the first version that keeps proposals, and lists a site's tubes.
const VersionProposals = versionAmendments

// VersionAppointments is the first version that accepts public sites and bookings.
const VersionAppointments = versionAmendments

// RulesNewest implements machine.Versioned.
func (*Machine) RulesNewest() uint32 { return kinds.Newest() }

// UseRules implements machine.Versioned.
func (m *Machine) UseRules(version uint32) { m.version, m.labs = version, m.labIndexToKeep }

// UsePacked implements machine.Packer.
func (m *Machine) UsePacked(packed bool) { m.packed = packed }

// New returns a machine with an empty cache of tubes, which may grow to about the given number of bytes.
func New(bytes int) *Machine {
	return &Machine{cache: newCache(bytes), findings: findings.Rules{Plain: covidLabel}}
}

// Reset implements machine.Machine.
func (m *Machine) Reset() {
	m.cache, m.head = newCache(m.cache.limit), nil
	m.findings.Reset()
	if m.labs != nil {
		m.labs.Reset()
	}
}

// Sought implements machine.Seeker. It lists the tables in which most lookups miss. A head is looked up for a tube's
// first swab, and again only after it has left the cache. Few tubes are listed by use or have shadowed facts, and few
// people are erased. Each single swab looks up its recalled row before it writes that row.
func (m *Machine) Sought() []byte {
	return []byte{tableHead, tableByUse, tableShadowed, tableRecalled, retention.Table}
}

// tube returns a tube's state from the cache, or loads it from r.
func (m *Machine) tube(r machine.Reader, code []byte) *tube {
	t, ok := m.cache.get(code)
	if !ok {
		t = m.cache.empty()
		t.load(r, code, m.key[:])
		m.cache.add(t)
	}
	return t
}

// decideBare validates a command from which Decide has cut the particulars (the encrypted document, name and telephone).
// Retention and booking commands go to their own packages. Every other command passes through these steps:
//
//  1. decideByDisease may decide instead of steps 2 and 3, if another disease is concerned, or COVID-19 has no outbreak.
//  2. decide checks the fields and the age, and then the fit with the tube.
//  3. withRecalls attaches copies of swabs that the stores would otherwise lose (recall.go).
//  4. askForDisease replaces some rejections with a request to name the swab's disease.
//
// A command that is wrapped with its sender gets steps 1 and 2 from decideSubmitted, which may turn it into a proposal.
func (m *Machine) decideBare(r machine.Reader, at int64, command []byte) (d machine.Decision) {
	if retention.Is(command) {
		return retention.Decide(r, at, command)
	}
	f := &m.fact
	if _, err := f.Decode(command); err != nil {
		return rejected(Malformed)
	}
	if f.Kind == nucleicpb.KindAppointment && m.version >= VersionAppointments {
		return booking.Decide(r, at/int64(time.Millisecond), f.Appointment.Fact)
	}
	if f.Kind == nucleicpb.KindSubmitted {
		d = m.decideSubmitted(r, at, f.Submitted)
	} else if other, ok := decideByDisease(m, r, at, f, false); ok {
		return askForDisease(m, r, at, f, other)
	} else if d = m.decide(r, at, f, command); m.version >= versionAmendments && m.isUnclearSwab(r, f, d.Status) {
		return rejected(SwabUnclear)
	}
	if d.Fact != nil && m.version >= versionAmendments {
		d.Fact = m.withRecalls(r, d.Fact)
	}
	return askForDisease(m, r, at, f, d)
}

// decide validates a fact, without regard to its sender or to approval. Amendments, non-negative results, and results for
// a tube that needsFullHistory go to decideReport. Other facts go to their kind's judge (kinds.go), which assumes that the
// barcode was used once; decideByUse and acceptMisfitSwab may then overrule the judge.
func (m *Machine) decide(r machine.Reader, at int64, f *nucleicpb.Fact, command []byte) machine.Decision {
	if code := Check(f, at); code != "" {
		return rejected(code)
	}
	if code := checkBytes(f); code != "" && m.version < versionAmendments {
		return rejected(code)
	}
	if f.Kind == nucleicpb.KindRegistered {
		// A swab that was taken before its person's erasure, but first uploaded after it, survives ("outlives") the erasure.
		if erasedAt := m.findings.Outlives(r, m.retention(r), &f.Registered); erasedAt != f.Registered.Outlives {
			f.Registered.Outlives = erasedAt
			command = f.Append(nil)
		}
	}
	if code := m.tooLate(r, f); code != "" {
		return rejected(code)
	}
	k, known := kinds.Accepts(uint8(f.Kind), m.version)
	isResult := f.Kind == nucleicpb.KindResulted && m.version >= versionAmendments
	switch {
	case !known:
		return rejected(UpgradeUnfinished)
	case m.version < versionUses:
		return k.judge(m, r, f, command)
	case f.Kind == nucleicpb.KindAmended,
		isResult && (f.Resulted.Outcome != nucleicpb.OutcomeNegative || m.tube(r, f.Tube()).needsFullHistory()):
		return m.decideReport(r, f, at/int64(time.Millisecond))
	case isResult: // the usual case: a negative that is its tube's first result
		f.Resulted.Again = nucleicpb.AgainByTest // as in decideReport
		command = f.Append(make([]byte, 0, len(command)+4))
	}
	basic := k.judge(m, r, f, command)
	d := m.decideByUse(r, f, command, basic)
	return acceptMisfitSwab(m, r, f, command, d)
}

// needsFullHistory reports whether the roster alone is not enough to validate a result.
func (t *tube) needsFullHistory() bool { return t.sum.results > 0 || t.overflows() }

func rejected(code string) machine.Decision {
	return machine.Decision{Status: machine.Rejected, Code: code}
}

func accepted(fact []byte) machine.Decision {
	return machine.Decision{Status: machine.Accepted, Fact: fact}
}

func conflicts(code string, fact []byte) machine.Decision {
	return machine.Decision{Status: machine.Conflicts, Code: code, Fact: fact}
}

var duplicate = machine.Decision{Status: machine.Duplicate}

// decideSite accepts a newer opening that changes the site's name or division.
func (m *Machine) decideSite(r machine.Reader, f *nucleicpb.Fact, command []byte) machine.Decision {
	old, ok := r.Get(idKey(m.key[:], tableSite, f.SiteOpened.Site))
	if !ok {
		return accepted(command)
	}
	var held nucleicpb.Fact
	_, _ = held.Decode(old)
	if sameSite(&held.SiteOpened, &f.SiteOpened) || !nucleicpb.Stands(f, command, &held, old) {
		return duplicate
	}
	return accepted(command)
}

func sameSite(a, b *nucleicpb.SiteOpened) bool {
	return bytes.Equal(a.Name, b.Name) && bytes.Equal(a.Division, b.Division)
}

func (m *Machine) decideTubeOpened(r machine.Reader, f *nucleicpb.Fact, command []byte) machine.Decision {
	t := m.tube(r, f.TubeOpened.Tube)
	pool := f.TubeOpened.Pool
	c := t.liveMembers
	switch {
	case t.sum.opened == pool:
		return duplicate
	case t.sum.opened != nucleicpb.PoolUnknown, c.live > 0 && c.pool != pool:
		return rejected(PoolMismatch)
	case m.isFull(t.head, t.sum.facts, f.At(), MaxTubeFacts):
		return rejected(TubeCrowded)
	}
	return accepted(command)
}

// decideRegistered checks a swab against its tube's pool, capacity and seal. Who the person is, and how their document
// was read, is never a reason to refuse a swab.
func (m *Machine) decideRegistered(r machine.Reader, reg *nucleicpb.Registered, command []byte) machine.Decision {
	t := m.tube(r, reg.Tube)
	c := t.liveMembers
	others := c.live
	if held := t.find(reg.Person); held != nil {
		switch {
		case held.voided >= reg.Rev():
			return rejected(RegistrationVoid)
		case held.revision >= reg.Rev():
			return m.repeatedSwab(reg, held.revision, held.pool)
		case held.live() && m.version >= versionAmendments && held.pool.Single() != reg.Pool.Single(): // both would count
			return rejected(PoolMismatch)
		case held.live() && m.version >= versionAmendments: // a revision replaces its person's swab, so it needs no room
			others--
		}
	}
	switch {
	case !t.sealAllows(reg) && !isInByDisease(m, r, reg):
		return rejected(TubeSealed)
	case t.poolFor(&c, reg.Pool) != reg.Pool:
		return rejected(PoolMismatch)
	case others >= reg.Pool.Cap():
		return rejected(TubeFull)
	case len(t.members) >= MaxMembers:
		return rejected(TubeCrowded)
	case t.sum.resulted && nucleicpb.Stale(reg.SampledAt, t.sum.verdict.TestedAt):
		return conflicts(SampledAfterTest, command)
	}
	return accepted(command)
}

// repeatedSwab decides on a swab whose person is already in that use of the tube. A swab with another pool is no
// duplicate, because the pool affects the colour.
func (m *Machine) repeatedSwab(reg *nucleicpb.Registered, revision uint32, pool nucleicpb.Pool) machine.Decision {
	if m.version >= versionAmendments && reg.Rev() == revision && reg.Pool != pool {
		return rejected(PoolMismatch)
	}
	return duplicate
}

// sealAllows reports whether a swab may still be added to the tube. A sealed tube accepts only a swab that a booth
// recorded offline, before the seal.
func (t *tube) sealAllows(reg *nucleicpb.Registered) bool {
	return !t.sum.sealed ||
		(reg.Channel == nucleicpb.ChannelOffline && reg.SampledAt <= t.sum.sealedAt+Ahead.Milliseconds())
}

// poolFor returns the tube's pool: that of its opening, or else of its members, or else of the new swab.
func (t *tube) poolFor(c *liveMembers, newcomer nucleicpb.Pool) nucleicpb.Pool {
	switch {
	case t.sum.opened != nucleicpb.PoolUnknown:
		return t.sum.opened
	case c.live > 0:
		return c.pool
	}
	return newcomer
}

func (m *Machine) decideTubeSealed(r machine.Reader, f *nucleicpb.Fact, command []byte) machine.Decision {
	t := m.tube(r, f.TubeSealed.Tube)
	live := t.liveMembers.live + m.findings.Filled(r, t.code, f.At())
	switch {
	case t.sum.sealed:
		return duplicate
	case live == 0 && t.sum.opened == nucleicpb.PoolUnknown:
		return rejected(TubeUnknown)
	case f.TubeSealed.Count != 0 && int(f.TubeSealed.Count) != live:
		return rejected(CountMismatch)
	case m.isFull(t.head, t.sum.facts, f.At(), MaxTubeFacts):
		return rejected(TubeCrowded)
	}
	return accepted(command)
}

// decideLabReceived accepts a reception even of an unknown tube, because its swabs may have gone to the other carrier.
func (m *Machine) decideLabReceived(r machine.Reader, f *nucleicpb.Fact, command []byte) machine.Decision {
	held := m.receptionsOf(r, f)
	known, facts := findIdentity(held, f.AppendIdentity(nil))
	switch {
	case known:
		return duplicate
	case m.isFull(held, facts, f.At(), MaxTubeFacts):
		return rejected(TubeCrowded)
	}
	return accepted(command)
}

// receptionsOf returns the stored facts of the tube or the box that a reception names.
func (m *Machine) receptionsOf(r machine.Reader, f *nucleicpb.Fact) []byte {
	if box := f.LabReceived.Box; len(box) > 0 {
		_, held := readBox(r, m.key[:], box)
		return held
	}
	return m.tube(r, f.LabReceived.Tube).head
}

// findIdentity reports whether a fact with the identity is among the stored facts, and counts them all.
func findIdentity(held, identity []byte) (known bool, facts int) {
	var f nucleicpb.Fact
	var room [128]byte
	eachFact(held, func(raw []byte) bool {
		facts++
		_, _ = f.Decode(raw)
		known = known || bytes.Equal(f.AppendIdentity(room[:0]), identity)
		return true
	})
	return known, facts
}

// decideResulted stores every new result. A result that contradicts another is stored too, as a conflict to review.
func (m *Machine) decideResulted(r machine.Reader, res *nucleicpb.Resulted, command []byte) machine.Decision {
	t := m.tube(r, res.Tube)
	v := readVerdicts(t.head, func(*nucleicpb.Fact) {})
	contradicted := false
	for i := range v.results {
		held := &v.results[i]
		void := v.void(held)
		switch {
		case held.Revision != res.Revision:
		case held.Outcome == res.Outcome && bytes.Equal(held.Lab, res.Lab):
			if void {
				return rejected(ResultVoid)
			}
			return duplicate
		case held.Outcome != res.Outcome && !void:
			contradicted = true
		}
	}
	c := t.liveMembers
	counts := res.Revision >= t.sum.verdict.Revision
	switch {
	case t.sum.facts >= MaxTubeFacts:
		return rejected(TubeCrowded)
	case contradicted && counts:
		return conflicts(ResultConflict, command)
	case counts && c.live > 0 && nucleicpb.Stale(c.last, res.TestedAt):
		return conflicts(TestedBeforeSwab, command)
	case c.live == 0 && m.version >= versionUses:
		return machine.Decision{Status: machine.Accepted, Code: TubeUnregistered, Fact: command}
	}
	return accepted(command)
}
