package equal

// proof shows that holders have the same facts while writes continue, when their watermarks are never all equal at
// once. Two holders that were ever seen with the same watermark (sequence number and running digest) have the same
// facts up to that watermark, so proof puts them into one group. Only watermarks at or beyond the initial highest
// watermark count. The proof is complete when, for each origin, all its holders are in one group.
type proof struct {
	holders        []Holder
	want           map[string]Mark    // by origin: the highest watermark when the proof began
	seen           map[originMark]int // the first holder that was seen with each watermark
	groupsByOrigin map[string][]int   // by origin: the group of each holder
}

type originMark struct {
	origin string
	mark   Mark
}

func newProof(want map[string]Mark, holders []Holder) *proof {
	p := &proof{holders, map[string]Mark{}, map[originMark]int{}, map[string][]int{}}
	for origin, m := range want {
		if m.Seq == 0 {
			continue
		}
		p.want[origin] = m
		for i := range holders {
			p.groupsByOrigin[origin] = append(p.groupsByOrigin[origin], i) // each holder starts in its own group
		}
	}
	return p
}

// observe records the holders' watermarks, and reports whether the proof is complete.
func (p *proof) observe(answers []*marksResponse) bool {
	for origin, want := range p.want {
		for i, a := range answers {
			if a == nil || a.Origins[origin].Seq < want.Seq || !p.holders[i].shouldHold(a, origin) {
				continue
			}
			at := originMark{origin, a.Origins[origin]}
			if first, known := p.seen[at]; known {
				p.join(origin, first, i)
			} else {
				p.seen[at] = i
			}
		}
	}
	for origin, groups := range p.groupsByOrigin {
		firstGroup := -1
		for i := range p.holders {
			if !p.holders[i].shouldHold(answers[i], origin) {
				continue
			}
			if firstGroup >= 0 && groups[i] != firstGroup {
				return false
			}
			firstGroup = groups[i]
		}
	}
	return true
}

func (p *proof) join(origin string, a, b int) {
	groups := p.groupsByOrigin[origin]
	from, to := groups[b], groups[a]
	for i := range groups {
		if groups[i] == from {
			groups[i] = to
		}
	}
}

// report returns the result of a complete proof. It covers the facts that existed when the proof began.
func (p *proof) report() Report {
	r := Report{Equal: true, Origins: p.want, Holders: len(p.holders), Unreachable: map[string]string{}}
	for _, m := range p.want {
		r.Facts += m.Seq
	}
	return r
}
