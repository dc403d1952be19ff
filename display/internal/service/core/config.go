// Package core is what all parts of display share: this process's replica, and what is read from
// it for a colour (lists, rule sets, joined documents).
//
// It promises that every such read says whether it is known (Basis), and that no code waits for
// a lock that a scan holds. It imports no part. All of it is safe for concurrent use, but for
// a ListReader.
package core

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/listindex"
	"qianma/display/source"
	"qianma/display/vault"
)

// Config is what the parts stand on; api.Config describes the fields. None may be left out.
type Config struct {
	Name       string
	Carrier    string
	Division   string
	Proposer   machine.Proposer
	Heard      func(shard int) time.Time
	Others     func(shard int) (at time.Time, applies bool)
	CatchingUp func(shard int) bool
	Starting   func(shard int) bool
	Sync       func(ctx context.Context, shard int) bool
	Erased     func(displaypb.Person) int64 // up to when; the reads of Proposer hide that by themselves
	Changes    *Changes
	Source     *source.Source
	Hasher     *identity.Hasher
	Vault      *vault.Vault
	Clock      clock.Clock
	Logger     *slog.Logger

	// Knows is access.Guard.Knows, so its answer changes with the grants. An unknown division is
	// nobody's home, because no county would see the person's tasks.
	Knows func(division string) bool

	// Mirrored says that this process is a code server. Its data may be a moment behind what
	// displays have acknowledged, and clients ask a display for whatever it refuses.
	Mirrored bool
}

// Changes counts the facts that the replica has folded, a moment before a view shows them.
type Changes struct {
	Shared atomic.Int64 // rule sets and whole lists
	People atomic.Int64
	Lists  *listindex.Index
}

// commitWait bounds how long a write waits for its commit. What has not
// been answered by then is unknown, never failed.
const commitWait = 15 * time.Second

// Now is the time in Unix milliseconds.
func (c *Config) Now() int64 { return c.Clock.Now().UnixMilli() }

// ShardOf is the shard that holds a person.
func (c *Config) ShardOf(person identity.Person) int {
	return machine.ShardOfKey(person[:], c.Proposer.Shards())
}

// ReadLocal has fn read what this replica holds of a shard. What fn has read counts only
// where there is no error.
func (c *Config) ReadLocal(shard int, fn func(machine.Reader)) (err error) {
	v, err := c.Proposer.View(context.Background(), shard, false)
	if err != nil {
		return err
	}
	defer func() { err = v.Close() }()
	fn(v)
	return nil
}
