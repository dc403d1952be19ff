package check

import "qianma/chaos/model"

// CodeServers returns the findings CodeColours and CodeAnswers. Unlike StaleGreen, these checks also apply to answers
// that are marked as old.
func CodeServers(h *model.History) []Finding {
	colours, answers := Finding{Name: CodeColours}, Finding{Name: CodeAnswers}
	for i, op := range h.Ops {
		if op.Kind != model.Glance {
			continue
		}
		answers.Looked++
		if op.Outcome != model.OK {
			answers.addViolation("request %d got no code from %s: %s", i, op.Node, op.Code)
			continue
		}
		colours.Looked++
		if op.View.Colour != op.Colour {
			colours.addViolation("answer %d of %s shows %s to a person who is %s", i, op.Node, op.View.Colour, op.Colour)
		}
	}
	return []Finding{colours, answers}
}
