package outbreaks

import (
	"slices"

	"qianma/cluster/retention"
	"qianma/display/internal/disease"
)

// grace is how long nucleic keeps findings after an outbreak. Outbreaks that are at most this far apart form a series.
const grace = 30 * retention.Day

// Expired returns, for each disease, the time before which nucleic deletes its findings: the end of the latest
// series that ended at least grace before midnight. midnight is a horizon of retention.Brief.
func (r *Reading) Expired(midnight int64) map[string]int64 {
	before := map[string]int64{}
	for _, o := range r.Outbreaks {
		if o.Disease == disease.Covid || o.Until > midnight-grace {
			continue
		}
		continues := func(next *Outbreak) bool {
			return next.Disease == o.Disease && next.Until > o.Until && next.From <= o.Until+grace
		}
		if !slices.ContainsFunc(r.Outbreaks, continues) {
			before[o.Disease] = max(before[o.Disease], o.Until)
		}
	}
	return before
}

// Began returns the start of the series to which the given outbreaks of one disease belong. Swabs from before
// keptFrom have expired, although a late sweep or a preservation order may still keep them.
func (r *Reading) Began(some []*Outbreak) (at, keptFrom int64) {
	at = unending
	for _, o := range some {
		at = min(at, o.From)
	}
	for {
		i := slices.IndexFunc(r.Outbreaks, func(o *Outbreak) bool { return o.Disease == some[0].Disease && o.From < at && at <= o.Until+grace })
		if i < 0 {
			return at, at - grace
		}
		at = r.Outbreaks[i].From
	}
}

// Expired calls Reading.Expired on a recent reading. It returns nil if there is no reading.
func (b *Board) Expired(midnight int64) map[string]int64 {
	if r := b.Recent(b.core.Now()); r != nil {
		return r.Expired(midnight)
	}
	return nil
}
