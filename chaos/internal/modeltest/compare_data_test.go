//go:build system && !race

package modeltest

import (
	"cmp"
	"errors"
	"flag"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"qianma/chaos/internal/compare"
	"qianma/chaos/internal/history"
)

var olderPrograms = flag.String("older", "", "the folder with the programs of the older build")

// storedStory adds to the demo's week what that lacks: editions of a list, joined documents, and an erasure.
const storedStory = `
1 unicom officer-yunyan upload people=an2,bo reason=close_contact reference=A
2 unicom approver-yunyan approve-list list=1
3 mobile officer-yunyan join person=an other=an2
4 mobile approver-yunyan approve proposal=3
5 unicom an2 appeal person=an2
6 unicom officer-yunyan upload people=an,bo reason=close_contact reference=A
7 unicom approver-yunyan approve-list list=6
8 unicom - erase person=du`

// liveRoutes answer from the clock, the audit log or a process's memory, and not from stored facts alone.
var liveRoutes = []string{
	"/v1/code.png", "/v1/gate-list", "/v1/gates/looks", "/v1/today", "/v1/figures", "/v1/figures/history", "/v1/figures/shown",
	"/v1/reports/evening", "/v1/runs", "/v1/runs/report", "/v1/sites/{site}/slots", "/v1/days",
}

// liveFields differ between two reads of the same facts.
var liveFields = []string{
	".request_id", ".served_by", ".seen", "as_of", ".age_s", ".data.source", ".refresh_after_s",
	"token", ".token_expires_at", ".offline_expires_at", ".offline_tag", ".qr",
	".versions.pages", ".versions.doors", "/progress body.next", "/missed body.next",
	".hours_since_sampling", ".hours_waiting", ".appeal.hours", ".appeals.hours", ".sites.open", ".sites.queue",
	"/v1/retention body.now", "/v1/trips body.at",
	".reasons.text", ".next_steps", // they depend on the hours since a test; compare-requests compares them under a driven clock
}

// newDataReport returns a report for two reads that are minutes apart.
func newDataReport() *compare.Report {
	report := compare.NewReport(compare.Data, liveFields...)
	report.AllowAgeing(".negative_within_h", 2)
	return report
}

// TestStoredDataGivesSameAnswers has the older build fill a province and read it. This build then
// starts on the same folders, and must give the same answers.
func TestStoredDataGivesSameAnswers(t *testing.T) {
	if *olderPrograms == "" {
		t.Skip("make compare-data runs it")
	}
	data := filepath.Join(t.TempDir(), "data")
	older, newer := commandOf(t, *olderPrograms, data), commandOf(t, os.Getenv("QIANMA_BIN"), data)
	t.Cleanup(func() { newer("down") })

	older("demo", "--access", "enforce")
	p := openProcesses(t, data)
	recorder := &compare.Recorder{Province: p, API: must(compare.LoadAPI(p, "nucleic", "vaccine", "display", "middlestore", "places"))}
	if failure := history.PlayWhole(recorder, 1, must(history.Parse(storedStory))); failure != nil {
		t.Fatal(failure)
	}
	explorer := compare.NewExplorer(recorder, 1, vocabulary)
	sendLabelStories(explorer, p.Now(), 2, 1)
	older("verify", "--deep")
	reads := chooseReads(explorer, recorder)
	if err := cmp.Or(explorer.Err, awaitStable(p, reads)); err != nil {
		t.Fatalf("the older build: %v", err)
	}
	older("down")

	newer("up", "--detach")
	newer("verify", "--deep")
	p = openProcesses(t, data)
	var report *compare.Report
	var unanswered error
	_ = p.Until(func() error { // worklists are rebuilt after a start; conclude reports what still differs
		report = newDataReport()
		unanswered = compare.Replay(p, reads, report)
		return cmp.Or(unanswered, report.Check(listedCorrections()))
	})
	if unanswered != nil {
		t.Fatal(unanswered)
	}
	conclude(t, compare.Data, report)
}

// chooseReads explores the routes that read stored facts, and returns each accepted read once.
func chooseReads(explorer *compare.Explorer, recorder *compare.Recorder) (reads []compare.Event) {
	const rounds = 12
	for range rounds {
		for _, operation := range recorder.API.Operations {
			if operation.Method == http.MethodGet && !slices.Contains(liveRoutes, operation.Path) {
				explorer.Try(operation)
			}
		}
	}
	chosen := map[string]bool{}
	for _, event := range recorder.Events {
		key := event.Request.Subsystem + event.Request.URL
		isRead := event.Request.Method == http.MethodGet && event.Answer.Accepted()
		if isRead && !chosen[key] {
			chosen[key], reads = true, append(reads, event)
		}
	}
	return reads
}

// awaitStable renews the answers until background jobs change them no more. On a slow machine two reads can agree
// before the display's first scan has ended, so no answer may still wait for that scan.
func awaitStable(p *processes, reads []compare.Event) error {
	return p.Until(func() error {
		report := newDataReport()
		for i, read := range reads {
			answer, err := read.Request.Send(p)
			if err != nil {
				return err
			}
			if strings.Contains(answer.Body, `"follow_ups_unknown":true`) {
				return errors.New("the display has not finished its first scan")
			}
			report.Add(read.Request, read.Answer, answer)
			reads[i].Answer = answer
		}
		return report.Check(nil)
	})
}
