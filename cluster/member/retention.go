package member

import (
	"context"
	"encoding/json"

	"qianma/cluster/retention"
)

// Methods by which backups follow retention.
const (
	MethodRetention = "member.retention"
	MethodErase     = "member.erase"
	MethodPause     = "member.pause"
)

// Retention is how the votes of a province stand. It is zero where nothing is ever deleted.
type Retention struct {
	Now   int64 `json:"now,omitempty"`   // the latest time that a carrier trusted, in Unix milliseconds
	Audit int64 `json:"audit,omitempty"` // the horizon of audit logs
	// Stalled is the clock of the process while the carriers do not agree on Now; else 0.
	Stalled int64 `json:"stalled,omitempty"`
	// Unordered says that the carriers vote, but on no policy and no erasure. That costs no backup.
	Unordered bool `json:"unordered,omitempty"`
	// Erasing changes with the facts that erasures may delete. It is 0 without any, and under a
	// policy.
	Erasing uint64 `json:"erasing,omitempty,string"`
}

// AskRetention asks a replica for the Retention of its first shard.
func AskRetention(ctx context.Context, c Calls, process string) (r Retention, err error) {
	raw, err := ask(ctx, c, process, MethodRetention, nil)
	if err == nil {
		err = json.Unmarshal(raw, &r)
	}
	return r, err
}

// Erase has every shard of a replica take in the erasures of a backup. It returns when that
// replica holds them. Repeats are fine.
func Erase(ctx context.Context, c Calls, process string, erasures []retention.Erasure) error {
	_, err := ask(ctx, c, process, MethodErase, erasures)
	return err
}

// PauseExpiry tells a replica of the governor that its decisions come from a backup. Repeats are fine.
func PauseExpiry(ctx context.Context, c Calls, process string, r retention.Restore) error {
	_, err := ask(ctx, c, process, MethodPause, r)
	return err
}
