// Package api is the vaccine subsystem's HTTP API. It turns the rows of a request into vaccinepb commands,
// proposes them to the raft group, and reports the outcome of each row. It also shows a person's history.
//
// A request is written atomically within each shard, and every row gets an outcome. A response never claims a
// durability level that was not reached. No part of a document's number is stored, logged or repeated in an
// error. openapi.yaml describes exactly the endpoints that are served. The package keeps no state, and leaves
// it to package rules to decide whether a dose is valid.
//
// # Which product a dose is
//
// A row's `vaccine` takes precedence over its name. A name must equal a product's listed name, ID or code.
// Matching ignores case, width, spaces, the word 疫苗 or "vaccine", one trailing dose number, and brackets
// with a cell substrate, a well-known maker or a second name of the product.
//
//   - A listed product needs no batch. Its dose number is not stored, because the schedule derives it.
//   - A listed name with further words, a product that is no vaccine, and an unknown code of a stated
//     system are refused.
//   - A name that says COVID-19 is one COVID-19 dose, even if it mentions a second vaccine.
//   - Any other name is taken as COVID-19, with the warning `read_as_covid` if it has unexpected words.
//   - A bare number is refused if it may be China's code for another vaccine. Another vaccine's CVX code is
//     taken as COVID-19 only with a batch, a dose number and a day from July 2020. Any other number is
//     taken as a site's own code for COVID-19.
//
// Vaccine fetches the published products from display every one to ten seconds, and keeps the last answer
// in products.json. A process that does not know a product yet refuses its `vaccine`, but would take its
// bare name as COVID-19. Programs should therefore send `vaccine`. While no display answers, uploads use
// the built-in products, and a row is refused if a published file gives its name to another product.
//
// # Refusals
//
// A dose before the row's `born`, or before 2 January 1970, is refused. For vaccines other than COVID-19,
// so are these:
//
//   - Without `born`, a dose before the birth date in the document number (`before_birth`).
//   - A `born` later than that date, because the number may be a parent's (`invalid`).
//   - A note such as 未接种 in the name or batch.
//   - A person's 401st record (`too_many`). Corrections are accepted up to 800.
package api
