// Package consent stores the consents that people give to others.
//
// The grantee of a consent is its holder, and has one of four roles. A guardian or a community worker
// acts for the person, who is their ward. A group, such as a school or an employer, learns whether the
// person may pass. With a separate vaccines consent, a school learns which vaccinations a child lacks.
//
// Giving, renewing and ending a consent each store a Consented fact. The newest fact for a person and a
// holder decides. For example:
//
//	1 May   A parent gets a guardian's consent for a child, which also binds the parent as guardian.
//	2 May   The parent gives the child's school a group consent for 30 days.
//	10 May  The guardian's consent is ended. The school's consent stops counting too.
//	12 May  The parent gets a new consent. The school's consent does not return.
//
// A consent counts until it expires or is ended. A consent to a guardian also needs that guardian's
// binding, and a consent given by a guardian needs the consent to that guardian. No consent passes to
// somebody who is later granted the holder's name.
//
// A consent is stored under the document with which it was given, and counts for linked documents too.
// All consents are in one shard, so that one read finds all consents to a holder.
//
// # Consents
//
//   - A community worker is named by principal, and can act for 200 people. A group is named by its unit,
//     or else its principal. A document can have 32 consents. Vaccine consents are for children under 18.
//   - Concurrent requests, partitions and unlinking can exceed these limits. No consent ends for that
//     reason; new consents are refused until there is room.
//   - An officer of the person's home or county can enter a consent, but not to themselves. Each use is
//     audited with that officer's name.
//   - An officer's entry or renewal of a guardian's consent needs approval, and its days count from the
//     entry. It gets `proposal_outdated` if an earlier consent or binding to that guardian changes
//     meanwhile.
//   - A consent covers all linked documents, and the newest decision for each grantee wins. After
//     unlinking, it covers only the document that gave it, or the guardian's own ward.
//   - A guardian must use the document that the consent names. Consents given by a guardian survive a
//     renewal, lapse with the guardian's own consent, and do not return with a new consent.
//   - A consent never passes to a later grant of the same name. A consent to a name without a grant gets
//     `holder_unknown`; give it again after the grant.
//   - The grantee can also end a consent. During a partition, the other carrier honours it until they
//     reconnect. Ending an unknown consent is then stored with `end_unconfirmed`.
//   - A group check returns `pass` for plain green, with `stale` if the data is old. It returns `ask` for
//     any other or unknown code, and `consent_missing` without consent.
//
// "Binding" a guardian, by `POST /v1/guardians` or in an application, gives no rights by itself. A
// guardian's consent also binds. The consent ends when all of that guardian's bindings are corrected, and a
// new binding does not restore it. A record keeps its newest eight bindings. Binding the same guardian
// again is a `duplicate`. Correcting the guardian in an application made under `observe` also withdraws
// that application.
package consent
