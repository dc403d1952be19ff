package replica

import (
	"cmp"
	"context"
	"errors"
	"io"

	"github.com/hashicorp/raft"

	"qianma/cluster/replica/state"
)

var errReceiving = errors.New("replica: the member still receives an earlier snapshot")

// resumer prepares a snapshot once its member has answered, and puts its size into the request. It
// leaves out the files that the member kept from an interrupted transfer.
type resumer func(ctx context.Context, to raft.ServerID, req *raft.InstallSnapshotRequest, snapshot io.Reader) error

// resume is a resumer.
func (s *shared) resume(ctx context.Context, to raft.ServerID, req *raft.InstallSnapshotRequest, snapshot io.Reader) error {
	name, _ := splitID(to)
	asking, cancel := context.WithTimeout(ctx, stallTimeouts*s.cfg.Tuning.RPCTimeout)
	defer cancel()
	raw, err := s.cfg.Calls.Call(asking, name, methodOffer, s.request().b)
	d := newDec(raw)
	offer, known := d.raw(), d.flag()
	switch {
	case err != nil || d.bad: // a whole snapshot would discard the member's kept files
		return cmp.Or(err, errWire)
	case !known:
		return errReceiving
	}
	whole, size, err := state.Prepare(ctx, snapshot, offer)
	if req.Size = size; err == nil && size < whole {
		s.log.Info("resuming a snapshot", "member", name, "bytes", whole, "left", size)
	}
	return err
}
