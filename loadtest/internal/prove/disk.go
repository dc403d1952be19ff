package main

import (
	"context"
	"errors"
	"fmt"
)

var (
	codeDiskOps  = &goal{name: "disk operations for a cold code, without a page cache", wanted: "for comparison"}
	testDiskOps  = &goal{name: "disk operations for a single test, without a page cache", wanted: "for comparison"}
	boothDiskOps = &goal{name: "disk operations for a booth's test, without a page cache", wanted: "for comparison"}
	diskGoals    = []*goal{codeDiskOps, testDiskOps, boothDiskOps}
)

// diskOps are the completed requests of a block device. The kernel counts a cache flush as a write.
type diskOps struct{ reads, writes float64 }

// localHosts is how many hosts of a deployment the processes of a local province stand for: three for each carrier.
const localHosts = 6

// disk counts the operations of the province's disk under three loads, as if the stores were far larger than the RAM.
func (r *stepRun) disk(ctx context.Context) error {
	return r.withKeptProvince(ctx, func(*checkpoint) error {
		if err := r.settle(ctx); err != nil {
			return err
		}
		rate := min(r.rate, r.plain/20)
		if _, err := r.coldCodes(ctx, r.residents, "--rate", rate, "--duration", r.probe); err != nil { // opens the stores' files
			return err
		}
		// Tests are of other people than the residents, whose documents would change what the step december counts.
		tests := []any{"--duration", 3 * r.length, "--positive", 0, "--watch=-1", "--shared"}
		return errors.Join(
			r.recordDiskOps(ctx, codeDiskOps, func() (load, error) {
				return r.coldCodes(ctx, r.residents, "--rate", rate, "--duration", 3*r.length)
			}),
			r.recordDiskOps(ctx, testDiskOps, func() (load, error) {
				return r.evenIfLate(r.load(ctx, "scan", append(tests, "--scheme", "https", "--seed", 2, "--people", r.residents, "--rate", min(r.rate, 1300))...))
			}),
			r.recordDiskOps(ctx, boothDiskOps, func() (load, error) {
				return r.evenIfLate(r.pageLoad(ctx, "booth", append(tests, "--rate", min(r.rate, r.plain/6))...))
			}))
	})
}

func (r *stepRun) recordDiskOps(ctx context.Context, g *goal, run func() (load, error)) (err error) {
	var l load
	var before, after diskOps
	withoutPageCache(ctx, r.data(), func() {
		var errBefore, errAfter error
		before, errBefore = countDiskOps(r.data())
		l, err = run()
		after, errAfter = countDiskOps(r.data())
		err = errors.Join(errBefore, err, errAfter)
	})
	if err == nil {
		r.record(g, judgeDiskOps(l, diskOps{after.reads - before.reads, after.writes - before.writes}))
	}
	return err
}

func judgeDiskOps(l load, used diskOps) measurement {
	if l.Acked == 0 {
		return measurement{verdict: notMeasured, text: "no request succeeded"}
	}
	reads := used.reads / float64(l.Acked)
	return measurement{value: reads, text: fmt.Sprintf("%.2f reads each at %s/s; %s writes a second for each host",
		reads, whole(l.AchievedPerS), whole(used.writes/l.DurationS/localHosts))}.of(l)
}
