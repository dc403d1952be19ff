//go:build system

package systemtest

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// TestRestoreIntoOtherShards gives nucleic fewer shards and vaccine more, after an erasure has
// compacted their chains. It restores twice, as for a short interruption.
func TestRestoreIntoOtherShards(t *testing.T) {
	t.Parallel()
	old := startObserving(t, "--shards", "nucleic=3")
	h := writeHistory(old)
	old.equal()
	old.must("backup", h.backups)
	h.erase(old, 5)
	eventually(t, "a backup follows the sweep", func() bool {
		return strings.Contains(old.must("backup", h.backups), "hold what the province has deleted")
	})
	first := regexp.MustCompile(`\d{8}T[\d.]+Z`).FindString(old.must("backup", h.backups))
	h.void(old, 9)
	h.remember(old)
	old.must("backup", h.backups)
	old.must("down", "--wait", patience.String())

	w := newWorld(t)
	w.says("--shards nucleic=2 --shards vaccine=2", "restore", h.backups, "--backup", first, "--key", h.key, "--shards", "2")
	w.isRefused("being restored into 2 shards", "up", "--detach", "--shards", "nucleic=3")
	w.up()
	if colour := w.colourOf("unicom", residentOf(0)); strings.HasPrefix(colour, "green") {
		t.Errorf("before the facts are there, the code is %s", colour)
	}
	w.isRefused("begun with 2 shards", "restore", h.backups, "--shards", "4")
	w.must("restore", h.backups, "--backup", first, "--wait", patience.String())
	w.isRefused("facts that this province lacks", "backup", h.backups)
	w.isRefused("add --shards", "restore", h.backups)
	w.must("restore", h.backups, "--shards", "2", "--wait", patience.String())
	h.goesOn(w)
}

// TestUpgradeFromRelease02IntoFourShards restores a backup of that release on hosts, where shards are placed.
func TestUpgradeFromRelease02IntoFourShards(t *testing.T) {
	programs := olderBuild(t, release02)
	old := newFleet(t, programs).world
	h := writeHistory(old)
	h.remember(old)
	if out, err := exec.Command(filepath.Join(programs, "qianma"), "backup", h.backups, "--data", old.data).CombinedOutput(); err != nil {
		t.Fatalf("backup: %v\n%s", err, out)
	}
	old.must("down", "--wait", patience.String())

	w := newFarm(t)
	w.must("restore", h.backups, "--key", h.key, "--shards", "4")
	w.apply("{nucleic: 4, vaccine: 4}", 4, 3)
	w.must("restore", h.backups, "--wait", patience.String())
	h.goesOn(w.world)
	for n := range 4 {
		if held := len(w.marks(fmt.Sprint("unicom-nucleic-", n+1)).Shards); held != 3 {
			t.Errorf("process %d holds %d shards of 4", n+1, held)
		}
	}
}

func (w *world) isRefused(why string, args ...string) {
	w.t.Helper()
	if out, err := w.try(args...); err == nil || !strings.Contains(out+err.Error(), why) {
		w.t.Fatalf("qianma %s is not refused with %q: %v\n%s", strings.Join(args, " "), why, err, out)
	}
}

// oldRows is what a province was sent, and what it then showed.
type oldRows struct {
	backups, key string
	files        map[string]string // by kind
	persons      []string
	shown        map[[2]string]any // by process and path
	codes, seen  []string
}

const oldPeople = 32 // two in a tube

func writeHistory(w *world) *oldRows {
	h := &oldRows{backups: w.t.TempDir(), key: filepath.Join(w.data, "ca", "backup.key"), files: map[string]string{}, shown: map[[2]string]any{}}
	ago := func(hours time.Duration) string { return time.Now().Add(-hours * time.Hour).Format(time.RFC3339) }
	text := map[string]string{
		"registrations": "tube,pool,site,证件类型,证件号码,签发国家,sampled_at\n",
		"results":       "tube,lab,outcome,tested_at,reported_at\n",
		"doses":         "证件类型,证件号码,签发国家,product,batch,dose,site,day\n",
	}
	var receipt any
	var tubes []string
	for n := range oldPeople {
		var known struct{ Person string }
		w.post("unicom-display-1", "/v1/persons/resolve", map[string]any{"document": residentOf(n).whole()}, &known)
		h.persons, tubes = append(h.persons, known.Person), slices.Compact(append(tubes, tubeOf(0, n/2)))
		text["registrations"] += fmt.Sprintf("%s,10,gy-%d,护照,%s,FRA,%s\n", tubeOf(0, n/2), n/8, residentOf(n).number, ago(9))
		text["doses"] += fmt.Sprintf("护照,%s,FRA,BBIBP-CorV,202108B2715,1,gy-0,2021-09-01\n", residentOf(n).number)
	}
	for _, n := range []int{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 90, 91} { // some tubes wait, and two results have no swab
		text["results"] += fmt.Sprintf("%s,lab-1,%s,%s,%[3]s\n", tubeOf(0, n), map[bool]string{true: "positive", false: "negative"}[n == 7], ago(1))
	}
	for i, kind := range []string{"registrations", "results", "doses"} {
		h.files[kind] = filepath.Join(w.t.TempDir(), kind+".csv")
		if err := os.WriteFile(h.files[kind], []byte(text[kind]), 0o600); err != nil {
			w.t.Fatal(err)
		}
		w.upload(kind, h.files[kind], "--carrier", []string{"unicom", "mobile"}[i%2])
	}
	for n := range 4 {
		site := map[string]any{"site": fmt.Sprint("gy-", n), "name": "Square", "division": "520103"}
		if !w.enforced { // otherwise the access token names the officer
			site["operator"] = "op-1"
		}
		w.post("mobile-nucleic-1", "/v1/sites", site, &receipt)
	}
	for box, packed := range map[string][]string{"BOX-1": tubes[:13], "BOX-2": tubes[13:]} {
		w.post("unicom-nucleic-1", "/v1/boxes", map[string]any{"box": box, "tubes": packed, "packed_at": ago(7), "operator": "op-1"}, &receipt)
	}
	w.post("unicom-nucleic-1", "/v1/receptions", map[string]any{"lab": "lab-1", "box": "BOX-1", "received_at": ago(5), "operator": "op-1"}, &receipt)
	h.void(w, 2)
	return h
}

