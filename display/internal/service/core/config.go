// Package core has what all parts of display share: access to this process's replica, and the reads that a
// colour depends on (lists, rule sets and linked documents). A part is one capability with its routes and
// jobs: see [Part]. This package imports no part.
//
// Every read for a colour reports how current it is (see [Basis]), and a code never waits for a lock that a
// scan holds. Everything is safe for concurrent use, except Tx, ListReader and ListBatch.
package core

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/listindex"
	"qianma/display/source"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// Config has the dependencies that all parts share. api.Config describes the fields, which are all required.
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
	Erased     func(displaypb.Person) int64 // the time up to which a person is erased; Proposer already hides those facts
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

// Changes counts the facts that the replica has applied, so that caches can tell when they are outdated. A
// counter rises a moment before views show the fact.
type Changes struct {
	Shared atomic.Int64 // rule sets and whole lists
	People atomic.Int64
	Lists  *listindex.Index
}

// commitWait bounds how long a write waits for its commit. After that the outcome is reported as unknown,
// not as failed, because the write may still commit.
const commitWait = 15 * time.Second

// Now is the time in Unix milliseconds.
func (c *Config) Now() int64 { return c.Clock.Now().UnixMilli() }

// ShardOf is the shard that holds a person.
func (c *Config) ShardOf(person identity.Person) int {
	return machine.ShardOfKey(person[:], c.Proposer.Shards())
}

// ReadLocal calls fn with a view of this replica's copy of a shard, which may be stale. If it returns an
// error, the caller must discard what fn has read.
func (c *Config) ReadLocal(shard int, fn func(machine.Reader)) (err error) {
	v, err := c.Proposer.View(context.Background(), shard, false)
	if err != nil {
		return err
	}
	defer func() { err = v.Close() }()
	fn(v)
	return nil
}
