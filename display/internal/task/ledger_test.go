package task_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/task/tasks"
	"qianma/display/internal/task/taskstore"
	pb "qianma/middle-store/middlestorepb"
)

// wantLedger compares the states of 520103 that have tubes, each as "state tubes/overdue oldest".
func wantLedger(g *Enforced, want ...string) {
	g.T.Helper()
	g.MustPass("positives")
	var ledger tasks.Ledger
	g.GetAs(Maker, "/v1/positives", &ledger)
	var got []string
	for _, line := range ledger.States {
		if ledger.Tubes -= line.Tubes; line.Tubes > 0 {
			got = append(got, fmt.Sprintf("%s %d/%d %s", line.State, line.Tubes, line.Overdue, line.Oldest.Tube))
		}
	}
	if strings.Join(got, ", ") != strings.Join(want, ", ") || ledger.Tubes != 0 {
		g.T.Fatalf("the ledger has %q and %d tubes in no state, want %q", got, ledger.Tubes, want)
	}
}

func wantOverdueMetric(g *Enforced, state string, tubes int) {
	g.T.Helper()
	g.MustPass("ledger")
	g.Hears(Caller("watch", "", access.SRE), "/metrics", "", fmt.Sprintf("qianma_display_positive_tubes_overdue{state=%q} %d", state, tubes))
}

func call(g *Enforced, task string) {
	g.T.Helper()
	does(g, Maker, task, "claimed", Taken)
	does(g, Maker, task, "done", Taken)
}

func TestAPositiveWithoutASwabGoesThroughTheLedger(t *testing.T) {
	base := NewEnforced(t)
	middle, src := newCursorStores(t, base)
	g := base.Peer(func(c *api.Config) { c.Source = src })
	tube := middle.reportPositive(1)
	swab := middle.swabs[tube.Tube]
	middle.swabs[tube.Tube] = pb.Swab{Tube: tube.Tube, SampledAt: tube.TestedAt, Site: "520103-LAB", Division: "520103", UnmatchedSince: Now.UnixMilli()}
	wantLedger(g, "awaiting_swab 1/0 T0001")
	if owed := g.OwedBy(Maker); len(owed) != 0 {
		t.Fatalf("within the grace period: %+v", owed)
	}

	g.Later(15 * time.Minute)
	wantLedger(g, "stray 1/0 T0001")
	if owed := g.OwedBy(Maker); len(owed) != 1 || owed[0].Kind != "stray" || !owed[0].NoSwab || owed[0].Lab != "520103-LAB" {
		t.Fatalf("after the grace period: %+v", owed)
	}
	g.Later(2 * time.Hour)
	wantLedger(g, "stray 1/1 T0001")
	wantOverdueMetric(g, "stray", 1)
	g.Hears(Caller("watch", "", access.SRE), "/v1/positives?division=520103001", "", `"overdue":1,"oldest":{"tube":"","division":"520103"`)
	g.Hears(Neighbour, "/v1/positives?division=520103", "", "scope_forbidden")
	g.Hears(Neighbour, "/v1/positives", "", `"tubes":0,"overdue":0,"states"`)

	middle.swabs[tube.Tube], middle.updates = swab, []pb.TubeUpdate{{Tube: tube.Tube, Person: swab.Person}}
	wantLedger(g, "awaiting_call 1/1 T0001")
	wantOverdueMetric(g, "stray", 0)
	call(g, g.OwedBy(Maker)[0].Task)
	wantLedger(g, "called 1/0 T0001")

	tube.Outcome = pb.OutcomeNegative
	middle.Know(oneOfMany(1), pb.Person{Tubes: []pb.Tube{tube}})
	middle.updates = []pb.TubeUpdate{{Tube: tube.Tube}}
	wantLedger(g, "voided 1/0 T0001")
	g.Later(15 * 24 * time.Hour)
	wantLedger(g)
}

