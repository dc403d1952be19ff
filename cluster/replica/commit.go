package replica

import (
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/replica/state"
)

// commit makes one entry of the calls and hands each its verdict. The caller has
// the turn.
func (w *writer) commit(calls []*call) {
	if !w.raft.leads() {
		w.retry(calls, errNotLeader, true)
		return
	}
	if w.isSealed() {
		for _, c := range calls {
			c.answer <- c.told(verdict{err: errSealed})
		}
		return
	}
	size, commands := state.HeaderSize, 0
	for _, c := range calls {
		size += c.size
		commands += len(c.proposal.Commands)
	}
	start := time.Now()
	nonce, data, err := w.entry(calls, size)
	if err != nil {
		w.retry(calls, err, true)
		return
	}
	answer, err := w.raft.applyEntry(nonce, data)
	if err != nil {
		w.retry(calls, err, surelyNot(err))
		return
	}
	m := w.metrics
	m.commit.Observe(time.Since(start).Seconds())
	m.gathered.Observe(float64(len(calls)))
	m.commands.Add(float64(commands))
	out, ok := answer.([]state.Outcome)
	if !ok || len(out) != len(calls) {
		w.retry(calls, errLost, answer == state.ErrStale)
		return
	}
	for i, c := range calls {
		c.answer <- w.verdict(&out[i])
	}
}

// entry writes what calls ask for as the group's members can read it: judged, or
// for every replica to judge.
func (w *writer) entry(calls []*call, size int) (nonce uint64, entry []byte, err error) {
	if w.reached().Format >= state.FormatJudged {
		return w.judge(calls, size)
	}
	h := w.raft.header(state.KindPropose)
	entry = h.Append(make([]byte, 0, size))
	for _, c := range calls {
		entry = state.AppendProposal(entry, &c.proposal)
	}
	return h.Nonce, entry, nil
}

// judge has the state judge the calls. The caller has the turn, so that nothing is
// under way that these would have to be judged behind.
func (w *writer) judge(calls []*call, size int) (nonce uint64, entry []byte, err error) {
	proposals := make([]*machine.Proposal, len(calls))
	for i, c := range calls {
		proposals[i] = &c.proposal
	}
	nonce = w.raft.nextNonce()
	entry, err = w.fsm.Judge(w.cfg.Clock.Now().UnixNano(), nonce, proposals, size)
	return nonce, entry, err
}

func (w *writer) verdict(o *state.Outcome) verdict {
	if o.Refused != "" {
		w.metrics.refused.WithLabelValues(string(o.Refused)).Inc()
		return verdict{err: refusal(o.Refused)}
	}
	return verdict{receipt: o.Receipt}
}

var errSealed = problem.New(problem.Unavailable, "this process is leaving the province; nothing was written", "send it to the other carrier, or again in a minute").After(millis(1000))

func (p *process) isSealed() bool {
	until := p.sealed.Load()
	return until != nil && time.Now().Before(*until)
}
