package history

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"qianma/chaos/internal/oracle"
)

// themes are verbs that a history has more of. A fault that takes five steps of one kind in a row
// hardly shows among all kinds. Seeds have them in turn, so that a few seeds have each.
var themes = []string{
	"cut heal contest restrict release answer upload-again add-rows",
	"upload upload-again add-rows drop-row approve-list withdraw-list",
	"restrict appeal answer approve",
	"publish take-back wait approve retract",
	"swab receive report report-again void-result void-swab discharge approve",
	"upload approve-list lead match approve",
}

// Draw is the history of a seed. It needs no province: the model says what there is to act on.
func Draw(seed uint64, steps int) []Step { return draw(seed, steps, false) }

func draw(seed uint64, steps int, years bool) (history []Step) {
	d := &dice{Rand: rand.New(rand.NewPCG(seed, 0)), m: oracle.New(homes)}
	// Beside its theme each seed favours some verbs and some people, so that their steps meet often.
	var bag, idle []*verb
	theme := strings.Fields(themes[seed%uint64(len(themes))])
	verbs := verbs
	if years {
		verbs, theme = allVerbs, append(theme, "swab", "report", "restrict", "approve", "approve-list", "heal")
	}
	for i, v := range verbs {
		if v.weight == 0 {
			idle = append(idle, &verbs[i])
			continue
		}
		weight := v.weight * pick(d, 1, 1, 1, 3)
		if slices.Contains(theme, v.name) {
			weight = 5 * max(v.weight, 6)
		}
		bag = append(bag, slices.Repeat([]*verb{&verbs[i]}, weight)...)
	}
	d.people = append(slices.Repeat([]oracle.Person{pick(d, people...)}, 3), people...)
	d.offices = append(slices.Repeat([]oracle.Office{pick(d, offices...)}, 4), offices...)
	// Verbs without a weight change nothing. They have dice of their own, and so leave a seed's other steps as they are.
	aside := &dice{Rand: rand.New(rand.NewPCG(seed, 1)), m: d.m}
	for now := time.Unix(0, 0); len(history) < steps; now = now.Add(time.Second) {
		d, bag := d, bag
		if aside.oneIn(40) {
			d, bag = aside, idle
		}
		v := pick(d, bag...)
		s := Step{N: len(history) + 1, Carrier: d.IntN(2), Verb: v.name, Args: Args{}}
		d.m.At(s.N, now, s.Carrier)
		if s.By = v.draw(d, s.Args); years {
			d.stretch(s)
		}
		if s.By != "" && s.answer(d.m) != oracle.Unspecified {
			history, now = append(history, s), now.Add(s.takes())
		}
	}
	return history
}

// takes is how much time the step lets pass.
func (s Step) takes() time.Duration {
	switch s.Verb {
	case "wait":
		return time.Duration(s.Args.number("hours")) * time.Hour
	case "age", "leap":
		return s.Args.days()
	}
	return 0
}

// dice draw the arguments of steps.
type dice struct {
	*rand.Rand
	m       *oracle.Model
	people  []oracle.Person
	offices []oracle.Office
}

// pick is one of the choices; the zero value where there is none.
func pick[T any](d *dice, choices ...T) (zero T) {
	if len(choices) == 0 {
		return zero
	}
	return choices[d.IntN(len(choices))]
}

func (d *dice) oneIn(n int) bool { return d.IntN(n) == 0 }

// sometimes sets an argument to one of the values, once in n times.
func (d *dice) sometimes(n int, a Args, key string, values ...any) {
	if d.oneIn(n) {
		a[key] = fmt.Sprint(pick(d, values...))
	}
}

func (d *dice) person() string { return string(pick(d, d.people...)) }

// several are up to n different people.
func (d *dice) several(n int) string {
	var some []string
	for range 1 + d.IntN(n) {
		some = append(some, d.person())
	}
	slices.Sort(some)
	return strings.Join(slices.Compact(some), ",")
}

// hand mostly has the role in the office. Else it has the role somewhere, or is anybody.
func (d *dice) hand(role string, in ...oracle.Office) string {
	switch d.IntN(16) {
	case 0:
		return pick(d, names...)
	case 1, 2, 3:
		in = nil
	}
	return pick(d, slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !hands[name].Is(role, in...) })...)
}

// mostly is the right hand, and at times any with the role.
func (d *dice) mostly(right, role string) string {
	if d.oneIn(5) {
		return d.hand(role)
	}
	return right
}

// matter picks what a step is about, and names it under a key: mostly one of the newest that are
// current. It reports whether there is any.
func (d *dice) matter(a Args, key string, all []oracle.Matter) (oracle.Matter, bool) {
	if !d.oneIn(20) {
		all = slices.DeleteFunc(all, func(x oracle.Matter) bool { return !x.Current })
	}
	if d.oneIn(2) {
		all = all[max(0, len(all)-2):]
	}
	x := pick(d, all...)
	a[key] = fmt.Sprint(x.N)
	return x, x.N != 0
}

// about is the draw of a verb that acts on one of some matters.
func about(key string, all func(*oracle.Model) []oracle.Matter, draw func(*dice, Args, oracle.Matter) string) func(*dice, Args) string {
	return func(d *dice, a Args) string {
		if x, ok := d.matter(a, key, all(d.m)); ok {
			return draw(d, a, x)
		}
		return ""
	}
}
