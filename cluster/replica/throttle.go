package replica

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"
)

// moveRate is Layout.MoveRate where that is 0: about half of a gigabit link.
const moveRate = 64 << 20

// rateTo is how many bytes of a snapshot a member is sent in a second; 0: all that it takes. Only
// a move is limited: a group that is short of a voter, or whose voter lags, is in a hurry.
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
	due  time.Time // when all that was read is paid for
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
