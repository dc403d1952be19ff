// Package citizens has what people say of themselves and what is said of who they are:
// applications, declarations, guardians, corrections, and joins of two documents.
//
// It promises that names, numbers and telephones are sealed before they become facts.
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
package citizens
