// Package signin has people prove who they are with an identity provider, by OpenID
// Connect with PKCE.
//
// Staff must show two factors; a citizen needs only the provider's claim. Nothing is kept between
// the two steps of a sign-in: the client carries the Attempt, so that any process of the province
// can end it. The package does not decide permissions. A Provider is safe for concurrent use.
//
// # Roles
//
// A browser starts at `/v1/access/sign-in?to=/office&role=officer`. It gets the person's newest grant with
// that role; `role` can list several, separated by commas. The roles `booth`, `lab`, `gate` and `rules` are
// not available through the provider. Emergency tokens are audited with both operators and the reason.
//
// While the provider is down, access tokens stay valid until they expire. An operator can request an emergency token
// only for a grant in their own territory.
package signin
