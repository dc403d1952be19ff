package source

import (
	"context"
	"slices"

	pb "qianma/middle-store/middlestorepb"
)

// Positives returns the next page of tubes that were reported positive, after the given report. A page with
// fewer than pb.MaxPositives tubes is the last.
func (s *Source) Positives(ctx context.Context, after pb.Positive) ([]pb.Positive, error) {
	tubes, _, err := askPositives(ctx, s, pb.MethodPositives, after)
	return tubes, err
}

// Swabs asks who is in up to pb.MaxSwabTubes tubes.
func (s *Source) Swabs(ctx context.Context, tubes []pb.Positive) ([]pb.Swab, error) {
	return askSwabs(ctx, s, pb.MethodSwabs, pb.SwabsRequest{Tubes: tubes})
}

// Places asks where up to pb.MaxSwabTubes swabs were taken. The answer may include other swabs of their tubes.
func (s *Source) Places(ctx context.Context, swabs []pb.Swab) ([]pb.Swab, error) {
	tubes := make([]pb.Positive, len(swabs))
	for i := range swabs {
		tubes[i].Tube = swabs[i].Tube
	}
	return askSwabs(ctx, s, pb.MethodSwabs, pb.SwabsRequest{Tubes: slices.Compact(tubes), Only: swabs})
}

// OtherDiseases provides Positives and Swabs for diseases other than COVID-19.
type OtherDiseases struct{ Source *Source }

// Positives is like Source.Positives. asOf is the freshness of the tests from the most up-to-date carrier.
func (o OtherDiseases) Positives(ctx context.Context, after pb.Positive) (_ []pb.Positive, asOf int64, _ error) {
	return askPositives(ctx, o.Source, pb.MethodAssayPositives, after)
}

// Swabs is like Source.Swabs, but includes the swabs that were taken for other diseases.
func (o OtherDiseases) Swabs(ctx context.Context, tubes []pb.Positive) ([]pb.Swab, error) {
	return askSwabs(ctx, o.Source, pb.MethodAssaySwabs, pb.SwabsRequest{Tubes: tubes})
}

// FollowPositives is Positives for a reader that keeps a cursor.
func (s *Source) FollowPositives(ctx context.Context, req pb.PositivesRequest) (*pb.PositivesResponse, error) {
	return callPositives(ctx, s, pb.MethodPositives, req)
}

func callPositives(ctx context.Context, s *Source, method string, req pb.PositivesRequest) (*pb.PositivesResponse, error) {
	out := new(pb.PositivesResponse)
	_, err := s.inTurn(ctx, "positives", method, req.Append(nil), func(answer []byte) error {
		if err := out.Decode(answer); err != nil || out.Head.AnsweredAt == 0 { // an older store sends no watermarks
			return err
		}
		return s.cfg.checkFloor(&out.Head)
	})
	return out, err
}

func askPositives(ctx context.Context, s *Source, method string, after pb.Positive) (_ []pb.Positive, asOf int64, _ error) {
	out, err := callPositives(ctx, s, method, pb.PositivesRequest{ReportedAt: after.ReportedAt, Tube: after.Tube})
	if err != nil {
		return nil, 0, err
	}
	for _, f := range out.Head.Freshness {
		if f.Subsystem == "nucleic" {
			asOf = max(asOf, f.AsOf)
		}
	}
	return out.Positives, asOf, nil
}

func askSwabs(ctx context.Context, s *Source, method string, req pb.SwabsRequest) ([]pb.Swab, error) {
	var out pb.SwabsResponse
	_, err := s.inTurn(ctx, "swabs", method, req.Append(nil), out.Decode)
	return out.Swabs, err
}
