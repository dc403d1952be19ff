// Package immunisation evaluates a person's doses against diseases other than COVID-19, and stores the files of
// products and schedules that the province has published.
//
// A birth date is used for one answer and never stored. If data is lacking, the answer is "unknown", never
// "missing" or "complete". A missing dose changes nobody's colour.
//
// A course is a series of doses with the ages at which they are due. A schedule is a file of courses. The
// catalogue is the built-in files together with the published files. A lookup shows one person's doses, and a
// check tells a school only which doses each child lacks.
//
// For example, a course has one dose, recommended at 8 months and to be given by 12 months. A child without the
// dose is `not_yet` at 6 months, `due` at 9 and `overdue` at 13. After a valid dose, the course is `complete`.
//
// # A person's lookup
//
// POST /v1/immunisations/lookup answers the person, their representatives, and any site or officer. It
// covers linked documents, and a lookup of somebody else is audited. Without a middle store it returns 503.
// A site gets the courses, and only its own doses.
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
