package demo

import (
	"context"

	"qianma/internal/api/displayapi"
)

var helpPart = part{
	name:    "help",
	summary: "another close contact asks urgently for medicine",
	send: func(ctx context.Context, s *session) error {
		p := s.contacts[3]
		if err := s.await(ctx, []promise{{p, "red", "close_contact"}}); err != nil { // only a restricted person can ask
			return err
		}
		_, err := s.as(anyPhone).write(ctx, displayapi.AskForHelp(displayapi.AskForHelpRequest{
			Document: p.document, Need: "medicine", Text: "胰岛素今天用完。" + invented, Urgent: true, Phone: p.phone,
		}))
		return err
	},
}
