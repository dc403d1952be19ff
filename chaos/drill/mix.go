package drill

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"qianma/chaos/fault"
)

// Mix injects every pair of a set of faults, in an order and at times derived from the seed. It covers combinations that
// a drill's author would not think of.
type Mix struct {
	Slot fault.Duration `yaml:"slot" json:"slot"` // time between the starts of two pairs
	Of   []fault.Spec   `yaml:"of" json:"of"`
}

// validate reports every mistake in the mix.
func (m *Mix) validate(bad func(format string, args ...any)) {
	if len(m.Of) < 2 {
		bad("mix.of has %d faults: a pair takes two", len(m.Of))
	}
	for _, s := range m.Of {
		if _, ok := fault.Catalogue[s.Fault]; !ok {
			bad("mix: there is no fault %q", s.Fault)
		}
		if s.For <= 0 || s.For > m.Slot/2 {
			bad("mix: %s lasts %s; half of a slot (%s) is the most, so that the province is whole between two pairs", s.Fault, s.For, m.Slot)
		}
	}
}

// pairs returns the number of pairs.
func (m *Mix) pairs() int { return len(m.Of) * (len(m.Of) - 1) / 2 }

func (m *Mix) length() fault.Duration { return m.Slot * fault.Duration(m.pairs()) }

// Drawn returns the drill with the steps of its mix generated from the seed. A drill without a mix is unchanged.
func (d *Drill) Drawn(seed uint64, carriers []string) *Drill {
	if d.Mix == nil {
		return d
	}
	out := *d
	out.Steps = d.Mix.draw(rand.New(rand.NewPCG(seed, 0)), carriers)
	return &out
}

// draw shuffles the pairs, moves each pair to the other carrier at random, and starts its second fault at a random time
// during its first.
func (m *Mix) draw(random *rand.Rand, carriers []string) (steps []Step) {
	var pairs [][2]fault.Spec
	for i, a := range m.Of {
		for _, b := range m.Of[i+1:] {
			pairs = append(pairs, [2]fault.Spec{a, b})
		}
	}
	random.Shuffle(len(pairs), func(i, j int) { pairs[i], pairs[j] = pairs[j], pairs[i] })
	for i, p := range pairs {
		if random.IntN(2) == 1 {
			p[0], p[1] = p[1], p[0]
		}
		if random.IntN(2) == 1 {
			p[0].Target, p[1].Target = swapCarriers(p[0].Target, carriers), swapCarriers(p[1].Target, carriers)
		}
		avoidDeadCarrier(&p, carriers)
		at := m.Slot * fault.Duration(i)
		steps = append(steps, Step{At: at, Spec: p[0]}, Step{At: at + fault.Duration(random.Int64N(int64(p[0].For))), Spec: p[1]})
	}
	return steps
}

// avoidDeadCarrier moves one fault of a pair to the other carrier if the other fault takes its whole carrier down, because a
// process that is already down cannot be stopped again.
func avoidDeadCarrier(p *[2]fault.Spec, carriers []string) {
	for i := range p {
		lost, whole := strings.CutPrefix(p[i].Target, "carrier:")
		if other := &p[1-i]; whole && strings.HasSuffix(other.Target, "@"+lost+")") {
			other.Target = swapCarriers(other.Target, carriers)
		}
	}
}

// swapCarriers replaces each carrier in a target expression with the next carrier.
func swapCarriers(target string, carriers []string) string {
	var to []string
	for i, c := range carriers {
		to = append(to, c, carriers[(i+1)%len(carriers)])
	}
	return strings.NewReplacer(to...).Replace(target)
}

// String lists the faults that the pairs are made of.
func (m *Mix) String() string {
	var names []string
	for _, s := range m.Of {
		names = append(names, fmt.Sprintf("%s %s", s.Fault, s.Target))
	}
	slices.Sort(names)
	return fmt.Sprintf("%d pairs of %s", m.pairs(), strings.Join(names, ", "))
}
