package member

import (
	"context"
	"time"
)

// MethodSeal is Seal's.
const MethodSeal = "member.seal"

// Seal has a process commit no write in the shards that it leads, for a time or until it restarts.
// It goes on giving its facts to others. The zero value ends that.
type Seal struct {
	For time.Duration `json:"for"`
}

// Ask reports whether an earlier seal was still in force.
func (s Seal) Ask(ctx context.Context, c Calls, process string) (was bool, err error) {
	raw, err := ask(ctx, c, process, MethodSeal, s)
	return string(raw) == "true", err
}
