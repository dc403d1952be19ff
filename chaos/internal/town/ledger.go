package town

import (
	"context"
	"fmt"
)

// positiveCounts holds the offices' counts of positive tubes that the town can also compute by itself.
type positiveCounts struct{ tubes, strays int }

func (r *Rehearsal) readCounts(ctx context.Context, carrier string) (l positiveCounts, err error) {
	var answer struct {
		States []struct {
			State string
			Tubes int
		}
	}
	request := displayRequest("/v1/positives", nil)
	request.Prefer = carrier
	_, err = r.call(ctx, supervisor, request, &answer)
	for _, line := range answer.States {
		l.tubes += line.Tubes
		if line.State == "stray" {
			l.strays = line.Tubes
		}
	}
	return l, err
}

// checkCounts checks that the offices count each barcode that was ever reported positive exactly once. It subtracts the
// counts from before the rehearsal.
func (r *Rehearsal) checkCounts(ctx context.Context) {
	want := positiveCounts{tubes: len(r.reportedPositive), strays: len(filter(r.town.tubes, (*tube).isStray))}
	expect(ctx, r.tally, checkAccounted, []topic{"the counts of positive tubes"}, func(topic) error {
		for _, carrier := range r.topology.Carriers {
			now, err := r.readCounts(ctx, carrier)
			if err != nil {
				return err
			}
			if got := (positiveCounts{now.tubes - r.countsBefore.tubes, now.strays - r.countsBefore.strays}); got != want {
				return fmt.Errorf("%s counts %d tubes and %d strays, and the town %d and %d", carrier, got.tubes, got.strays, want.tubes, want.strays)
			}
		}
		return nil
	})
}
