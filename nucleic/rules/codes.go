package rules

import "qianma/cluster/retention"

// Codes for rows that the API rejects or accepts with a warning. They are stable, and the API has a message and a
// fix for each.
const (
	// Errors in the row itself.
	Malformed         = "malformed"
	InvalidTube       = "invalid_tube"
	InvalidPerson     = "invalid_person"
	InvalidPool       = "invalid_pool"
	InvalidSite       = "invalid_site"
	InvalidName       = "invalid_name"
	InvalidDivision   = "invalid_division"
	InvalidChannel    = "invalid_channel"
	InvalidOperator   = "invalid_operator"
	InvalidDevice     = "invalid_device"
	InvalidLab        = "invalid_lab"
	InvalidBox        = "invalid_box"
	InvalidRevision   = "invalid_revision"
	InvalidOutcome    = "invalid_outcome"
	InvalidStatus     = "invalid_status"
	InvalidMethod     = "invalid_method"
	InvalidReason     = "invalid_reason"
	InvalidCount      = "invalid_count"
	TimeMissing       = "time_missing"
	TimeTooOld        = "time_too_old"
	TimeInFuture      = "time_in_future"
	SampledInFuture   = "sampled_in_future"
	SampledTooOld     = "sampled_too_old"
	TimesOutOfOrder   = "times_out_of_order"
	PoolOfPools       = "pool_of_pools"
	ReceptionOfWhat   = "reception_of_what"
	CorrectionOfWhat  = "correction_of_what"
	SampledAfterTest  = "sampled_after_test"  // with Conflicts
	TestedBeforeSwab  = "tested_before_swab"  // with Conflicts
	ResultConflict    = "result_conflict"     // with Conflicts
	TubeUsedAgain     = "tube_used_again"     // with Conflicts
	TubeUnregistered  = "tube_unregistered"   // with Accepted
	ResultSuperseded  = "result_superseded"   // with Accepted
	NothingWithdrawn  = "nothing_withdrawn"   // with Accepted
	PositiveStands    = "positive_stands"     // with Accepted
	PositiveWithdrawn = "positive_withdrawn"  // with Accepted
	NothingCorrected  = "nothing_corrected"   // with Accepted
	UseInDoubt        = "use_in_doubt"        // with Accepted
	OtherSwabsVoided  = "other_swabs_voided"  // with Accepted
	TubeUnknown       = "tube_unknown"        // from here on: the row contradicts stored state
	TubeFull          = "tube_full"           // one swab more than the pool
	TubeSealed        = "tube_sealed"         // no more swabs
	TubeCrowded       = "tube_crowded"        // the limit on one tube's stored facts
	SwabUnclear       = "swab_unclear"        // its person is in that use of the tube, at another time
	PoolMismatch      = "pool_mismatch"       // the tube has a different pool size
	CountMismatch     = "count_mismatch"      // the manual count differs from the stored swabs
	BoxFull           = "box_full"            // the limit on tubes in one box
	RegistrationVoid  = "registration_voided" // voided by an earlier correction
	RegistrationNone  = "registration_unknown"
	ResultVoid        = "result_voided"
	ResultNone        = "result_unknown"
	ResultAmbiguous   = "result_ambiguous"
	WithdrawalUnclear = "withdrawal_unclear"
	CorrectionUnclear = "correction_unclear"
	RevisionUnclear   = "revision_unclear"
	UseUnclear        = "use_unclear"
	ReceptionDiffers  = "reception_differs"
	AlreadyCorrected  = "already_corrected"
	RebindWithoutBind = "rebind_of_result"
	UpgradeUnfinished = "upgrade_unfinished"

	AwaitsApproval   = "awaits_approval" // with Accepted; a space and the proposal's id follow (Awaited)
	InvalidDecision  = "invalid_decision"
	ProposalEnded    = "proposal_ended"
	ProposalOutdated = "proposal_outdated"
	OwnProposal      = "own_proposal"
)

// Codes lists every code, for the table that explains them.
var Codes = []string{
	Malformed, InvalidTube, InvalidPerson, InvalidPool, InvalidSite, InvalidName, InvalidDivision, InvalidChannel,
	InvalidOperator, InvalidDevice, InvalidLab, InvalidBox, InvalidRevision, InvalidOutcome, InvalidMethod,
	InvalidReason, InvalidCount, TimeMissing, TimeTooOld, TimeInFuture, SampledInFuture, SampledTooOld,
	TimesOutOfOrder, PoolOfPools, ReceptionOfWhat, CorrectionOfWhat, SampledAfterTest, TestedBeforeSwab,
	ResultConflict, TubeUsedAgain, TubeUnregistered, TubeUnknown, TubeFull, TubeSealed, TubeCrowded, PoolMismatch, SwabUnclear, CountMismatch, BoxFull,
	RegistrationVoid, RegistrationNone, ResultVoid, ResultNone, ResultAmbiguous, AlreadyCorrected, RebindWithoutBind,
	InvalidStatus, ResultSuperseded, NothingWithdrawn, WithdrawalUnclear, UpgradeUnfinished, NothingCorrected, CorrectionUnclear, RevisionUnclear, OtherSwabsVoided,
	UseUnclear, UseInDoubt, PositiveStands, PositiveWithdrawn, ReceptionDiffers, AwaitsApproval, InvalidDecision, ProposalEnded, ProposalOutdated, OwnProposal,
	retention.CodeExpired, retention.CodeErased,
}
