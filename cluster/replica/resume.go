package replica

import (
	"cmp"
	"context"
	"errors"
	"io"

	"github.com/hashicorp/raft"

	"qianma/cluster/problem"
	"qianma/cluster/replica/state"
)

var errReceiving = errors.New("replica: the member still receives an earlier snapshot")

// resumer shortens a snapshot, and its request, by the files that a member kept from an interrupted
// transfer.
type resumer func(ctx context.Context, to raft.ServerID, req *raft.InstallSnapshotRequest, snapshot io.Reader) error

// resume is a resumer. A member of release 0.2 gets the whole snapshot.
func (s *shared) resume(ctx context.Context, to raft.ServerID, req *raft.InstallSnapshotRequest, snapshot io.Reader) error {
	name, _ := splitID(to)
	asking, cancel := context.WithTimeout(ctx, stallTimeouts*s.cfg.Tuning.RPCTimeout)
	defer cancel()
	raw, err := s.cfg.Calls.Call(asking, name, methodOffer, s.request().b)
	d := newDec(raw)
	offer, known := d.raw(), d.flag()
	switch {
	case err != nil && problem.From(err).Code == problem.Unsupported:
		return nil
	case err != nil || d.bad: // a whole snapshot would discard the member's kept files
		return cmp.Or(err, errWire)
	case !known:
		return errReceiving
	}
	whole := req.Size
	if req.Size, err = state.Resume(ctx, snapshot, offer); err == nil && req.Size < whole {
		s.log.Info("resuming a snapshot", "member", name, "bytes", whole, "left", req.Size)
	}
	return err
}
