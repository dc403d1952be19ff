// Package lab evaluates the rows of one tube together: genes, controls and Ct values against the conclusion, corrections and
// withdrawals, and findings of other diseases. It also converts HL7 messages to such rows.
//
// docs/reference/lab-results.md has the common cases.
//
// # Naming the test
//
// A name counts as far as the words in package lexicon, or a known LOINC code, explain it. The order
// decides what the name leaves open: "N gene" in an order for influenza is influenza, and a lab's own code
// in an order for SARS-CoV-2 alone is sent with a warning.
//
// A row gets `unknown_test` if it has no name or only 新冠 with an unknown method, or if its order is a
// reason such as 抗原阳性. So does an unnamed row below or next to the name of another test. An omitted line
// that has a result under 新冠核酸 gives `results_differ`.
//
// A specimen that is a control or an environmental sample is omitted. Blood, or a specimen that may be a
// control, gets `row_in_doubt`.
//
// # Combining a tube's rows
//
// Rows that another row stands for, and successful controls, are omitted with `part_of_result`. Of several
// Ct values in one cell, the lowest counts. 质控结果: 阴性 is the run's negative control, not a failure. The
// conditions of `no_conclusion` and `results_differ` are in docs/reference/errors.md.
//
// An unknown value of the test or a gene rejects all rows of its tube as `invalid`. A Ct value of 100 or
// more in the outcome is `invalid` too. An unknown flag in OBX-8 next to a negative, or N or NEG next to a
// positive, gives only a warning. So does a second result, Ct value or control that is not known to fit the
// conclusion.
//
// Rows of a tube that are not adjacent, or exceed 200, are combined separately, and the server detects
// their conflict. A negative is still rejected if a row with the same report time has a failed control, a
// Ct value below 40 or an unknown value. A file with over 262,144 such tubes is refused.
//
// An outcome that reports one positive gene, such as 单基因阳性, is read as inconclusive.
//
// # Statuses
//
// An unknown status is rejected, but a number other than 0 under a bare 状态 gives only a warning. A
// withdrawn row followed by a new row for the same test is a correction. 更正原因 never holds back a corrected
// positive.
//
// A correction or withdrawal applies to the whole tube. If it names one gene and could remove a positive,
// it gets `no_conclusion`, unless its order is for that gene.
//
// # Other diseases
//
// Matching ignores case, width, spaces, punctuation and words such as 检测. `order` names the test if `test`
// is empty or says only 核酸. A name of SARS-CoV-2 is never a published test, and blood is an ordinary
// specimen. A name that mentions a published disease but matches none of its tests gets `unknown_test`.
// Antigen and antibodies are still omitted if the disease has only nucleic-acid tests, and the reverse.
//
// Three rules resolve doubts:
//
//  1. No result is dropped silently. An unknown column with a non-negative outcome, a retest or a low Ct
//     value gives a row with `results_differ`. The line's negatives are held back, and a clearly named
//     positive is sent.
//  2. COVID-19 must be named if the tube, title, worksheet or a cell other than a diagnosis names another
//     published disease. A bare 核酸 is accepted only if it agrees with a named result of its tube. An
//     unpublished pathogen has the same effect within its tube, or below its title.
//  3. A tube with a rejected row sends no negative finding.
//
// A number is not sent for a test that is published without one. It needs its unit, unless it is a Ct value
// or a titre. Among several nucleic-acid tests, a bare Ct值 is assigned only if each test has exactly one
// right after it. Otherwise it is rejected, or combined with the SARS-CoV-2 result.
//
// These findings are rejected too:
//
//   - A bare "-", which may mean negative or no result: `invalid`.
//   - A negative with an HL7 comment such as 甲流阳性, unless another test of the tube found that disease:
//     `results_differ`.
//   - A name without a method below a title about antigen or antibodies: `row_in_doubt`.
//   - One negative for a whole panel, which is sent for COVID-19 alone: `unknown_test`.
//   - A withdrawal that names no test, a method or order that does not fit the test, or a lab's own code
//     next to another pathogen's name: `unknown_test`.
//
// A status applies only to its own test. A withdrawal needs both times, and a revision above 1 means
// corrected. A cancelled panel withdraws only the results that it lists, or SARS-CoV-2 if it includes that
// and lists none. Once any disease is published, an `unknown_test` row says so, because only the lab knows
// whether the list is complete.
//
// If the province is unreachable and the spool has no copy of the published tests, rows of other tests get
// `tests_unknown`. Upload those rows again unchanged.
//
// # HL7
//
// An ACK is omitted. Order questions, attachments and measurements of unpublished tests are not rows, but
// every order gives at least one row. A specimen may precede its orders or follow their results. Unread
// segments are listed, and Z segments and broken lines give a warning. A segment has at most 4 MiB, and the
// first KiB of a field is read.
//
// A date without a time yields to the next source. A time without an offset takes the offset of MSH-7, then
// of the result's other times or the batch, then China's.
package lab
