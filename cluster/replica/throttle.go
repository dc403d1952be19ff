package replica

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"
)

// moveRate is the default of Layout.MoveRate: about half of a gigabit link.
const moveRate = 64 << 20

// rateTo returns the rate limit, in bytes a second, for a snapshot sent to a member; 0 means
// unlimited. Only a move is limited, because a missing or lagging voter is urgent.
func (l *Layout) rateTo(shard int, name string, members []Member) int64 {
	voters := namesOf(slices.DeleteFunc(slices.Clone(members), func(one Member) bool { return !one.Voter }))
	if !l.placed() || slices.Contains(voters, name) || len(voters) < len(l.holders(shard)) {
		return 0
	}
	return cmp.Or(l.MoveRate, moveRate)
}

// throttleSlack is the shortest pause, and the most time that is made up for.
const throttleSlack = 20 * time.Millisecond

// throttled reads no faster than a rate, which may change meanwhile.
type throttled struct {
	io.Reader
	ctx  context.Context
	rate func() int64
	due  time.Time // when the bytes read so far are within the rate
}

func (t *throttled) Read(p []byte) (int, error) {
	n, err := t.Reader.Read(p)
	if rate := t.rate(); rate > 0 {
		owed := max(time.Until(t.due), -throttleSlack) + time.Duration(n)*time.Second/time.Duration(rate)
		if t.due = time.Now().Add(owed); owed > throttleSlack {
			pause(t.ctx, owed)
		}
	}
	return n, err
}
