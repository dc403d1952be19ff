// Package export gives a person, or their guardian, a copy of what is held about them.
//
// Nobody else can get the export, in either access mode. It names no gate, and nobody who shares a pool or a
// list with the person. It is not marked as whole if a source is unreachable. The package stores nothing.
//
// The code calls the export a Copy. For example, a person whose ID card is linked to a passport asks with the
// ID card. The export has a part for each, masks the passport's name and number, and withholds texts
// that name other people. If no middle store answers, the person still gets the rest, with `whole` false and
// `tests_and_doses` in `missing`.
//
// # The export
//
// `POST /v1/persons/export` needs the person's or a guardian's `citizen` token in both modes. The data
// directory's token, community workers and ended sessions are refused. Each principal can export ten times
// an hour at each display (`rate_exceeded`). Each export is audited, with the issuer of the device's
// sign-in code.
//
// The export has every record that is indexed by person under any linked document, including voided
// results, pending proposals, officers' notes and the audit log. Erased records stay hidden. `whole` is
// false if a source is unreachable or over 30 seconds behind, or beyond 10,000 tests, 50,000 audit entries
// or 1,000 gate lookups. `missing` names the affected parts.
//
// A session that rests on sign-in codes gets names, telephones and document numbers masked unless it sent them itself.
// Of the time before it signed in, it gets only what the colour rests on, the appeals, and who had access. The export
// then says `masked`. A guardian has the same limits for the time before the consent.
//
// `left_out` lists what is never included:
//
//   - Texts that identify another person, which read `[withheld]`. This covers an exposure's evidence;
//     texts that repeat it, or a capitalised word or two adjacent Chinese characters of it; and other
//     people's numbers or pseudonyms.
//   - The other members of a pool or list, and the outcome of a voided swab.
//   - The places of gate lookups, because a person could be forced to hand over the file. Only their number
//     is included.
//   - Names, numbers, notes and swab sites under a linked document, because the link may be wrong. Export
//     with that document. For a guardian, that is the document of the newest consent.
//   - Records with no index by person: replaced consents, refused proposals and pending tube corrections.
//   - The reasons for correcting tests or doses. For other diseases, also swab sites and superseded
//     reports.
//   - Audit entries that were lost with a disk. These do not make `whole` false.
package export
