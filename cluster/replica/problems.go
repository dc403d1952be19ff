package replica

import (
	"errors"
	"time"

	"qianma/cluster/problem"
)

// Errors for callers. "Unavailable" and "overloaded" guarantee that nothing was written.
var (
	errNotLeader = problem.New(problem.Unavailable, "this node does not lead the group", "ask another node").After(millis(50))
	errClosing   = problem.New(problem.Unavailable, "this node is stopping", "send the request to another node")
	errNoLeader  = problem.New(problem.Unavailable, "no leader could take the write in time; nothing was written", "send it again").After(millis(500))
	errQueueFull = problem.New(problem.Overloaded, "too many writes are waiting", "slow down and send it again").After(millis(200))
)

// Errors about placed shards.
var (
	errShardNotHeld = problem.New(problem.Unavailable, "this process does not hold that shard", "ask one of its holders: qianma status names them").After(millis(50))
	errUnreached    = problem.New(problem.Unavailable, "no process that holds this shard has answered", "try again, or ask the other carrier").After(millis(500))
	errPlaced       = problem.New(problem.Conflict, "this shard is placed, and its map says otherwise; nothing was changed", "change the hosts in province.yaml, then run qianma apply")
)

func unreached(cause error) error {
	return problem.Wrap(cause, errUnreached.Code, errUnreached.Message, errUnreached.Fix).After(errUnreached.RetryAfter)
}

// ErrRefilling refuses a linearizable view while Config.Refilling.
var ErrRefilling = problem.New(problem.Unavailable, "this carrier has come back empty and has not caught up with the other one yet",
	"read it at the other carrier, or here in a moment").After(time.Second)

// errLost is the cause of an outcome that the leader did not know, or did not say.
var errLost = errors.New("replica: the leader lost track of the write")

func outcomeUnknown(cause error) error {
	return problem.Wrap(cause, problem.Unknown, "the write may or may not have been committed",
		"send it again with the same idempotency key").After(millis(500))
}

func malformed() error {
	return problem.New(problem.Malformed, "the message is not what this method reads", "run the same build on both sides")
}

// refusal returns the error for a proposal that was refused when it was applied.
func refusal(code problem.Code) error {
	switch code {
	case problem.KeyReused:
		return problem.New(code, "this idempotency key was used before with another body", "use a new key for a new request")
	case problem.Unavailable:
		return problem.New(code, "the receipt under this idempotency key has just expired; nothing was written", "send it again").After(millis(50))
	}
	return problem.New(code, "the write was refused", "")
}

func millis(n uint64) time.Duration {
	return time.Duration(min(n, uint64(time.Hour/time.Millisecond))) * time.Millisecond
}
