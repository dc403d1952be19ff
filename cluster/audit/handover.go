package audit

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"qianma/cluster/problem"
)

// ProcessOf says whose log a directory of CopiesDir holds. A log that was handed over is called
// PROCESS@ID, so that it ends no copy that its holder has of the same process.
func ProcessOf(dir string) string {
	process, _, _ := strings.Cut(dir, "@")
	return process
}

// HandOver sends to one holder the logs that would otherwise leave the province with a process: its
// own log, which is complete until the given time, and the copies that no remaining process can
// make again. It may be repeated.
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
		if err == nil && (m.Size > 0 || len(one.Holds) > 0 || !one.Ended.IsZero()) {
			id := sha256.Sum256(fmt.Append(nil, process, one.dir, m.First))
			_, err = one.log.CopyTo(fmt.Sprintf("%s@%x", one.Log, id[:6]), one.Until, Position{}, func(b *Batch) (Position, error) {
				b.Ended, b.Holds = one.Ended, one.Holds
				return send(b)
			})
		}
		if err != nil {
			return fmt.Errorf("the audit log of %s: %w", one.Log, err)
		}
	}
	return nil
}

// End notes that a process has left without handing its log over, so that searches name the time
// after its copy as missing. Without a copy it notes all time, if asked to. It may be repeated.
func (c *Copies) End(process string, now time.Time, evenWithout bool) (noted bool, err error) {
	if !plainName(process) {
		return false, problem.New(problem.Malformed, "not the name of a process", "check that both sides run versions that belong together")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.byLog[process]) == 0 && !evenWithout {
		return false, nil
	}
	one, err := c.current(&Batch{Log: process}, now)
	if err != nil {
		return false, err
	}
	one.Ended = cmp.Or(one.Ended, now)
	return true, one.save()
}
