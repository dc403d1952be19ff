package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"qianma/loadtest/cost"
	"qianma/loadtest/drive"
	"qianma/loadtest/hist"
)

// Merge joins the results of the generators of one run. Histograms are added up, so the
// percentiles are those that a single generator would have measured. The system's cost comes
// from the part that metered it; the generators' costs are summed.
func Merge(parts []*Result) (*Result, error) {
	if len(parts) == 0 {
		return nil, fmt.Errorf("no results to merge")
	}
	out := *parts[0]
	out.Streams, out.Roles, out.Settled, out.Ledger, out.Surge = nil, nil, nil, nil, nil
	out.Visible, out.Lag = hist.New(), hist.New()
	out.Late, out.Unseen, out.Parts, out.Facts = 0, 0, 0, nil
	out.Invalid, out.Notes, out.WriteGaps = nil, nil, nil
	out.Requests = map[string]int64{}
	out.Settings = mergeSettings(parts)
	for _, p := range parts {
		if p.Profile != out.Profile || len(p.Streams) != len(parts[0].Streams) {
			return nil, fmt.Errorf("a %s run and a %s run are not parts of one", out.Profile, p.Profile)
		}
		out.DurationS = max(out.DurationS, p.DurationS)
		out.Visible.Merge(p.Visible)
		out.Lag.Merge(p.Lag)
		out.Late += p.Late
		out.Unseen += p.Unseen
		out.Parts += max(1, p.Parts)
		out.Invalid = appendUnique(out.Invalid, p.Invalid)
		out.Notes = appendUnique(out.Notes, p.Notes)
		out.Roles = mergeRoles(out.Roles, p.Roles)
		out.Settled = mergeRoles(out.Settled, p.Settled)
		out.mergeFacts(p)
		for route, n := range p.Requests {
			out.Requests[route] += n
		}
		out.addGaps(p.WriteGaps)
	}
	for i := range parts[0].Streams {
		s, err := mergeStream(parts, i)
		if err != nil {
			return nil, err
		}
		s.AchievedPerS = float64(s.Units.Acked-s.stale()) / out.DurationS
		out.Streams = append(out.Streams, s)
	}
	out.Surge = out.mergeSurge(parts)
	out.Valid = len(out.Invalid) == 0
	out.Headline()
	return &out, nil
}

// splitSettings are the settings of which each generator has a share.
var splitSettings = []string{"rate", "displays_per_s", "closed", "booths", "watches_per_s"}

// mergeSettings returns the settings of the whole run.
func mergeSettings(parts []*Result) map[string]any {
	out := maps.Clone(parts[0].Settings)
	for _, name := range splitSettings {
		var whole float64
		for _, p := range parts {
			n, ok := p.Settings[name].(float64) // as JSON reads every number
			if !ok {
				whole = 0
				break
			}
			whole += n
		}
		if whole > 0 {
			out[name] = whole
		}
	}
	return out
}

// mergeSurge returns the surge figures of the whole run, whose streams are already merged.
// The run has recovered when every generator's part has.
func (r *Result) mergeSurge(parts []*Result) *Surge {
	if parts[0].Surge == nil {
		return nil
	}
	out := &Surge{HeightPerS: map[string]float64{}}
	for _, p := range parts {
		s := p.Surge
		if s == nil {
			s = &Surge{RecoveryS: -1}
		}
		out.GoodputPerS += s.GoodputPerS
		for name, rate := range s.HeightPerS {
			out.HeightPerS[name] += rate
		}
		out.WithoutHint += s.WithoutHint
		out.DisplayRefused += s.DisplayRefused
		out.BindingRefused += s.BindingRefused
		out.DisplayUnserved += s.DisplayUnserved
		out.BindingUnserved += s.BindingUnserved
		out.DisplayOld += s.DisplayOld
		if s.RecoveryS < 0 || out.RecoveryS < 0 {
			out.RecoveryS = -1
		} else {
			out.RecoveryS = max(out.RecoveryS, s.RecoveryS)
		}
	}
	refusal := hist.New()
	for i := range r.Streams {
		for _, t := range r.Streams[i].Kinds {
			refusal.Merge(t.Refusal)
		}
	}
	out.RefusalMS = refusal.Summary()
	return out
}

