package town

import (
	"context"
	"fmt"
)

// ledger holds the offices' counts of positive tubes that the town can also compute by itself.
type ledger struct{ tubes, strays int }

func (r *Rehearsal) readLedger(ctx context.Context, carrier string) (l ledger, err error) {
	var answer struct {
		States []struct {
			State string
			Tubes int
		}
	}
	request := atDisplay("/v1/positives", nil)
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

// checkLedger expects every barcode that was ever reported positive in exactly one state, beside what earlier drills left.
func (r *Rehearsal) checkLedger(ctx context.Context) {
	want := ledger{tubes: len(r.reportedPositive), strays: len(filter(r.town.tubes, (*tube).isStray))}
	expect(ctx, r.tally, checkAccounted, []topic{"the counts of positive tubes"}, func(topic) error {
		for _, carrier := range r.topology.Carriers {
			now, err := r.readLedger(ctx, carrier)
			if err != nil {
				return err
			}
			if got := (ledger{now.tubes - r.ledgerBefore.tubes, now.strays - r.ledgerBefore.strays}); got != want {
				return fmt.Errorf("%s counts %d tubes and %d strays, and the town %d and %d", carrier, got.tubes, got.strays, want.tubes, want.strays)
			}
		}
		return nil
	})
}
