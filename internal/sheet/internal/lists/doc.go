// Package lists has the rules for the tables of offices: restrictions, rosters, risk areas and testing sites.
//
// # Reasons outside their column
//
// A row without a reason gets the reason of --reason, unless the file gives one. The file can do so in a
// column that classifies people, such as 人员分类, in the name or title of one of several worksheets, or in a
// heading such as 二、密接人员. The title of the whole file counts against --reason only if it names a higher
// risk.
//
// A row gets `row_in_doubt` in these cases:
//
//   - Its heading names other people than --reason does: 一般接触者.
//   - An unread cell or comment mentions another kind of person, or a positive: 备注: 12月27日转为密接.
//   - A column of tests has anything but a negative, invalid or pending result: Ct值: 23.5.
//   - A header mentions another kind of person, and the cell is not a no: 确诊日期: 3月5日.
//
// These mentions leave no doubt:
//
//   - Under a header about the source or the past: 关联病例类型, 原人员类别, but not 风险来源.
//   - Of another person, or denied: 确诊病例张三的同事, 未确诊.
//   - Of what the person was before: 次密转密接 in a row of 密接.
//   - Of a place or symptom with no higher risk, such as 发热, unless it is given as the reason or both are
//     zones.
//
// # Other values
//
// An end at 00:00:00 without a zone includes that whole day. An open end such as 待定 counts as empty. A
// row's operator is the sender, so 录入人 is ignored. 白云区 alone is Guiyang's, and an unknown county name
// rejects the row.
package lists
