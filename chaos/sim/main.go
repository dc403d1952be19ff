package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"
)

type options struct {
	seeds, from uint64
	length      time.Duration
	rules       string
	plant       string
	schedule    string
	log, debug  bool
	once        bool
	shrink      bool
	search      uint64
	workers     int
}

func main() {
	var o options
	flag.Uint64Var(&o.seeds, "seeds", 20, "how many seeds are played; none by itself where a schedule is")
	flag.Uint64Var(&o.from, "from", 1, "the first of them")
	flag.DurationVar(&o.length, "for", 60*time.Second, "simulated time of each")
	flag.StringVar(&o.rules, "rules", "nucleic", "rules of the processes")
	flag.StringVar(&o.plant, "plant", "", "a fault in the processes' code that the seeds have to find: "+strings.Join(plantNames(), ", "))
	flag.StringVar(&o.schedule, "schedule", "", "play this file, or all files of this directory")
	flag.BoolVar(&o.log, "log", false, "print what happens")
	flag.BoolVar(&o.debug, "debug", false, "have processes log all there is: another run, not the same")
	flag.BoolVar(&o.once, "once", false, "play each seed once, and do not compare; what a named schedule finds is replayed nevertheless")
	flag.Uint64Var(&o.search, "search", 24, "with how many seeds a schedule may find its plant; 0: it is played only without the plant")
	flag.BoolVar(&o.shrink, "shrink", false, "look for the fewest faults with which the first failure comes, and print that schedule")
	flag.IntVar(&o.workers, "workers", runtime.NumCPU(), "how many are played at a time")
	flag.Parse()
	if o.schedule != "" && !isFlagSet("seeds") {
		o.seeds = 0
	}
	ok, err := run(&o)
	if err != nil {
		fmt.Fprintln(os.Stderr, "sim:", err)
		os.Exit(2)
	}
	if !ok {
		os.Exit(1)
	}
}

func isFlagSet(name string) (found bool) {
	flag.Visit(func(f *flag.Flag) { found = found || f.Name == name })
	return found
}

func run(o *options) (ok bool, err error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return false, err
	}
	cache = filepath.Join(cache, "qianma-sim")
	if err := os.MkdirAll(cache, 0o700); err != nil {
		return false, err
	}
	list, err := o.schedules()
	if err != nil {
		return false, err
	}
	eng, err := newEngine(cache, runtime.NumCPU())
	if err != nil {
		return false, err
	}
	for _, s := range list {
		if err := eng.load(s.Rules); err != nil {
			return false, err
		}
	}
	p := &player{o: o, eng: eng}
	return p.all(list), nil
}

// schedules returns the schedules that the options select: random schedules from seeds, then schedule files.
func (o *options) schedules() (list []*Schedule, err error) {
	if _, ok := plants[o.plant]; o.plant != "" && !ok {
		return nil, fmt.Errorf("there is no plant %q", o.plant)
	}
	if subsystems[o.rules].program == "" {
		return nil, fmt.Errorf("there are no rules %q", o.rules)
	}
	for seed := o.from; seed < o.from+o.seeds; seed++ {
		s := randomSchedule(o.rules, seed, o.length)
		s.Debug, s.Plant = o.debug, o.plant
		list = append(list, s)
	}
	if o.schedule == "" {
		return list, nil
	}
	names := []string{o.schedule}
	if info, err := os.Stat(o.schedule); err == nil && info.IsDir() {
		if names, err = filepath.Glob(filepath.Join(o.schedule, "*.json")); err != nil {
			return nil, err
		}
	}
	for _, name := range names {
		s, err := readSchedule(name)
		if err != nil {
			return nil, err
		}
		list = append(list, s)
	}
	return list, nil
}