func appendUnique(to, from []string) []string {
	for _, s := range from {
		if !slices.Contains(to, s) {
			to = append(to, s)
		}
	}
	return to
}

// mergeFacts sums the generators' acknowledged facts. Committed is a system-wide count, so it is not summed.
func (r *Result) mergeFacts(p *Result) {
	if p.Facts == nil {
		return
	}
	if r.Facts == nil {
		r.Facts = &Facts{}
	}
	if p.Facts.Unmeasured != OfOnePart {
		r.Facts.Unmeasured = cmp.Or(r.Facts.Unmeasured, p.Facts.Unmeasured)
	}
	r.Facts.Acknowledged += p.Facts.Acknowledged
	r.Facts.Excused += p.Facts.Excused
	r.Facts.Committed = max(r.Facts.Committed, p.Facts.Committed)
}

func mergeRoles(to, from []cost.Usage) []cost.Usage {
	for _, u := range from {
		i := slices.IndexFunc(to, func(v cost.Usage) bool { return v.Role == u.Role })
		switch {
		case i < 0:
			to = append(to, u)
		case u.Role == cost.Generator:
			to[i].CPU += u.CPU
			to[i].Processes += u.Processes
			to[i].RSS += u.RSS
			to[i].PeakRSS += u.PeakRSS
			to[i].Written += max(0, u.Written)
			to[i].Read += max(0, u.Read)
		}
	}
	return to
}

func mergeStream(parts []*Result, i int) (Stream, error) {
	first := parts[0].Streams[i]
	out := Stream{Name: first.Name, Unit: first.Unit, Kinds: map[string]*drive.Tally{}}
	for _, p := range parts {
		s := p.Streams[i]
		if s.Name != out.Name {
			return out, fmt.Errorf("streams %s and %s are not parts of one", out.Name, s.Name)
		}
		out.OfferedPerS += s.OfferedPerS
		out.Units.Add(s.Units)
		out.InTime += s.InTime
		for k, t := range s.Kinds {
			if out.Kinds[k] == nil {
				out.Kinds[k] = drive.NewTally()
			}
			out.Kinds[k].Merge(t)
		}
		out.Series = mergeSeries(out.Series, s.Series)
		for c, series := range s.ByCarrier {
			if c == len(out.ByCarrier) {
				out.ByCarrier = append(out.ByCarrier, drive.CarrierSeries{})
			}
			sum := &out.ByCarrier[c]
			sum.Answered, sum.Old = addSeries(sum.Answered, series.Answered), addSeries(sum.Old, series.Old)
		}
	}
	out.summarize(0)
	return out, nil
}

// addSeries adds a series to sum, second by second.
func addSeries(sum, series []float64) []float64 {
	for i, v := range series {
		if i == len(sum) {
			sum = append(sum, 0)
		}
		sum[i] += v
	}
	return sum
}

// mergeSeries adds the rates. For each second's percentiles it keeps the worse value, which never flatters the system.
func mergeSeries(to, from []drive.Second) []drive.Second {
	to = slices.Clone(to)
	for i, s := range from {
		if i >= len(to) {
			to = append(to, s)
			continue
		}
		t := &to[i]
		t.Asked, t.Done, t.Failed = t.Asked+s.Asked, t.Done+s.Done, t.Failed+s.Failed
		t.Open, t.Refused, t.Served = t.Open+s.Open, t.Refused+s.Refused, t.Served+s.Served
		t.P50, t.P99, t.Max = max(t.P50, s.P50), max(t.P99, s.P99), max(t.Max, s.Max)
	}
	return to
}
