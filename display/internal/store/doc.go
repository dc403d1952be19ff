// Package store defines how display's facts are declared, stored, indexed and deleted. It serves no
// route.
//
//   - kinds declares a kind of fact: its validation, its rows and who approves it.
//   - keyspace gives each table its key prefix.
//   - readguard withholds an answer after a failed read.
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
//   - legacyproposal reads and writes proposals in the format of release 0.2.
package store
