//go:build system

package systemtest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	periodDays  = 30
	goneDays    = periodDays + 3 + 7 // the margin up to a midnight, and a week for every copy
	receiptDays = 14
	// purgeDays is how far purges may lag. Every evening waits for that: a log keeps today's sweep
	// until tomorrow, so a purge that lags further cannot catch up while the last day stands still.
	purgeDays = 5
)

// TestForgetting is the short form of BenchmarkYears. It begins with old tests, and lasts as long
// as the receipt of an erasure says.
func TestForgetting(t *testing.T) {
	e := newEpidemic(t, 40, -goneDays, 0)
	e.liveUntil(receiptDays)
	e.check()
	e.recover()
}

// epidemic gives the same days to a province that forgets and to one that does not.
//
// Half of the residents are tested each day, in pools of ten, some of them positive. One more tube
// a day has a visitor who never comes again, a person under a preservation order, and one who is
// erased on some day.
type epidemic struct {
	t              testing.TB
	forgets, keeps *world
	people         int
	began          time.Time
	first, day     int // of the oldest tests; today. The provinces start on day 0
	erasedOn       int
	tests          int             // uploaded to each
	colours        map[string]bool // that were compared
	looked         map[int]int     // the last day on which the code of a day's visitor was asked for
}

func passportOf(series string, n int) document {
	return document{"passport", fmt.Sprintf("%s%07d", series, n+1000), "FRA"}
}

func (d document) whole() map[string]string {
	return map[string]string{"kind": d.kind, "number": d.number, "country": d.country}
}

func (d document) line() string { return d.kind + " " + d.number + " " + d.country }

var preservedOne, erasedOne = passportOf("PR", 1), passportOf("ER", 1)

func residentOf(n int) document  { return passportOf("RE", n) }
func visitorOf(day int) document { return passportOf("VI", day) }

// tubeOf numbers the residents' tubes from 1; tube 0 is the visitor's.
func tubeOf(day, n int) string { return fmt.Sprintf("Y%04d-%06d", day+1000, n) }

var twoPeople = []string{"--operator", "op-1", "--approver", "op-2", "--source", "520000"}

func newEpidemic(t testing.TB, people, first, erasedOn int) *epidemic {
	e := &epidemic{t: t, forgets: startObserving(t), keeps: startObserving(t), people: people, began: time.Now(), first: first, erasedOn: erasedOn, colours: map[string]bool{}, looked: map[int]int{}}
	e.both(func(w *world) {
		var receipt any
		for _, d := range []document{preservedOne, erasedOne} {
			w.post("unicom-display-1", "/v1/citizens?ack=replicated&wait=9s", map[string]any{"document": d.whole(), "name": "Wang", "division": "520103"}, &receipt)
			w.post("mobile-vaccine-1", "/v1/doses?ack=replicated&wait=9s", map[string]any{"document": d.whole(), "product": "BBIBP-CorV", "batch": "202108B2715",
				"dose": 1, "site": "520103-01", "day": e.at(-100).Format(time.DateOnly), "operator": "n17"}, &receipt)
		}
	})
	e.test(first)
	e.preserve()
	e.forgets.must(append([]string{"retention", "publish", e.file("policy.json",
		fmt.Sprintf(`{"days":{"tests":%d,"declarations":%[1]d,"measures":400,"audit":184}}`, periodDays))}, twoPeople...)...)
	e.evening()
	return e
}

func (e *epidemic) preserve() {
	e.forgets.must(append([]string{"retention", "preserve", preservedOne.number, "--kind", "passport", "--country", "FRA", "--case", "case 17"}, twoPeople...)...)
}

func (e *epidemic) erase() {
	e.forgets.must(append([]string{"person", "erase", erasedOne.number, "--kind", "passport", "--country", "FRA"}, twoPeople...)...)
}

func (e *epidemic) at(day int) time.Time {
	return e.began.Add(time.Duration(day) * 24 * time.Hour).In(time.FixedZone("CST", 8*3600))
}

func (e *epidemic) file(name string, lines ...string) string {
	path := filepath.Join(filepath.Dir(e.forgets.data), name)
	if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		e.t.Fatal(err)
	}
	return path
}

