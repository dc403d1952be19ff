package demo

import (
	"context"

	"qianma/services/qianma/internal/api/displayapi"
)

var helpPart = part{
	name:    "help",
	summary: "another close contact asks for medicine",
	send: func(ctx context.Context, s *session) error {
		p := s.contacts[3]
		if err := s.await(ctx, []promise{{p, "red", "close_contact"}}); err != nil { // only who is restricted can ask
			return err
		}
		_, err := s.as(anyPhone).write(ctx, displayapi.AskForHelp(displayapi.AskForHelpRequest{
			Document: p.document, Need: "medicine", Text: "降压药只够两天了。" + invented, Phone: p.phone,
		}))
		return err
	},
}
