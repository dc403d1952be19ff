package node

import (
	"context"
	"encoding/json"
	"math"

	"qianma/cluster/access"
	"qianma/cluster/member"
	"qianma/internal/domain/identity"
)

// methodGuardian is served by the governor's processes, which keep consents.
const methodGuardian = "consent.guardian"

type guardianQuery struct {
	Persons []string // of the pass
	Ward    [len(identity.Person{})]byte
}

// ServeGuardians answers IsGuardian.
func (n *Node) ServeGuardians(is func(*access.Caller, identity.Person) (bool, error)) {
	n.RPC.Handle(methodGuardian, func(_ context.Context, raw []byte) ([]byte, error) {
		var q guardianQuery
		if err := member.Read(raw, &q); err != nil {
			return nil, err
		}
		yes, err := is(&access.Caller{Roles: access.RolesOf(access.Self), Persons: q.Persons}, q.Ward)
		if err != nil {
			return nil, err
		}
		return json.Marshal(yes)
	})
}

// IsGuardian asks whether a person named in a pass has a guardian's consent for ward, whom the pass
// does not name.
func (n *Node) IsGuardian(ctx context.Context, c *access.Caller, ward identity.Person) (yes bool, err error) {
	err = n.askGovernor(ctx, methodGuardian, guardianQuery{c.Persons, ward}, &yes)
	return yes, err
}

// methodHistory is served by the governor's processes, which keep sessions.
const methodHistory = "session.history"

type historyQuery struct {
	Principal string
	Persons   []string // of the pass
	Person    [len(identity.Person{})]byte
}

// ServeHistory answers Node.HistoryFrom.
func (n *Node) ServeHistory(historyFrom func(context.Context, *access.Caller, identity.Person) (int64, error)) {
	n.RPC.Handle(methodHistory, func(ctx context.Context, raw []byte) ([]byte, error) {
		var q historyQuery
		if err := member.Read(raw, &q); err != nil {
			return nil, err
		}
		from, err := historyFrom(ctx, &access.Caller{Principal: q.Principal, Roles: access.RolesOf(access.Self), Persons: q.Persons}, q.Person)
		if err != nil {
			return nil, err
		}
		return json.Marshal(from)
	})
}

// HistoryFrom asks for the time, in Unix ms, from which a citizen may see where a person has been.
// The issuer of a sign-in code could use it too, so one code opens no earlier places.
func (n *Node) HistoryFrom(ctx context.Context, c *access.Caller, p identity.Person) (int64, error) {
	from := int64(math.MaxInt64) // if no governor runs
	err := n.askGovernor(ctx, methodHistory, historyQuery{c.Principal, c.Persons, p}, &from)
	return from, err
}
