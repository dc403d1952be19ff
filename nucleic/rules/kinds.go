package rules

import (
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/nucleic/internal/appointments/booking"
	"qianma/nucleic/nucleicpb"
)

// kind declares a kind of fact. Most rejection codes are shared between kinds, and are listed in Codes.
type kind struct {
	machine.Kind
	// judge validates a fact that has passed Check against the stored state of its tube.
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
	&kind{ // most facts are of this kind, so Fold handles them without decoding a whole Fact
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
	&kind{ // created by decideSubmitted; never a command
		Kind: declare(nucleicpb.KindProposed, VersionProposals, machine.OnePerson, retention.Tests),
		fold: (*Machine).foldProposal,
	},
	&kind{
		Kind:  declare(nucleicpb.KindDecided, VersionProposals, machine.SecondPerson, retention.Tests),
		judge: (*Machine).decideDecided,
		fold:  (*Machine).foldProposal,
	},
	&kind{ // package booking validates and dates it
		Kind: declare(nucleicpb.KindAppointment, VersionAppointments, machine.OnePerson, retention.Brief),
		fold: func(_ *Machine, tx machine.Tx, f *nucleicpb.Fact, _ []byte) { booking.Fold(tx, f.Appointment.Fact) },
	},
	&kind{ // decideAddedParticulars makes it, and its only row is that of its particulars
		Kind: declare(nucleicpb.KindIdentified, VersionParticulars, machine.OnePerson, retention.Brief),
		fold: func(*Machine, machine.Tx, *nucleicpb.Fact, []byte) {},
	},
	// decideByDisease validates or creates the rest. A retention policy for tests may expire the Brief kinds sooner.
	&kind{Kind: declare(nucleicpb.KindListed, VersionFindings, machine.OnePerson, machine.Forever), fold: foldByDisease},
	&kind{Kind: declare(nucleicpb.KindFound, VersionFindings, machine.OnePerson, retention.Brief), fold: foldByDisease},
	&kind{Kind: declare(nucleicpb.KindSampled, VersionFindings, machine.OnePerson, retention.Brief), fold: foldByDisease},
	&kind{Kind: declare(nucleicpb.KindCounted, VersionFindings, machine.OnePerson, machine.Forever), fold: foldByDisease},
)
