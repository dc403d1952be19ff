// Package citizens stores what people report about themselves, and what officers record about their identity.
//
//   - An application gives a person's name, telephone number and home.
//   - A declaration is a person's own report of symptoms or contact. The person can retract (withdraw) it.
//   - A binding records a child's guardian.
//   - A correction is an officer's decision that one of these was a mistake.
//   - A join links two documents of one person, and a parting unlinks them.
//   - A slip is a sign-in code (package sessions).
//
// For example, a person declares a fever by mistake at 09:00, and taps again at 09:01. Their code changes
// at once. A retraction at 09:05 removes both declarations. If they make the same mistake at 15:00, an
// officer must correct it, because a person can retract only once in 24 hours.
//
// Names, document numbers and telephone numbers are encrypted before they become facts.
//
// # Declarations
//
//   - A retraction removes the newest active declaration under any linked document, and identical
//     declarations under its document from the ten minutes before.
//   - The newest eight declarations of each kind are kept: symptoms, contact, both and neither. Officers
//     correct a declaration by the `id` in the person's record.
//   - A declaration from a device that used a sign-in code is audited with the code's issuer, and dated no
//     earlier than the sign-in.
//   - Such a device cannot retract earlier declarations, or those of an older device. Nor can the grantee
//     of a consent that an officer entered later (`signed_in_later`).
//
// # Applications
//
// Under `enforce`, the guardian in an application is bound by a separate fact. Correcting the application leaves that
// binding in place.
//
// A household register and a real-name service also make applications (see [Reported]). Neither replaces an
// application that the person or an officer entered, and a register does not replace a real-name service's.
//
// An application from a register is an entry. Several counties can each have entries for one person, and package
// residence chooses among them. A county's changed row replaces its own entry, and stays behind the entry of a county
// that entered the person later. A removal is a correction of each of the county's entries, so it needs no kind of
// fact of its own.
package citizens
