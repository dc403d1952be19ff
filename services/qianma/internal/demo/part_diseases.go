package demo

import (
	"context"

	"qianma/internal/api/displayapi"
	commands "qianma/services/qianma/internal/office/officer"
)

var diseasesPart = part{
	name:    "diseases",
	summary: "measles as a published disease, without an outbreak",
	send: func(ctx context.Context, s *session) error {
		return s.decide(ctx, operator, secondOperator, displayapi.PublishDisease(displayapi.DiseaseDraft{Disease: commands.Measles, Approver: secondOperator.Principal}))
	},
}
