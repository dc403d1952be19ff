package replica

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"strings"

	"qianma/cluster/format"
	"qianma/cluster/raftlog"
	"qianma/cluster/replica/state"
)

// shardPrefix begins the name of each shard's directory.
const shardPrefix = "shard-"

// droppedPrefix replaces shardPrefix while a shard that has moved away is deleted.
const droppedPrefix = "dropped-"

// lifePrefix begins the key, in the log store, of the life of a shard that was dropped before.
const lifePrefix = "life-"

func newLife() []byte {
	var b [8]byte
	rand.Read(b[:])
	return hex.AppendEncode(nil, b[:])
}

// Format is the version of the whole directory: logs, states, and the encoding of entries and
// facts. docs/operate/upgrade.md describes each number.
const Format = 1

// checkFormat refuses a directory that a later build wrote, or that holds another number of shards.
// A directory without recorded numbers has format 1, with the shards it holds.
func checkFormat(cfg *Config) error {
	if err := raftlog.MakeDir(cfg.FS, cfg.Dir); err != nil {
		return err
	}
	return format.Check(cfg.FS, cfg.Dir, format.Numbers{Format: Format, Shards: cfg.Shards}, func() (has format.Numbers, err error) {
		names, err := cfg.FS.List(cfg.Dir)
		for _, name := range names {
			if strings.HasPrefix(name, shardPrefix) {
				has.Format, has.Shards = 1, has.Shards+1
			}
		}
		return has, err
	})
}

// damaged reports whether an error at Open says that this replica's data
// cannot be used any more.
func damaged(err error) bool {
	return raftlog.IsCorruption(err) || errors.Is(err, state.ErrDamaged) || errors.Is(err, format.ErrDamaged)
}

const damagedDir = "damaged"

// setAside moves damaged data into damagedDir, which keeps only the latest such copy, for inspection. The replica then
// starts with a new life (see the package comment), so the group does not rely on its earlier votes and acknowledgements.
func setAside(cfg *Config) error {
	fs := cfg.FS
	aside := fs.PathJoin(cfg.Dir, damagedDir)
	if err := fs.RemoveAll(aside); err != nil {
		return err
	}
	if err := raftlog.MakeDir(fs, aside); err != nil {
		return err
	}
	names, err := fs.List(cfg.Dir)
	if err != nil {
		return err
	}
	for _, n := range names {
		if n == damagedDir {
			continue
		}
		if err := fs.Rename(fs.PathJoin(cfg.Dir, n), fs.PathJoin(aside, n)); err != nil {
			return err
		}
	}
	return errors.Join(raftlog.SyncDir(fs, aside), raftlog.SyncDir(fs, cfg.Dir))
}
