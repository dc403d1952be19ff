package node

import (
	"context"
	"encoding/json"

	"qianma/cluster/access"
	"qianma/cluster/member"
	"qianma/internal/domain/identity"
)

// methodGuardian is of the governor's processes, which keep consents.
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

// IsGuardian asks whether somebody whom a pass names has a guardian's consent of a person whom it does not.
func (n *Node) IsGuardian(ctx context.Context, c *access.Caller, ward identity.Person) (yes bool, err error) {
	err = n.askGovernor(ctx, methodGuardian, guardianQuery{c.Persons, ward}, &yes)
	return yes, err
}
