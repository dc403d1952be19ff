package demo

import (
	"context"

	"qianma/internal/api/nucleicapi"
)

var correctionPart = part{
	name:    "mistake",
	summary: "a booth takes somebody out of a tube that has its result, which waits for approval",
	send: func(ctx context.Context, s *session) error {
		at := s.sites[7]
		swab := s.boxes(at)[lastDay].swabs[poolSize-1]
		_, err := s.asAt(at, at.booth()).write(ctx, nucleicapi.Correct(nucleicapi.Correcting{
			Tube: swab.Tube, Document: swab.Document, Operator: nurse, Reason: "扫了证件，没有采样" + invented, CorrectedAt: timestamp(s.end),
		}))
		return err
	},
}
