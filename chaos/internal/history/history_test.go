package history

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/chaos/internal/oracle"
)

// TestHistoriesReachEveryVerb: seeds that only ever got refusals, or never came to a verb, would
// agree with any product.
func TestHistoriesReachEveryVerb(t *testing.T) {
	answers, levels := map[string]oracle.Answer{}, map[oracle.Level]bool{}
	for seed := range uint64(20) {
		m, now := oracle.New(homes), time.Unix(0, 0)
		for _, s := range Draw(1+seed, 200) {
			m.At(s.N, now, s.Carrier)
			if a := verbOf(s.Verb).model(m, callers[s.By], s.Args); a != oracle.Done|oracle.Refused {
				answers[s.Verb] |= a
			}
			levels[m.Code(people[0]).Level], now = true, now.Add(time.Second+s.duration())
		}
	}
	for _, v := range verbs {
		byHand := !slices.ContainsFunc(worldVerbs, func(w verb) bool { return w.name == v.name })
		if got := answers[v.name]; got&^oracle.Refused == 0 || byHand && got&oracle.Refused == 0 {
			t.Errorf("%s is only ever %q", v.name, got)
		}
	}
	if len(levels) != len(oracle.Levels) {
		t.Errorf("only these levels are reached: %v", levels)
	}
}

// TestYearsReachEveryFate: a product that deletes nothing, or everything old, must not pass the seeds of make test.
func TestYearsReachEveryFate(t *testing.T) {
	answers, fates := map[string]oracle.Answer{}, map[string]bool{}
	for seed := range uint64(3) {
		m, now := oracle.New(homes), time.Unix(0, 0)
		for _, s := range DrawYears(1+seed, 200) {
			m.At(s.N, now, s.Carrier)
			if answers[s.Verb] |= s.answer(m); s.Verb == "policy" && !m.IsCut() {
				for _, f := range m.Facts() {
					fates[f.Class+" "+string(f.Fate)] = true
				}
			}
			now = now.Add(time.Second + s.duration())
		}
	}
	for _, v := range yearVerbs {
		if answers[v.name]&oracle.Done == 0 {
			t.Errorf("%s is never done", v.name)
		}
	}
	for _, want := range strings.Split("tests young,tests preserved,tests expired,tests erased,declarations expired,declarations erased,measures young,measures expired,measures erased", ",") {
		if !fates[want] {
			t.Errorf("no sweep is checked for %s", want)
		}
	}
}

func TestThemesNameVerbs(t *testing.T) {
	for _, name := range strings.Fields(strings.Join(themes, " ")) {
		if verbOf(name) == nil {
			t.Errorf("%s is no verb", name)
		}
	}
}

func TestASeedIsOneHistoryAndItsStoryReadsBack(t *testing.T) {
	steps := Draw(7, 200)
	story := (&Failure{Steps: steps, Answers: make([]oracle.Answer, len(steps)), Err: errors.New("two\nlines")}).Error()
	if read, err := Parse(story); err != nil || !reflect.DeepEqual(read, Draw(7, 200)) {
		t.Errorf("the story is read as another history: %v\n%s", err, story)
	}
	for _, line := range []string{"1 unicom an", "x unicom an appeal", "1 telecom an appeal", "1 unicom stranger appeal", "1 unicom an sing", "1 unicom an appeal person", "1 unicom an appeal"} {
		if _, err := Parse(line); err == nil || !strings.Contains(err.Error(), line) {
			t.Errorf("%q: %v", line, err)
		}
	}
}

// TestShrinkKeepsWhatFailsAndNoMore has a product fail at a restart after any list with one person on it.
func TestShrinkKeepsWhatFailsAndNoMore(t *testing.T) {
	play := func(steps []Step) *Failure {
		listed := false
		for i, s := range steps {
			if listed = listed || s.Verb == "upload" && slices.Contains(s.Args.people(), "bo"); listed && s.Verb == "restart" {
				return &Failure{Steps: steps[:i+1]}
			}
		}
		return nil
	}
	got := Shrink(play(Draw(1, 1000)), play).Steps
	if len(got) != 2 || got[0].Args["people"] != "bo" || len(got[0].Args) != 3 || got[0].Carrier+got[1].Carrier != 0 {
		t.Errorf("shrunk to %v", got)
	}
}
