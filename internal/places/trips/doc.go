// Package trips accepts the reports of telephone companies, railways and airlines, and shows each person their travel card.
//
// Only the person or their guardian sees a card. Missing data from a source never reads as "no trips". Nothing here affects
// a colour.
//
// # Trips
//
//   - A city is a name, a division code, 境外, or a station such as 成都东. A journey can also name a Guizhou
//     county or its station. `--columns` takes precedence.
//   - Other stations, airports and ambiguous names such as 兴安 are rejected. So are rows without a document,
//     and days in the future or 14 days back.
//   - Only a telephone's last four digits are sent. Rows marked 已作废, 已退票, 已改签 or 未登机 are skipped.
//   - One row marks a source's day as delivered, so a partial file is not detected. An overdue source is
//     shown for at least 90 days while others deliver.
//   - The card needs a token in both modes, and covers linked documents. Resending a file does not undo a
//     dispute.
//   - `?` also appears when display is stale, or the national list has an unknown city in that province.
//
// Staff could use a sign-in code that they issue. A device with sign-in codes therefore sees only days
// after its sign-in (`withheld_before`), and no days if the person has an older device. A second code from
// the province's office, the identity provider or a grant show everything. A guardian sees days after the
// consent, as far as their own sign-in allows. Disputes and exports have the same limits.
package trips
