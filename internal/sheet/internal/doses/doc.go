// Package doses has the rules for a clinic's rows: which vaccine a name or a code means, whether the dose was given,
// and whether the birth date and the name fit the document.
//
// An upload is stricter than the API (package vaccine/api). It rejects a name that the API would take with
// `read_as_covid`, and a COVID-19 name that mentions a second vaccine. In a file with other vaccines, it
// rejects any unknown name or number, except a name made only of COVID-19 words, such as 科兴中维.
//
// A dose other than COVID-19's gets `row_in_doubt` in these cases:
//
//   - A status, remark or site says that it was not given, or the amount is 0.
//   - The day's header marks a plan, as in 接种日期(计划).
//   - The table has a column 接种状态, and the row has neither a status nor a batch.
//   - The batch has no digit, the dose number is not one number, 基础 or 加强, or the birth date is not a date.
//     Each may be 不详.
//   - Its document number appears under two names, as can happen with twins. A newborn's name such as 李四之子
//     is not compared. People beyond the first 1,048,576 are rejected.
package doses
