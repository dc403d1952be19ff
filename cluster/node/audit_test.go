package node

import (
	"encoding/json"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/internal/domain/identity"
)

// A process logs a look and stops. The look is found while the process is down, and after it
// has come back with an empty disk.
func TestAnAuditEntryOutlivesItsDisk(t *testing.T) {
	p := newPair(t)
	writer, _ := p.top.Find("unicom-words-1")
	holder, _ := p.top.Find("mobile-words-1")
	p.openOne(holder)
	p.openOne(writer)
	asker, dir := p.nodes[holder.Name], p.nodes[writer.Name].Config.Dir
	q := audit.Query{Person: "p_1"}
	wait := func(what string, ok func(AuditAnswer, audit.Gap) bool) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); ; <-time.After(20 * time.Millisecond) {
			a := asker.searchAll(t.Context(), q)
			var gap audit.Gap
			if i := slices.IndexFunc(a.Missing, func(g audit.Gap) bool { return g.Process == writer.Name }); i >= 0 {
				gap = a.Missing[i]
			}
			if len(a.Entries) == 1 && ok(a, gap) {
				return
			}
			if time.Now().After(deadline) {
				t.Fatalf("%s: %+v", what, a)
			}
		}
	}
	p.nodes[writer.Name].recordAudit(access.Note{Route: "GET /v1/code", Person: q.Person})
	wait("the log and its copy give one entry", func(AuditAnswer, audit.Gap) bool {
		found, err := asker.audit.copies.Search(q)
		return err == nil && len(found.Entries) == 1
	})
	p.close(writer.Name)
	wait("the copy answers for a silent process", func(a AuditAnswer, gap audit.Gap) bool {
		return slices.Contains(a.Silent, writer.Name) && gap.After.After(a.Entries[0].At)
	})
	must(t, os.RemoveAll(dir))
	p.openOne(writer)
	wait("the lost log is named", func(a AuditAnswer, gap audit.Gap) bool {
		return !slices.Contains(a.Silent, writer.Name) && !gap.Before.IsZero()
	})
	for gap, want := range map[audit.Gap]bool{{}: false, {Before: time.Now()}: true} {
		if a := (AuditAnswer{Missing: []audit.Gap{gap}}); a.isComplete() != want {
			t.Errorf("beside %+v a copy is whole: %v", gap, !want)
		}
	}
}

func TestASearchFollowsJoinedPersons(t *testing.T) {
	p := newPair(t)
	process, _ := p.top.Find("unicom-words-1")
	p.openOne(process)
	n, card, passport := p.nodes[process.Name], identity.Person{1}, identity.Person{2}
	n.OnJoined(func(identity.Person) ([]identity.Person, error) { return []identity.Person{card, passport}, nil })
	for _, who := range []identity.Person{{3}, card, passport} {
		n.recordAudit(access.Note{Route: "GET /v1/code", Person: who.String()})
	}
	persons, err := n.joinedTo(card)
	must(t, err)
	for deadline := time.Now().Add(time.Minute); ; <-time.After(20 * time.Millisecond) {
		a := n.searchJoined(t.Context(), audit.Query{Person: card.String()}, persons)
		if len(a.Entries) == 2 && len(a.Persons) == 2 && slices.ContainsFunc(a.Entries, func(e audit.Entry) bool { return e.Person == passport.String() }) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%+v", a)
		}
	}
}

// Goal: whoever follows next gets every entry once, whatever the limit, also where some are of one moment.
func TestPagesOfASearchHaveEveryEntryOnce(t *testing.T) {
	var log []audit.Entry
	for i := range 2100 {
		log = append(log, audit.Entry{At: time.Unix(int64(9000-i/3), 0), By: strconv.Itoa(i)})
	}
	search := func(q audit.Query) (a AuditAnswer) {
		for _, e := range log {
			if len(a.Entries) < q.Most() && !e.At.Before(q.From) && (q.To.IsZero() || e.At.Before(q.To)) {
				a.Entries = append(a.Entries, e)
			}
		}
		return a
	}
	for _, limit := range []int{0, 1, 3, 500, 999, audit.MaxFound} {
		seen := map[string]int{}
		for q, more := (audit.Query{Limit: limit}), true; more; more = !q.To.IsZero() {
			a := auditPage(q, search)
			for _, e := range a.Entries {
				seen[e.By]++
			}
			q.To = a.Next
		}
		if len(seen) != len(log) || slices.Max(slices.Collect(maps.Values(seen))) != 1 {
			t.Errorf("limit %d: %d of %d entries, or some twice", limit, len(seen), len(log))
		}
	}
}

