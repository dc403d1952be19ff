package supervise

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"

	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/control"
)

// probe polls /readyz while the process runs, at a longer interval once it is ready.
func (k *keeper) probe(c *child) {
	var regaining sync.WaitGroup
	defer regaining.Wait()
	for yields := c.yields; ; {
		h := k.s.checkReady(topology.Inside(k.spec.Listen, k.spec.HTTP))
		k.recordProbe(c, h)
		if yields && h.ready {
			yields = false
			regaining.Go(func() { k.regainPriority(c) })
		}
		wait := k.s.tune.ProbeFast
		if h.ready {
			wait = k.s.tune.ProbeSlow
		}
		select {
		case <-k.s.clock.After(wait):
		case <-c.gone:
			return
		case <-k.s.ctx.Done():
			return
		}
	}
}

// recordProbe updates the state from a probe of c, unless c has been replaced or is stopping.
func (k *keeper) recordProbe(c *child, h health) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.child != c || k.state == control.Stopping {
		return
	}
	k.clockOffset = h.clockOffset
	switch {
	case h.ready:
		k.reason = ""
		k.setStateLocked(control.Ready)
	case k.state == control.Ready:
		k.reason = h.reason
		k.setStateLocked(control.Unready)
	case h.reason == notListening && k.reason != "":
		// Keep the reason for the last crash, which explains more if the process never starts to listen.
	default:
		k.reason = h.reason
	}
}

// notListening is the reason shown for a process that refuses connections.
const notListening = "does not listen yet"

// health is the result of a probe.
type health struct {
	ready       bool
	reason      string         // why the process is not ready
	clockOffset *time.Duration // the process's clock minus ours; nil if unknown
}

// checkReady requests /readyz at addr.
func (s *Supervisor) checkReady(addr string) health {
	req, err := http.NewRequestWithContext(s.ctx, http.MethodGet, "http://"+addr+"/readyz", nil)
	if err != nil {
		return health{reason: err.Error()}
	}
	res, err := s.http.Do(req)
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return health{reason: notListening}
	case errors.Is(err, context.DeadlineExceeded) || os.IsTimeout(err):
		return health{reason: "does not answer"}
	case err != nil:
		return health{reason: "does not answer: " + err.Error()}
	}
	defer res.Body.Close()
	h := health{ready: res.StatusCode == http.StatusOK}
	if reported, err := time.Parse(time.RFC3339Nano, res.Header.Get(timeHeader)); err == nil {
		clockOffset := reported.Sub(time.Now().Round(0)) // Round(0) drops the monotonic reading
		h.clockOffset = &clockOffset
	}
	if body, _ := io.ReadAll(io.LimitReader(res.Body, 4<<10)); !h.ready {
		h.reason = clip(failedChecks(string(body)), 200)
	}
	return h
}

// timeHeader is the response header with a process's current time (see cluster/web).
const timeHeader = "Qianma-Time"

// updateCommonClock passes the clock offsets of the ready processes to Config.Time. Certificates and keys are
// renewed by that time, even if this machine's clock is wrong.
func (s *Supervisor) updateCommonClock() {
	if s.cfg.Time == nil {
		return
	}
	var offsets []time.Duration
	for _, k := range s.keepers {
		k.mu.Lock()
		if k.state == control.Ready && k.clockOffset != nil {
			offsets = append(offsets, *k.clockOffset)
		}
		k.mu.Unlock()
	}
	s.cfg.Time.Hear(offsets)
}

// failedChecks joins the lines of a /readyz response that begin with "[-]".
func failedChecks(body string) string {
	var bad []string
	for line := range strings.Lines(body) {
		if why, failed := strings.CutPrefix(line, "[-]"); failed {
			bad = append(bad, strings.TrimSpace(why))
		}
	}
	if len(bad) == 0 {
		return "not ready"
	}
	return strings.Join(bad, "; ")
}

// housekeeping periodically checks data directories, samples CPU, enforces memory limits and rotates logs.
func (s *Supervisor) housekeeping() {
	for {
		select {
		case <-s.clock.After(s.tune.Tick):
		case <-s.ctx.Done():
			return
		}
		s.updateCommonClock()
		for _, k := range s.keepers {
			k.checkDir()
			k.sampleUsage()
			k.enforceMemoryLimit()
			if err := rotate(k.spec.Log, s.tune.LogMax, s.tune.LogKeep); err != nil {
				k.logEvent(slog.LevelWarn, "has a log that cannot be rotated: "+err.Error())
			}
		}
	}
}

// checkDir kills a process whose data directory was deleted or replaced while it ran. Such a process writes to unlinked
// files, so every write that it acknowledges would be lost when it exits.
func (k *keeper) checkDir() {
	k.mu.Lock()
	c, was := k.child, k.dir
	k.mu.Unlock()
	if c == nil || k.spec.Dir == "" {
		return
	}
	now, err := os.Stat(k.spec.Dir)
	lost := errors.Is(err, os.ErrNotExist) || (err == nil && was != nil && !os.SameFile(was, now))
	if !lost {
		return
	}
	k.logEvent(slog.LevelWarn, "lost its data directory while it ran: killed, to start again with an empty one")
	_ = c.signal(syscall.SIGKILL)
}

// sampleUsage updates the moving average of the process's CPU usage.
func (k *keeper) sampleUsage() {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.child == nil {
		return
	}
	u, err := inspect(k.child.PID)
	if err != nil || u.Ticks != k.child.Ticks {
		return
	}
	now := k.s.clock.Now()
	if past := now.Sub(k.sampled); k.sample.PID == u.PID && past > 0 {
		fresh := (u.cpu - k.sample.cpu).Seconds() / past.Seconds()
		k.cores += (fresh - k.cores) / 3 // clock ticks are coarse, so smooth over a few samples
	}
	k.sample, k.sampled = u, now
}

// rotate copies and truncates a log that has reached its size limit. Renaming would not work, because the process
// keeps the file open. A line written between the two steps may be lost.
func rotate(path string, limit int64, keep int) error {
	info, err := os.Stat(path)
	if err != nil || info.Size() < limit {
		return nil
	}
	name := func(i int) string { return fmt.Sprintf("%s.%d", path, i) }
	for i := keep; i > 1; i-- {
		if err := os.Rename(name(i-1), name(i)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	if err := copyFile(path, name(1)); err != nil {
		return err
	}
	return os.Truncate(path, 0)
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o640)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}

// crashMessage returns the panic message in the tail of a log, or else the log's last line.
func crashMessage(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	const tail = 64 << 10
	if info, err := f.Stat(); err == nil && info.Size() > tail {
		_, _ = f.Seek(-tail, io.SeekEnd)
	}
	raw, _ := io.ReadAll(io.LimitReader(f, tail))
	message := raw[bytes.LastIndexByte(bytes.TrimRight(raw, "\n"), '\n')+1:]
	for _, sign := range []string{"\npanic: ", "\nfatal error: "} {
		if i := bytes.LastIndex(raw, []byte(sign)); i >= 0 {
			message, _, _ = bytes.Cut(raw[i+1:], []byte("\n"))
		}
	}
	return clip(strings.TrimSpace(string(message)), 240)
}

// clip shortens a long text by removing its middle, because an error starts with what failed and ends with why.
func clip(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	return strings.ToValidUTF8(s[:limit/2]+"…"+s[len(s)-limit/2:], "")
}
