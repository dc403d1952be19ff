package history

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"qianma/chaos/internal/oracle"
)

// themes are groups of verbs that a history draws more often. A bug that needs five related steps in a row would rarely
// show if all verbs were equally likely. Seeds take the themes in turn, so that a few seeds cover all themes.
var themes = []string{
	"cut heal contest restrict release answer upload-again add-rows",
	"upload upload-again add-rows drop-row approve-list withdraw-list",
	"restrict appeal answer approve",
	"publish take-back wait approve retract",
	"swab receive report report-again void-result void-swab discharge approve",
	"upload approve-list lead match approve",
}

// Draw generates the history of a seed. It needs no province: the model supplies the objects to act on.
func Draw(seed uint64, steps int) []Step { return draw(seed, steps, false) }

func draw(seed uint64, steps int, years bool) (history []Step) {
	d := &generator{Rand: rand.New(rand.NewPCG(seed, 0)), m: oracle.New(homes)}
	// Beside its theme, each seed favours some verbs and some people, so that steps often interact.
	var weighted, noOps []*verb
	theme := strings.Fields(themes[seed%uint64(len(themes))])
	verbs := verbs
	if years {
		verbs, theme = allVerbs, append(theme, "swab", "report", "restrict", "approve", "approve-list", "heal")
	}
	for i, v := range verbs {
		if v.weight == 0 {
			noOps = append(noOps, &verbs[i])
			continue
		}
		weight := v.weight * pick(d, 1, 1, 1, 3)
		if slices.Contains(theme, v.name) {
			weight = 5 * max(v.weight, 6)
		}
		weighted = append(weighted, slices.Repeat([]*verb{&verbs[i]}, weight)...)
	}
	d.people = append(slices.Repeat([]oracle.Person{pick(d, people...)}, 3), people...)
	d.offices = append(slices.Repeat([]oracle.Office{pick(d, offices...)}, 4), offices...)
	// Verbs without a weight change nothing. They have their own generator, so a seed's other steps stay the same.
	noOpGenerator := &generator{Rand: rand.New(rand.NewPCG(seed, 1)), m: d.m}
	for now := time.Unix(0, 0); len(history) < steps; now = now.Add(time.Second) {
		d, weighted := d, weighted
		if noOpGenerator.oneIn(40) {
			d, weighted = noOpGenerator, noOps
		}
		v := pick(d, weighted...)
		s := Step{N: len(history) + 1, Carrier: d.IntN(2), Verb: v.name, Args: Args{}}
		d.m.At(s.N, now, s.Carrier)
		if s.By = v.draw(d, s.Args); years {
			d.stretch(s)
		}
		if s.By != "" && s.answer(d.m) != oracle.Unspecified {
			history, now = append(history, s), now.Add(s.duration())
		}
	}
	return history
}

// duration returns how much time the step lets pass.
func (s Step) duration() time.Duration {
	switch s.Verb {
	case "wait":
		return time.Duration(s.Args.number("hours")) * time.Hour
	case "age", "leap":
		return s.Args.days()
	}
	return 0
}

// generator generates the random arguments of steps.
type generator struct {
	*rand.Rand
	m       *oracle.Model
	people  []oracle.Person
	offices []oracle.Office
}

// pick returns a random choice, or the zero value if there are none.
func pick[T any](d *generator, choices ...T) (zero T) {
	if len(choices) == 0 {
		return zero
	}
	return choices[d.IntN(len(choices))]
}

func (d *generator) oneIn(n int) bool { return d.IntN(n) == 0 }

// sometimes sets an argument to one of the values, once in n times.
func (d *generator) sometimes(n int, a Args, key string, values ...any) {
	if d.oneIn(n) {
		a[key] = fmt.Sprint(pick(d, values...))
	}
}

func (d *generator) person() string { return string(pick(d, d.people...)) }

// several returns up to n different people, separated by commas.
func (d *generator) several(n int) string {
	var some []string
	for range 1 + d.IntN(n) {
		some = append(some, d.person())
	}
	slices.Sort(some)
	return strings.Join(slices.Compact(some), ",")
}

// caller returns a caller, usually with the role in the offices, but sometimes with the role anywhere, or any caller.
func (d *generator) caller(role string, in ...oracle.Office) string {
	switch d.IntN(16) {
	case 0:
		return pick(d, callerNames...)
	case 1, 2, 3:
		in = nil
	}
	return pick(d, slices.DeleteFunc(slices.Clone(callerNames), func(name string) bool { return !callers[name].Is(role, in...) })...)
}

// mostly returns the caller named right four times in five, and otherwise any caller with the role.
func (d *generator) mostly(right, role string) string {
	if d.oneIn(5) {
		return d.caller(role)
	}
	return right
}

// pickTarget picks the object of a step and stores its number under key. It prefers objects that are recent and current. It
// reports whether there is any object.
func (d *generator) pickTarget(a Args, key string, all []oracle.Target) (oracle.Target, bool) {
	if !d.oneIn(20) {
		all = slices.DeleteFunc(all, func(x oracle.Target) bool { return !x.Current })
	}
	if d.oneIn(2) {
		all = all[max(0, len(all)-2):]
	}
	x := pick(d, all...)
	a[key] = fmt.Sprint(x.N)
	return x, x.N != 0
}

// onTarget returns the draw function of a verb that acts on one of the objects that all returns.
func onTarget(key string, all func(*oracle.Model) []oracle.Target, draw func(*generator, Args, oracle.Target) string) func(*generator, Args) string {
	return func(d *generator, a Args) string {
		if x, ok := d.pickTarget(a, key, all(d.m)); ok {
			return draw(d, a, x)
		}
		return ""
	}
}