func (e *epidemic) both(fn func(*world)) {
	var wg sync.WaitGroup
	wg.Go(func() { fn(e.forgets) })
	wg.Go(func() { fn(e.keeps) })
	if wg.Wait(); e.t.Failed() {
		e.t.Fatalf("on day %d", e.day)
	}
}

func (w *world) backups() string { return w.data + "-backups" }

func (e *epidemic) setDay(w *world) {
	w.setClocks(w.processes(), e.day)
	w.living(w.processes(), e.at(e.day))
}

func (e *epidemic) liveUntil(last int) {
	for e.day < last {
		e.day++
		e.both(e.setDay)
		e.test(e.day)
		e.evening()
	}
}

// evening waits for today's votes, without which tomorrow would be a jump of the clock. Sweeps
// and purges may run into the next days.
func (e *epidemic) evening() {
	if e.day%10 == 0 {
		e.compareColours(e.day - periodDays)
	}
	if e.day%300 == 299 {
		e.preserve()
	}
	e.both(func(w *world) { w.must("backup", w.backups()) })
	e.await("-display-", e.day, e.day-purgeDays)
	e.await("", e.day-1, e.day-purgeDays)
	switch e.day {
	case e.erasedOn:
		e.forgets.equal()
		e.scanFindsEveryCopy()
		e.erase()
	case e.erasedOn + receiptDays:
		e.audit()
	}
}

// await waits until the replicas with a part of a name have swept on one day, and purged the sweep of another.
func (e *epidemic) await(part string, swept, purged int) {
	for _, name := range e.forgets.processes() {
		if !strings.Contains(name, part) || strings.Contains(name, "middlestore") || strings.Contains(name, "codeserver") {
			continue
		}
		eventually(e.t, fmt.Sprintf("%s has swept on day %d and purged day %d", name, swept, purged), func() bool {
			type shard struct{ Swept, Purged time.Time }
			var status struct{ Shards []shard }
			e.forgets.get(name, "/v1/status", &status)
			return len(status.Shards) > 0 && !slices.ContainsFunc(status.Shards, func(s shard) bool {
				return !e.isSweepOf(swept, s.Swept) || purged >= 0 && !s.Purged.IsZero() && s.Purged.Before(e.at(purged))
			})
		})
	}
}

// isSweepOf reports whether a sweep belongs to a day or to a later day. A process accepts a jump of
// its clock only after it has asked its peers, so a sweep that follows the day's votes can still be
// stamped with the day before.
func (e *epidemic) isSweepOf(day int, stamp time.Time) bool {
	if !stamp.Before(e.at(day)) {
		return true
	}
	type vote struct{ At time.Time }
	var retention struct{ Votes []vote }
	e.forgets.get("unicom-display-1", "/v1/retention", &retention)
	corrected := stamp.Add(24 * time.Hour)
	return len(retention.Votes) > 0 && !slices.ContainsFunc(retention.Votes, func(v vote) bool {
		return v.At.Before(e.at(day)) || corrected.Before(v.At)
	})
}

func (e *epidemic) check() {
	e.await("", e.day, e.day-purgeDays)
	e.both(func(w *world) { w.must("verify", "--wait", patience.String()) })
	e.compareColours(e.day - periodDays)
	e.audit()
	e.forgets.must("verify", "--deep", "--wait", patience.String()) // last: it hastens the sweep of a middle store
}

// tubes are who is in each tube of a day.
func (e *epidemic) tubes(day int) [][]document {
	own := []document{visitorOf(day), preservedOne}
	if day <= e.erasedOn {
		own = append(own, erasedOne)
	}
	var tested []document
	for n := day & 1; n < e.people; n += 2 {
		tested = append(tested, residentOf(n))
	}
	return slices.AppendSeq([][]document{own}, slices.Chunk(tested, 10))
}

