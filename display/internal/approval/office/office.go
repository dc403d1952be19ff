package office

import (
	"cmp"
	"context"
	"time"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/remote"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	pb "qianma/middle-store/middlestorepb"
)

// Office is what a part that writes stands on.
type Office struct {
	*core.Core
	Kinds     *kinds.Table // all of display
	Approvals *approvals.Service
	Remote    *remote.Carrier
	Version   func(shard int) uint32 // of the rules that a shard judges by

	// RestrictedSince returns when the oldest of what restricts a person now began, under any of their
	// documents, in Unix ms; math.MaxInt64: nothing does. It fails if a document cannot be read.
	RestrictedSince func(context.Context, identity.Person) (int64, error)
	// Outside returns the tests and doses of other provinces that count under one document.
	Outside func(document identity.Person, s *rules.State, now int64) *pb.Person
}

var errAwaits = problem.New(approvals.CodeAwaits, "it waits, and is not in force until another person approves it", "have somebody with the role approver (for rule sets: operator) send POST /v1/approvals")

// Explain finds the sentences of a code, also of one that a part's own kind of fact declares.
func (o *Office) Explain(code string) *problem.Problem {
	if code == approvals.CodeAwaits {
		return errAwaits
	}
	return cmp.Or(o.Kinds.Explain(code), rest.Explain(code))
}

// linkedWithin is how lately the other carrier was heard, for an answer to wait for it.
const linkedWithin = 10 * time.Second

// Linked reports whether another carrier is there and was heard lately.
func (o *Office) Linked() bool {
	at, applies := o.Others(approvals.Shard)
	return applies && o.Clock.Now().Sub(at) < linkedWithin
}

// Alone reports whether the province has no other carrier.
func (o *Office) Alone() bool {
	_, applies := o.Others(approvals.Shard)
	return !applies
}

// NewestList is a list with everything that was acknowledged before.
func (o *Office) NewestList(ctx context.Context, id displaypb.ID) (l rules.List, err error) {
	err = o.ReadNewest(ctx, rules.ListShard, func(v machine.View) { l = rules.ListOf(v, id) })
	return l, err
}

// versionMarks is the version of the rules from which facts have Request, Follows, ProposedAt, Doubt, TestedAt and Statement.
const versionMarks = 6

// KnowsMarks reports whether the facts of a person may have those.
func (o *Office) KnowsMarks(p identity.Person) bool { return o.Version(o.ShardOf(p)) >= versionMarks }
