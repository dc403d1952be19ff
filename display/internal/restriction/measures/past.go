package measures

import (
	"cmp"
	"slices"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/disease"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/outbreak/outbreaks"
	pb "qianma/middle-store/middlestorepb"
)

// KeptHome reports whether a disease other than COVID-19 put a person at orange or above at any time in
// [from, until], even if the measure has ended since. liftedAt returns when a lift took effect.
func (e *Evaluator) KeptHome(c *code.Evaluation, from, until int64, liftedAt func(*displaypb.MeasureLifted) int64) bool {
	var records Held
	for _, state := range c.States() {
		records.Add(state.Extra)
	}
	declared := e.board.Recent(e.core.Now())
	tested := c.Person != nil && len(c.Person.Assays) > 0
	if !tested && len(records.Imposed) == 0 {
		return false
	}
	if declared == nil {
		return false // the outbreaks are unreadable, and Evaluator.find has marked the code as unknown
	}
	records.Lifts = slices.DeleteFunc(records.Lifts, func(f *displaypb.MeasureLifted) bool { return liftedAt(f) > from })
	homes, _ := homesOf(e.core, c.States()) // if the homes are unreadable, the person counts as covered
	for _, d := range declared.Diseases {
		relevant := slices.DeleteFunc(ofDisease(declared.Outbreaks, d.Disease), func(o *outbreaks.Outbreak) bool { return o.Until <= from || o.From > until })
		if len(relevant) == 0 || d.File == nil {
			continue
		}
		person := e.personUnder(c, declared, relevant, &records, cmp.Or(c.Person, new(pb.Person)), homes)
		if keptHome(d.File, person, from, until) {
			return true
		}
	}
	return false
}

// keptHome evaluates a person at from, and again at each later result of a swab taken by until.
// Each evaluation uses only the results known at its time.
func keptHome(file *disease.File, p disease.Person, from, until int64) bool {
	restrictedAt := func(moment int64) bool {
		asKnownThen := p
		asKnownThen.Results = slices.DeleteFunc(slices.Clone(p.Results), func(r disease.Result) bool { return r.Tested > moment })
		return slices.ContainsFunc(file.Weigh(asKnownThen, moment), func(reason colour.Reason) bool { return reason.Level >= colour.Orange && reason.Since <= until })
	}
	if restrictedAt(from) {
		return true
	}
	return slices.ContainsFunc(p.Results, func(r disease.Result) bool {
		return r.Sampled <= until && r.Tested > from && restrictedAt(r.Tested)
	})
}