// writeDays writes the swabs and results of some days, and returns a function that uploads them.
func (e *epidemic) writeDays(from, to int) (upload func(w *world, carrier string)) {
	swabs, results := []string{"tube,pool,site,证件类型,证件号码,签发国家,sampled_at"}, []string{"tube,lab,outcome,tested_at,reported_at"}
	for day := from; day <= to; day++ {
		for n, people := range e.tubes(day) {
			for i, d := range people {
				sampled := e.at(day).Add(-9*time.Hour + time.Duration(n%100*200+i*17)*time.Second)
				swabs = append(swabs, fmt.Sprintf("%s,10,gy-%03d,护照,%s,FRA,%s", tubeOf(day, n), n/100, d.number, sampled.Format(time.DateTime)))
			}
			outcome := "negative"
			if n == 1 && day%15 == 0 {
				outcome = "positive"
			}
			results = append(results, fmt.Sprintf("%s,lab-1,%s,%s,%[3]s", tubeOf(day, n), outcome, e.at(day).Add(-time.Hour).Format(time.DateTime)))
		}
	}
	e.tests += len(swabs) - 1
	files := []string{e.file("registrations.csv", swabs...), e.file("results.csv", results...)}
	return func(w *world, carrier string) {
		for i, kind := range []string{"registrations", "results"} {
			if accepted, _, _, _, rows := totals(e.t, w.upload(kind, files[i], "--carrier", carrier)); accepted != rows {
				e.t.Errorf("%d of %d %s were accepted", accepted, rows, kind)
			}
		}
	}
}

// test uploads the days from one until today, at each carrier in turn.
func (e *epidemic) test(from int) {
	carrier, upload := []string{"unicom", "mobile"}[e.day%2], e.writeDays(from, e.day)
	e.both(func(w *world) {
		upload(w, carrier)
		var receipt any
		w.post(carrier+"-display-1", "/v1/declarations", map[string]any{"document": visitorOf(e.day).whole(), "contact": true}, &receipt)
		if e.day%10 == 0 {
			w.post(carrier+"-display-1", "/v1/restrictions", map[string]any{"document": residentOf(20 + e.day/10%20).whole(), "reason": "close_contact",
				"evidence": fmt.Sprint("flight ", e.day), "source": "520100", "operator": "op-1", "approver": "op-2"}, &receipt)
		}
	})
}

// colourOf is the colour and risk level of a code that is not stale.
func (w *world) colourOf(carrier string, d document) string {
	var known struct{ Person string }
	var a answer
	w.post(carrier+"-display-1", "/v1/persons/resolve", map[string]any{"document": d.whole()}, &known)
	w.get(carrier+"-display-1", "/v1/code?person="+known.Person, &a)
	if a.Data.Stale || a.Colour == "" {
		return ""
	}
	return a.Colour + "/" + a.Level
}

// compareColours asks for the residents who are ever positive or restricted, a sample of the
// others, and every fifth visitor since a day. Whoever is asked for is in a last-known copy again.
func (e *epidemic) compareColours(since int) {
	people := []document{preservedOne, erasedOne}
	for n := range e.people {
		if n < 40 || n%(e.people/20) == 0 {
			people = append(people, residentOf(n))
		}
	}
	for day := e.day; day >= max(e.first, since); day -= 5 {
		people, e.looked[day] = append(people, visitorOf(day)), e.day
	}
	for i, d := range people {
		carrier := []string{"unicom", "mobile"}[i%2]
		eventually(e.t, fmt.Sprintf("on day %d %s has the same colour in both provinces", e.day, d.number), func() bool {
			want := e.keeps.colourOf(carrier, d)
			e.colours[strings.Split(want, "/")[0]] = true
			return want != "" && e.forgets.colourOf(carrier, d) == want
		})
	}
	if !e.colours["green"] || !e.colours["orange"] || !e.colours["red"] {
		e.t.Fatalf("only these colours were compared: %v", e.colours)
	}
}

// scan returns the files with a copy, for each line.
func (e *epidemic) scan(lines []string) (copies map[string][]string, unread []string) {
	out, err := e.forgets.try("scan", e.file("wanted.txt", lines...), "--backups", e.forgets.backups(), "-o", "json")
	var r struct {
		Found []struct {
			Line     int
			As, File string
		}
		Unread []struct{ File, Why string }
	}
	if json.Unmarshal([]byte(out), &r) != nil {
		e.t.Fatalf("scan: %v\n%s", err, out)
	}
	copies = map[string][]string{}
	for _, f := range r.Found {
		if f.As == "copy" {
			copies[lines[f.Line-1]] = append(copies[lines[f.Line-1]], strings.TrimPrefix(f.File, e.forgets.data))
		}
	}
	for _, u := range r.Unread {
		unread = append(unread, u.File+": "+u.Why)
	}
	return copies, unread
}

