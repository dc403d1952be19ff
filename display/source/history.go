package source

import (
	"context"

	pb "qianma/middle-store/middlestorepb"
)

// History fetches one page of a person's complete test history. The answer is not cached or written to the copy.
func (s *Source) History(ctx context.Context, req pb.HistoryRequest) (out pb.HistoryResponse, err error) {
	_, err = s.inTurn(ctx, "history", pb.MethodHistory, req.Append(nil), func(answer []byte) error {
		if err := out.Decode(answer); err != nil {
			return err
		}
		if len(out.Page.Persons) != 1 || out.Next != 0 && req.Before != 0 && out.Next >= req.Before {
			return pb.ErrMalformed
		}
		return s.cfg.checkFloor(&out.Page)
	})
	return out, err
}