func TestAPoolIsInTheStateOfItsMostPressingMember(t *testing.T) {
	g := NewEnforced(t)
	pool, weak := Tested(pb.OutcomePositive, 10, 6*time.Hour), Tested(pb.OutcomeInconclusive, 1, 7*time.Hour)
	pool.Tube, weak.Tube = "POOL", "WEAK"
	first := []pb.Tube{pool, pool, weak}
	for i, tube := range first {
		g.Stores.Know(Somebody(i+1), pb.Person{Tubes: []pb.Tube{tube}})
	}
	owed := g.OwedBy(Maker)
	call(g, owed[0].Task)
	wantLedger(g, "awaiting_call 1/0 POOL", "awaiting_retest 1/0 WEAK")
	call(g, owed[1].Task)
	wantLedger(g, "awaiting_retest 2/0 WEAK")
	g.Later(15 * time.Hour)
	wantLedger(g, "awaiting_call 1/1 POOL", "awaiting_retest 1/0 WEAK")
	for i, tube := range first {
		g.Stores.Know(Somebody(i+1), pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, 0), tube}})
	}
	wantLedger(g, "settled 2/0 WEAK")
	g.Read(g.Get("/v1/positives?division=520000"), new(tasks.Ledger)) // validates it against the OpenAPI file
}

func TestTheLedgerHasOtherDiseasesAndNoSyntheticTubes(t *testing.T) {
	g, resident, _ := NewOutbreak(t)
	measles := AssayOf("rna", pb.OutcomePositive, "520103", 3*time.Hour)
	g.Finds(resident, measles)
	g.Stores.Site = "529801"
	g.Stores.Know(Somebody(9), pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, 20*time.Hour)}})
	g.MustPass("measures")
	wantLedger(g, "awaiting_call 1/1 "+measles.Tube)
	wantOverdueMetric(g, "awaiting_call", 1)
	call(g, g.OwedBy(Maker)[0].Task)
	wantLedger(g, "called 1/0 "+measles.Tube)
}

// A display is down while positives are cleared and its middle store restarts. It is interrupted twice more while
// it catches up, and must never call a wrong worklist complete.
func TestAWorklistThatIsCatchingUpSaysSo(t *testing.T) {
	const positives = 1200
	base := NewEnforced(t)
	middle, src := newCursorStores(t, base)
	disk := api.TaskStorage{FS: vfs.NewMem(), Dir: "tasks"}
	start := func(c *api.Config) { c.Source, c.Tasks = src, disk }
	g, open := base.Peer(start), positives
	restart := func() {
		if err := g.API.Close(); err != nil {
			t.Fatal(err)
		}
		g = base.Peer(start)
	}
	clearUnnoticed := func(first int) {
		for i := first; i <= positives; i += 100 {
			middle.Know(oneOfMany(i), pb.Person{})
			open--
		}
		middle.restarts++
	}
	for i := range positives {
		middle.reportPositive(i + 1)
	}
	g.MustPass("positives")
	clearUnnoticed(1)
	for step := range 12 {
		switch step {
		case 0, 1:
			restart()
		case 3:
			clearUnnoticed(2)
		}
		stepOnce(g)
		var got struct {
			tasks.Gaps
			tasks.Count
		}
		g.Decoded(Maker, "/v1/tasks?kind=positive&limit=1", &got)
		if got.PositivesUnknown != (got.TubesToCheck > 0) || !got.PositivesUnknown && got.Open != open {
			t.Fatalf("step %d: %+v, want %d tasks or a warning", step, got, open)
		}
		if !got.PositivesUnknown {
			wantLedger(g, fmt.Sprintf("awaiting_call %d/0 T0003", open), "voided 24/0 T0001")
			return
		}
	}
	t.Error("the display does not catch up")
}

func TestTubesOfRelease04EnterTheLedger(t *testing.T) {
	base := NewEnforced(t)
	middle, src := newCursorStores(t, base)
	g := base.Peer(func(c *api.Config) { c.Source = src })
	var names []string
	for i := range 100 {
		names = append(names, middle.reportPositive(i+1).Tube)
	}
	g.MustPass("positives")
	store := g.API.Internals().Tasks
	progress := store.Progress()
	progress.RuleSet = ""
	store.SetProgress(progress)
	err := store.Update(names, func(_ string, tube *taskstore.Tube) *taskstore.Tube {
		tube.Entry = taskstore.Entry{}
		return tube
	})
	if err != nil {
		t.Fatal(err)
	}
	wantLedger(g, "awaiting_call 100/0 T0001")
}

