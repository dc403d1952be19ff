// Package mishap injects faults into a process, for drills: a panic at a named point, a disk that
// is full, slow, failing or lying, a power cut that loses unsynced data, a clock that is wrong,
// work that is left out in silence, a background scan that panics or never ends.
//
// An Order is an instruction to inject one fault, stored as mishaps/ID.json in the process's directory. The process
// reads these files when it starts, and whenever Kit.Look is called. A fault ends at its Until time, or at the first
// Look after its file was removed. So an order survives the crash that it causes (a full disk is still full after the
// restart), can be cancelled while the process is down, and the process itself reports whether it is active.
//
// Invariants: only a process that was started for drills has a Kit, and no order reaches a process
// without one, even if order files are in its directory. Without an order in force, a point or a
// job costs one atomic load, and nothing else changes. Permission to write to the directory, which
// also holds the data, is permission to give orders.
package mishap

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/atomicfile"
)

// Kind is the type of a fault. The names are stable.
type Kind string

// The kinds.
const (
	Panic      Kind = "panic"       // at Point
	DiskFull   Kind = "disk-full"   // every write: no space left
	DiskSlow   Kind = "disk-slow"   // every write and sync waits for Delay
	SyncError  Kind = "fsync-error" // every sync fails
	SyncLie    Kind = "fsync-lie"   // every sync reports success, and does nothing
	PowerCut   Kind = "power-cut"   // at At: unsynced data is lost, and the process ends
	ClockJump  Kind = "clock-jump"  // the wall clock is Jump ahead
	ClockDrift Kind = "clock-drift" // it gains Rate seconds each second
	Omit       Kind = "omit"        // every Nth piece of Job is silently skipped
	LinkDelay  Kind = "link-delay"  // replies of Peers are late by Delay, and up to Jitter more
	ScanPanic  Kind = "scan-panic"  // a background scan panics
	ScanLoop   Kind = "scan-loop"   // it loops, and keeps a processor busy
)

// Corrupts reports whether the kind damages data beyond any undo. Such kinds exist to test the
// checks of drills, and a deployed province refuses them.
func (k Kind) Corrupts() bool { return k == SyncLie || k == Omit }

// Order is an instruction to inject one fault, as stored in its file.
type Order struct {
	ID     string    `json:"id"`
	Kind   Kind      `json:"kind"`
	Point  Point     `json:"point,omitempty"`
	Job    Job       `json:"job,omitempty"`
	Nth    uint64    `json:"nth,omitempty"`
	Delay  Span      `json:"delay,omitempty"`
	Jitter Span      `json:"jitter,omitempty"`
	Peers  string    `json:"peers,omitempty"` // process names, separated by spaces
	Jump   Span      `json:"jump,omitempty"`  // behind if negative
	Rate   float64   `json:"rate,omitempty"`  // loses if negative
	At     time.Time `json:"at"`              // in force from then on
	Until  time.Time `json:"until"`           // when the fault ends by itself
	// Once deletes the order when it strikes, so that the restarted process is healthy. A power cut always strikes once.
	Once bool `json:"once,omitempty"`
}

// Span is a duration that is written 1.5s.
type Span time.Duration

// MarshalText writes 1.5s.
func (s Span) MarshalText() ([]byte, error) { return []byte(time.Duration(s).String()), nil }

// UnmarshalText reads 1.5s.
func (s *Span) UnmarshalText(text []byte) error {
	d, err := time.ParseDuration(string(text))
	*s = Span(d)
	return err
}

// Bounds of orders.
const (
	LongestOrder = 2 * time.Hour
	ordersMax    = 64
	orderBytes   = 64 << 10
	ext          = ".json"
)

// Validate reports everything that is wrong with an order.
func (o *Order) Validate() error {
	var faults []error
	need := func(ok bool, format string, args ...any) {
		if !ok {
			faults = append(faults, fmt.Errorf("order: "+format, args...))
		}
	}
	need(o.ID != "" && filepath.IsLocal(o.ID) && filepath.Base(o.ID) == o.ID && !strings.HasPrefix(o.ID, "."), "%q is no name", o.ID)
	need(!o.At.IsZero() && o.Until.After(o.At) && o.Until.Sub(o.At) <= LongestOrder, "it must end after it begins, and within %s", LongestOrder)
	switch o.Kind {
	case Panic:
		_, ok := Points[o.Point]
		need(ok, "there is no point %q", o.Point)
	case DiskSlow, LinkDelay:
		need(o.Jitter >= 0 && o.Jitter <= Span(time.Minute), "a jitter of %s", time.Duration(o.Jitter))
		need(o.Delay > 0 && o.Delay <= Span(time.Minute), "a delay of %s", time.Duration(o.Delay))
	case ClockJump:
		need(o.Jump != 0, "a clock that does not jump")
	case ClockDrift:
		need(o.Rate != 0 && o.Rate > -1, "a clock that gains %g seconds a second", o.Rate)
	case Omit:
		_, ok := Jobs[o.Job]
		need(ok, "there is no job %q", o.Job)
		need(o.Nth > 0, "every 0th piece")
	case DiskFull, SyncError, SyncLie, PowerCut, ScanPanic, ScanLoop:
	default:
		need(false, "there is no kind %q", o.Kind)
	}
	return errors.Join(faults...)
}

// Dir returns the folder for orders, given the directory of a process.
func Dir(process string) string { return filepath.Join(process, "mishaps") }

// Write validates an order, and writes its file atomically.
func Write(dir string, o Order) error {
	raw, err := json.Marshal(o)
	if err = errors.Join(err, o.Validate()); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return atomicfile.Replace(file(dir, o.ID), raw, 0o600)
}

