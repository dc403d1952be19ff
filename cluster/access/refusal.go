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
	noPass: problem.New(problem.PassMissing, "this needs an access token, and none was sent",
		"send the header Authorization: Bearer PASS; qianma sends those of its data directory by itself"),
	malformed: problem.New(problem.PassMalformed, "the access token is incomplete or malformed",
		"send it as it was issued, in one piece, behind the word Bearer"),
	forged: problem.New(problem.PassForged, "the access token does not carry the signature of its issuer",
		"send it as it was issued; if it was not changed, get another one"),
	unknownIssuer: problem.New(problem.PassIssuer, "the key that signed the access token is not one of this province's issuers, or counts no more",
		"get a new access token; after a key was rotated each process knows the new one within seconds"),
	wrongCarrier: problem.New(problem.PassIssuer, "the access token names another carrier than the one whose key signed it",
		"get a new access token from the carrier that it names"),
	foreign: problem.New(problem.PassForeign, "the access token is for another province",
		"get one from this province"),
	early: problem.New(problem.PassEarly, "the access token is not valid yet",
		"wait until it does; if it was issued just now, compare the clocks of this machine and the issuer's"),
	expired: problem.New(problem.PassExpired, "the access token has expired",
		"get a new one; if it was issued just now, compare the clocks of this machine and the issuer's"),
	revoked: problem.New(problem.PassRevoked, "the access token was revoked",
		"ask an operator of the province for a new grant"),
	excluded: problem.New(problem.PassRevoked, "an earlier grant excludes this one: nobody holds two of operator, sre and auditor, and no two grantees share the name of a community worker or a group",
		"ask an operator to revoke one of the grants; a second worker or group needs another name"),
	unjudged: problem.New(problem.Unavailable, "this process has not caught up with grants and revocations since it started",
		"ask another process, or again in a moment; if the province has lost the grant, wait for its restore or enrol again").After(time.Second),
	wrongRole: problem.New(problem.RoleForbidden, "no role of the access token may do this",
		"see x-roles in /openapi.yaml for who may, and use an access token with such a role"),
	wrongScope: problem.New(problem.ScopeForbidden, "the access token is not good for the "+scopeNames+" that is named",
		"check the row, or use an access token for the place that it names"),
	wrongName: problem.New(problem.NameContradicts, "the operator that is named is not whom the access token belongs to",
		"leave the operator out: the access token says who it is"),
	ownProposal: problem.New(problem.OwnProposal, "nobody approves what they proposed themselves",
		"have another person approve it: an approver or, for a rule set, an operator"),
	tooFast: problem.New(problem.RateExceeded, "this access token, or all tokens at this address, have looked up as many people as they may in a minute",
		"wait as long as Retry-After says, then go on"),
}
