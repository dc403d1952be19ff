package replica

import (
	"sync"

	"github.com/hashicorp/raft"
)

// messageBytes bounds the entries of one message, unless one alone is larger. A message must be
// sent and answered within Tuning.RPCTimeout, and heartbeats wait while the follower processes it:
// entries of a megabyte, 64 at a time, never reached a follower on a slow link.
const messageBytes = 2 << 20

// messageEntries bounds the number of entries in a message, the only limit that raft itself has. A
// leader reads as many into memory for each follower that is behind.
const messageEntries = 16

// entriesThatFit returns how many of the entries fit into one message.
func entriesThatFit(entries []*raft.Log) int {
	size := 0
	for i, l := range entries {
		if size += len(l.Data) + len(l.Extensions); size > messageBytes && i > 0 {
			return i
		}
	}
	return len(entries)
}

// pipeline sends entries to a follower without waiting for the answer to the last ones. It splits a
// large message from raft into several.
//
// After a refusal raft reads no more answers, but may keep sending for a while: with two messages
// in flight it then waits for ever, and so does its shutdown. A refusal therefore ends the pipeline
// here, and raft begins another.
type pipeline struct {
	raft.AppendPipeline
	stored  func(*raft.AppendEntriesRequest) // called with each request that the follower has stored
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
		n := entriesThatFit(req.Entries)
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
