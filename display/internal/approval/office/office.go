package office

import (
	"cmp"
	"context"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/remote"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/service/swabbed"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Office holds the dependencies of handlers that write.
type Office struct {
	*core.Core
	Kinds   *kinds.Table // all of display's kinds of fact
	Remote  *remote.Carrier
	Swabbed swabbed.Reader
	Version func(shard int) uint32 // returns a shard's rules version

	// Approvals is nil while the parts are being constructed, so use it only in handlers and jobs. The dependency
	// is mutual: parts propose through Approvals, and Approvals calls the parts to preview and recheck a proposal.
	Approvals *approvals.Service

	// RestrictedSince returns the start, in Unix ms, of the oldest reason that now restricts a person under
	// any linked document, or math.MaxInt64 if there is none. It fails if a document cannot be read.
	RestrictedSince func(context.Context, identity.Person) (int64, error)
	// HasCovidIn reports whether an outbreak of COVID-19 is, or may be, in force in any part of a division.
	HasCovidIn func(division string, now int64) bool
	// Outside returns the tests and doses of other provinces that count under one document.
	Outside func(document identity.Person, s *rules.State, now int64) *pb.Person
}

var errAwaits = problem.New(approvals.CodeAwaits, "it waits, and is not in force until another person approves it", "have somebody with the role approver (for rule sets: operator) send POST /v1/approvals")

// Explain returns the message and fix for an error code, including the codes that kinds of fact declare.
func (o *Office) Explain(code string) *problem.Problem {
	if code == approvals.CodeAwaits {
		return errAwaits
	}
	return cmp.Or(o.Kinds.Explain(code), rest.Explain(code))
}

// linkedWithin is how recently the other carrier must have been heard from to count as reachable.
const linkedWithin = 10 * time.Second

// Linked reports whether the province has another carrier, and that carrier is reachable.
func (o *Office) Linked() bool {
	at, applies := o.Others(approvals.Shard)
	return applies && o.Clock.Now().Sub(at) < linkedWithin
}

// Alone reports whether the province has no other carrier.
func (o *Office) Alone() bool {
	_, applies := o.Others(approvals.Shard)
	return !applies
}

// NewestList reads a list linearizably.
func (o *Office) NewestList(ctx context.Context, id displaypb.ID) (l rules.List, err error) {
	err = o.ReadNewest(ctx, rules.ListShard, func(v machine.View) { l = rules.ListOf(v, id) })
	return l, err
}

// rulesV6 is the version of the rules from which facts have Request, Follows, ProposedAt, Doubt, TestedAt and Statement.
const rulesV6 = 6

// SupportsV6Fields reports whether the person's shard can store the fields that rulesV6 added to facts.
func (o *Office) SupportsV6Fields(p identity.Person) bool { return o.Version(o.ShardOf(p)) >= rulesV6 }