func TestAnAuditLogExpiresAsFarAsItsWitnessAllows(t *testing.T) {
	p := newPair(t)
	for _, name := range []string{"mobile-words-1", "unicom-words-1"} {
		process, _ := p.top.Find(name)
		p.openOne(process)
	}
	writer, witness := p.nodes["unicom-words-1"], p.nodes["mobile-words-1"]
	writer.recordAudit(access.Note{Route: "GET /v1/code", Person: "p_1"})
	p.until("the entry is copied", func() bool {
		found, _ := witness.audit.copies.Search(audit.Query{})
		return len(found.Entries) == 1
	})
	early, late := time.Now().AddDate(0, 0, -1), time.Now().AddDate(0, 0, 1)
	for i, step := range []struct {
		at      *Node
		horizon time.Time
		cut     int64
	}{{writer, late, 0}, {witness, early, 0}, {writer, late, 0}, {witness, late, 0}, {writer, early, 0}, {writer, late, 1}} {
		must(t, step.at.expireAudit(t.Context(), step.horizon))
		if got := writer.audit.log.Cut().Size; got != step.cut {
			t.Fatalf("step %d: %d entries are gone", i, got)
		}
	}
	if a := writer.searchAll(t.Context(), audit.Query{}); len(a.Entries) > 0 {
		t.Errorf("%+v", a)
	}
}

// An heir has a log that was handed over and the note of a lost one. It stops, and then loses its disk.
func TestWhatAnHeirHeldIsMissedWithoutIt(t *testing.T) {
	p := newPair(t)
	process, _ := p.top.Find("unicom-words-1")
	holder, _ := p.top.Find("mobile-words-1")
	p.openOne(holder)
	p.openOne(process)
	heir, asker := p.nodes[process.Name], p.nodes[holder.Name]
	log, err := audit.Open(t.TempDir())
	must(t, err)
	defer log.Close()
	must(t, log.Append([]audit.Entry{{At: time.Now(), Process: "left"}}))
	_, err = log.CopyTo("left@1", time.Now(), audit.Position{}, func(b *audit.Batch) (audit.Position, error) { return heir.audit.copies.Take(b, time.Now()) })
	must(t, err)
	_, err = heir.audit.copies.End("lost", time.Now(), true)
	must(t, err)
	heir.recordAudit(access.Note{Route: "GET /v1/code", Person: "p_1"})
	p.until("the entry is copied", func() bool {
		found, _ := asker.audit.copies.Search(audit.Query{})
		return len(found.Entries) == 1
	})
	misses := func(silent bool, want ...string) {
		t.Helper()
		var a AuditAnswer
		p.until("the heir answers if it runs", func() bool {
			a = asker.searchAll(t.Context(), audit.Query{})
			return slices.Contains(a.Silent, process.Name) == silent
		})
		gaps := slices.DeleteFunc(a.Missing, func(g audit.Gap) bool { return g.Process != "left" && g.Process != "lost" })
		if !slices.EqualFunc(gaps, want, func(g audit.Gap, name string) bool { return g.Process == name && g.Before.IsZero() == silent }) {
			t.Errorf("silent %v: %+v, want %v", silent, gaps, want)
		}
	}
	misses(false, "lost")
	p.close(process.Name)
	misses(true, "left", "lost")
	must(t, os.RemoveAll(heir.Config.Dir))
	p.openOne(process)
	misses(false, "left", "lost")
	must(t, asker.audit.copies.Expire(time.Now().Add(time.Hour), asker.audit.witness))
	misses(false)
}

func TestTheAuditLogKeepsNoIDNumber(t *testing.T) {
	p := newPair(t)
	process, _ := p.top.Find("unicom-words-1")
	p.openOne(process)
	n := p.nodes[process.Name]
	n.recordAudit(access.Note{Route: "POST /v1/results", Person: "p_1", Why: "result of tube 11010519491231002X"})
	for deadline := time.Now().Add(time.Minute); ; <-time.After(20 * time.Millisecond) {
		a := n.searchAll(t.Context(), audit.Query{Person: "p_1"})
		if len(a.Entries) == 0 && time.Now().Before(deadline) {
			continue
		}
		if len(a.Entries) != 1 || a.Entries[0].Why != "result of tube 110***********002X" {
			t.Fatalf("%+v", a)
		}
		return
	}
}

// Goal: a damaged line neither shortens a page, which would end an export early, nor goes unreported.
func TestADamagedLineSilencesItsProcess(t *testing.T) {
	found := func(lines ...string) *audit.Found {
		var f audit.Found
		if err := json.Unmarshal([]byte(`{"entries":[`+strings.Join(lines, ",")+`]}`), &f); err != nil {
			t.Fatal(err)
		}
		return &f
	}
	const (
		newer   = `{"at":"2022-09-05T12:00:02Z","process":"a"}`
		older   = `{"at":"2022-09-05T12:00:01Z","process":"a"}`
		damaged = `{"at":"2022-09-05T12:00:01Z","process":"a","roles":7}`
	)
	got := mergeAnswers(audit.Query{}, map[string]*audit.Found{"a": found(newer, damaged), "b": found(newer, older)})
	if len(got.Entries) != 2 || !slices.Equal(got.Silent, []string{"a"}) {
		t.Errorf("with an intact copy: %+v", got)
	}
	got = mergeAnswers(audit.Query{}, map[string]*audit.Found{"a": found(newer, damaged), "b": found(newer, damaged)})
	wholeLog := func(g audit.Gap) bool { return g.After.IsZero() && g.Before.IsZero() }
	if len(got.Silent) != 2 || !slices.ContainsFunc(got.Missing, wholeLog) {
		t.Errorf("with a damaged copy: %+v", got)
	}
}
