package code

import (
	"context"
	"slices"

	"qianma/internal/domain/identity"
)

// currentWithin is the greatest age of any carrier's data at which a gate accepts a saved code without a document.
const currentWithin = 30_000 // milliseconds

// Current is what a gate learns about the holder of a saved code. It has no more than a fresh token states,
// and nothing that identifies the person. The fields are those of Presence.
type Current struct {
	Instruction     string `json:"instruction"`
	Colour          string `json:"colour"`
	UnderManagement bool   `json:"under_management"`
	NegativeWithin  int    `json:"negative_within_h"`
	TestValid       bool   `json:"test_valid"`
}

// Current evaluates a person's code now. It returns nil if nothing is known against the person, but a recent
// restriction or result could be missing.
func (h *Handler) Current(ctx context.Context, p identity.Person) (*Current, error) {
	c := evaluations.Get().(*Evaluation)
	defer evaluations.Put(c)
	present, err := h.present(ctx, c, p, "")
	if err != nil {
		return nil, err
	}
	age := h.Now() - min(c.Verdict.AsOf, c.Input.Reach())
	complete := age <= currentWithin && !present.Stale
	restricted := present.Instruction != "pass" && !c.lacksData() && slices.ContainsFunc(c.Verdict.Reasons, restricts)
	if !complete && !restricted {
		return nil, nil
	}
	present.HideCause()
	return &Current{
		Instruction: present.Instruction, Colour: present.Colour, UnderManagement: present.UnderManagement,
		NegativeWithin: present.NegativeWithin, TestValid: present.TestValid,
	}, nil
}
