package upload

import (
	"bytes"

	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/locale"
)

// The province's advice is written for a booth or an office. These texts replace or extend it for a sender of files.

const (
	nextRevision = ` (upload the file of rejected rows with --set revision=2; where a row has a revision, raise that)`

	singleTubeFullFix = "if this row corrects the patient's number, ask the county's office to reassign the swab to the right number, and then send the row again; " +
		"if it is another patient's specimen, give it a specimen number of its own"
	singleTubeFullChinese = "此标本号下已有另一人。如果是更正证件号码，请区县防疫部门把这份采样改到正确的号码，再重传此行；如果是另一位病人的标本，请换一个标本号"

	singleSwabVoidedFix = "if the office has reassigned the swab, put the patient's right number into this row, and send it again; " +
		"only if the swab is this person's after all, and was not reassigned, send the row with revision one higher (--set revision=2)"
	singleSwabVoidedChinese = "此人的这份采样已被撤销。如果防疫部门已把采样改到别的号码，请在此行填上正确的证件号码再传；只有采样确属此人且没有改给别人时，才加 --set revision=2 重传"

	doubtfulResidentFix = "compare it with the document; a spreadsheet makes zeros of the last digits. If it is wrong, upload the register with the right number, " +
		"and with the wrong number in a row whose status you answer with remove"
)

// advise translates the province's notice about a row that was sent to path, and fits its advice to a file.
func advise(t Notice, path string, row *sheet.Row) Notice {
	english := t.Message
	if t.Message = locale.Fault(t.Code, english); t.HasTask && t.Message != english {
		t.Message += aboutPositive(&t)
	}
	switch {
	case t.Code == "tube_full" && isSingleSwab(row.JSON):
		t.Message, t.Fix = locale.Pick(t.Message, singleTubeFullChinese), singleTubeFullFix
	case t.Code == "registration_voided" && isSingleSwab(row.JSON):
		t.Message, t.Fix = locale.Pick(t.Message, singleSwabVoidedChinese), singleSwabVoidedFix
	case t.Code == "registration_voided", t.Code == "result_voided", t.Code == "dose_voided":
		t.Fix += nextRevision
	case t.Code == "doubtful" && path == sheet.Residents.Path:
		t.Fix = doubtfulResidentFix
	}
	return t
}

func isSingleSwab(registration []byte) bool {
	return bytes.Contains(registration, []byte(`"pool":"1"`))
}
