package state

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/machine"
)

// Level holds the versions that all members of a group support. It is stored in the state, is
// raised by a KindLevel entry, and never decreases. The first release has version 0 of both.
type Level struct {
	Format uint32 // the newest entry format that the log may hold
	Rules  uint32 // rules version that validates commands (machine.Versioned)
}

// Formats of the log and the state. A build reads all formats up to FormatNewest, and halts at a
// newer one. A log cannot return to an older format.
const (
	// 0: kinds 1 to 5, as the first release wrote them
	FormatCompressed = 1 // payloads may be compressed (compress.go)
	FormatJudged     = 2 // the leader validates, and entries carry facts (judged.go)
	FormatPacked     = 3 // the state has compressed blocks (block.go) and packed rows (machine.Packer)
	FormatRelease03  = 4 // sweeps (sweep.go), and facts of kinds that release 0.2 does not know
	FormatRelease05  = 5 // as format 4, with facts that release 0.4 would quarantine or never delete

	FormatNewest = FormatRelease05
)

func (l Level) Append(dst []byte) []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(dst, l.Format), l.Rules)
}

func (l *Level) decode(p []byte) {
	l.Format, l.Rules = binary.BigEndian.Uint32(p), binary.BigEndian.Uint32(p[4:])
}

// Meet returns the newest versions that both levels support.
func (l Level) Meet(other Level) Level {
	return Level{min(l.Format, other.Format), min(l.Rules, other.Rules)}
}

// join returns the higher of each version.
func (l Level) join(other Level) Level {
	return Level{max(l.Format, other.Format), max(l.Rules, other.Rules)}
}

// raise applies an entry that raises the level. It ignores trailing bytes, which a later build may
// add.
func (f *FSM) raise(p []byte) error {
	if len(p) < 8 {
		return errEntry
	}
	var l Level
	l.decode(p)
	f.dropSpeculation() // its rows were folded at the previous level
	f.ledger.Level = f.ledger.Level.join(l)
	f.tx.fail(f.batch.Set(levelKey, f.ledger.Level.Append(nil), nil))
	return f.useLevel()
}

// levelKey is the key of the state's level. It is separate from meta, which a build of the first
// release would rewrite without the level.
var levelKey = []byte{spaceMeta, 'l'}

func readLevel(db pebble.Reader) (l Level, err error) {
	v, closer, err := db.Get(levelKey)
	if errors.Is(err, pebble.ErrNotFound) {
		return l, nil
	}
	if err != nil {
		return l, err
	}
	if len(v) < 8 {
		return l, errors.Join(fmt.Errorf("%w: level", ErrDamaged), closer.Close())
	}
	l.decode(v)
	return l, closer.Close()
}

var ErrNewer = errors.New("replica: this group's log is of a newer build")

// useLevel configures the machines for the state's level. A build that cannot read the log's format
// must stop, but a build with older rules may continue.
func (f *FSM) useLevel() error {
	if l := f.ledger.Level; l.Format > f.maxLevel.Format {
		return fmt.Errorf("%w: it is in format %d, and this build reads formats up to %d; start the build that ran before", ErrNewer, l.Format, f.maxLevel.Format)
	}
	for _, m := range []machine.Machine{f.machine, f.spec.machine} {
		machine.UseRules(m, f.ledger.Level.Rules)
		machine.UsePacked(m, f.ledger.Level.Format >= FormatPacked)
	}
	return nil
}
