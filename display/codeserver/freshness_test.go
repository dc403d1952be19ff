package codeserver

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
	"qianma/display/internal/codepath"
)

const unknown = time.Duration(-1)

// mirrorAge drives a freshness whose province has one origin.
type mirrorAge struct {
	*freshness
	t     *testing.T
	clock *clocktest.Manual
}

func newMirrorAge(t *testing.T) *mirrorAge {
	c := clocktest.NewManual(time.Date(2022, 9, 5, 8, 0, 0, 0, time.UTC))
	return &mirrorAge{newFreshness(c, nil, nil), t, c}
}

// current is a mirror that has caught up with ten facts.
func current(t *testing.T) *mirrorAge {
	m := newMirrorAge(t)
	m.holds(10)
	m.round(m.report(10, 0))
	m.want("level with a display", 0)
	return m
}

func (m *mirrorAge) report(facts uint64, age time.Duration) report {
	return report{Checkpoint: codepath.Checkpoint{Facts: counts{"o": facts}, Known: age != unknown, Age: age, OthersAge: age}, asked: m.clock.Elapsed()}
}

func (m *mirrorAge) round(reports ...report) { m.reported(reports) }
func (m *mirrorAge) holds(facts uint64)      { m.folded(counts{"o": facts}) }

// restart is a crash, after which the process is down for an hour and finds some facts on its disk.
func (m *mirrorAge) restart(onDisk uint64) {
	path := filepath.Join(m.t.TempDir(), checkpointFile)
	if err := saveCheckpoint(path, m.checkpoint(), m.clock.Now()); err != nil {
		m.t.Fatal(err)
	}
	m.clock = clocktest.NewManual(m.clock.Now().Add(time.Hour))
	m.freshness = newFreshness(m.clock, counts{"o": onDisk}, loadCheckpoint(path, m.clock))
	m.want("before anybody was asked", unknown)
}

func (m *mirrorAge) want(when string, age time.Duration) {
	m.t.Helper()
	got := unknown
	if newest, _ := m.asOf(); !newest.IsZero() {
		got = m.clock.Now().Sub(newest)
	}
	if got != age {
		m.t.Fatalf("%s: the age is %v, want %v (%v is unknown)", when, got, age, unknown)
	}
}

func TestAnEmptyMirrorWaitsForEverybodyWhoAnswers(t *testing.T) {
	m := newMirrorAge(t)
	m.round()
	m.want("nobody answers", unknown)
	m.round(m.report(0, unknown))
	m.want("the displays are empty too", unknown)
	m.round(m.report(4, 30*time.Second), m.report(10, 0))
	m.holds(4)
	m.want("level with a partitioned display alone", unknown)
	m.round(m.report(20, 0))
	m.holds(10)
	m.want("level with the first answers, while more facts come", 0)
}

func TestDataAgesWhileNoDisplayAnswers(t *testing.T) {
	m := current(t)
	m.round(m.report(11, 0)) // the display dies before it has sent that fact
	m.clock.Advance(time.Hour)
	m.round()
	m.want("the displays are dead", time.Hour)
	m.round(m.report(10, 2*time.Hour), m.report(0, unknown))
	m.want("they are back, without a leader or empty", time.Hour)
}

func TestAMirrorFarBehindAReachableDisplayRefuses(t *testing.T) {
	m := current(t)
	m.clock.Advance(time.Minute)
	m.round(m.report(11, 0))
	m.want("a minute behind", time.Minute)
	m.clock.Advance(time.Second)
	m.round(m.report(12, 0))
	m.want("further behind", unknown)
	m.clock.Advance(reportTTL)
	m.round()
	m.want("the display has died", time.Minute+time.Second+reportTTL)
	m.holds(12)
	m.want("caught up", reportTTL)
}

func TestARestartKeepsTheAge(t *testing.T) {
	m := current(t)
	m.restart(10)
	m.round(m.report(11, time.Hour))
	m.want("another process has a further fact", unknown)
	m.round()
	m.want("nobody answers any more", time.Hour)
}

func TestAMirrorThatLostFactsDoesNotGoBack(t *testing.T) {
	m := current(t)
	m.restart(9)
	m.round()
	m.want("nobody answers", unknown)
	m.round(m.report(9, 2*time.Hour))
	m.want("an outdated process has the same facts", unknown)
	m.holds(10)
	m.round()
	m.want("the fact has come again", time.Hour)
}

func TestASavedCheckpointOfRelease04IsRead(t *testing.T) {
	const sample = `{"facts":{"unicom/display/0/1f":7},"known":true,"age_ns":1000000000,"others_age_ns":3000000000,` +
		`"floor":{"tests":{"5":2},"retired":{"6":true}},"saved_at":"2022-09-05T07:59:00Z"}`
	m, path := newMirrorAge(t), filepath.Join(t.TempDir(), checkpointFile)
	if err := os.WriteFile(path, []byte(sample), 0o600); err != nil {
		t.Fatal(err)
	}
	saved := loadCheckpoint(path, m.clock)
	if saved == nil || saved.Floor.Tests[5] != 2 || !saved.Floor.Retired[6] || saved.OthersAge != 3*time.Second {
		t.Fatalf("read %+v", saved)
	}
	m.freshness = newFreshness(m.clock, counts{"unicom/display/0/1f": 7}, saved)
	m.round()
	m.want("a minute after it was saved", time.Minute+time.Second)
}

func TestTheHighestFloorCounts(t *testing.T) {
	f := newFloors(codepath.Floor{})
	for _, step := range []struct {
		from       string
		at         time.Duration
		says, want uint64
	}{
		{"codeserver", 0, 7, 7},
		{"display-1", 0, 9, 9},
		{"display-2", 0, 1, 9},
		{"codeserver", 0, 20, 9},
		{"display-1", 0, 5, 5}, // an older backup was restored
		{"display-2", 2 * floorTTL, 1, 1},
	} {
		r := report{from: step.from, asked: step.at}
		r.Floor.Tests = map[uint64]uint64{1: step.says}
		f.note(r, step.from != "codeserver")
		if got := *f.marks.Load(); len(got) != 1 || got[0].Seq != step.want {
			t.Fatalf("%+v: the floor is %v", step, got)
		}
	}
}
