package tubeuse_test

import (
	"fmt"
	"time"

	"qianma/nucleic/nucleicpb/internal/tubeuse"
)

var china = time.FixedZone("CST", 8*3600)

func monday(hour int) int64  { return time.Date(2022, time.March, 7, hour, 0, 0, 0, china).UnixMilli() }
func tuesday(hour int) int64 { return monday(24 + hour) }
func format(at int64) string { return time.UnixMilli(at).In(china).Format("Mon 15:04") }

func report(revision uint32, receivedAt, testedAt int64) tubeuse.Report {
	return tubeuse.Report{Lab: []byte("A"), Revision: revision, ReceivedAt: receivedAt, TestedAt: testedAt, HasOutcome: true}
}

func explain(swabs []int64, reports ...tubeuse.Report) {
	uses := tubeuse.Append[struct{}](nil, swabs, reports, nil)
	uses.Assign(reports)
	for _, at := range swabs {
		fmt.Println("swab", format(at), "is in use", uses.OfSwab(at))
	}
	for _, r := range reports {
		switch use := uses.OfReport(&r); {
		case use < 0:
			fmt.Println("test", format(r.TestedAt), "waits")
		case uses.InDoubt(&r, reports, nil):
			fmt.Println("test", format(r.TestedAt), "is in use", use, "but in doubt")
		default:
			fmt.Println("test", format(r.TestedAt), "is in use", use)
		}
	}
}

// Monday's two swabs share a tube. Tuesday's swab is in another tube with the same label.
func Example_gap() {
	explain([]int64{monday(8), monday(9), tuesday(8)})
	// Output:
	// swab Mon 08:00 is in use 0
	// swab Mon 09:00 is in use 0
	// swab Tue 08:00 is in use 1
}

// The morning's test does not cover a swab taken after it.
func Example_tested() {
	explain([]int64{monday(8), monday(14)}, report(1, monday(10), monday(11)))
	// Output:
	// swab Mon 08:00 is in use 0
	// swab Mon 14:00 is in use 1
	// test Mon 11:00 is in use 0
}

// Tuesday's booth is still offline. The test of its tube must not count for Monday's swab.
func Example_late() {
	explain([]int64{monday(8)}, report(1, monday(10), monday(12)), report(1, tuesday(10), tuesday(12)))
	// Output:
	// swab Mon 08:00 is in use 0
	// test Mon 12:00 is in use 0
	// test Tue 12:00 waits
}

// The reception time shows that the last test was of Monday's tube.
func Example_rerun() {
	explain([]int64{monday(8), tuesday(8)},
		report(1, monday(10), monday(12)),
		report(1, tuesday(10), tuesday(12)),
		report(2, monday(10), tuesday(15)))
	// Output:
	// swab Mon 08:00 is in use 0
	// swab Tue 08:00 is in use 1
	// test Mon 12:00 is in use 0
	// test Tue 12:00 is in use 1
	// test Tue 15:00 is in use 0
}

// A booth scans the label by mistake while its tube waits at the lab, and voids the swab.
func Example_wrongScan() {
	swab, mistake := monday(8), tuesday(8)
	reports := []tubeuse.Report{report(1, monday(10), tuesday(12))}
	live := func(span int64) bool { return span != mistake }
	explain(tubeuse.DropWrongScans([]int64{swab, mistake}, live, reports), reports...)
	// Output:
	// swab Mon 08:00 is in use 0
	// test Tue 12:00 is in use 0
}

// The tube was tested after Tuesday's swab, but reached the lab before that swab.
func Example_doubt() {
	explain([]int64{monday(8), tuesday(8)}, report(1, monday(10), tuesday(12)))
	// Output:
	// swab Mon 08:00 is in use 0
	// swab Tue 08:00 is in use 1
	// test Tue 12:00 is in use 1 but in doubt
}
