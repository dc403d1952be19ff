// Package measures applies diseases other than COVID-19 to health codes.
//
// An outbreak declares a disease for a territory and a period. The disease's file defines its causes,
// each with a risk level and a term. A measure applies one cause to one person: officers impose it, or it
// follows from a lab result. A lift ends measures early.
//
// For example, with a disease whose file restricts a contact for 21 days:
//
//	1 March  An outbreak is declared for a county.
//	3 March  Officers impose a measure on a resident, from the last contact on 2 March.
//	         The resident's code changes, and would change back on 23 March.
//	9 March  The outbreak is ended. The measure stays stored, but no longer affects the code.
//
// A disease affects only people whom one of its outbreaks covers. A result for one disease never ends a
// measure for another. While only COVID-19 is declared, the package adds no read to the evaluation of a
// code. Measures are not stored as restrictions, so lists, rule sets and other provinces do not see them.
// See docs/features/diseases.md.
//
// # Measures
//
//   - The same person, cause, office and `from` are one measure. A lifted measure cannot be imposed again
//     (`measure_lifted`). A date as `from` means its midnight.
//   - The person must live, or have been swabbed, within both the outbreak's and the office's territory
//     (`measure_outside`). A person with no known home qualifies.
//   - A measure approved after its outbreak ended gets `measure_dormant`, unless the disease is declared
//     elsewhere in the office's territory. It counts in a later outbreak within its term.
//   - In a table, `from` is 出疹日期, 发病日期 or 最后接触日期. If there are several, `--ignore` all but one. Each 1,000
//     rows make one proposal, and invalid rows are skipped.
//   - A row gets `row_in_doubt` if another cell holds a status or remark, says that the person was absent
//     or excluded, or answers a question with no. Remove the person, or `--ignore` the column.
//   - Lifting ends everything in force when it was proposed, including results, later weak positives and
//     earlier results that ask for a retest. With `--tube`, or after an appeal, other tubes still count.
//   - The imposing office lifts a measure. For a result, the county through which the outbreak covers the
//     person does. A contested lifting has no effect. While no middle store is reachable, you can lift only
//     by `--cause`.
//
// A background job creates `disease` tasks, due in two hours, and adds coloured people to the offline
// restriction lists of that county and their home. `GET /v1/measures` returns the job's last pass, with
// `as_of`. It returns 503, and tasks have `positives_unknown`, while data is behind and from each outbreak
// decision until the next pass.
//
// Reason codes start with `disease_`, and public figures count them. Phones and `/plain` keep these reasons
// away from the QR code. `/v1/verify` and `/v1/codes/batch` say only `restricted`, although a caller can
// infer the disease if only one is declared.
//
// An exempt person keeps their colour. Their record still lists the measure, without a risk level.
package measures
