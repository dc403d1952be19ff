package source

import (
	"context"

	pb "qianma/middle-store/middlestorepb"
)

// Pseudonyms returns up to pb.MaxPersons people from first to last, inclusive, who have a test or a dose.
func (s *Source) Pseudonyms(ctx context.Context, first, last pb.PersonID) ([]pb.PersonID, error) {
	req := pb.LookupRequest{Persons: []pb.PersonID{first, last}}
	var out pb.LookupResponse
	if _, err := s.inTurn(ctx, "pseudonyms", pb.MethodPseudonyms, req.Append(nil), out.Decode); err != nil {
		return nil, err
	}
	return out.Who, nil
}
