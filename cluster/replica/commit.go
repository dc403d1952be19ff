package replica

import (
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/replica/state"
)

// commit writes the calls as one entry and sends each call its result. The caller holds the write
// turn.
func (w *writer) commit(calls []*call) {
	if !w.raft.leads() {
		w.retry(calls, errNotLeader, true)
		return
	}
	if w.isSealed() {
		for _, c := range calls {
			c.result <- c.forCaller(callResult{err: errSealed})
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
		w.retry(calls, err, isNotWritten(err))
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
		c.result <- w.resultOf(&out[i])
	}
}

// entry encodes the calls in a format that all members can read: either already validated by this
// leader, or as raw proposals for every replica to validate.
func (w *writer) entry(calls []*call, size int) (nonce uint64, entry []byte, err error) {
	if w.activeLevel().Format >= state.FormatJudged {
		return w.judge(calls, size)
	}
	h := w.raft.header(state.KindPropose)
	entry = h.Append(make([]byte, 0, size))
	for _, c := range calls {
		entry = state.AppendProposal(entry, &c.proposal)
	}
	return h.Nonce, entry, nil
}

// judge validates the calls against the state. The caller holds the write turn, so no entry is in
// flight whose facts could change the outcome.
func (w *writer) judge(calls []*call, size int) (nonce uint64, entry []byte, err error) {
	proposals := make([]*machine.Proposal, len(calls))
	for i, c := range calls {
		proposals[i] = &c.proposal
	}
	nonce = w.raft.nextNonce()
	entry, err = w.fsm.Judge(w.cfg.Clock.Now().UnixNano(), nonce, proposals, size)
	return nonce, entry, err
}

func (w *writer) resultOf(o *state.Outcome) callResult {
	if o.Refused != "" {
		w.metrics.refused.WithLabelValues(string(o.Refused)).Inc()
		return callResult{err: refusal(o.Refused)}
	}
	return callResult{receipt: o.Receipt}
}

var errSealed = problem.New(problem.Unavailable, "this process is leaving the province; nothing was written", "send it to the other carrier, or again in a minute").After(millis(1000))

func (p *process) isSealed() bool {
	until := p.sealed.Load()
	return until != nil && time.Now().Before(*until)
}
