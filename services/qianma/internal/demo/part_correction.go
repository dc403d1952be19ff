package demo

import "context"

var correctionPart = part{
	name:    "mistake",
	summary: "a booth takes somebody out of a tube that has its result; where access is enforced that waits for approval",
	send: func(ctx context.Context, s *session) error {
		at := s.sites[7]
		swab := s.boxes(at)[lastDay].swabs[poolSize-1]
		_, err := s.asAt(at, at.booth()).write(ctx, "nucleic", "/v1/corrections", object{
			"tube": swab.Tube, "document": swab.Document, "operator": nurse, "reason": "扫了证件，没有采样" + invented, "corrected_at": s.end,
		})
		return err
	},
}
