package equal

// proof finds out whether holders that are written to hold the same facts, which at no
// instant have all got equally far. Who was ever seen at the same address with the same
// running digest holds the same facts up to there: all are equal when each is joined with
// each, over others if need be, behind the facts that there were when the proof began.
type proof struct {
	holders []Holder
	want    map[string]Mark // of each origin, the furthest mark in the beginning
	seen    map[sight]int   // who was there first
	joined  map[string][]int
}

type sight struct {
	origin string
	mark   Mark
}

func newProof(want map[string]Mark, holders []Holder) *proof {
	p := &proof{holders, map[string]Mark{}, map[sight]int{}, map[string][]int{}}
	for origin, m := range want {
		if m.Seq == 0 {
			continue
		}
		p.want[origin] = m
		for i := range holders {
			p.joined[origin] = append(p.joined[origin], i) // each with itself
		}
	}
	return p
}

// see takes in what the holders answered, and reports whether the proof is whole.
func (p *proof) see(answers []*marksResponse) bool {
	for origin, want := range p.want {
		for i, a := range answers {
			if a == nil || a.Origins[origin].Seq < want.Seq || !p.holders[i].shouldHold(a, origin) {
				continue
			}
			at := sight{origin, a.Origins[origin]}
			if first, known := p.seen[at]; known {
				p.join(origin, first, i)
			} else {
				p.seen[at] = i
			}
		}
	}
	for origin, group := range p.joined {
		one := -1
		for i := range p.holders {
			if !p.holders[i].shouldHold(answers[i], origin) {
				continue
			}
			if one >= 0 && group[i] != one {
				return false
			}
			one = group[i]
		}
	}
	return true
}

func (p *proof) join(origin string, a, b int) {
	group := p.joined[origin]
	from, to := group[b], group[a]
	for i := range group {
		if group[i] == from {
			group[i] = to
		}
	}
}

// report is the verdict of a proof that is whole: about the facts that it began with.
func (p *proof) report() Report {
	r := Report{Equal: true, Origins: p.want, Holders: len(p.holders), Unreachable: map[string]string{}}
	for _, m := range p.want {
		r.Facts += m.Seq
	}
	return r
}
