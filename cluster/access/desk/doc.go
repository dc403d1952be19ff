// Package desk serves the routes that accept grants and revocations, enrol devices, and issue
// passes.
//
// Every process of the province has it, and every process holds all that was granted (package
// gossip), so no single process is needed. These routes enforce access in both modes, because a
// grant that anybody could give would outlive the mode.
//
// # Grants
//
//   - An operator below province level can see and manage grants only in their own territory.
//   - Only a province-wide operator can grant `auditor`, `sre`, `metrics`, `feeder`, `citizen`, or `lab`
//     without a unit. The same applies to a unit of another county, and to a name or unit whose current or
//     last listed grant is in another territory.
//   - `realname` always needs two province-wide operators, and cannot be combined with another role.
//   - A request from an operator who has since been revoked cannot be confirmed. To refuse a request,
//     revoke it. A refusal at one carrier wins over a confirmation at the other. The enrolment code's day
//     starts at the confirmation.
//   - The data directory's token can grant `operator` alone while fewer than two operators cover the
//     division. It counts as a separate operator, listed as `local-operator`. An operator who can read the
//     directory can therefore request a grant with one token and confirm it with the other.
//   - `revoke` refuses an unknown name. Add `--no-grant` for a person without a grant. A citizen who signs
//     in through the provider must also be blocked there, and have their sessions ended.
//   - A `citizen` grant is audited under each person that it names. Its device has the same limits as a
//     device that used a sign-in code. A revocation stores the principal's name for three years, so do not
//     use a person's real name.
//   - A refusal has a stable `details.cause`, such as `name_form`, `territory_unknown`, `own_grant`,
//     `name_taken` or `unit_taken`.
//
// A consent names one grantee. A `community` name or `group` unit therefore cannot be granted in two
// separate territories (`holder_taken`). Start each unit with its county, as in `520103-yizhong`, or grant
// a territory that contains both places.
//
// During a partition, the carriers can accept conflicting grants: two administrator roles for one person,
// or one community worker's name twice. The later grant becomes `excluded`, and its tokens are refused
// while the earlier grant stands. Consents given to an excluded grant lapse.
package desk
