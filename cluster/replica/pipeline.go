package replica

import (
	"sync"

	"github.com/hashicorp/raft"
)

// messageBytes bounds the entries of one message, unless one alone is larger. A
// message must be sent and answered within Tuning.RPCTimeout, and heartbeats wait
// behind what a follower does with it: entries of a megabyte, 64 at a time, never
// reached a follower on a slow line.
const messageBytes = 2 << 20

// messageEntries bounds their number, which is all that raft itself knows. A leader
// reads as many into memory for each follower that is behind.
const messageEntries = 16

// fitting is how many of some entries go into one message.
func fitting(entries []*raft.Log) int {
	size := 0
	for i, l := range entries {
		if size += len(l.Data) + len(l.Extensions); size > messageBytes && i > 0 {
			return i
		}
	}
	return len(entries)
}

// pipeline sends entries to a follower without waiting for the answer to the last
// ones. What raft hands over as one message leaves as several if it is large.
//
// After a refusal raft reads no more answers, but may send on for a while: with two
// messages under way it then waits for ever, and so does who shuts it down. A
// refusal therefore ends the pipeline here, and raft begins another.
type pipeline struct {
	raft.AppendPipeline
	stored  func(*raft.AppendEntriesRequest) // is told what the follower has taken
	answers chan raft.AppendFuture
	stop    chan struct{}
	once    sync.Once
	wait    sync.WaitGroup
}

func newPipeline(under raft.AppendPipeline, stored func(*raft.AppendEntriesRequest)) *pipeline {
	p := &pipeline{AppendPipeline: under, stored: stored, answers: make(chan raft.AppendFuture), stop: make(chan struct{})}
	p.wait.Go(p.relay)
	return p
}

// AppendEntries implements raft.AppendPipeline.
func (p *pipeline) AppendEntries(req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	for {
		n := fitting(req.Entries)
		if n == len(req.Entries) {
			return p.AppendPipeline.AppendEntries(req, resp)
		}
		part, rest := *req, *req // raft reads on from the last entry of its own request
		part.Entries, rest.Entries = req.Entries[:n], req.Entries[n:]
		if _, err := p.AppendPipeline.AppendEntries(&part, new(raft.AppendEntriesResponse)); err != nil {
			return nil, err
		}
		rest.PrevLogEntry, rest.PrevLogTerm = part.Entries[n-1].Index, part.Entries[n-1].Term
		req = &rest
	}
}

// Consumer implements raft.AppendPipeline.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.answers }

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	p.once.Do(func() { close(p.stop) })
	err := p.AppendPipeline.Close()
	p.wait.Wait()
	return err
}

func (p *pipeline) relay() {
	for {
		select {
		case answer := <-p.AppendPipeline.Consumer():
			if answer.Error() != nil || !answer.Response().Success {
				_ = p.AppendPipeline.Close() // ends its connection, which is of no more use
			} else {
				p.stored(answer.Request())
			}
			select {
			case p.answers <- answer:
			case <-p.stop:
				return
			}
		case <-p.stop:
			return
		}
	}
}
