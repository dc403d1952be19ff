package equal

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/checksum"
	"qianma/cluster/clock"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/services/qianma/internal/cli/term"
)

// Verdict is the result of a deep comparison.
type Verdict string

// Differs takes precedence over NotComparable.
const (
	Same          Verdict = "equal"
	NotComparable Verdict = "not_comparable"
	Differs       Verdict = "differs"
)

// Deep is the result of comparing the stored facts and rows.
type Deep struct {
	Verdict Verdict `json:"verdict"`
	// Facts and Rows are totals over one replica of each store.
	Facts       uint64    `json:"facts"`
	Rows        uint64    `json:"rows"`
	Differences []Finding `json:"differences,omitempty"`
	Uncompared  []Finding `json:"uncompared,omitempty"`
	// Uneven lists the differences that retention may have caused.
	Uneven []Finding `json:"uneven,omitempty"`
}

// Finding describes a problem with one process's replica of a store. A store is a subsystem or one of its shards.
type Finding struct {
	Store   string `json:"store"`
	Process string `json:"process"`
	What    string `json:"what"`
}

// deep compares the processes of each subsystem. The deadline limits the wait for equal watermarks, but not the time
// for computing checksums.
func deep(ctx context.Context, calls member.Calls, subsystems map[string][]string, deadline time.Time) *Deep {
	names := slices.Sorted(maps.Keys(subsystems))
	asked := make([][]process, len(names))
	var wg sync.WaitGroup
	for i, name := range names {
		wg.Go(func() { asked[i] = gather(ctx, calls, subsystems[name], deadline) })
	}
	wg.Wait()
	d := &Deep{Verdict: Same}
	for i, name := range names {
		d.compare(name, asked[i])
	}
	switch {
	case len(d.Differences) > 0:
		d.Verdict = Differs
	case len(d.Uncompared)+len(d.Uneven) > 0:
		d.Verdict = NotComparable
	}
	return d
}

// process holds the responses of one process.
type process struct {
	name   string
	pinned checksum.Pinned
	sums   []checksum.Sums
	err    error
}

// gather pins snapshots until all processes have pinned the same facts or the deadline passes, and then fetches their checksums.
func gather(ctx context.Context, calls member.Calls, names []string, deadline time.Time) []process {
	all := make([]process, len(names))
	for i, name := range names {
		all[i].name = name
	}
	for {
		inParallel(all, func(p *process) { p.pinned, p.err = checksum.Pin(ctx, calls, p.name) })
		if pinnedAtSameFacts(all) || time.Now().After(deadline) || ctx.Err() != nil {
			break
		}
		clock.Wait(ctx, clock.Real, pollInterval)
	}
	inParallel(all, func(p *process) {
		if p.err == nil {
			p.sums, p.err = p.pinned.Sum(ctx, calls, p.name)
		}
	})
	return all
}

// inParallel calls fn for all processes concurrently, and waits.
func inParallel(all []process, fn func(p *process)) {
	var wg sync.WaitGroup
	for i := range all {
		wg.Go(func() { fn(&all[i]) })
	}
	wg.Wait()
}

// shard returns the number of the i-th shard that the process has pinned.
func (p *process) shard(i int) int {
	if i < len(p.pinned.Numbers) {
		return p.pinned.Numbers[i]
	}
	return i
}

// pinnedAtSameFacts reports whether all replicas of each shard have pinned the same facts, outside a sweep.
func pinnedAtSameFacts(all []process) bool {
	first := map[int]checksum.Basis{}
	for _, p := range all {
		if p.err != nil {
			return false
		}
		for i, basis := range p.pinned.Shards {
			other, seen := first[p.shard(i)]
			differs := seen && other != basis
			if basis.Sweeping || differs {
				return false
			}
			first[p.shard(i)] = basis
		}
	}
	return true
}

// snapshot is one shard at one process.
type snapshot struct {
	process string
	checksum.Basis
	checksum.Sums
}

func (d *Deep) compare(subsystem string, all []process) {
	shards := map[int][]snapshot{}
	for _, p := range all {
		if p.err != nil {
			why := problem.From(p.err)
			d.Uncompared = append(d.Uncompared, Finding{subsystem, p.name, "gives no sums: " + why.Message + "; " + why.Fix})
			continue
		}
		for i, basis := range p.pinned.Shards {
			shards[p.shard(i)] = append(shards[p.shard(i)], snapshot{p.name, basis, p.sums[i]})
		}
	}
	for _, i := range slices.Sorted(maps.Keys(shards)) {
		d.compareShard(fmt.Sprintf("%s/%d", subsystem, i), shards[i])
	}
}

