package demo

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
)

var testEnd = time.Date(2022, 9, 8, 3, 20, 0, 0, time.UTC)

func TestOnlyADemoIsWrittenTo(t *testing.T) {
	const remembered = `{"end":"2022-09-08T03:20:00Z","done":["rules"]}`
	for name, c := range map[string]struct {
		files map[string]string
		want  problem.Code
	}{
		"a province":                     {map[string]string{"province.json": `{"name":"guizhou"}`}, problem.Conflict},
		"one that is only named demo":    {map[string]string{"province.json": `{"name":"demo"}`}, problem.Conflict},
		"one made where a demo had been": {map[string]string{"province.json": `{"name":"guizhou"}`, stateFile: remembered}, problem.Conflict},
		"somebody's files":               {map[string]string{"notes.txt": "mine"}, problem.Conflict},
		"a damaged demo":                 {map[string]string{stateFile: "{}"}, problem.Malformed},
		"a demo":                         {map[string]string{"province.json": `{"name":"demo"}`, stateFile: remembered}, ""},
	} {
		dir := t.TempDir()
		for file, text := range c.files {
			if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		s, err := openState(dir, time.Now())
		if c.want != "" && !problem.Is(err, c.want) || c.want == "" && (err != nil || !s.End.Equal(testEnd) || len(s.Done) != 1) {
			t.Errorf("%s: %+v, %v; want the code %q", name, s, err, c.want)
		}
		if entries, _ := os.ReadDir(dir); len(entries) != len(c.files) {
			t.Errorf("%s: the directory has %d files, and had %d", name, len(entries), len(c.files))
		}
	}
}

func TestALaterRunHasTheSameWeek(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	var weeks []*week
	for _, now := range []time.Time{testEnd, testEnd.AddDate(1, 0, 1)} {
		s, err := openState(dir, now)
		if err != nil {
			t.Fatal(err)
		}
		weeks = append(weeks, newWeek(s.End))
	}
	a, b := weeks[0], weeks[1]
	if !reflect.DeepEqual(a.sites, b.sites) || !reflect.DeepEqual(a.boxes(a.sites[0]), b.boxes(b.sites[0])) || !reflect.DeepEqual(a.doses(a.sites[0]), b.doses(b.sites[0])) {
		t.Error("people, tests or doses differ")
	}
}

func TestTheWeekIsConsistent(t *testing.T) {
	w := newWeek(testEnd)
	numbers, positive, owed := map[string]bool{}, 0, 0
	for _, at := range w.sites {
		for _, p := range at.people {
			_, flags, err := identity.Document{Kind: identity.Kind(p.document.Kind), Number: p.document.Number}.Normalize()
			if err != nil || flags != 0 || numbers[p.document.Number] {
				t.Fatalf("%s is faulty or taken twice: %v %v", p.document.Number, flags.Strings(), err)
			}
			numbers[p.document.Number] = true
		}
		for _, b := range w.boxes(at) {
			if last := b.swabs[len(b.swabs)-1].SampledAt; last.After(b.begun.Add(packedAfter)) || b.begun.Add(reportedAfter).After(testEnd) {
				t.Errorf("%s is packed before its last swab, or reported in the future", b.id)
			}
			owed += len(b.tubes) - len(b.results)
			for _, r := range b.results {
				if r.Outcome == "positive" {
					positive++
				}
			}
		}
	}
	if len(numbers) != 3000 || positive != 3 || owed != poolSize {
		t.Errorf("%d people, %d positive tubes, %d without a result; want 3000, two pools and a retest, one pool's retests", len(numbers), positive, owed)
	}
}
