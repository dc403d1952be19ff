package main

import (
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"qianma/internal/domain/synthetic"
)

// turn is a change of a code, with the highest-risk reason of the new code.
type turn struct{ From, FromLevel, To, ToLevel, Reason string }

// judge evaluates a draft rule set for everybody.
func (b *bench) judge(draft any) (people int, turns map[turn]int, err error) {
	turns = map[turn]int{}
	for after := ""; ; {
		var page struct {
			People int
			Next   string
			Turned []struct {
				From, To, Reason string
				FromLevel        string `json:"from_level"`
				ToLevel          string `json:"to_level"`
				People           int
			}
		}
		path := "/v1/rule-sets/what-if?division=" + synthetic.Prefecture
		if after != "" {
			path += "&after=" + after
		}
		if err := b.doors[0].ask(path, object{"rule_set": draft}, &page); err != nil {
			return 0, nil, err
		}
		people += page.People
		for _, t := range page.Turned {
			turns[turn{t.From, t.FromLevel, t.To, t.ToLevel, t.Reason}] += t.People
		}
		if after = page.Next; after == "" {
			return people, turns, nil
		}
	}
}

// everybody returns every person's code. It spreads the requests over all displays.
func (b *bench) everybody() ([]shown, error) {
	out, faults := make([]shown, max(b.options.people, b.used)), make([]error, len(b.doors))
	var wg sync.WaitGroup
	for i, d := range b.doors {
		wg.Go(func() {
			for at := i * batch; at < len(out) && faults[i] == nil; at += len(b.doors) * batch {
				var got []shown
				got, faults[i] = d.codes(b.ids(at, min(batch, len(out)-at)))
				copy(out[at:], got)
			}
		})
	}
	wg.Wait()
	return out, errors.Join(faults...)
}

// whatIf measures evaluating a draft rule set while phones request codes. It then publishes
// the draft and compares everybody's code with the prediction.
func (b *bench) whatIf() error {
	if err := b.preload(); err != nil {
		return err
	}
	few := min(1000, b.options.people/50)
	if _, err := b.test(b.tests[0], b.next(few), few, "positive"); err != nil {
		return err
	}
	listed := b.next(few)
	if err := b.restrict("W1", listed, few, 0, object{"reason": "spacetime"}); err != nil {
		return err
	}
	if _, err := b.all(time.Now(), b.ids(0, b.used)[listed-few:], func(i int) string {
		if i < few {
			return "red"
		}
		return "green"
	}); err != nil {
		return err
	}
	var sets struct {
		RuleSets []struct {
			RuleSet object `json:"rule_set"`
		} `json:"rule_sets"`
	}
	if err := b.doors[0].ask("/v1/rule-sets", nil, &sets); err != nil {
		return err
	}
	draft := sets.RuleSets[0].RuleSet
	draft["version"] = 1
	draft["positive"] = object{"level": "orange", "hours": 336}
	draft["display"].(object)["yellow"] = object{"colour": "yellow", "word": object{"zh": "黄码", "en": "Yellow"}}
	began := time.Now()
	people, expected, err := b.judge(draft)
	if err != nil {
		return err
	}
	took := time.Since(began)
	b.say("what-if", took <= time.Minute, "%d people judged by a draft in %s", people, seconds(took))

	if b.displays > 0 {
		length := max(b.length, took)
		alone, with, err := b.beside(length, func(int) (err error) {
			for end := time.Now().Add(length); err == nil && time.Now().Before(end); {
				_, _, err = b.judge(draft)
			}
			return err
		})
		if err != nil {
			return err
		}
		b.say("", with <= 1.2*alone, "p99 of %d codes/s beside it %.1f ms, without %.1f ms", b.displays, with, alone)
	}
	before, err := b.everybody()
	if err != nil {
		return err
	}
	from := time.Now().Add(2 * time.Second)
	draft["effective_from"] = from.UTC().Format(time.RFC3339Nano)
	if err := b.doors[0].ask("/v1/rule-sets", object{"rule_set": draft, "operator": "wang", "approver": "li", "source": "520000"}, nil); err != nil {
		return err
	}
	<-time.After(time.Until(from.Add(3 * time.Second))) // each display looks for rules once a second
	after, err := b.everybody()
	if err != nil {
		return err
	}
	turned, n := map[turn]int{}, 0
	for i := range after {
		x, y := &before[i], &after[i]
		if x.Colour != y.Colour || x.Level != y.Level {
			turned[turn{x.Colour, x.Level, y.Colour, y.Level, y.Reasons[0]}]++
			n++
		}
	}
	same := maps.Equal(turned, expected) && people == len(after)
	b.say("", same, "in force it turns %d people, as it said", n)
	if !same {
		fmt.Printf("  said of %d people: %v\n  is of %d people: %v\n", people, expected, len(after), turned)
	}
	return nil
}
