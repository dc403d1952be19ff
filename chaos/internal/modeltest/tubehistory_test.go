//go:build !race

package modeltest

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

const (
	historyDays   = 9
	historyPeople = 12
	historyMinute = int64(time.Minute / time.Millisecond)
	historyHour   = 60 * historyMinute
)

var historyStart = retention.HorizonAt(labelEpoch.UnixMilli(), 0)

func historyPerson(n int) []byte { return fmt.Appendf(nil, "person-number-%02d", n) }

// tubeShard is a replica of nucleic.
type tubeShard struct {
	*rules.Machine
	rows *machinetest.Mem
}

func newTubeShard(cache int, packed bool, facts [][]byte) tubeShard {
	s := tubeShard{rules.New(cache), machinetest.NewMem()}
	s.UseRules(s.RulesNewest())
	s.UsePacked(packed)
	for _, f := range facts {
		check(s.Fold(s.rows, f))
	}
	return s
}

// tubeHistory is what two carriers took of some labels, which were used once, now and then, or daily.
type tubeHistory struct {
	*rand.Rand
	tubeShard
	chains [2][][]byte
	labels [][]byte
	swabs  []nucleicpb.Registered
}

func newTubeHistory(seed uint64) *tubeHistory {
	h := &tubeHistory{Rand: rand.New(rand.NewPCG(seed, 2)), tubeShard: newTubeShard(1<<20, true, nil)}
	h.send(historyStart, &nucleicpb.SiteOpened{Site: []byte(labelSites[0]), OpenedAt: historyStart})
	for n, hours := range []int64{oneOf[int64](h.Rand, 14, 24, 24), 90, 999, 999, 999} {
		label := fmt.Appendf(nil, "TUBE%d", n)
		h.labels = append(h.labels, label)
		for at := h.Int64N(min(hours, 24*historyDays) * historyHour); at < historyDays*retention.Day; at += hours*historyHour + h.Int64N(historyHour) {
			h.use(label, historyStart+at)
		}
	}
	return h
}

func (h *tubeHistory) oneIn(n int) bool { return h.IntN(n) == 0 }

type tubeCommand interface{ AppendFact([]byte) []byte }

func (h *tubeHistory) commit(at int64, c tubeCommand) string {
	d := h.Decide(h.rows, at*int64(time.Millisecond), c.AppendFact(nil))
	if fact, carrier := bytes.Clone(d.Fact), h.IntN(2); fact != nil {
		check(h.Fold(h.rows, fact))
		if h.chains[carrier] = append(h.chains[carrier], fact); h.oneIn(10) {
			h.chains[1-carrier] = append(h.chains[1-carrier], fact)
		}
	}
	return d.Code
}

// send asks for a fact under enforce, and has most proposals approved.
func (h *tubeHistory) send(at int64, c tubeCommand) {
	id, waits := rules.Awaited(h.commit(at, &nucleicpb.Submitted{Fact: c.AppendFact(nil), By: []byte("@maker")}))
	if !waits {
		return
	}
	p, _ := rules.ReadProposal(h.rows, []byte(id))
	d := &nucleicpb.Decided{ID: p.ID, Tube: p.Tube, Decision: nucleicpb.DecisionApproved, By: []byte("@approver"), DecidedAt: at + historyHour}
	if h.oneIn(4) {
		d.Decision, d.Reason = nucleicpb.DecisionRefused, []byte("no")
	}
	h.commit(d.DecidedAt, d)
	h.commit(d.DecidedAt, &nucleicpb.Submitted{Fact: d.AppendFact(nil)})
}

