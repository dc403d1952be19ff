package state

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/machine"
)

// Level is what all members of a group can do. It stands in the state, rises by an
// entry of its own, and never falls. The first release is level 0 of both.
type Level struct {
	Format uint32 // of log entries: the newest that the log may hold
	Rules  uint32 // version by which commands are judged (machine.Versioned)
}

// Formats of the log and the state. A build reads all up to FormatNewest, and halts at one
// that is newer: what the log holds of a format cannot be gone back from.
const (
	// 0: kinds 1 to 5, as the first release wrote them
	FormatCompressed = 1 // payloads may be compressed (compress.go)
	FormatJudged     = 2 // the leader judges, and entries carry facts (judged.go)
	FormatPacked     = 3 // the state has compressed blocks (block.go) and packed rows (machine.Packer)
	FormatRelease03  = 4 // sweeps (sweep.go), and facts of kinds that release 0.2 does not know
	FormatRelease05  = 5 // as format 4, with facts that release 0.4 would set aside or never delete

	FormatNewest = FormatRelease05
)

func (l Level) Append(dst []byte) []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(dst, l.Format), l.Rules)
}

func (l *Level) decode(p []byte) {
	l.Format, l.Rules = binary.BigEndian.Uint32(p), binary.BigEndian.Uint32(p[4:])
}

// Meet is what both can do.
func (l Level) Meet(other Level) Level {
	return Level{min(l.Format, other.Format), min(l.Rules, other.Rules)}
}

// join is the higher of both.
func (l Level) join(other Level) Level {
	return Level{max(l.Format, other.Format), max(l.Rules, other.Rules)}
}

// raise applies an entry that raises the level. What a later build appends is
// ignored.
func (f *FSM) raise(p []byte) error {
	if len(p) < 8 {
		return errEntry
	}
	var l Level
	l.decode(p)
	f.dropAhead() // its rows are of the level before
	f.led.Level = f.led.Level.join(l)
	f.tx.fail(f.batch.Set(levelKey, f.led.Level.Append(nil), nil))
	return f.useLevel()
}

// levelKey is where a state keeps its level: not with the rest of what it knows of
// itself, which a build of the first release would write again without it.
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

// useLevel has this replica work at the level of its state. A build that cannot
// read what the log holds must not go on; one with older rules may.
func (f *FSM) useLevel() error {
	if l := f.led.Level; l.Format > f.knows.Format {
		return fmt.Errorf("%w: it is in format %d, and this build reads formats up to %d; start the build that ran before", ErrNewer, l.Format, f.knows.Format)
	}
	for _, m := range []machine.Machine{f.machine, f.ahead.machine} {
		machine.UseRules(m, f.led.Level.Rules)
		machine.UsePacked(m, f.led.Level.Format >= FormatPacked)
	}
	return nil
}
