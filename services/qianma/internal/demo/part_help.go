package demo

import "context"

var helpPart = part{
	name:    "help",
	summary: "another close contact asks for medicine",
	send: func(ctx context.Context, s *session) error {
		p := s.contacts[3]
		if err := s.await(ctx, []promise{{p, "red", "close_contact"}}); err != nil { // only who is restricted can ask
			return err
		}
		_, err := s.as(anyPhone).write(ctx, "display", "/v1/help", object{"document": p.document, "need": "medicine", "text": "降压药只够两天了。" + invented, "phone": p.phone})
		return err
	},
}
