package demo

import (
	"context"

	"qianma/internal/api/displayapi"
)

var appealPart = part{
	name:    "appeal",
	summary: "one close contact says that they were elsewhere, and waits for an answer",
	send: func(ctx context.Context, s *session) error {
		appellant := s.contacts[2]
		if err := s.await(ctx, []promise{{appellant, "red", "close_contact"}}); err != nil { // only a restricted person can appeal
			return err
		}
		_, err := s.as(anyPhone).write(ctx, displayapi.FileAppeal(displayapi.FileAppealRequest{
			Document: appellant.document, Text: "那天我在外地出差，没有去过那家餐馆，有车票为证。" + invented,
		}))
		return err
	},
}
