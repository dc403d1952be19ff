package tour

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"qianma/chaos/check"
	"qianma/chaos/drill"
	"qianma/chaos/report"
	"qianma/loadtest/drive"
	"qianma/loadtest/ledger"
)

var script = Script{Rate: RateGoal}

// sound is the report of a tour that keeps every promise.
func sound() *report.Report {
	prompt := func(n int) report.Answers {
		return report.Answers{Asked: n, Answered: n, InTime: n, P50MS: 4, P99MS: 215}
	}
	r := &report.Report{
		Verdict: report.Held, UndoVerified: true, Carriers: []string{"unicom", "mobile"},
		Steady: report.Period{Seconds: 12, Tests: prompt(120_000)}, Ledger: &ledger.Report{Acked: 480_000, Checked: 480_000},
		Findings: []check.Finding{{Name: check.Lost, Looked: 480_100}, {Name: check.StaleGreen, Looked: 3000}, {Name: check.Equal, Looked: 1}},
	}
	for i, s := range script.Drill(nil).Steps {
		from := 15_000 + 25_000*float64(i)
		r.Faults = append(r.Faults, report.Fault{Spec: s.Spec, From: from, Undoing: from + 8000, To: from + 11_000, CaughtUp: from + 14_500,
			RecoveredMS: 420, During: report.Period{Tests: prompt(16_000), Codes: prompt(4000)},
			Return: []report.Period{{}, {Tests: prompt(16_000), Codes: prompt(4000)}}})
	}
	r.Faults[2].During.OldAfterMS = 930
	for _, name := range []string{"tests", "displays"} {
		s := report.Stream{Name: name, Units: drive.Units{Asked: 480_000, Acked: 480_000}, ByCarrier: make([]drive.CarrierSeries, 2)}
		for second := range 85 {
			s.Series = append(s.Series, drive.Second{At: second, Asked: 10_000})
			for c := range s.ByCarrier {
				s.ByCarrier[c].Answered = append(s.ByCarrier[c].Answered, float64(second*(37+len(name)+c)%5000))
			}
		}
		r.Streams = append(r.Streams, s)
	}
	return r
}

func TestThePeakLastsUntilTheCarrierHasCaughtUp(t *testing.T) {
	for i, step := range script.Drill(nil).Steps {
		for stage := drill.Loaded; stage <= drill.Calm; stage++ {
			factor, ends := script.EndsPeak(stage, step)
			if ends != (i == 0 && stage == drill.CaughtUp) || factor != .2 {
				t.Errorf("stage %d of %s: %v, by %g", stage, step.Target, ends, factor)
			}
		}
	}
}

func TestEachFaultFailsItsPromiseAndNoOther(t *testing.T) {
	if res := script.Judge(sound()); res.Verdict != report.Held || res.Headline() != "all 10 promises passed" {
		t.Fatalf("a sound tour: %+v", res.Failed())
	}
	for name, c := range map[string]struct {
		spoil   func(*report.Report)
		promise string
		verdict report.Verdict
	}{
		"tests queue":             {func(r *report.Report) { r.Steady.Tests.InTime = 100_000 }, "rate", report.Missed},
		"few tests were sent":     {func(r *report.Report) { r.Steady.Tests.Asked, r.Steady.Tests.InTime = 12, 12 }, "rate", report.Missed},
		"a slow failover":         {func(r *report.Report) { r.Faults[0].RecoveredMS = 3100 }, "failover", report.Missed},
		"half of the codes fail":  {func(r *report.Report) { r.Faults[0].During.Codes.Answered = 2000 }, "failover", report.Missed},
		"the survivor stalls":     {func(r *report.Report) { r.Faults[0].During.Tests.InTime = 7000 }, "failover", report.Missed},
		"tests need the stores":   {func(r *report.Report) { r.Faults[2].During.Tests.InTime = 7000 }, "age", report.Missed},
		"a restart stalls booths": {func(r *report.Report) { r.Faults[0].Return[1].Tests.MaxMS = 3100 }, "restart", report.Missed},
		"a restart fails codes":   {func(r *report.Report) { r.Faults[0].Return[1].Codes.Answered = 3000 }, "restart", report.Missed},
		"no return":               {func(r *report.Report) { r.Faults[0].CaughtUp = 0 }, "return", report.Missed},
		"codes hang":              {func(r *report.Report) { r.Faults[1].During.Codes.P99MS = 7900 }, "isolation", report.Missed},
		"codes fail":              {func(r *report.Report) { r.Faults[1].During.Codes.P99MS = -1 }, "isolation", report.Missed},
		"codes wait briefly":      {func(r *report.Report) { r.Faults[1].During.Codes.P50MS = 200 }, "isolation", report.Missed},
		"codes hide their age":    {func(r *report.Report) { r.Faults[2].During.OldAfterMS = 7990 }, "age", report.Missed},
		"codes need the stores":   {func(r *report.Report) { r.Faults[2].During.Codes.InTime = 500 }, "age", report.Missed},
		"a stale code":            {func(r *report.Report) { r.Findings[1].Broken = 1 }, "honesty", report.Broken},
		"a booth gives up":        {func(r *report.Report) { r.Streams[0].Units.Acked-- }, "delivery", report.Missed},
		"a lost test":             {func(r *report.Report) { r.Findings[0].Broken = 1 }, "durability", report.Broken},
		"no read-back":            {func(r *report.Report) { r.Ledger = nil }, "durability", report.Broken},
		"a partial read-back":     {func(r *report.Report) { r.Ledger.Checked-- }, "durability", report.Broken},
		"unreadable probes":       {func(r *report.Report) { r.Verdict = report.Broken }, "durability", report.Broken},
		"unequal replicas":        {func(r *report.Report) { r.Findings[2].Broken = 2 }, "equality", report.Broken},
	} {
		r := sound()
		c.spoil(r)
		res := script.Judge(r)
		if failed := res.Failed(); len(failed) != 1 || failed[0].ID != c.promise || res.Verdict != c.verdict {
			t.Errorf("%s: %s with %+v", name, res.Verdict, failed)
		}
	}
}

