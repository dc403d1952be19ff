// Officers measures what public-health officers wait for while phones request codes: lists taking effect, people
// released by their results, uploads of hundreds of thousands of rows, a draft rule set evaluated for everybody, and
// worklists. It starts its own province, prints one line for each goal, and exits with status 1 if a goal was missed.
//
// Run it with loadtest/bench-officers, which lists the settings.
package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"time"

	"qianma/internal/domain/identity"
	"qianma/loadtest/population"
	"qianma/loadtest/province"
)

type options struct {
	qianma, data string
	goals        string
	people       int
	listed       int
	freed        int
	rows         int
	rate         int
	displays     int
	tasks        int
	length       time.Duration
}

func main() {
	var o options
	flag.StringVar(&o.qianma, "qianma", "bin/qianma", "the binary")
	flag.StringVar(&o.data, "data", "./data-officers", "where the province goes; removed afterwards")
	flag.StringVar(&o.goals, "goals", "list crash freed evening what-if tasks gate", "which lines")
	flag.IntVar(&o.people, "people", 100_000, "who is tested, shown codes and judged by the draft")
	flag.IntVar(&o.listed, "listed", 3000, "rows of the spreadsheet, of which 40 are broken")
	flag.IntVar(&o.freed, "freed", 20_000, "people whom their results free")
	flag.IntVar(&o.rows, "rows", 50_000, "rows of lists that come while codes are shown")
	flag.IntVar(&o.rate, "rate", 1000, "of them a second; and results a second")
	flag.IntVar(&o.displays, "displays", 3000, "codes shown a second meanwhile; 0: none beside the draft")
	flag.IntVar(&o.tasks, "tasks", 30_000, "people who owe a test")
	flag.DurationVar(&o.length, "length", 20*time.Second, "how long phones are measured each time beside a draft")
	flag.Parse()
	held, err := run(&o)
	if err != nil {
		fmt.Fprintln(os.Stderr, "officers:", err)
		os.Exit(70)
	}
	if !held {
		os.Exit(1)
	}
}

// bench is the province under test and its population.
type bench struct {
	options
	doors  []door // displays
	tests  []door // nucleic
	people *population.People
	hasher *identity.Hasher
	used   int // people who are already on a list
	missed bool
}

func run(o *options) (held bool, err error) {
	if _, err := os.Stat(o.data); err == nil {
		return false, fmt.Errorf("%s is there already: name a directory of its own", o.data)
	}
	b := &bench{options: *o}
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt)
	defer b.down()
	go func() {
		<-interrupted
		b.down()
		os.Exit(130)
	}()
	if _, err := b.command("up", "--detach", "--access", "observe"); err != nil {
		return false, err
	}
	if err := b.find(); err != nil {
		return false, err
	}
	fmt.Printf("%-10s %-62s %s\n", "goal", "measured", "")
	for _, goal := range strings.Fields(o.goals) {
		f := map[string]func() error{"list": b.list, "crash": b.crash, "freed": b.freeing, "evening": b.evening, "what-if": b.whatIf, "tasks": b.worklist, "gate": b.gate}[goal]
		if f == nil {
			return false, fmt.Errorf("there is no goal %q", goal)
		}
		if err := f(); err != nil {
			return false, fmt.Errorf("%s: %w", goal, err)
		}
	}
	return !b.missed, nil
}

func (b *bench) down() {
	_, _ = b.command("down")
	_ = os.RemoveAll(b.data)
}

// say prints a goal's measurement and verdict.
func (b *bench) say(goal string, held bool, format string, args ...any) {
	verdict := "held"
	if !held {
		verdict, b.missed = "MISSED", true
	}
	fmt.Printf("%-10s %-62s %s\n", goal, fmt.Sprintf(format, args...), verdict)
}

// find reads where the province listens.
func (b *bench) find() error {
	e, err := province.LoadEndpoints(b.data)
	if err != nil {
		return err
	}
	carriers, err := e.Pick(nil)
	if err != nil {
		return err
	}
	for _, carrier := range carriers {
		for _, base := range e.Carriers[carrier]["display"] {
			b.doors = append(b.doors, door{carrier, base})
		}
		for _, base := range e.Carriers[carrier]["nucleic"] {
			b.tests = append(b.tests, door{carrier, base})
		}
	}
	b.people = population.New(1, uint32(b.options.people))
	b.hasher, err = e.Hasher()
	return err
}

// command runs qianma.
func (b *bench) command(args ...string) (string, error) {
	out, err := exec.Command(b.qianma, append(args, "--data", b.data)...).CombinedOutput()
	if err != nil {
		err = fmt.Errorf("qianma %s: %w\n%s", strings.Join(args, " "), err, out)
	}
	return string(out), err
}

func number(p *population.People, i int) string { return string(p.AppendNumber(nil, uint32(i))) }

// next reserves n people who are on no list yet.
func (b *bench) next(n int) (first int) {
	first = b.used
	b.used += n
	return first
}

// untested reserves n people who are on no list yet and whom preload does not swab.
func (b *bench) untested(n int) (first int) {
	b.used = max(b.used, b.options.people)
	return b.next(n)
}

// ids are the pseudonyms of people.
func (b *bench) ids(first, n int) []string {
	out := make([]string, n)
	for i := range out {
		id := b.hasher.Person(identity.Document{Kind: identity.Resident, Number: number(b.people, first+i)})
		out[i] = id.String()
	}
	return out
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
