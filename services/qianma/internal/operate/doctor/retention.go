package doctor

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/office/officer"
	"qianma/services/qianma/internal/province"
)

const (
	policyWait = 3 * time.Second
	// sweptDays is how long expired tests may remain on a disk.
	sweptDays = 4
)

// addRetention adds findings on how the retention policy limits disk growth, if the province responds.
func addRetention(ctx context.Context, l province.Layout, found map[string][]control.Finding) {
	p, err := province.Find(string(l))
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, policyWait)
	defer cancel()
	if k, err := officer.NewClient(p, "").Keeping(ctx); err == nil {
		applyPolicy(&k, time.Now(), found)
	}
}

func applyPolicy(status *officer.Keeping, now time.Time, found map[string][]control.Finding) {
	add := func(level, what, fix string) {
		found[""] = append(found[""], finding("retention", level, what, fix))
	}
	switch days, plateauAt := plateau(status); {
	case len(status.Paused) > 0:
		for _, p := range status.Paused {
			add(control.Note, "deletion is paused: "+p.Message, p.Fix)
		}
	case days == 0:
		add(control.Fine, "no policy limits how long tests are kept, so disks go on growing (qianma retention plan)", "")
	case !plateauAt.After(now):
		add(control.Fine, fmt.Sprintf("tests are kept for %d days: a disk that still grows has more of them a day, or other data", days), "")
	default:
		add(control.Fine, fmt.Sprintf("tests are kept for %d days: at a steady rate they take no more room after %s", days, plateauAt.Format(time.DateOnly)), "")
		for _, findings := range found {
			for i := range findings {
				annotateForecast(&findings[i], plateauAt)
			}
		}
	}
}

// plateau returns the retention period of tests, and the date from which as many tests expire as arrive. days is 0
// if tests never expire.
func plateau(k *officer.Keeping) (days int, plateauAt time.Time) {
	for _, c := range k.Classes {
		if c.Class == "tests" {
			days = cmp.Or(c.NextDays, c.Days)
		}
	}
	for _, p := range k.Policies {
		if at, err := time.Parse(time.RFC3339, p.ApprovedAt); err == nil && at.After(plateauAt) {
			plateauAt = at
		}
	}
	return days, plateauAt.AddDate(0, 0, days+sweptDays)
}

// annotateForecast adds whether the disk fills up before the plateau. It never removes a warning, because other data
// may be growing.
func annotateForecast(f *control.Finding, plateauAt time.Time) {
	switch {
	case f.Full.IsZero():
	case f.Full.After(plateauAt):
		f.What += "; the retention policy ends the growth of tests before that"
	default:
		f.What += "; that may be before the retention policy ends the growth of tests"
		if f.Level == control.Fine {
			f.Level, f.Fix = control.Note, "give the host a larger disk, or shorten the period"
		}
	}
}
