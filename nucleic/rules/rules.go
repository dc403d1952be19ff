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

// Machine is the nucleic subsystem's machine.Machine. It is used by one
// goroutine at a time.
type Machine struct {
	cache  *cache
	head   *retention.Head // nil: not read
	fact   nucleicpb.Fact  // the one being worked on
	keeper keeper          // of that fact
	key    [256]byte
	value  []byte

	findings findings.Rules

	labs, labsOffered *LabIndex // see KeepLabIndex

	version uint32
	packed  bool // rosters are written
}

var (
	_ machine.Versioned = (*Machine)(nil)
	_ machine.Packer    = (*Machine)(nil)
	_ machine.Seeker    = (*Machine)(nil)
)

// Versions of the rules.
const (
	// 0: as the first release judged, byte for byte: before log format 2 every replica judges for itself.
	versionUses       = 1 // a tube's number may come again; results of tubes that nobody knows are said to be so
	versionAmendments = 2 // labs correct and withdraw results; changes wait for a second person; the bounds of a tube count for each use
)

// VersionProposals is the first version that keeps proposals, and lists a site's tubes.
const VersionProposals = versionAmendments

// VersionAppointments is the first that takes public sites and bookings.
const VersionAppointments = versionAmendments

// RulesNewest implements machine.Versioned.
func (*Machine) RulesNewest() uint32 { return kinds.Newest() }

// UseRules implements machine.Versioned.
func (m *Machine) UseRules(version uint32) { m.version, m.labs = version, m.labsOffered }

// UsePacked implements machine.Packer.
func (m *Machine) UsePacked(packed bool) { m.packed = packed }

// New returns a machine that holds tubes of about so many bytes in memory, and as
// yet none.
func New(bytes int) *Machine {
	return &Machine{cache: newCache(bytes), findings: findings.Rules{Plain: plainLabel}}
}

// Reset implements machine.Machine.
func (m *Machine) Reset() {
	m.cache, m.head = newCache(m.cache.limit), nil
	m.findings.Reset()
	if m.labs != nil {
		m.labs.Reset()
	}
}

// Sought implements machine.Seeker: a tube is asked for when its first person is
// registered, and again only when it has left the cache. Few are listed by use or have
// shadowed facts, and few people are erased. Each single swab asks for its recalled row before it writes it.
func (m *Machine) Sought() []byte {
	return []byte{tableHead, tableByUse, tableShadowed, tableRecalled, retention.Table}
}

// tube is what is held of a tube, from the cache or from r.
func (m *Machine) tube(r machine.Reader, code []byte) *tube {
	t, ok := m.cache.get(code)
	if !ok {
		t = m.cache.empty()
		t.load(r, code, m.key[:])
		m.cache.add(t)
	}
	return t
}

// decideBare is Decide for a command without particulars.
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
	} else if d = m.decide(r, at, f, command); m.version >= versionAmendments && m.unclear(r, f, d.Status) {
		return rejected(SwabUnclear)
	}
	if d.Fact != nil && m.version >= versionAmendments {
		d.Fact = m.withRecalls(r, d.Fact)
	}
	return askForDisease(m, r, at, f, d)
}

// decide judges a fact, whoever asks for it.
func (m *Machine) decide(r machine.Reader, at int64, f *nucleicpb.Fact, command []byte) machine.Decision {
	if code := Check(f, at); code != "" {
		return rejected(code)
	}
	if code := checkBytes(f); code != "" && m.version < versionAmendments {
		return rejected(code)
	}
	if f.Kind == nucleicpb.KindRegistered {
		if until := m.findings.Outlives(r, m.retention(r), &f.Registered); until != f.Registered.Outlives {
			f.Registered.Outlives = until
			command = f.Append(nil)
		}
	}
	if code := m.tooLate(r, f); code != "" {
		return rejected(code)
	}
	k, known := kinds.Accepts(uint8(f.Kind), m.version)
	switch {
	case !known:
		return rejected(UpgradeUnfinished)
	case m.version < versionUses:
		return k.judge(m, r, f, command)
	case f.Kind == nucleicpb.KindAmended,
		f.Kind == nucleicpb.KindResulted && m.version >= versionAmendments && (f.Resulted.Outcome != nucleicpb.OutcomeNegative || m.tube(r, f.Tube()).eventful()):
		return m.decideReport(r, f, at/int64(time.Millisecond))
	case f.Kind == nucleicpb.KindResulted && m.version >= versionAmendments:
		f.Resulted.Again = nucleicpb.AgainByTest // as in decideReport
		command = f.Append(make([]byte, 0, len(command)+4))
	}
	return keepCounted(m, r, f, command, m.judgeAgain(r, f, command, k.judge(m, r, f, command)))
}

