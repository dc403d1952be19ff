package member

import (
	"context"
	"encoding/binary"

	"qianma/cluster/fact"
	"qianma/cluster/problem"
)

// Methods on a replica's RPC server that take facts out, and in again.
const (
	MethodRead    = "member.read"
	MethodRestore = "member.restore"
	MethodExpect  = "member.expect"
)

// Facts asks a replica for facts of an origin, as it holds them.
type Facts struct {
	Shard  int    `json:"shard"`
	Origin string `json:"origin"`
	After  uint64 `json:"after"` // sequence number of the last fact that is known
	Bytes  int    `json:"bytes"` // about how much to answer; at least one block
}

// Ask returns blocks in order and without a gap; none when nothing is behind After.
func (r Facts) Ask(ctx context.Context, c Calls, process string) ([]fact.Block, error) {
	raw, err := ask(ctx, c, process, MethodRead, r)
	if err != nil {
		return nil, err
	}
	return blocks(raw)
}

// Expect tells a process that a backup's facts replace the facts that a subsystem has lost.
type Expect struct {
	Subsystem string            `json:"subsystem"`
	Facts     map[string]uint64 `json:"facts"` // by origin
}

// Tell returns when the process waits for them, also after a restart.
func (r Expect) Tell(ctx context.Context, c Calls, process string) error {
	_, err := ask(ctx, c, process, MethodExpect, r)
	return err
}

// Restore makes the leader of a group ingest facts that were read earlier, of any origin except the
// group's own. Repeats are ignored. A block that does not follow the stored facts is refused.
func Restore(ctx context.Context, c Calls, process string, shard int, facts []fact.Block) error {
	req := binary.AppendUvarint(nil, uint64(shard))
	for i := range facts {
		req = facts[i].Append(req)
	}
	_, err := c.Call(ctx, process, MethodRestore, req)
	return err
}

// ReadRestore reads such a request on the server's side.
func ReadRestore(raw []byte) (shard int, facts []fact.Block, err error) {
	n, w := binary.Uvarint(raw)
	if w <= 0 || n > 1<<16 {
		return 0, nil, problem.New(problem.Malformed, "the message is not what this method reads", "run the same build on both sides")
	}
	facts, err = blocks(raw[w:])
	return int(n), facts, err
}

func blocks(raw []byte) (out []fact.Block, err error) {
	for len(raw) > 0 {
		var b fact.Block
		if b, raw, err = fact.Decode(raw); err != nil {
			return nil, problem.Wrap(err, problem.Malformed, "facts arrived damaged", "try again")
		}
		out = append(out, b)
	}
	return out, nil
}

// Encode is the answer.
func Encode(facts []fact.Block) (out []byte) {
	for i := range facts {
		out = facts[i].Append(out)
	}
	return out
}

// Decode reads the question.
func (r *Facts) Decode(raw []byte) (fact.Origin, error) {
	if err := Read(raw, r); err != nil {
		return fact.Origin{}, err
	}
	o, err := fact.ParseOrigin(r.Origin)
	if err != nil {
		return o, problem.Wrap(err, problem.Invalid, "there is no origin "+r.Origin, "GET /v1/marks lists them")
	}
	return o, nil
}
