// Package sessions keeps citizens signed in on their phones.
//
//   - A slip is a one-time sign-in code. A booth or office, its issuer, gives it to a person who has
//     shown a document.
//   - A device is a phone or browser, identified by a secret that it keeps. Its owner is the first
//     person who signed in on it.
//   - A session lets one device show one person's code for a year. A device opens a session with a
//     slip, or after a sign-in at the identity provider.
//   - A pass is an access token that lasts 15 minutes. A device with a session can get new passes.
//
// For example:
//
//	1 May 09:00  A booth issues a slip, valid for a day.                SlipIssued
//	1 May 09:05  The phone sends the slip and its secret.               SessionOpened
//	2 May        The phone sends its secret, and gets a new pass.       (no fact)
//	9 June       The phone is lost, and an officer ends the session.    SessionEnded
//
// These facts are in the person's shard, and contain only digests of slips and secrets. A request
// to show a code may send the device's secret in place of a pass, and is then checked against
// these facts. A Handler is safe for concurrent use.
//
// # Sessions from a sign-in code
//
// Qianma cannot tell the issuer of a sign-in code (`slip`) from the citizen. Under `enforce`, these rules
// limit what an issuer could do. They also apply to a device with a grant of the role `citizen`.
//
//   - An officer issues a code for somebody whose application the officer could not enter: refused, with
//     the county to ask. A booth serves anybody.
//   - The issuer is revoked before the code is used: the code no longer works.
//   - The same device sends the form again: the same session; no second code is needed.
//   - The device retracts a declaration from before it signed in, or gives a consent while such a
//     declaration counts: `signed_in_later`. An officer can correct the declaration or enter the consent.
//     That consent retracts nothing older either.
//   - A device that signed in later, or the grantee of a later consent, retracts what a person declared on
//     their own device: refused. A device from the provider or a real-name service counts as the oldest. A
//     further code does not make a device younger.
//   - The device, or the grantee of a consent, retracts the last of eight equal declarations: refused,
//     because the eight may have displaced somebody else's declaration.
//   - The device declares or applies: the record names the issuer. An application does not move a
//     restricted person to another county.
//   - The device applies, or ends another device's session, while the person has a session from the identity
//     provider or a real-name service: `verified_elsewhere`. An officer can do either.
//   - The device has only a booth's code, and applies for somebody who has applied from another device:
//     `applied_elsewhere`. An officer can update the application, or issue a code.
//   - The device asks about the time before it signed in: it gets what the colour rests on, which is the tests
//     and doses of COVID-19 without their sites, and the restrictions in force without their texts. Names,
//     telephones and document numbers are masked, lookups name no gate, and other records are left out. If
//     the person has an older device, that also holds for later records. So it does if an older device was
//     ended, while the person has any other device. A code from the province's office together with a code
//     from elsewhere lifts these limits.
//   - The device asks for help or declares an arrival: the task shows only applications that this device
//     has sent or an office has entered.
//   - The issuer approves the acceptance of a later appeal from a device, also for another person on that
//     phone: `own_proposal`. The same applies to whoever gave or holds the `citizen` grant that sent the
//     appeal.
//
// An issuer who uses a code can still declare symptoms or a contact, which changes the colour at once. The
// citizen sees the issuer's name under "Who looked at me", removes the device, and retracts the
// declaration. An officer must correct it instead if the day's retraction is used, or if the citizen's code
// is newer than the issuer's. Until it is removed, the issuer's device can also retract one declaration a
// day of a newer device, a guardian or a community worker. That too is recorded.
//
// # Ending sessions
//
//   - The owner's session is ended: all sessions on that phone end. The phone can no longer declare, apply
//     or decide about consents. If the owner signs in again with the same secret, the family members'
//     sessions on that phone work again, whoever ended the owner's session.
//   - An officer ends a session: no colour changes. The person's record shows who ended it.
//   - Another guardian is recorded for a `guardian_child`, under any linked document: the phone loses the
//     child within 15 minutes, unless its owner has a guardian's consent. Consents given in the child's
//     name stay until an officer ends them.
//   - A ward's consent ends: the phone loses the ward.
//   - A session is ended during a partition: the other carrier serves the phone until the partition heals.
//     The response says `unconfirmed`.
//   - Both carriers accept the same code during a partition: afterwards only the earlier session counts.
//   - A person has over 100 sessions: the list has the newest 100, and `more` counts the rest.
//   - Access is only observed: issuing codes, real-name sign-ins and ending sessions still need an access
//     token, because sessions outlive the mode.
package sessions