func (h *tubeHistory) use(label []byte, at int64) {
	pool, site, box, lab := oneOf(h.Rand, nucleicpb.PoolSingle, nucleicpb.PoolFive), []byte(oneOf(h.Rand, labelSites...)), []byte(oneOf(h.Rand, "B1", "B2")), []byte("lab")
	if h.oneIn(3) {
		h.send(at, &nucleicpb.TubeOpened{Tube: label, Pool: pool, OpenedAt: at})
	}
	var swab nucleicpb.Registered
	for _, n := range h.Perm(historyPeople)[:min(pool.Cap(), 3)] {
		at += oneOf[int64](h.Rand, 0, 1, 7) * historyMinute
		swab = nucleicpb.Registered{Tube: label, Person: historyPerson(n), Pool: pool, Site: site, SampledAt: at, Listed: 1, DoorAt: at}
		h.swabs = append(h.swabs, swab)
		h.send(at, &swab)
	}
	if at += historyHour / 2; h.oneIn(2) {
		h.send(at, &nucleicpb.TubeSealed{Tube: label, SealedAt: at})
		h.send(at, &nucleicpb.Boxed{Tube: label, Box: box, PackedAt: at})
		h.send(at+historyHour, oneOf(h.Rand, &nucleicpb.LabReceived{Lab: lab, Box: box, ReceivedAt: at + historyHour}, &nucleicpb.LabReceived{Lab: lab, Tube: label, ReceivedAt: at + historyHour}))
	}
	tested := at + oneOf[int64](h.Rand, 2, 2, 5, 5, 11, 16, 80)*historyHour
	res := nucleicpb.Resulted{
		Tube: label, Lab: lab, Revision: 1, Outcome: h.outcome(), ReceivedAt: oneOf(h.Rand, 0, at+historyHour), TestedAt: tested, ReportedAt: tested + historyHour, DoorAt: tested + historyHour,
	}
	if !h.oneIn(10) {
		h.send(res.ReportedAt, &res)
	}
	h.mishap(swab, res)
}

func (h *tubeHistory) outcome() nucleicpb.Outcome {
	return oneOf(h.Rand, nucleicpb.OutcomeNegative, nucleicpb.OutcomeNegative, nucleicpb.OutcomePositive)
}

func (h *tubeHistory) mishap(swab nucleicpb.Registered, res nucleicpb.Resulted) {
	at := res.ReportedAt + oneOf[int64](h.Rand, 1, 30, 100)*historyHour
	void := &nucleicpb.Corrected{Tube: swab.Tube, Person: swab.Person, CorrectedAt: at, Operator: []byte("op"), Reason: slices.Concat([]byte("of "), swab.Person), DoorAt: at}
	switch h.IntN(14) {
	case 0:
		h.send(at, void)
	case 1, 2:
		void.Rebind = (&nucleicpb.Registered{Person: oneOf(h.Rand, swab.Person, historyPerson(h.IntN(historyPeople))), SampledAt: swab.SampledAt + oneOf[int64](h.Rand, 0, 9)*historyMinute}).Append(nil)
		h.send(at, void)
	case 3: // a wrong scan
		swab.Person, swab.SampledAt = historyPerson(h.IntN(historyPeople)), swab.SampledAt+13*historyHour
		void.Person, void.Reason = swab.Person, []byte("wrong scan")
		h.send(swab.SampledAt, &swab)
		h.send(at, void)
	case 4:
		swab.Revision, swab.SampledAt, swab.Channel = 2, swab.SampledAt+6*historyMinute, nucleicpb.ChannelOffline
		h.send(at, &swab)
	case 5:
		res.Revision, res.Outcome, res.TestedAt, res.ReportedAt = 2, h.outcome(), at, at
		h.send(at, &res)
	case 6:
		res.Status, res.Outcome, res.ReportedAt = oneOf(h.Rand, nucleicpb.StatusCorrected, nucleicpb.StatusWithdrawn), h.outcome(), at
		h.send(at, &nucleicpb.Amended{Result: res})
	case 7:
		void.Person, void.Reason, void.Revision, void.TestedAt = nil, []byte("wrong plate"), 1, res.TestedAt
		h.send(at, void)
	}
}