// void takes back a person's swab, which only the shard that holds it can do.
func (h *oldRows) void(w *world, n int) {
	var receipt any
	w.post("unicom-nucleic-1", "/v1/corrections", map[string]any{"tube": tubeOf(0, n/2), "person": h.persons[n], "operator": "op-1", "reason": "wrong person"}, &receipt)
	h.awaitUntested(w, n)
}

func (h *oldRows) erase(w *world, n int) {
	erase := []string{"person", "erase", residentOf(n).number, "--kind", "passport", "--country", "FRA"}
	if w.enforced {
		w.must("access", "approve", regexp.MustCompile(`q_\w+`).FindString(w.must(erase...)))
	} else {
		w.must(append(erase, twoPeople...)...)
	}
	h.awaitUntested(w, n)
}

func (h *oldRows) awaitUntested(w *world, n int) {
	eventually(w.t, "the code has lost its test", func() bool {
		code, _ := h.code(w, n, "")
		return !strings.Contains(code, "/negative@")
	})
}

func (h *oldRows) code(w *world, n int, query string) (gist, seen string) {
	var a struct {
		answer
		Seen string
	}
	w.get("unicom-display-3", "/v1/code?person="+h.persons[n]+query, &a)
	return fmt.Sprint(a.gist(), " ", a.Data), a.Seen
}

func (h *oldRows) awaitSameCode(w *world, n int) {
	eventually(w.t, fmt.Sprintf("code %d is %s", n, h.codes[n]), func() bool {
		is, _ := h.code(w, n, "&seen="+h.seen[n])
		return is == h.codes[n]
	})
}

// remember notes all that the province shows.
func (h *oldRows) remember(w *world) {
	w.equal()
	note := func(subsystem, path string) {
		var shown map[string]any
		if w.get("mobile-"+subsystem+"-1", path, &shown); shown["error"] != nil || shown["fix"] != nil {
			w.t.Fatalf("%s: %v", path, shown)
		}
		h.shown[[2]string{"mobile-" + subsystem + "-1", path}], h.shown[[2]string{"unicom-" + subsystem + "-2", path}] = shown, shown
	}
	for n, person := range h.persons {
		eventually(w.t, "the code is fresh", func() bool { return w.colourOf("unicom", residentOf(n)) != "" })
		code, seen := h.code(w, n, "")
		h.codes, h.seen = append(h.codes, code), append(h.seen, seen)
		note("vaccine", "/v1/persons/"+person+"/doses")
		note("nucleic", "/v1/tubes/"+tubeOf(0, n/2))
		note("nucleic", fmt.Sprint("/v1/sites/gy-", n/8))
	}
	for _, path := range []string{"boxes/BOX-1", "boxes/BOX-2", "worklists/results-without-registration", "worklists/registrations-without-result", "worklists/packed-not-received"} {
		note("nucleic", "/v1/"+path)
	}
}

// goesOn wants a restored province to show the same, also to phones that know the old one, and to
// treat the old rows as its own.
func (h *oldRows) goesOn(w *world) {
	w.equal()
	for at, was := range h.shown {
		var is any
		if w.get(at[0], at[1], &is); !stillSays(was, is) {
			both, _ := json.Marshal([]any{was, is})
			w.t.Errorf("%s, before and after: %s", at, both)
		}
	}
	for n := range h.codes {
		h.awaitSameCode(w, n)
	}
	for kind, file := range h.files {
		out, _ := w.try(uploads(kind, file)...) // void and erased rows are refused
		if accepted, duplicate, _, _, rows := totals(w.t, out); accepted > 0 || duplicate < rows-3 {
			w.t.Errorf("the old %s again: %s", kind, out)
		}
	}
	h.void(w, 0)
	h.void(w, 7)
	w.says("another number of shards", "backup", h.backups)
	h.erase(w, 12)
	since := time.Now().Add(-time.Hour)
	for _, process := range []string{"unicom-nucleic-1", "mobile-nucleic-1", "mobile-vaccine-1"} {
		eventually(w.t, process+" has both votes in each shard, and sweeps", func() bool {
			type shard struct{ Swept time.Time }
			var status struct{ Shards []shard }
			w.get(process, "/v1/status", &status)
			return len(status.Shards) > 1 && !slices.ContainsFunc(status.Shards, func(s shard) bool { return s.Swept.Before(since) })
		})
	}
	w.must("verify", "--deep", "--wait", patience.String())
	w.must("backup", h.backups)
	w.must("backup", h.backups, "--verify")
}

// stillSays compares two answers. A later release may have more fields.
func stillSays(was, is any) bool {
	switch was := was.(type) {
	case map[string]any:
		now, _ := is.(map[string]any)
		for name, value := range was {
			if name != "hours_waiting" && name != "as_of" && name != "served_by" && !stillSays(value, now[name]) {
				return false
			}
		}
		return true
	case []any:
		now, _ := is.([]any)
		return slices.EqualFunc(was, now, stillSays)
	}
	return was == is
}
