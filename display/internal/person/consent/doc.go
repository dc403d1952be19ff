// Package consent keeps to whom a person has given their consent: a guardian and a community
// worker act for them, a school or an employer learns whether they may pass, and a school,
// by a consent of its own, which vaccinations a child lacks.
//
// It promises that a consent counts only until its day or its end, whichever is first, and that a
// guardian's counts only beside a binding. One that a guardian gave counts only beside the guardian's
// own, and none passes to somebody who is granted its holder's name later.
//
// A consent is kept under the document that it was given
// with, and counts for those that are joined to it. All consents lie in one shard, so that one read
// finds those of a holder.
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
