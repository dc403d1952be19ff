// Package immunisation answers what a person's doses against other diseases than COVID-19 come to,
// and keeps the files of products and schedules that the province has published.
//
// It promises that a birth date is used for one answer and kept nowhere, that what is not known is
// never told as missing or as complete, and that a missing dose colours nobody.
//
// # A person's lookup
//
// POST /v1/immunisations/lookup answers the person, their representatives, and any site or officer. It
// covers linked documents, and a lookup of somebody else is audited. Without a middle store it returns 503.
//
// The birth date is the request's `born`, or else the date in the request's document or in a stored
// document. It is used for one answer and never stored. Without a birth date, doses are listed but not
// evaluated.
//
// A dose is `valid`, `too_early`, `extra` or `not_judged`. A course is one of these:
//
//   - `complete`: no further dose is needed.
//   - `not_yet`, `due`, `overdue`: before `next.recommended`, from then on, and after `next.latest`.
//   - `aged_out`: incomplete, with no catch-up at this age.
//   - `immune`, `contraindicated`: by the birth date, or by the request's `conditions`.
//   - `unknown`: a dose may count but is too vague, such as 甲肝疫苗 without live or inactivated.
//
// `remarks` has `no_record` if the province has no dose, and `stale` if the newest may be missing.
package immunisation