func (d *Deep) compareShard(store string, all []snapshot) {
	var intact []snapshot
	for _, s := range all {
		switch {
		case len(s.Damage) > 0:
			d.Differences = append(d.Differences, Finding{store, s.process, strings.Join(s.Damage, "; ")})
		case s.Sweeping:
			d.Uncompared = append(d.Uncompared, Finding{store, s.process, "is sweeping"})
		default:
			intact = append(intact, s)
		}
	}
	if len(intact) == 0 {
		return
	}
	reference := mostCommon(intact)
	d.Facts, d.Rows = d.Facts+count(reference.Facts), d.Rows+count(reference.Rows)
	var newer []snapshot
	for _, s := range intact {
		if why := s.whyIncomparable(reference); why != "" {
			d.Uncompared = append(d.Uncompared, Finding{store, s.process, why})
		}
		if s.Newer != nil {
			newer = append(newer, snapshot{s.process, s.Basis, checksum.Sums{Rows: s.Newer, Due: s.Due, Uneven: s.Uneven}})
		}
	}
	d.compareSums(store, intact)
	d.compareSums(store, newer)
}

// compareSums compares each snapshot with the most common of the snapshots that are comparable to it.
func (d *Deep) compareSums(store string, all []snapshot) {
	for _, s := range all {
		reference := mostCommon(slices.DeleteFunc(slices.Clone(all), func(o snapshot) bool { return s.whyIncomparable(o) != "" }))
		for _, what := range s.differences(reference) {
			if before := s.unevenBefore(store); before > 0 {
				d.Uneven = append(d.Uneven, Finding{store, s.process, what + "; records before " + term.Time(time.UnixMilli(before)) + " may differ"})
			} else {
				d.Differences = append(d.Differences, Finding{store, s.process, what})
			}
		}
	}
}

// unevenBefore returns the time before which retention may have left replicas with different records, or 0 if they
// must be equal.
func (s snapshot) unevenBefore(store string) int64 {
	switch subsystem, _, _ := strings.Cut(store, "/"); subsystem {
	case catalog.Vaccine: // doses do not expire
		return 0
	case catalog.Places:
		return s.Uneven[retention.Travel]
	case catalog.Governor:
		return max(s.Uneven[retention.Tests], s.Uneven[retention.Declarations], s.Uneven[retention.Measures], s.Uneven[retention.Travel])
	}
	return max(s.Uneven[retention.Tests], s.Uneven[retention.Brief]) // findings expire by the horizon of Brief
}

// mostCommon returns the snapshot that the most other snapshots agree with.
func mostCommon(all []snapshot) snapshot {
	alike := func(s snapshot) (n int) {
		for _, o := range all {
			if s.whyIncomparable(o) == "" && len(s.differences(o)) == 0 {
				n++
			}
		}
		return n
	}
	return slices.MaxFunc(all, func(a, b snapshot) int { return cmp.Compare(alike(a), alike(b)) })
}

// whyIncomparable returns why two snapshots may legitimately differ, or "" if they must be equal.
func (s snapshot) whyIncomparable(o snapshot) string {
	switch {
	case s.Marks != o.Marks:
		return "was not level with " + o.process
	case s.Aside != o.Aside:
		return fmt.Sprintf("has set %d facts aside, and %s %d: run the same build everywhere", s.Aside, o.process, o.Aside)
	case s.Due != o.Due:
		return fmt.Sprintf("holds %d records for the next day's sweep, and %s %d", s.Due.Count, o.process, o.Due.Count)
	}
	return ""
}

func (s snapshot) differences(o snapshot) (out []string) {
	between := func(what string, have, want map[string]checksum.Sum) {
		names := slices.AppendSeq(slices.Collect(maps.Keys(have)), maps.Keys(want))
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			if h, w := have[name], want[name]; h != w {
				out = append(out, fmt.Sprintf("has %d %s %s (%016x); %s has %d (%016x)", h.Count, what, name, h.Hash, o.process, w.Count, w.Hash))
			}
		}
	}
	between("facts of", s.Facts, o.Facts)
	between("rows in table", s.Rows, o.Rows)
	return out
}

func count(sums map[string]checksum.Sum) (n uint64) {
	for _, s := range sums {
		n += s.Count
	}
	return n
}

func (d *Deep) print(out *term.Output) {
	list := func(title string, findings []Finding) {
		var rows [][]string
		for _, f := range findings {
			rows = append(rows, []string{f.Process, f.Store, f.What})
		}
		if len(rows) > 0 {
			out.Println(title)
			out.Table([]string{"PROCESS", "STORE", "WHAT"}, rows)
		}
	}
	if d.Verdict == Same {
		out.Printf("equal in depth: %d stored facts and %d rows, and every chain matches its digests\n", d.Facts, d.Rows)
	}
	list("differs in depth: docs/operate/monitoring.md says what to do", d.Differences)
	list("not comparable yet: repeat with --wait, when uploads pause", d.Uncompared)
	list("not comparable: an order or a longer period keeps records that some holders may have deleted already. The sums cannot tell that from damage: empty no holder that has more", d.Uneven)
}
