package demo

import (
	"context"
	"time"

	"qianma/internal/api/displayapi"
)

var roundPart = part{
	name:    "round",
	summary: "a round of tests for the whole city, open for a day and a half from the week's end",
	send: func(ctx context.Context, s *session) error {
		opens, closes := s.end, s.end.Add(36*time.Hour).Truncate(time.Hour)
		if time.Since(opens) > 23*time.Hour { // an old demo: no round opens that long ago
			return nil
		}
		return s.decide(ctx, officer, approver, displayapi.CallRound(displayapi.CallRoundRequest{
			Title: "全市核酸检测" + invented, Source: guiyang, Opens: timestamp(opens), Closes: timestamp(closes), Approver: approver.Principal,
		}))
	},
}
