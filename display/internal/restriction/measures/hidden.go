package measures

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
)

// withHidden appends to toLift, a set of measures of one disease, the measures that they mask and that
// would appear after the lift. An example is a weak positive after a strong positive. If tube is set,
// only that tube's measures are added.
func (s *Service) withHidden(c *code.Evaluation, toLift []displaypb.NamedMeasure, tube string) []displaypb.NamedMeasure {
	now := s.Now()
	declared := s.board.Recent(now)
	if declared == nil || c.Person == nil || len(toLift) == 0 {
		return toLift
	}
	d, relevant := declared.Diseases.Find(toLift[0].Disease), ofDisease(declared.InForce(now), toLift[0].Disease)
	if d == nil || d.File == nil || len(relevant) == 0 {
		return toLift
	}
	var records Held
	for _, state := range c.States() {
		records.Add(state.Extra)
	}
	homes, _ := homesOf(s.Core, c.States()) // if the homes are unreadable, the person counts as covered
	p := s.personUnder(c, declared, relevant, &Held{Lifts: records.Lifts}, c.Person, homes)
	visible := Standing(c)
	isSkipped := func(m displaypb.NamedMeasure) bool {
		return cmp.Or(tube, m.Tube) != m.Tube || slices.ContainsFunc(visible, func(o displaypb.NamedMeasure) bool { return o.ID == m.ID })
	}
	for next := toLift; len(next) > 0; toLift = append(toLift, next...) {
		for _, m := range next {
			p.Lifted = append(p.Lifted, m.ID)
		}
		next = slices.DeleteFunc(measuresOf(d.File.Weigh(p, now)), isSkipped)
	}
	return toLift
}
