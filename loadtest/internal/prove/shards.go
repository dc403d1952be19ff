package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"qianma/cluster/catalog"
	"qianma/loadtest/report"
)

var (
	shardCost  = &goal{name: "nucleic's CPU for a booth's test, default shards against one", wanted: "1.15 times", target: 1.15, atMost: true}
	roundTests = &goal{name: "a city's round of tests, for 800 s", wanted: peakWanted + ", p99 300 ms, none lost"}
	roundCodes = freshCodes("meanwhile, an opening for every 20 tests")
)

// roundP99 is wanted of a round's uploads, in ms. Unlike a short peak, a round includes the stores' compactions.
const roundP99 = 300

// shards sends the same tests to two new provinces. The CPU includes idle use.
func (r *stepRun) shards(ctx context.Context) error {
	runs := map[int]load{}
	for _, shards := range []int{1, deployedShards} {
		err := r.withProvince(ctx, func() (err error) {
			runs[shards], err = r.evenIfLate(r.booths(ctx))
			return err
		}, shardFlags(shards)...)
		if err != nil {
			return err
		}
	}
	r.record(shardCost, judgeShards(runs[1], runs[deployedShards]))
	return nil
}

func judgeShards(one, many load) measurement {
	ratio := nucleicCPU(many) / nucleicCPU(one)
	m := measurement{verdict: heldIf(shardCost.meets(ratio) && many.AchievedPerS >= keptUp*one.AchievedPerS), value: ratio}
	describe := func(l load) string {
		return fmt.Sprintf("%s µs at %s/s, p99 %s ms", whole(nucleicCPU(l)), whole(l.AchievedPerS), whole(l.ResponseMS.P99))
	}
	m.text = fmt.Sprintf("%s times: %s, against %s", shardCost.ratio(ratio), describe(many), describe(one))
	return m.of(one).of(many)
}

// nucleicCPU is the µs that all processes of nucleic spent on a test.
func nucleicCPU(l load) (us float64) {
	for _, u := range l.Roles {
		if u.Role == catalog.Nucleic {
			us += l.CPUOf(u)
		}
	}
	return us
}

// cityRound tests a whole city without a pause, while phones open their codes.
func (r *stepRun) cityRound(ctx context.Context) error {
	const testsPerOpening = 20
	rate, length := r.peakRate(), 800*time.Second
	if r.brief || r.trial {
		length = r.length
	}
	return r.withProvince(ctx, func() error {
		if err := errors.Join(r.preload(ctx, 1, r.people, 1), r.signIn(ctx, r.people)); err != nil {
			return err
		}
		var phones load
		background, opened := *r, make(chan error)
		go func() {
			var err error
			phones, err = background.load(ctx, "phone", "--people", r.people, "--rate", rate/testsPerOpening, "--duration", length)
			opened <- err
		}()
		booths, err := r.load(ctx, "booth", "--people", rate*length.Seconds(), "--rate", rate, "--duration", length, "--shared")
		if err = errors.Join(err, <-opened); err != nil {
			return err
		}
		r.record(roundCodes, judgeFresh(roundCodes, phones))
		booths.sampled = true
		objectives := report.Usual(booths.Profile)
		objectives.Response["tests"], objectives.Visible = roundP99, 0
		if err = r.readBack(ctx, booths, objectives); err == nil {
			r.record(roundTests, judgeTubes(booths, r.plain))
		}
		return err
	}, append(shardFlags(deployedShards), "--memory", "middlestore=1024,nucleic=512,codeserver=512")...)
}