// holders are the places of which each must have a test that is kept.
func (e *epidemic) holders() []string {
	return append(slices.DeleteFunc(e.forgets.processes(), func(name string) bool {
		return !strings.Contains(name, "nucleic") && !strings.Contains(name, "middlestore")
	}), "-backups/")
}

// scanFindsEveryCopy is the control of audit: before the erasure, the person is found.
func (e *epidemic) scanFindsEveryCopy() {
	copies, _ := e.scan([]string{erasedOne.line()})
	for _, place := range []string{"nucleic", "vaccine", "display", "-backups/"} {
		if files := copies[erasedOne.line()]; !strings.Contains(fmt.Sprint(files), place) {
			e.t.Fatalf("the scan finds nothing in %s, only in %v", place, files)
		}
	}
}

// audit wants no copy of what has expired or was erased, and what is young or preserved at every
// holder. The day stands still meanwhile, so only work that is under way can end.
func (e *epidemic) audit() {
	var gone, faults []string
	kept := []string{preservedOne.line()}
	if e.day >= e.erasedOn+receiptDays {
		gone = append(gone, erasedOne.line())
	}
	for day := e.first; day < e.day-7; day++ { // a middle store has the newest in memory
		kept = append(kept, "tube "+tubeOf(day, 0))
		others := []string{visitorOf(day).line()}
		for n := range len(e.tubes(day)) - 1 {
			others = append(others, "tube "+tubeOf(day, n+1))
		}
		if age := e.day - day; age >= goneDays {
			if at, ok := e.looked[day]; ok && e.day-at < goneDays { // the look is a younger record
				others = others[1:]
			}
			gone = append(gone, others...)
		} else if age <= periodDays {
			kept = append(kept, others[:3]...)
		}
	}
	defer func() {
		if len(faults) > 0 {
			e.t.Errorf("%d faults, among them:\n%s", len(faults), strings.Join(faults[:min(20, len(faults))], "\n"))
		}
	}()
	eventually(e.t, fmt.Sprint("the scan of day ", e.day, " is clean"), func() bool {
		var copies map[string][]string
		copies, faults = e.scan(slices.Concat(gone, kept))
		for _, line := range gone {
			if len(copies[line]) > 0 {
				faults = append(faults, fmt.Sprint(line, " is still in ", copies[line]))
			}
		}
		for _, line := range kept {
			files := fmt.Sprint(copies[line])
			if lack := slices.DeleteFunc(e.holders(), func(h string) bool { return strings.Contains(files, h) }); len(lack) > 0 {
				faults = append(faults, fmt.Sprint(line, " is missing in ", lack))
			}
		}
		return len(faults) == 0
	})
	e.t.Logf("day %d: %d people and tubes are in no file, and %d at every holder", e.day, len(gone), len(kept))
}

// recover times a restore into a new province, and the refill of one of its carriers. It must then
// show the same colours. The province that goes on is left alone: a refill would tidy its files.
func (e *epidemic) recover() (restore, refill time.Duration) {
	e.forgets.must("backup", e.forgets.backups())
	w := newWorld(e.t)
	args := []string{"restore", e.forgets.backups(), "--key", filepath.Join(e.forgets.data, "ca", "backup.key"), "--wait", patience.String()}
	w.must(args...)
	w.up()
	e.setDay(w)
	began := time.Now()
	w.must(args...)
	w.equal()
	restore = time.Since(began)

	w.destroy("mobile")
	w.setClocks(w.processes(), e.day)
	began = time.Now()
	w.must("release", "--carrier", "mobile")
	w.equal()
	refill = time.Since(began)

	w.living(w.processes(), e.at(e.day))
	restored := *e
	restored.forgets, restored.looked = w, map[int]int{}
	restored.compareColours(e.first)
	w.must("down", "--wait", patience.String())
	return restore, refill
}
