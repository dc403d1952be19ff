// Package store defines how display's facts are declared, stored, indexed and deleted. It serves no
// route.
//
//   - kinds declares a kind of fact: its validation, its rows and who approves it.
//   - keyspace gives each table its key prefix.
//   - readguard withholds an answer after a failed read.
//   - readahead answers the lookups of a pass over many people from a few scans.
//   - event infers whether two restrictions describe the same event.
//   - territory gives offices and scopes one spelling.
//   - stored builds the ids and keys of stored rows.
//   - index finds facts by person.
//   - listindex finds lists without reading all of them.
//   - countyindex finds the people of a county without reading everybody.
//   - forget hides erased people from every read, and deletes expired facts.
//   - decisions says who owns and approves a restriction, a release or a rule set.
//   - references relates the restrictions that have the same source and reference.
//   - casework computes the state of a task or an appeal.
//   - rowset names the rows of a list that an approval covers.
//   - rulemerge merges rule sets that were published during a partition.
//   - signer reports whether two signatures are by the same person.
//
// # Terms
//
// Display's state is a set of immutable facts. A kind's Judge validates a command before it is committed.
// Its Fold then applies the fact to the keys of a shard. Facts from the two carriers arrive in any order,
// so whatever depends on their order is computed when it is read.
//
// The code uses some words that the manual (docs/reference/glossary.md) does not:
//
//   - person: a displaypb.Person is the pseudonym of one document. Somebody with two documents has two.
//   - record: the one value that has all of a document's restrictions and declarations (stored.Record).
//   - join, parting: the linking and the unlinking of two documents.
//   - source: the office that made a decision.
//   - edition: a version of a list, that is, another upload under the same source and reference.
//   - match: the restriction of a person who was identified from a lead.
//   - sealed: encrypted with the province's key.
//
// A rules.Held is a stored restriction together with its release or replacement. Times of type int64 are
// Unix milliseconds.
package store
