package nucleicpb_test

import (
	"fmt"
	"time"

	"qianma/nucleic/nucleicpb"
)

const (
	onMonday  = 7 // March 2022
	onTuesday = 8
)

var chinaTime = time.FixedZone("CST", 8*3600)

func march(day, hour int) int64 {
	return time.Date(2022, time.March, day, hour, 0, 0, 0, chinaTime).UnixMilli()
}

func labResult(outcome nucleicpb.Outcome, testedAt int64) nucleicpb.Resulted {
	return nucleicpb.Resulted{Lab: []byte("A"), Revision: 1, Outcome: outcome, TestedAt: testedAt, ReportedAt: testedAt}
}

func printUses(swabs []int64, results ...nucleicpb.Resulted) {
	uses := nucleicpb.AppendUses(nil, swabs, results)
	for _, use := range uses {
		fmt.Println(time.UnixMilli(use.Opened).In(chinaTime).Format("Mon 15:04"), use.Verdict.Outcome)
	}
	for _, r := range results {
		if nucleicpb.UseOf(uses, &r) < 0 {
			fmt.Println("waiting:", r.Outcome)
		}
	}
}

// Tuesday's booth is still offline. The negative of its tube must not clear Monday's positive.
func ExampleAppendUses_late() {
	printUses([]int64{march(onMonday, 8)},
		labResult(nucleicpb.OutcomePositive, march(onMonday, 12)),
		labResult(nucleicpb.OutcomeNegative, march(onTuesday, 12)))
	// Output:
	// Mon 08:00 positive
	// waiting: negative
}

// Until a swab from Tuesday arrives, Tuesday's positive may be a second run of Monday's tube.
func ExampleAppendUses_conflict() {
	printUses([]int64{march(onMonday, 8)},
		labResult(nucleicpb.OutcomeNegative, march(onMonday, 12)),
		labResult(nucleicpb.OutcomePositive, march(onTuesday, 12)))
	// Output:
	// Mon 08:00 conflict
	// waiting: positive
}

// The reception time shows that Tuesday's test was of Monday's tube.
func ExampleAppendUses_rerun() {
	first := labResult(nucleicpb.OutcomeNegative, march(onMonday, 12))
	first.ReceivedAt = march(onMonday, 10)
	rerun := labResult(nucleicpb.OutcomePositive, march(onTuesday, 12))
	rerun.Revision, rerun.ReceivedAt = 2, first.ReceivedAt
	printUses([]int64{march(onMonday, 8), march(onTuesday, 8)}, first, rerun)
	// Output:
	// Mon 08:00 positive
	// Tue 08:00 pending
}

// A lab can correct its own positive, but not another lab's.
func ExampleAppendUses_amendment() {
	positive := labResult(nucleicpb.OutcomePositive, march(onMonday, 12))
	correction := labResult(nucleicpb.OutcomeNegative, march(onMonday, 13))
	correction.Status = nucleicpb.StatusCorrected
	printUses([]int64{march(onMonday, 8)}, positive, correction)
	correction.Lab = []byte("B")
	printUses([]int64{march(onMonday, 8)}, positive, correction)
	// Output:
	// Mon 08:00 negative
	// Mon 08:00 conflict
}

// A booth scans the label by mistake while its tube waits at the lab, and voids the swab.
func ExampleAppendUses_wrongScan() {
	swab, mistake := march(onMonday, 8), march(onTuesday, 8)
	results := []nucleicpb.Resulted{labResult(nucleicpb.OutcomePositive, march(onTuesday, 12))}
	live := func(span int64) bool { return span != mistake }
	printUses(nucleicpb.DropWrongScans([]int64{swab, mistake}, live, results), results...)
	// Output:
	// Mon 08:00 positive
}
