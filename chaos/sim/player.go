package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// player runs schedules and prints their results.
type player struct {
	o   *options
	eng *engine

	mu         sync.Mutex
	failures   int
	runs       int
	simulated  time.Duration
	acks       int
	reads      int
	replicated int
	shrunk     bool
}

func (p *player) all(list []*Schedule) (ok bool) {
	began, used := time.Now(), processorTime()
	next := make(chan *Schedule)
	var wait sync.WaitGroup
	for range p.o.workers {
		wait.Go(func() {
			for s := range next {
				p.one(s)
			}
		})
	}
	for _, s := range list {
		next <- s
	}
	close(next)
	wait.Wait()
	fmt.Printf("%d runs of %d schedules, %d failed; %.1f simulated minutes in %.0f s, each %.1f s of a processor; %d writes acknowledged, %d of them seen replicated, %d linearizable reads\n",
		p.runs, len(list), p.failures, p.simulated.Minutes(), time.Since(began).Seconds(), (processorTime()-used).Seconds()/p.simulated.Minutes(), p.acks, p.replicated, p.reads)
	return p.failures == 0
}

func (p *player) play(s *Schedule, print func(string)) outcome {
	out := play(p.eng, s, print)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.runs++
	p.simulated += out.simulated
	p.acks, p.reads, p.replicated = p.acks+out.acks, p.reads+out.reads, p.replicated+out.replicated
	return out
}

func (p *player) one(s *Schedule) {
	if s.Name != "" && s.Plant != "" {
		p.checkFindsPlant(s)
		return
	}
	first := p.play(s, p.print())
	same := p.replaysEqually(s, &first)
	if first.failure == "" && same {
		p.say("%s: %d faults, %d writes, trace %016x", s.title(), len(s.Faults), first.acks, first.trace)
		return
	}
	p.failed(s, &first)
	p.mu.Lock()
	look := p.o.shrink && !p.shrunk && first.failure != ""
	p.shrunk = p.shrunk || look
	p.mu.Unlock()
	if look {
		least := shrink(s, func(s *Schedule) bool { return p.play(s, nil).failure != "" })
		raw, _ := json.MarshalIndent(least, "", "\t")
		p.say("%d of %d faults are needed:\n%s", len(least.Faults), len(s.Faults), raw)
	}
}

func (p *player) print() func(string) {
	if !p.o.log {
		return nil
	}
	return func(line string) { fmt.Println(line) }
}

// replaysEqually reports whether a second run has the same trace.
func (p *player) replaysEqually(s *Schedule, first *outcome) bool {
	if p.o.once && (s.Name == "" || p.o.log) {
		return true
	}
	again := p.play(s, nil)
	if again.trace == first.trace {
		return true
	}
	p.say("%s: it was not replayed: traces %x and %x; first %q, then %q", s.title(), first.trace, again.trace, first.failure, again.failure)
	return false
}

// checkFindsPlant runs a schedule that must find a plant: the run must pass without the plant and fail with it. A change of
// the code changes the course of a run, so the seeds after the schedule's own seed are tried too.
func (p *player) checkFindsPlant(s *Schedule) {
	if err := moved[s.Plant]; err != nil {
		p.failed(s, &outcome{failure: err.Error()})
		return
	}
	unplanted := *s
	unplanted.Plant = ""
	if !p.o.log {
		if out := p.play(&unplanted, nil); out.failure != "" {
			p.failed(&unplanted, &out)
			return
		}
	}
	if p.o.search == 0 {
		return
	}
	for i := range p.o.search {
		next := *s
		next.Seed += i
		if out := p.play(&next, p.print()); out.failure != "" && p.replaysEqually(&next, &out) {
			p.say("%s: %d faults, found with seed %d: %s", s.title(), len(s.Faults), next.Seed, out.failure)
			return
		}
	}
	p.failed(s, &outcome{failure: fmt.Sprintf("%s was not found with %d seeds", s.Plant, p.o.search)})
}

func (p *player) say(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Printf(format+"\n", args...)
}

// failed prints a failure and the command that reproduces it.
func (p *player) failed(s *Schedule, out *outcome) {
	p.mu.Lock()
	p.failures++
	p.mu.Unlock()
	again := "make sim SCHEDULE=" + s.Name
	if s.Name == "" {
		again = fmt.Sprintf("make sim SEEDS=1 FROM=%d FOR=%v RULES=%s", s.Seed, s.For.D(), s.Rules)
	}
	if s.Name == "" && s.Plant != "" {
		again += " PLANT=" + s.Plant
	}
	p.say("\n%s: %s\n    %s\nplay it again: %s LOG=1\n", s.title(), cmp.Or(out.failure, "it was not replayed"), strings.Join(out.tail, "\n    "), again)
}

// title returns the schedule's name for output.
func (s *Schedule) title() string {
	if s.Name == "" {
		return fmt.Sprint("seed ", s.Seed)
	}
	return strings.TrimSuffix(filepath.Base(s.Name), ".json")
}