// Remove cancels an order. A missing order is not an error.
func Remove(dir, id string) error {
	if err := os.Remove(file(dir, id)); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

func file(dir, id string) string { return filepath.Join(dir, id+ext) }

// Read returns the orders in a directory, whether active or not.
func Read(dir string) (out []Order, err error) {
	names, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	for _, d := range names {
		id, ok := strings.CutSuffix(d.Name(), ext)
		if !ok || strings.HasPrefix(id, ".") || len(out) == ordersMax {
			continue
		}
		o, e := read(file(dir, id))
		switch {
		case errors.Is(e, fs.ErrNotExist): // cancelled since ReadDir
		case e == nil && o.ID != id:
			err = errors.Join(err, fmt.Errorf("the order in %s calls itself %s", d.Name(), o.ID))
		case e == nil:
			out = append(out, o)
		default:
			err = errors.Join(err, fmt.Errorf("%s: %w", d.Name(), e))
		}
	}
	return out, err
}

func read(path string) (o Order, err error) {
	f, err := os.Open(path)
	if err != nil {
		return o, err
	}
	defer f.Close()
	if err := json.NewDecoder(io.LimitReader(f, orderBytes)).Decode(&o); err != nil {
		return o, err
	}
	return o, o.Validate()
}

// Kit injects the ordered faults into a process that was started for drills. Every other process
// has a nil Kit, which does nothing.
type Kit struct {
	dir  string
	log  *slog.Logger
	disk *disk
	end  func(why string) // exits the process at once

	mu     sync.Mutex // guards timer and closed, and serialises Look
	timer  *time.Timer
	closed bool
	active atomic.Pointer[activeFaults] // nil: no fault is active
}

// activeFaults holds the faults that are active now.
type activeFaults struct {
	orders              []Order
	points              map[Point]Order
	jobs                map[Job]*omission
	delay               time.Duration
	full, fail, lie     bool
	scanPanic, scanLoop bool
}

// Open creates the one Kit of a process, given its directory, and activates the orders that are due.
func Open(process string, log *slog.Logger) (*Kit, error) {
	k := &Kit{dir: Dir(process), log: log, end: end}
	if err := os.MkdirAll(k.dir, 0o700); err != nil {
		return nil, err
	}
	k.disk = newDisk(k)
	log.Warn("this process was started for drills: orders in its directory are obeyed", "dir", k.dir)
	if _, err := k.Look(); err != nil {
		k.log.Error("an order cannot be read", "error", err)
	}
	return k, nil
}

// Close deactivates all orders, and leaves their files.
func (k *Kit) Close() {
	if k == nil {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.closed = true
	if k.timer != nil {
		k.timer.Stop()
	}
	k.activate(nil)
}

// Look rereads the orders, and returns the orders that are in force or will be.
func (k *Kit) Look() ([]Order, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	orders, err := Read(k.dir)
	if k.closed {
		return nil, err
	}
	now := time.Now()
	orders = slices.DeleteFunc(orders, func(o Order) bool { return !now.Before(o.Until) })
	due := slices.DeleteFunc(slices.Clone(orders), func(o Order) bool { return now.Before(o.At) })
	k.activate(due)
	k.scheduleLook(now, orders)
	return orders, err
}

// clockRecheck is how often a process with a wrong clock rereads its orders. Such a process may
// take every access token for expired, so a drill cannot ask it to look.
const clockRecheck = time.Second

// scheduleLook calls Look again when the next order begins or ends, or is due for a recheck.
func (k *Kit) scheduleLook(now time.Time, orders []Order) {
	if k.timer != nil {
		k.timer.Stop()
	}
	next := time.Time{}
	for _, o := range orders {
		times := []time.Time{o.At, o.Until}
		if o.Kind == ClockJump || o.Kind == ClockDrift {
			times = append(times, now.Add(clockRecheck))
		}
		for _, at := range times {
			if at.After(now) && (next.IsZero() || at.Before(next)) {
				next = at
			}
		}
	}
	if !next.IsZero() {
		k.timer = time.AfterFunc(next.Sub(now), func() { _, _ = k.Look() })
	}
}

func (k *Kit) activate(orders []Order) {
	if len(orders) == 0 {
		k.active.Store(nil)
		armed.CompareAndSwap(k, nil)
		return
	}
	f := &activeFaults{orders: orders, points: map[Point]Order{}, jobs: map[Job]*omission{}}
	for _, o := range orders {
		switch o.Kind {
		case Panic:
			f.points[o.Point] = o
		case Omit:
			f.jobs[o.Job] = &omission{every: o.Nth}
		case DiskFull:
			f.full = true
		case DiskSlow:
			f.delay = max(f.delay, time.Duration(o.Delay))
		case SyncError:
			f.fail = true
		case SyncLie:
			f.lie = true
		case ScanPanic:
			f.scanPanic = true
		case ScanLoop:
			f.scanLoop = true
		case PowerCut:
			k.cut(o)
		}
	}
	k.active.Store(f)
	if len(f.points)+len(f.jobs) > 0 || f.scanPanic || f.scanLoop {
		armed.Store(k)
	} else {
		armed.CompareAndSwap(k, nil)
	}
}

// claim deletes the file of an order that strikes once. It returns false if the order has already struck or was cancelled.
func (k *Kit) claim(o Order) bool { return os.Remove(file(k.dir, o.ID)) == nil }

// cut simulates a power cut: it drops all unsynced data, and exits.
func (k *Kit) cut(o Order) {
	if !k.claim(o) {
		return
	}
	k.end("power cut: " + k.disk.cut().String())
}

// exitCut is a process's exit status after a power cut.
const exitCut = 9

func end(why string) {
	fmt.Fprintln(os.Stderr, why)
	os.Exit(exitCut)
}