// eventful reports whether a result has more to be judged by than who is in the roster.
func (t *tube) eventful() bool { return t.sum.results > 0 || t.overflows() }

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

// decideSite takes any opening that says something new of a site.
func (m *Machine) decideSite(r machine.Reader, f *nucleicpb.Fact, command []byte) machine.Decision {
	old, ok := r.Get(plainKey(m.key[:], tableSite, f.SiteOpened.Site))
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
	c := t.crowd
	switch {
	case t.sum.opened == pool:
		return duplicate
	case t.sum.opened != nucleicpb.PoolUnknown, c.live > 0 && c.pool != pool:
		return rejected(PoolMismatch)
	case m.crowded(t.head, t.sum.facts, f.At(), MaxTubeFacts):
		return rejected(TubeCrowded)
	}
	return accepted(command)
}

// decideRegistered guards the tube: its pool, its cap, its seal. What the
// person is, or how the person was read, is never a reason to refuse a swab.
func (m *Machine) decideRegistered(r machine.Reader, reg *nucleicpb.Registered, command []byte) machine.Decision {
	t := m.tube(r, reg.Tube)
	c := t.crowd
	others := c.live
	if held := t.find(reg.Person); held != nil {
		switch {
		case held.voided >= reg.Rev():
			return rejected(RegistrationVoid)
		case held.revision >= reg.Rev():
			return m.repeatedSwab(reg, held.revision, held.pool)
		case held.live() && m.version >= versionAmendments && held.pool.Single() != reg.Pool.Single(): // both would count
			return rejected(PoolMismatch)
		case held.live() && m.version >= versionAmendments: // a revision takes its own place
			others--
		}
	}
	switch {
	case !t.takes(reg) && !isInByDisease(m, r, reg):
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

// repeatedSwab answers a swab whose person is in that use of the tube already. Another pool means another
// colour, so it is no duplicate.
func (m *Machine) repeatedSwab(reg *nucleicpb.Registered, revision uint32, pool nucleicpb.Pool) machine.Decision {
	if m.version >= versionAmendments && reg.Rev() == revision && reg.Pool != pool {
		return rejected(PoolMismatch)
	}
	return duplicate
}

// takes reports whether a swab may still be bound to the tube. A sealed tube
// takes only what a booth kept while it had no network, and only if the swab
// went in before the seal.
func (t *tube) takes(reg *nucleicpb.Registered) bool {
	return !t.sum.sealed ||
		(reg.Channel == nucleicpb.ChannelOffline && reg.SampledAt <= t.sum.sealedAt+Ahead.Milliseconds())
}

// poolFor is the pool a tube is held to be for: as opened, else as its members
// say, else whatever the newcomer says.
func (t *tube) poolFor(c *crowd, newcomer nucleicpb.Pool) nucleicpb.Pool {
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
	live := t.crowd.live + m.findings.Filled(r, t.code, f.At())
	switch {
	case t.sum.sealed:
		return duplicate
	case live == 0 && t.sum.opened == nucleicpb.PoolUnknown:
		return rejected(TubeUnknown)
	case f.TubeSealed.Count != 0 && int(f.TubeSealed.Count) != live:
		return rejected(CountMismatch)
	case m.crowded(t.head, t.sum.facts, f.At(), MaxTubeFacts):
		return rejected(TubeCrowded)
	}
	return accepted(command)
}

// decideLabReceived takes in whatever a lab holds in its hands, known or not:
// the registration may have gone through the other carrier.
func (m *Machine) decideLabReceived(r machine.Reader, f *nucleicpb.Fact, command []byte) machine.Decision {
	held := m.receptionsOf(r, f)
	known, facts := lookup(held, f.AppendIdentity(nil))
	switch {
	case known:
		return duplicate
	case m.crowded(held, facts, f.At(), MaxTubeFacts):
		return rejected(TubeCrowded)
	}
	return accepted(command)
}

// receptionsOf is what is held of the tube or the box that a lab took in.
func (m *Machine) receptionsOf(r machine.Reader, f *nucleicpb.Fact) []byte {
	if box := f.LabReceived.Box; len(box) > 0 {
		_, held := readBox(r, m.key[:], box)
		return held
	}
	return m.tube(r, f.LabReceived.Tube).head
}

// lookup finds an identity among stored facts and counts them.
func lookup(held, identity []byte) (known bool, facts int) {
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

// decideResulted keeps whatever a lab reports: a result that contradicts
// another becomes a fact beside it, and people are asked.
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
	c := t.crowd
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
