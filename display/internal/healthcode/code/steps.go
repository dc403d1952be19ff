package code

import (
	"encoding/json"

	"qianma/display/colour"
	"qianma/display/internal/healthcode/steps"
)

// AnswerStep is something that the person should do next.
type AnswerStep = steps.Step

// appendNextSteps appends the member next_steps, with a comma before it, unless the person is free.
func (c *Evaluation) appendNextSteps(b []byte, lang colour.Lang) []byte {
	next := steps.Next(c.Rules, &c.Input, &c.Verdict, lang)
	if len(next) == 0 {
		return b
	}
	raw, err := json.Marshal(next)
	if err != nil { // a year beyond 9999; the code is shown without steps
		return b
	}
	return append(append(b, `,"next_steps":`...), raw...)
}
