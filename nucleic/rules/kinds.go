package rules

import (
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/nucleic/internal/appointments/booking"
	"qianma/nucleic/nucleicpb"
)

// kind declares a kind of fact. Most refusals are shared between kinds, and stand in Codes.
type kind struct {
	machine.Kind
	// judge holds a fact that has passed Check against all that is held of its tube.
	judge func(m *Machine, r machine.Reader, f *nucleicpb.Fact, command []byte) machine.Decision
	fold  func(m *Machine, tx machine.Tx, f *nucleicpb.Fact, raw []byte)
}

func declare(k nucleicpb.Kind, since uint32, signers machine.Signers, kept machine.Retention) machine.Kind {
	return machine.Kind{Number: uint8(k), Name: k.String(), Since: since, Signers: signers, Retention: kept}
}

var kinds = machine.MustKinds(nil,
	&kind{
		Kind:  declare(nucleicpb.KindSiteOpened, 0, machine.OnePerson, machine.Forever),
		judge: (*Machine).decideSite,
		fold:  (*Machine).foldSite,
	},
	&kind{
		Kind:  declare(nucleicpb.KindTubeOpened, 0, machine.OnePerson, retention.Tests),
		judge: (*Machine).decideTubeOpened,
		fold:  (*Machine).foldInTube,
	},
	&kind{ // most facts are of this kind, so Fold takes them before it decodes a whole Fact
		Kind: declare(nucleicpb.KindRegistered, 0, machine.OnePerson, retention.Tests),
		judge: func(m *Machine, r machine.Reader, f *nucleicpb.Fact, command []byte) machine.Decision {
			return m.decideRegistered(r, &f.Registered, command)
		},
	},
	&kind{
		Kind:  declare(nucleicpb.KindTubeSealed, 0, machine.OnePerson, retention.Tests),
		judge: (*Machine).decideTubeSealed,
		fold:  (*Machine).foldInTube,
	},
	&kind{
		Kind:  declare(nucleicpb.KindBoxed, 0, machine.OnePerson, retention.Tests),
		judge: (*Machine).decideBoxed,
		fold:  (*Machine).foldBoxed,
	},
	&kind{
		Kind:  declare(nucleicpb.KindLabReceived, 0, machine.OnePerson, retention.Tests),
		judge: (*Machine).decideLabReceived,
		fold:  (*Machine).foldLabReceived,
	},
	&kind{
		Kind: declare(nucleicpb.KindResulted, 0, machine.OnePerson, retention.Tests),
		judge: func(m *Machine, r machine.Reader, f *nucleicpb.Fact, command []byte) machine.Decision {
			return m.decideResulted(r, &f.Resulted, command)
		},
		fold: (*Machine).foldResult,
	},
	&kind{
		Kind: declare(nucleicpb.KindCorrected, 0, machine.OnePerson, retention.Tests),
		judge: func(m *Machine, r machine.Reader, f *nucleicpb.Fact, _ []byte) machine.Decision {
			return m.decideCorrected(r, &f.Corrected)
		},
		fold: (*Machine).foldCorrected,
	},
	&kind{ // Decide hands it to decideReport, which needs the time
		Kind: declare(nucleicpb.KindAmended, versionAmendments, machine.OnePerson, retention.Tests),
		fold: (*Machine).foldResult,
	},
	&kind{ // decideSubmitted makes it; it is no command
		Kind: declare(nucleicpb.KindProposed, VersionProposals, machine.OnePerson, retention.Tests),
		fold: (*Machine).foldProposal,
	},
	&kind{
		Kind:  declare(nucleicpb.KindDecided, VersionProposals, machine.SecondPerson, retention.Tests),
		judge: (*Machine).decideDecided,
		fold:  (*Machine).foldProposal,
	},
	&kind{ // package booking judges and dates it
		Kind: declare(nucleicpb.KindAppointment, VersionAppointments, machine.OnePerson, retention.Brief),
		fold: func(_ *Machine, tx machine.Tx, f *nucleicpb.Fact, _ []byte) { booking.Fold(tx, f.Appointment.Fact) },
	},
	&kind{ // decideAddedParticulars makes it, and its only row is that of its particulars
		Kind: declare(nucleicpb.KindIdentified, VersionParticulars, machine.OnePerson, retention.Brief),
		fold: func(*Machine, machine.Tx, *nucleicpb.Fact, []byte) {},
	},
	// decideByDisease judges or makes the rest. A policy for tests may end the brief ones sooner.
	&kind{Kind: declare(nucleicpb.KindListed, VersionFindings, machine.OnePerson, machine.Forever), fold: foldByDisease},
	&kind{Kind: declare(nucleicpb.KindFound, VersionFindings, machine.OnePerson, retention.Brief), fold: foldByDisease},
	&kind{Kind: declare(nucleicpb.KindSampled, VersionFindings, machine.OnePerson, retention.Brief), fold: foldByDisease},
	&kind{Kind: declare(nucleicpb.KindCounted, VersionFindings, machine.OnePerson, machine.Forever), fold: foldByDisease},
)
