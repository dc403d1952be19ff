package appointments

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"qianma/cluster/intake"
	"qianma/cluster/machine"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

type closedReplica struct{ machine.Proposer }

func (closedReplica) View(context.Context, int, bool) (machine.View, error) {
	return nil, errors.New("closed")
}

func TestOpeningsThatCannotBeReadAreLogged(t *testing.T) {
	var said strings.Builder
	h := &Handler{Intake: &intake.Intake{Proposer: closedReplica{}}, ShardOf: func([]byte) int { return 1 }, Log: slog.New(slog.NewTextHandler(&said, nil))}
	site := &pb.Site{Site: "520103-01", Division: "520103"}
	for range 2 {
		h.applyOwnerDivisions(t.Context(), site)
	}
	if site.Division != "520103" || strings.Count(said.String(), "shard=1 reason=closed") != 1 {
		t.Errorf("the site is of %s, and the log has %q", site.Division, said.String())
	}
}
