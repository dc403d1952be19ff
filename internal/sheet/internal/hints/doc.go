// Package hints evaluates free text that maps to no field and that no profile covers. Text never changes a row: it can only
// hold the row back or omit it.
//
// The rules of each kind of file ask Dispute whether a row's unread cells contradict what the row claims. Before that, while
// a table is split into rows, Screen finds the cells that void a row, and Asides follows titles, footers and comments.
//
// The vocabulary is frozen. Put a missing word into the sender's profile, and delete any rule that rejects ordinary rows.
//
// # Rows that are omitted
//
// A cell affects only its own tube or person. These texts omit a row with `row_excluded`:
//
//   - A yes or no that voids it: 是否排除密接: 是, 是否接种: 否.
//   - A status, outcome or remark that says nothing else: 已作废, 解除观察, 未采样, 已预约, 已退票.
//   - A control or an object instead of a person: 样本类型: 环境样本, 姓名: 阳性对照.
//   - The worksheet's name: 已解除, 作废.
//
// Columns about something else, such as 关联病例状态, 打印状态 or 加强针, do not count. The state of something
// else, such as 预约状态, holds back no positive, and a swab only if the cell plainly voids it: 作废.
//
// # Rows in doubt
//
// These texts reject a row with `row_in_doubt`:
//
//   - A control as the kind of patient, or a no that may mean "not yet": 患者类型: 质控, 是否赋码: 否.
//   - Another test next to a registration: 检测项目: 新冠抗原, but not 抗原阳性复核.
//   - A voiding word under another header, or after a name: 去向: 取消, 张三（已排除）.
//   - A remark that says more than the voiding word: 经复核已排除, but not 未解除 or 两次阴性后解除.
//   - A status of a swab or injection that is not known to mean "done": 接种状态: 禁忌, but not 采样状态: 已交接.
//   - A remark that the person may not have come: 请假, 在外地, 未做.
//   - A filled column of why or when a row was voided: 排除原因, 实际解除日期.
//   - A title or heading that voids rows: 解除隔离人员名单, 应急演练数据.
//   - Another test or vaccine, if the row does not name its own. A result gets `unknown_test` instead.
//   - A higher colour or reason than the row has: 赋红码人员名单 above 时空伴随. --level settles the colour.
//   - A postponed end: 延长隔离7天. A column 延期至 is read as the later end instead.
//   - A time zone in which the row's times were not read.
//
// A contact's observation can also end because they became a case. A list's row or a lead is therefore
// omitted only if every other cell is empty or harmless, and is otherwise in doubt. These cells are
// harmless:
//
//   - Columns about somebody else: 关联病例转归.
//   - Identity, exposure, and the place or date of isolation or tests, unless they suggest an infection, as
//     方舱医院 does.
//   - Words for a good outcome: 正常, 阴性, 返回家中.
//   - A measure together with its end: 集中隔离期满, but not 医学观察.
//   - A no to something bad, or a yes to something good: 是否转为确诊: 否.
//   - The row's own reason, and a case's diagnosis and its dates.
//
// # Which rows a text is about
//
//   - A title, worksheet name, text box, bracket in a header, or text around an HTML table or JSON list:
//     the whole table.
//   - A line among the rows: the rows below it, up to the next heading.
//   - A line that starts with 以上, a footer, or a JSON field after the list: the rows above it.
//   - A remark that reports a positive, such as 2号管阳性: all negatives of the table.
//   - Any other text with a tube's barcode, such as T0012已送市疾控: that tube's negatives. A range of barcodes,
//     or T0012复检阴性, does not count.
//   - A comment, a bracket after a name or test, an unknown column, or an unknown HL7 segment: its own row.
//
// A footer that reports a positive or a failed run holds back the negatives above it. Any other text that contradicts the
// rows above it rejects the file. Legends, instructions and counts, such as 已解除：3人, hold nothing back. --ignore takes the
// text, or the label before its colon.
//
// # Warnings
//
// A warning gives the place of unread text, and quotes only headers and worksheet names. An unread column
// is reported if it is filled and is a status, is a remark, has no header or is on a list. Any other column
// is reported if it has at most four values, or one value in half its rows. Long numbers and times count as
// one value. Descriptive columns such as sex or ward, and columns that always say 合格 or the like, are only
// listed as ignored.
//
// A JSON file whose `total` exceeds its rows is reported as one page of several. On a list, these are
// reported too:
//
//   - A document or telephone number outside the rows.
//   - Words in a total, an unused line or a repeated header.
//   - A name of over three Chinese characters, or words in a telephone cell. If they name another kind of
//     person, the row is in doubt.
//   - Evidence that mentions an exclusion, a colour or a later end.
//   - An unreadable day, colour or condition.
package hints
