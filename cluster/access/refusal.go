package access

import (
	"time"

	"qianma/cluster/problem"
)

// fault is why a caller is refused.
type fault uint8

const (
	fine fault = iota
	noPass
	malformed
	forged
	unknownIssuer
	wrongCarrier
	foreign
	early
	expired
	revoked
	excluded
	unjudged
	wrongRole
	wrongScope
	wrongName
	ownProposal
	tooFast
	numFaults
)

// refusals are made once: a refusal under load must cost nothing. None says whether
// anything exists.
var refusals = [numFaults]*problem.Problem{
	noPass: problem.New(problem.PassMissing, "this needs a pass, and none was sent",
		"send the header Authorization: Bearer PASS; qianma sends those of its data directory by itself"),
	malformed: problem.New(problem.PassMalformed, "the pass is not whole, or is no pass",
		"send it as it was issued, in one piece, behind the word Bearer"),
	forged: problem.New(problem.PassForged, "the pass does not carry the signature of its issuer",
		"send it as it was issued; if it was not changed, get another one"),
	unknownIssuer: problem.New(problem.PassIssuer, "the key that signed the pass is not one of this province's issuers, or counts no more",
		"get a new pass; after a key was rotated each process knows the new one within seconds"),
	wrongCarrier: problem.New(problem.PassIssuer, "the pass names another carrier than the one whose key signed it",
		"get a new pass from the carrier that it names"),
	foreign: problem.New(problem.PassForeign, "the pass is for another province",
		"get one from this province"),
	early: problem.New(problem.PassEarly, "the pass does not count yet",
		"wait until it does; if it was issued just now, compare the clocks of this machine and the issuer's"),
	expired: problem.New(problem.PassExpired, "the pass has ended",
		"get a new one; if it was issued just now, compare the clocks of this machine and the issuer's"),
	revoked: problem.New(problem.PassRevoked, "the pass was revoked",
		"ask an operator of the province for a new grant"),
	excluded: problem.New(problem.PassRevoked, "an earlier grant excludes this one: nobody holds two of operator, sre and auditor, and no two holders share the name of a community worker or a group",
		"ask an operator to revoke one of the grants; a second worker or group needs another name"),
	unjudged: problem.New(problem.Unavailable, "this process has not caught up with grants and revocations since it started",
		"ask another process, or again in a moment; if the province has lost the grant, wait for its restore or enrol again").After(time.Second),
	wrongRole: problem.New(problem.RoleForbidden, "no role of the pass may do this",
		"see x-roles in /openapi.yaml for who may, and use a pass with such a role"),
	wrongScope: problem.New(problem.ScopeForbidden, "the pass is not good for the "+scopeNames+" that is named",
		"check the row, or use a pass for the place that it names"),
	wrongName: problem.New(problem.NameContradicts, "the operator that is named is not whom the pass belongs to",
		"leave the operator out: the pass says who it is"),
	ownProposal: problem.New(problem.OwnProposal, "nobody approves what they proposed themselves",
		"have another person approve it: an approver or, for a rule set, an operator"),
	tooFast: problem.New(problem.RateExceeded, "this pass, or all passes at this address, have looked up as many people as they may in a minute",
		"wait as long as Retry-After says, then go on"),
}
