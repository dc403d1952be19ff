package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"math/rand/v2"
	"time"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/sys"

	"qianma/cluster/simulated/contract"
)

// host is a machine with a disk and a clock, and with one process while it is up.
type host struct {
	w            *world
	name         string
	rules        string // the subsystem whose program it runs
	boot         contract.Boot
	disk         *disk
	in           *instance     // nil: no process runs
	poweredOff   bool          // it does not even refuse connections
	exitOrdered  bool          // a fault has ordered its process to exit at some point
	mayExitUntil time.Duration // until then, its process may exit because of a disk fault
	pausedUntil  time.Duration // it is stopped until then, as by SIGSTOP
	starts       int

	ahead time.Duration // offset of the wall clock
	drift float64       // seconds that it gains each second
	since time.Duration // since when it drifts
}

func (w *world) host(name string) *host {
	for _, h := range w.hosts {
		if h.name == name {
			return h
		}
	}
	return nil
}

// instance is one process from its start to its end.
type instance struct {
	h      *host
	now    time.Duration // its monotonic clock; never behind the world's while it runs
	began  time.Duration
	random *rand.ChaCha8
	jitter *rand.Rand

	resume func() (struct{}, bool) // runs the process until it waits; false: it has ended
	end    func()                  // kills the waiting process
	yield  func(struct{}) bool     // yields to the world; false: the process must die
	parked bool
	reads  bool   // parked, and to be woken by input
	turn   uint64 // counts resumptions, so that an outdated wake-up does nothing
	inbox  []byte
	exited bool
	code   uint32
	err    error

	files           map[int64]*node
	next            int64
	steps           uint64 // number of its disk operations
	dieAt           uint64 // it dies at this disk operation; 0: never
	cutPowerAtDeath bool   // the power fails when it dies
	line            bytes.Buffer
}

// start starts the host's process.
func (h *host) start() {
	if h.in != nil {
		return
	}
	w := h.w
	h.poweredOff = false
	h.starts++
	rng := w.randomFor(h.name + string(rune(h.starts)))
	var key [32]byte
	for i := range key {
		key[i] = byte(rng.Uint32())
	}
	in := &instance{h: h, now: w.now, began: w.now, random: rand.NewChaCha8(key), jitter: rng, files: map[int64]*node{}, parked: true}
	h.in = in
	w.log("%s starts", h.name)
	arg, err := json.Marshal(h.boot)
	if err != nil {
		w.fail("%v", err)
		return
	}
	in.resume, in.end = iter.Pull(in.coroutine(string(arg)))
	w.network.poweredOn(h)
	w.step(in)
}

// coroutine returns the process as a coroutine. Switching goroutines through a channel would cost more than most turns of
// the process do.
func (in *instance) coroutine(arg string) iter.Seq[struct{}] {
	return func(yield func(struct{}) bool) {
		in.yield = yield
		eng := in.h.w.eng
		ctx := context.WithValue(eng.ctx, instanceKey{}, in)
		cfg := wazero.NewModuleConfig().WithName("").WithArgs(in.h.name, arg).WithStdout(in).WithStderr(in).
			WithEnv("PLANT", in.h.w.schedule.Plant+" "+in.h.w.schedule.With).WithEnv("GOGC", "400") // most of the heap is Pebble's live memory
		mod, err := eng.runtime.InstantiateModule(ctx, eng.programs[in.h.rules], cfg)
		if mod != nil {
			_ = mod.Close(ctx)
		}
		var exit *sys.ExitError
		if errors.As(err, &exit) {
			in.code, err = exit.ExitCode(), nil
		}
		in.err = err
	}
}

// Write logs the process's standard output and standard error.
func (in *instance) Write(p []byte) (int, error) {
	in.line.Write(p)
	for {
		i := bytes.IndexByte(in.line.Bytes(), '\n')
		if i < 0 {
			return len(p), nil
		}
		in.h.w.log("%s: %s", in.h.name, in.line.Next(i+1))
	}
}

// The exit codes of processes that the simulation ended.
const (
	exitKilled = 137
	exitDied   = 138 // at a step that a fault chose
)

// step lets a process go on until it waits for something.
func (w *world) step(in *instance) {
	if in.exited || !in.parked {
		return
	}
	if w.now < in.h.pausedUntil { // paused: resume it when the pause is over
		turn := in.turn
		w.at(in.h.pausedUntil, func() {
			if in.turn == turn {
				w.step(in)
			}
		})
		return
	}
	in.now = max(in.now, w.now)
	in.parked, in.reads = false, false
	in.turn++
	if _, runs := in.resume(); !runs {
		in.exited = true
		w.ended(in)
	}
}

// ended handles a process that has exited by itself.
func (w *world) ended(in *instance) {
	h := in.h
	if h.in != in {
		return
	}
	h.in = nil
	w.log("%s has ended: code %d %v", h.name, in.code, errText(in.err))
	h.hangUp(in, in.cutPowerAtDeath)
	if in.cutPowerAtDeath {
		h.powerOff()
	}
	if in.code != exitDied && !h.exitOrdered && !h.mayExit() {
		w.fail("%s ended by itself with code %d", h.name, in.code)
		return
	}
	h.exitOrdered = false
	w.at(w.now+restartAfter, h.start)
}

func errText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// restartAfter is the delay before a process that exited is restarted.
const restartAfter = 500 * time.Millisecond

// kill ends the host's process at once.
func (h *host) kill() {
	in := h.in
	if in == nil {
		return
	}
	h.in = nil
	h.hangUp(in, h.poweredOff)
	in.end()
	in.exited = true
}

// hangUp closes the connections of an ended process, as the kernel does unless the power is off.
func (h *host) hangUp(in *instance, poweredOff bool) {
	if !poweredOff {
		h.w.network.closeAll(in)
		h.w.traffic.hungUp(in)
	}
}

// powerOff cuts the host's power. The disk keeps the synced data and a random part of the rest.
func (h *host) powerOff() {
	h.poweredOff = true
	h.kill()
	h.disk.cut(h.w.randomFor(h.name + "/disk" + string(rune(h.starts))))
}

// park yields to the world until the process is woken.
func (in *instance) park(until time.Duration, reads bool) {
	w := in.h.w
	in.parked, in.reads = true, reads
	turn := in.turn
	if until >= 0 {
		w.at(until, func() {
			if in.turn == turn {
				w.step(in)
			}
		})
	}
	if !in.yield(struct{}{}) {
		panic(sys.NewExitError(exitKilled))
	}
}

// deliver appends a frame to a process's standard input, and wakes the process.
func (in *instance) deliver(kind contract.Kind, id uint64, body []byte) {
	if in == nil || in.exited {
		return
	}
	in.inbox = contract.AppendFrame(in.inbox, kind, id, body)
	if in.parked && in.reads {
		w := in.h.w
		turn := in.turn
		w.at(in.now, func() { // the process's clock may be ahead of the world's
			if in.turn == turn {
				w.step(in)
			}
		})
	}
}

// tick advances the process's clock by the duration of one host call, and returns the new time.
func (in *instance) tick() time.Duration {
	in.now += time.Duration(100 + in.jitter.Uint32()&2047)
	return in.now
}

// epoch is the time at which every run begins.
var epoch = time.Date(2026, 1, 5, 8, 0, 0, 0, time.UTC)

func (in *instance) wallClock() int64 {
	h, now := in.h, in.tick()
	return epoch.Add(now + h.ahead + time.Duration(h.drift*float64(now-h.since))).UnixNano()
}
