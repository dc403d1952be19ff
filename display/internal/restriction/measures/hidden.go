package measures

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
)

// withHidden returns named, which are measures of one disease, plus the measures that would replace them after a lift.
// An example is a weak positive after a strong positive. If tube is set, only that tube's measures are added.
func (s *Service) withHidden(c *code.Evaluation, named []displaypb.NamedMeasure, tube string) []displaypb.NamedMeasure {
	now := s.Now()
	r := s.board.Recent(now)
	if r == nil || c.Person == nil || len(named) == 0 {
		return named
	}
	d, own := r.Diseases.Find(named[0].Disease), ofDisease(r.InForce(now), named[0].Disease)
	if d == nil || d.File == nil || len(own) == 0 {
		return named
	}
	var held Held
	for _, state := range c.States() {
		held.Add(state.Extra)
	}
	homes, _ := homesOf(s.Core, c.States()) // whoever may be anywhere is covered
	p := s.personUnder(c, r, own, &Held{Lifts: held.Lifts}, c.Person, homes)
	standing := Standing(c)
	stays := func(m displaypb.NamedMeasure) bool {
		return cmp.Or(tube, m.Tube) != m.Tube || slices.ContainsFunc(standing, func(o displaypb.NamedMeasure) bool { return o.ID == m.ID })
	}
	for next := named; len(next) > 0; named = append(named, next...) {
		for _, m := range next {
			p.Lifted = append(p.Lifted, m.ID)
		}
		next = slices.DeleteFunc(measuresOf(d.File.Weigh(p, now)), stays)
	}
	return named
}
