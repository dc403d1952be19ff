package audit

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"
)

// ProcessOf says whose log a directory of CopiesDir holds. One that was handed over is called
// PROCESS@ID, so that it ends no copy that its holder has of the same process.
func ProcessOf(dir string) string {
	process, _, _ := strings.Cut(dir, "@")
	return process
}

// HandOver sends to one holder what would leave the province with a process: its own log, which has
// all until a time, and the copies that no process that stays can make again. It may be repeated.
func (c *Copies) HandOver(process string, own *Log, until time.Time, stays func(process string) bool, send func(*Batch) (Position, error)) error {
	all := []logCopy{{log: own, Coverage: Coverage{Log: process, Until: until}}}
	c.mu.Lock()
	for name, copies := range c.byLog {
		for i, one := range copies {
			if one.log != nil && (i < len(copies)-1 || !stays(name)) {
				all = append(all, *one)
			}
		}
	}
	c.mu.Unlock()
	for _, one := range all {
		m, err := one.log.Mark(one.Log)
		if err == nil && m.Size > 0 {
			id := sha256.Sum256(fmt.Append(nil, process, one.dir, m.First))
			_, err = one.log.CopyTo(fmt.Sprintf("%s@%x", one.Log, id[:6]), one.Until, Position{}, func(b *Batch) (Position, error) {
				b.Ended = one.Ended
				return send(b)
			})
		}
		if err != nil {
			return fmt.Errorf("the audit log of %s: %w", one.Log, err)
		}
	}
	return nil
}
