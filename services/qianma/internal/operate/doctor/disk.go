package doctor

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// sample is a disk's usage at one time.
type sample struct {
	At   time.Time `json:"at"`
	Free int64     `json:"free"`
	Size int64     `json:"size,omitempty"` // 0 in samples of release 0.2
}

// Limits on the history of samples, and thresholds for the forecast.
const (
	samplesMax = 800       // more than a week
	trendMin   = time.Hour // the shortest period from which a trend is computed
	day        = 24 * time.Hour
	soonDays   = 14
	farDays    = 3650
)

// Watch samples disk usage every hour until ctx ends, so that the first `qianma doctor` can show a trend.
func Watch(ctx context.Context, l province.Layout, processes []topology.Process) {
	watch(ctx, l, processes, usageOf)
}

func watch(ctx context.Context, l province.Layout, processes []topology.Process, measure func(string) usage) {
	for hourly := time.Tick(trendMin); ; {
		select {
		case now := <-hourly:
			checkDisks(l, processes, now, measure)
		case <-ctx.Done():
			return
		}
	}
}

// usage describes the file system that holds a directory.
type usage struct {
	exists     bool
	device     uint64
	free, size int64 // without reserved blocks, as df counts
	err        error
}

func usageOf(dir string) usage {
	var st unix.Stat_t
	var fs unix.Statfs_t
	exists, err := unix.Stat(dir, &st) == nil, unix.Statfs(dir, &fs)
	return usage{exists, st.Dev, int64(fs.Bavail) * fs.Bsize, int64(fs.Blocks-fs.Bfree+fs.Bavail) * fs.Bsize, err}
}

// checkDisks checks the data directory's disk, and every other disk that holds a process's directory.
func checkDisks(l province.Layout, processes []topology.Process, now time.Time, measure func(string) usage) []control.Finding {
	first := measure(string(l))
	out := checkDisk(first, filepath.Join(string(l), "doctor.json"), now)
	examined := map[uint64]bool{first.device: true}
	for _, p := range processes {
		if u := measure(l.Process(p)); u.exists && !examined[u.device] {
			examined[u.device] = true
			for _, f := range checkDisk(u, filepath.Join(string(l), "doctor-"+p.Name+".json"), now) {
				f.What = "that of " + p.Name + ": " + f.What
				out = append(out, f)
			}
		}
	}
	return out
}

func checkDisk(u usage, historyFile string, now time.Time) []control.Finding {
	if u.err != nil {
		return []control.Finding{finding("disk", control.Bad, "cannot be asked: "+u.err.Error(), "check the mount")}
	}
	free, size := u.free, u.size
	f := finding("disk", control.Fine, fmt.Sprintf("%.1f of %.1f GiB are free", float64(free)/(1<<30), float64(size)/(1<<30)), "")
	switch {
	case free < size/20 || free < 2<<30:
		f.Level, f.Fix = control.Bad, "make room now: a process stops when its disk is full, and its group goes on without it"
	case free < size/10:
		f.Level, f.Fix = control.Note, "give the host a larger disk"
	}
	s := sample{now, free, size}
	return []control.Finding{f, trend(recordSample(historyFile, s), s)}
}

// recordSample appends s to the history file, at most every 15 minutes, and returns the earlier samples. It drops
// samples dated after s, which come from a wrong clock.
func recordSample(path string, s sample) []sample {
	var all []sample
	if raw, err := os.ReadFile(path); err == nil && json.Unmarshal(raw, &all) != nil {
		all = nil // restart a corrupt history
	}
	all = slices.DeleteFunc(all, func(old sample) bool { return old.At.After(s.At) })
	if n := len(all); n == 0 || s.At.Sub(all[n-1].At) >= trendMin/4 {
		next := append(slices.Clone(all), s)
		if raw, err := json.Marshal(next[max(0, len(next)-samplesMax):]); err == nil {
			_ = province.Replace(path, raw, 0o600) // a full disk is reported anyway
		}
	}
	return all
}

// growth returns the bytes per day since the lowest usage in the period, so that a clean-up does not hide growth. If
// the period has no sample, it uses the last earlier sample.
func growth(history []sample, now sample, period time.Duration) (daily float64, over time.Duration) {
	used := func(s sample) int64 { return cmp.Or(s.Size, now.Size) - s.Free }
	baseline := history[0]
	for _, s := range history {
		oldEnough := now.At.Sub(s.At) >= trendMin
		baselineTooOld := now.At.Sub(baseline.At) >= period+trendMin
		if oldEnough && (baselineTooOld || used(s) < used(baseline)) {
			baseline = s
		}
	}
	over = now.At.Sub(baseline.At)
	return float64(used(now)-used(baseline)) * 24 / over.Hours(), over
}

// trend forecasts when the disk will be full, from the last week's or the last day's growth, whichever is faster.
func trend(history []sample, now sample) control.Finding {
	if len(history) == 0 || now.At.Sub(history[0].At) < trendMin {
		return finding("disk", control.Note, "cannot tell yet when it will be full: its growth was measured for less than an hour", "ask again tomorrow")
	}
	daily, over := growth(history, now, 7*day)
	if lately, since := growth(history, now, day); lately > daily {
		daily, over = lately, since
	}
	f := finding("disk", control.Fine, "", "")
	basis := fmt.Sprintf("at the %.1f MiB a day of the last %d h", daily/(1<<20), int(over.Hours()))
	switch days := float64(now.Free) / daily; {
	case daily <= 0:
		f.What = fmt.Sprintf("cannot tell when it will be full: it has not grown in the last %d h", int(over.Hours()))
	case days > farDays:
		f.What = "not full within ten years, " + basis
	default:
		f.Full = now.At.Add(time.Duration(days * float64(day)))
		f.What = fmt.Sprintf("full in %d days, about %s, %s", int(days), f.Full.Format(time.DateOnly), basis)
		if days < soonDays {
			f.Level, f.Fix = control.Bad, "give the host a larger disk, or replace it with one that has"
		}
	}
	if over < day {
		f.What += " (rough: less than a day was measured)"
	}
	return f
}
