package codepath

import (
	"google.golang.org/protobuf/encoding/protowire"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/exchange/paperreport"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/immunisation"
	"qianma/display/internal/outbreak/areas"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/outbreak/rounds"
	"qianma/display/internal/outbreak/vehicles"
	"qianma/display/internal/person/citizens"
	"qianma/display/internal/person/consent"
	"qianma/display/internal/person/sessions"
	"qianma/display/internal/privacy/closing"
	"qianma/display/internal/privacy/datapolicy"
	"qianma/display/internal/restriction/appeals"
	"qianma/display/internal/restriction/listfacts"
	"qianma/display/internal/restriction/measures"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/restriction/suppliers"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/task/help"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Kinds is every kind of fact of display. A part that declares kinds is listed here.
var Kinds = rules.Table(
	appeals.Kinds,
	approvals.Kinds,
	areas.Kinds,
	citizens.Kinds,
	closing.Kinds,
	consent.Kinds,
	datapolicy.Kinds,
	forget.Kinds,
	help.Kinds,
	immunisation.Kinds,
	listfacts.Kinds,
	measures.Kinds,
	outbreaks.Kinds,
	paperreport.Kinds,
	peers.Kinds,
	restrictions.Kinds,
	rounds.Kinds,
	sessions.Kinds,
	suppliers.Kinds,
	travel.Kinds,
	vehicles.Kinds,
)

// Machines makes the state machine of each shard. The watcher may be nil. With a hasher, sweeps
// also find an erased person's document number in a text.
func Machines(w rules.Watcher, h *identity.Hasher) func(shard int) machine.Machine {
	return func(int) machine.Machine { return sweptMachine{forget.New(Kinds, w).Keyed(h)} }
}

// sweptMachine adds the method Waits, by which a replica's sweeper learns which facts it must check again each day.
type sweptMachine struct{ *forget.Machine }

// Unobserved implements machine.Observed.
func (m sweptMachine) Unobserved() machine.Machine {
	return sweptMachine{m.Machine.Unobserved().(*forget.Machine)}
}

// Waits reports whether a fact is a proposal that still has its encrypted rows. An erasure removes those
// rows only after a job has marked the proposal (see forget.Replica.ProposalsJob).
func (sweptMachine) Waits(fact []byte) bool {
	if kind, _, _ := protowire.ConsumeTag(fact); displaypb.Kind(kind) != displaypb.KindProposalMade {
		return false
	}
	f, _ := displaypb.Decode(fact) // an invalid fact gives nil
	made, ok := f.(*displaypb.ProposalMade)
	return ok && made.KeyID != ""
}