func TestTheRateFollowsTheMachine(t *testing.T) {
	for baseline, want := range map[float64]float64{200_000: 10_000, 45_000: 10_000, 44_999: 1700, 32_540: 1300, 300: RateMin} {
		if got := RateFor(baseline); got != want {
			t.Errorf("a baseline of %g: %g, want %g", baseline, got, want)
		}
	}
}

func TestEveryScriptIsAValidDrillOfFiveScenes(t *testing.T) {
	for _, plant := range []Plant{"", LoseTests, CodesWait} {
		s := Script{Rate: RateMin, Plant: plant}
		d := s.Drill(nil)
		if err := d.Validate(); err != nil {
			t.Errorf("%q: %v", plant, err)
		}
		var scenes []int
		tell := func(stage drill.Stage, step drill.Step) {
			if scene, _ := s.Narrate(stage, step); scene > 0 {
				scenes = append(scenes, scene)
			}
		}
		tell(drill.Loaded, d.Steps[0])
		for _, step := range d.Steps {
			tell(drill.Injecting, step)
		}
		if tell(drill.Calm, d.Steps[0]); !slices.Equal(scenes, []int{1, 2, 3, 4, Scenes}) {
			t.Errorf("%q: scenes %v", plant, scenes)
		}
	}
}

// The test reads the picture by its axes, as a person does, and compares it with tour.json.
func TestThePictureAgreesWithTheJSON(t *testing.T) {
	dir := t.TempDir()
	if err := script.Judge(sound()).Save(dir); err != nil {
		t.Fatal(err)
	}
	read := func(name string) string {
		raw, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return string(raw)
	}
	picture := read(PictureFile)
	var saved Result
	if err := json.Unmarshal([]byte(read(ResultFile)), &saved); err != nil || !strings.Contains(read(PageFile), picture) {
		t.Fatalf("%v, or the page lacks the picture", err)
	}

	words := regexp.MustCompile(`(<[^>]*>|\s)+`).ReplaceAllString(picture, " ")
	for _, p := range saved.Promises {
		if row := strings.Join([]string{"passed", p.Says, p.Measured, p.Limit}, " "); !strings.Contains(words, row) {
			t.Errorf("the picture lacks %q", row)
		}
	}
	for _, figure := range []string{"10,000/s, p99 215 ms", "in 420 ms, 0 failed", "in 6.5 s", "100%, p99 215 ms", "100%, aged after 930 ms", "0 of 480,000 lost"} {
		if !strings.Contains(words, figure) {
			t.Errorf("the picture lacks %q", figure)
		}
	}

	plots := strings.Split(picture, "<g ")[1:]
	if len(plots) != len(saved.Drill.Streams) {
		t.Fatalf("%d plots", len(plots))
	}
	for i, plot := range plots {
		seconds, rate := axis(plot, `<text x="([\d.]+)" y="212" text-anchor="middle">(\d+) s<`), axis(plot, `y2="([\d.]+)"/><text[^>]*>([\d,]+)<`)
		for c, carrier := range saved.Drill.Carriers {
			path := regexp.MustCompile(`d="([^"]*)"><title>` + carrier + `<`).FindStringSubmatch(plot)[1]
			points, want := numbers(path, `L([\d.]+),([\d.]+)`), saved.Drill.Streams[i].ByCarrier[c].Answered
			if len(points) != len(want) {
				t.Fatalf("%s has %d points for %d seconds", carrier, len(points), len(want))
			}
			for second, p := range points {
				if int(seconds(p[0])) != second || math.Abs(rate(p[1])-want[second]) > 10 {
					t.Errorf("%s is at %.0f after %.1f s, want %g in second %d", carrier, rate(p[1]), seconds(p[0]), want[second], second)
				}
			}
		}
		shades := numbers(plot, `<rect x="([\d.]+)" y="0" width="([\d.]+)"[^>]*"fault"`)
		for k, f := range saved.Drill.Faults {
			if from, to := seconds(shades[k][0]), seconds(shades[k][0]+shades[k][1]); math.Abs(from-f.From/1000)+math.Abs(to-f.Undoing/1000) > .1 {
				t.Errorf("%s is shaded from %.1f to %.1f s", f.Spec.Target, from, to)
			}
		}
	}
}

// numbers returns the two numbers of each match.
func numbers(text, pattern string) (pairs [][2]float64) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		a, _ := strconv.ParseFloat(m[1], 64)
		b, _ := strconv.ParseFloat(strings.ReplaceAll(m[2], ",", ""), 64)
		pairs = append(pairs, [2]float64{a, b})
	}
	return pairs
}

// axis turns a position into a value, by the first and the last tick.
func axis(plot, tick string) func(position float64) float64 {
	ticks := numbers(plot, tick)
	first, last := ticks[0], ticks[len(ticks)-1]
	return func(position float64) float64 {
		return first[1] + (position-first[0])*(last[1]-first[1])/(last[0]-first[0])
	}
}
