// Package mapping finds a table's header and says what each column means, by the kind's schema, the sender's options
// and the sender's profile. A Meaning belongs to one file, and also keeps what the layers above learn about that file.
//
// # Headers
//
// Brackets matter only if they name a test or a time zone. If a required header is missing, a synonym
// is accepted, such as 标本条形码 for 样本编号. A file with two such synonyms is refused.
//
// A header may have two rows. In results, 检测结果 above 甲型流感 reads as 检测结果(甲型流感). On a list, 病例信息 above 身份证号
// is the case's number.
//
// A cell takes precedence over --set, except that 混采 without a number gets the size from --set pool. A 人员编号
// next to a document is not sent.
//
// # Whose number
//
// If a second column holds document numbers, by its header or its first 250 lines, the file is refused
// until --column selects one. If such numbers begin further down, their rows are rejected. A list of
// contacts is also refused if its only numbers may be the cases'. The numbers of guardians, staff and
// linked cases are ignored.
//
// If no header names the document and exactly one column holds such numbers, that column is used and
// reported. A list or group may therefore be one column of ID numbers without a header.
package mapping