func TestADisplayThatCannotCountExportsNoOldCounts(t *testing.T) {
	g := NewEnforced(t)
	g.Stores.Know(Somebody(1), pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, 20*time.Hour)}})
	g.MustPass("positives")
	wantOverdueMetric(g, "awaiting_call", 1)
	if err := g.API.Internals().Tasks.Close(); err != nil || g.Pass("ledger") == nil {
		t.Fatalf("the tasks are still readable: %v", err)
	}
	if _, metrics, _ := g.As(Caller("watch", "", access.SRE), "GET", "/metrics", ""); strings.Contains(metrics, "positive_tubes_overdue{") {
		t.Error("the alert would fire for ever")
	}
}

// Goal: a positive colours nobody if its swab's date is mistyped, so an office must hear of it. A positive that has
// merely lapsed, or a barcode's earlier use, needs nothing.
func TestAPositiveWhoseSwabWasTooOldForItsTestIsAStray(t *testing.T) {
	for story, c := range map[string]struct {
		swabbed, tested time.Duration // ago
		want            string
	}{
		"a year too early":       {365 * WholeDay, time.Hour, "stray 1/0 TUBE1"},
		"a month too early":      {31 * WholeDay, time.Hour, "stray 1/0 TUBE1"},
		"a slow lab":             {3 * WholeDay, time.Hour, "awaiting_call 1/0 TUBE1"},
		"reported again, lapsed": {20 * WholeDay, 19 * WholeDay, "settled 1/0 TUBE1"},
	} {
		t.Run(story, func(t *testing.T) {
			g := NewEnforced(t)
			ago := func(d time.Duration) int64 { return Now.Add(-d).UnixMilli() }
			tube := pb.Tube{Tube: "TUBE1", Pool: 1, Outcome: pb.OutcomePositive, SampledAt: ago(c.swabbed), TestedAt: ago(c.tested), ReportedAt: ago(time.Hour)}
			g.Stores.Know(Somebody(1), pb.Person{Tubes: []pb.Tube{tube}})
			wantLedger(g, c.want)
			if !strings.HasPrefix(c.want, "stray") {
				return
			}
			g.Hears(Maker, "/v1/tasks", "", `"swab_too_old":true`)
			call(g, g.OwedBy(Maker)[0].Task)
			wantLedger(g, "settled 1/0 TUBE1")
		})
	}
}

// No swab ever comes for the code of a rejected positive, and its sender was told that the county has a task.
func TestARejectedPositiveIsAStrayAtOnce(t *testing.T) {
	base := NewEnforced(t)
	middle, src := newCursorStores(t, base)
	g := base.Peer(func(c *api.Config) { c.Source = src })
	for _, code := range []string{"N1-FAULTAAA", "N2-SITESAAA", "N3-OTHERAAA", "N4-GZQNH7S4", "OTHER"} {
		middle.reports = append(middle.reports, pb.Positive{ReportedAt: Now.UnixMilli(), Tube: code})
		middle.swabs[code] = pb.Swab{Tube: code, SampledAt: Now.UnixMilli(), Site: "520103-LAB", Division: "520103", UnmatchedSince: Now.UnixMilli()}
	}
	if owed := g.OwedBy(Maker); len(owed) != 3 {
		t.Errorf("%+v", owed)
	}
}

func TestAPrintedNumberFindsTheTasksOfItsCodes(t *testing.T) {
	base := NewEnforced(t)
	middle, src := newCursorStores(t, base)
	g := base.Peer(func(c *api.Config) { c.Source = src })
	for _, code := range []string{"N1-FAULTAAA", "N12-FAULTAAA"} {
		middle.reports = append(middle.reports, pb.Positive{ReportedAt: Now.UnixMilli(), Tube: code})
		middle.swabs[code] = pb.Swab{Tube: code, SampledAt: Now.UnixMilli(), Site: "520103-LAB", Division: "520103", UnmatchedSince: Now.UnixMilli()}
	}
	g.Later(15 * time.Minute)
	g.OwedBy(Maker)
	for _, search := range []string{"N1", "N1-FAULTAAA"} {
		var got struct{ Tasks []tasks.Answer }
		g.GetAs(Maker, "/v1/tasks?tube="+search, &got)
		if len(got.Tasks) != 1 || got.Tasks[0].Tube != "N1-FAULTAAA" {
			t.Errorf("%s finds %+v", search, got.Tasks)
		}
	}
}
