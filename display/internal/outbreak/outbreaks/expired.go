package outbreaks

import (
	"slices"

	"qianma/cluster/retention"
	"qianma/display/internal/disease"
)

// seriesGap is how long nucleic keeps findings after an outbreak. Outbreaks that are at most this far apart form a series.
const seriesGap = 30 * retention.Day

// Expired returns, for each disease, the time before which nucleic deletes its findings: the end of the latest
// series that ended at least seriesGap before midnight. midnight is a horizon of retention.Brief.
func (r *Reading) Expired(midnight int64) map[string]int64 {
	expiredBefore := map[string]int64{}
	for _, o := range r.Outbreaks {
		if o.Disease == disease.Covid || o.Until > midnight-seriesGap {
			continue
		}
		continues := func(next *Outbreak) bool {
			return next.Disease == o.Disease && next.Until > o.Until && next.From <= o.Until+seriesGap
		}
		if !slices.ContainsFunc(r.Outbreaks, continues) {
			expiredBefore[o.Disease] = max(expiredBefore[o.Disease], o.Until)
		}
	}
	return expiredBefore
}

// Began returns the start of the series to which the given outbreaks of one disease belong. Swabs from before
// keptFrom have expired, although a late sweep or a preservation order may still keep them.
func (r *Reading) Began(given []*Outbreak) (at, keptFrom int64) {
	at = unending
	for _, o := range given {
		at = min(at, o.From)
	}
	for {
		i := slices.IndexFunc(r.Outbreaks, func(o *Outbreak) bool { return o.Disease == given[0].Disease && o.From < at && at <= o.Until+seriesGap })
		if i < 0 {
			return at, at - seriesGap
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
