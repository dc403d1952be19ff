package demo

import (
	"context"

	"qianma/internal/api/displayapi"
)

var casePart = part{
	name:    "case",
	summary: "the first pool's positive person, confirmed by an officer and an approver",
	send: func(ctx context.Context, s *session) error {
		at := timestamp(s.at(caseDay, 14))
		return s.decide(ctx, officer, approver, displayapi.Restrict(displayapi.Restriction{
			Document: s.patient.document, Reason: "confirmed", Evidence: "单管复检阳性，定点医院确诊" + invented,
			Source: guiyang, Reference: "DEMO-CASE-1", From: at, At: at, Approver: approver.Principal,
		}))
	},
	promises: func(w *week) []promise { return []promise{{w.patient, "red", "confirmed"}} },
}
