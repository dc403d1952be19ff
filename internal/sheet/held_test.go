package sheet_test

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// Whatever holds a row back from outside it goes into the file of rejected rows, also beside a
// fault of its own. Each file goes round twice, is mended, and has its codes emptied.
func TestHoldsTravelWithTheirRows(t *testing.T) {
	const (
		at    = ",2022-01-10 12:00,2022-01-10 13:00"
		head  = "试管编号,检测结果,检测时间,报告时间\n"
		tests = "试管编号,检测项目,检测结果,检测时间,报告时间\n"
	)
	results, lab := sheet.Kinds["results"], sheet.Options{Set: map[string]string{"lab": "L"}}
	mild := listOptions("reason", "=时空伴随")
	mend := strings.NewReplacer("阴姓", "阴性", "阳姓", "阳性", "昨天", "2022-01-10 12:00", "时空半随", "时空伴随", "5.2E+17", cards.Replace("<B>"), "未审核", "已审核")
	for _, c := range []struct {
		name           string
		kind           sheet.Kind
		opt            sheet.Options
		file           []byte
		mended, lifted string
	}{
		{"a failed run", results, lab, lines("质控结果：失控\n" + head + "T100,阴性" + at + "\nT101,阴姓" + at + "\nT102,阳姓" + at), "results_differ results_differ ok", "ok ok ok"},
		{"a failed run, and a status", results, lab, lines("质控结果：失控\n试管编号,检测结果,检测时间,报告时间,报告状态\nT100,阴性" + at + ",未审核"), "results_differ", "ok"},
		{"another test and a failed run", results, lab, lines("抗原检测结果\n质控结果：失控\n" + head + "T100,阴姓" + at), "unknown_test", "ok"},
		{"a heading", results, lab, lines(head + "T100,阴性,昨天,昨天\n以下为抗原检测结果\nT101,阴性,昨天,昨天"), "ok unknown_test", "ok ok"},
		{"a worksheet", results, lab, worksheets(t, "核酸", head+"T100,阴姓"+at, "抗原", head+"T101,阴姓"+at), "ok unknown_test", "ok ok"},
		{"a hidden row under a title", results, lab, lines("<table><tr><td>质控结果：失控<tr><td>试管编号<td>检测结果<td>检测时间<td>报告时间<tr hidden><td>T100<td>阴性<td>昨天<td>昨天</table>"), "hidden", "ok"},
		{"a file that was cut off", results, lab, []byte("试管编号,检测结果,检测时间,报告时间,复检结果\nT100,阴性" + at), doubted, "ok"},
		{"a colour, and a reason that is mistyped", sheet.Restrictions, mild, lines("赋红码人员名单\n身份证号,人员类别\n<A>,时空半随"), doubted, "ok"},
		{"a graver title, and a number", sheet.Restrictions, mild, lines("密切接触者名单\n姓名,身份证号\n甲,5.2E+17"), doubted, "ok"},
	} {
		file := rejectsOfKind(t, c.kind, rejectsOfKind(t, c.kind, c.file, c.opt), c.opt)
		file = []byte(mend.Replace(string(file)))
		if got, _ := says(c.kind, file, c.opt); got != c.mended {
			t.Errorf("%s, mended: %s, want %s\n%s", c.name, got, c.mended, file)
		}
		if got, _ := says(c.kind, withoutCodes(t, file), c.opt); got != c.lifted {
			t.Errorf("%s, lifted: %s, want %s\n%s", c.name, got, c.lifted, file)
		}
	}

	read := lab
	read.Hidden = sheet.HiddenRead
	for _, c := range []struct {
		name      string
		kind      sheet.Kind
		opt, then sheet.Options
		file      string
		old, new  string // in the last row, which is sent alone
		want      string
	}{
		{"a row above", results, lab, lab, tests + "T100,新冠抗原,阴性" + at + "\nT101,,阴性" + at, "", "", "unknown_test"},
		{"a row above, and the test is named", results, lab, lab, tests + "T100,新冠抗原,阴性" + at + "\nT101,,阴性" + at, "T101,,", "T101,新冠核酸,", "ok"},
		{"the test is named in a failed run", results, lab, lab, "质控结果：失控\n" + tests + "T100,新冠抗原,阴性" + at + "\nT101,,阴性" + at, "T101,,", "T101,新冠核酸,", "results_differ"},
		{"hidden rows are read", results, lab, read, "<table><tr><td>质控结果：失控<tr><td>试管编号<td>检测结果<td>检测时间<td>报告时间<tr hidden><td>T100<td>阴性<td>2022-01-10 12:00<td>2022-01-10 12:00</table>", "", "", "results_differ"},
		{"a remark is taken out under a title", sheet.Restrictions, mild, mild, "赋红码人员名单\n身份证号,备注\n<A>,经复核已排除", "经复核已排除", "", doubted},
		{"a ditto mark", sheet.Restrictions, mild, mild, "身份证号,备注\n<A>,经复核已排除\n<B>,同上", "", "", doubted},
	} {
		rows := strings.Split(strings.TrimSpace(string(rejectsOfKind(t, c.kind, lines(c.file), c.opt))), "\n")
		file := lines(rows[0] + "\n" + strings.Replace(rows[len(rows)-1], c.old, c.new, 1))
		if got, _ := says(c.kind, file, c.then); got != c.want {
			t.Errorf("%s: %s, want %s\n%s", c.name, got, c.want, file)
		}
	}
}

func withoutCodes(t *testing.T, file []byte) []byte {
	t.Helper()
	rows, err := csv.NewReader(bytes.NewReader(file)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows[1:] {
		row[slices.Index(rows[0], "code")] = ""
	}
	var out bytes.Buffer
	if err := csv.NewWriter(&out).WriteAll(rows); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// A spreadsheet may move the added columns, lose one, or change their blanks.
func TestHoldsOutliveASpreadsheet(t *testing.T) {
	const head, row = "试管编号,检测结果,检测时间,报告时间,", "\nT100,阴性,2022-01-10 12:00,2022-01-10 13:00,"
	const message = `"a row above, which is no cell of the row, names another test"`
	for file, want := range map[string]string{
		head + "message,code" + row + message + ",invalid":                                                    "unknown_test",
		head + "row,code,message,fix" + row + "1,invalid," + strings.ReplaceAll(message, " ", "\u00a0") + ",": "unknown_test",
		head + "row,code" + row + "1,unknown_test":                                                            doubted,
		head + "row,code" + row + "1,tube_full":                                                               taken,
	} {
		if got, _ := says(sheet.Kinds["results"], lines(file), sheet.Options{Set: map[string]string{"lab": "L"}}); got != want {
			t.Errorf("%s: %s, want %s", file, got, want)
		}
	}
}

// Rejected rows were no neighbours: none takes a cell from the one above it.
func TestRejectedRowsAreNotMerged(t *testing.T) {
	file := lines("试管编号,混采方式,采样点,身份证号,采样时间,row,code,message,fix\nT100,10,S,<A>,2022-01-10 08:30,1,invalid,,\n,10,S,<B>,2022-01-10 09:30,7,invalid,,")
	if got, _ := says(sheet.Kinds["registrations"], file, sheet.Options{}); got != "ok invalid" {
		t.Error(got)
	}
}

// A column of reasons is known by its cells. It is read, or it keeps back the rows that it contradicts.
func TestReasonsAreKnownByTheirCells(t *testing.T) {
	const read = "ok:close_contact ok:secondary_contact ok:spacetime"
	for _, c := range []struct{ reason, headers, cells, want string }{
		{"时空伴随", "风险人员类别 风险类型 隔离原因 管控对象类别 赋码事由", "密接 次密接 时空伴随", read},
		{"密接", "风险人员类别", "密接 次密接 时空伴随", read},
		{"时空伴随", "风险 对象 区分 关联类型 来源 健康管理", "密接 次密接(同事) 时空伴随", "row_in_doubt row_in_doubt ok:spacetime"},
		{"密接", "风险 管控对象", "密接人员 时空伴随者 一般接触者", "ok:close_contact row_in_doubt row_in_doubt"},
		{"管控区", "三区类别 区域类型 备注", "封控区 管控区 防范区", "row_in_doubt ok:control_zone row_in_doubt"},
		{"封控区", "三区类别", "封控区 管控区", "ok:sealed_zone row_in_doubt"},
		{"管控区", "是否封控区 是否在封控区", "是 否", "row_in_doubt ok:control_zone"},
		{"密接", "居住地类别", "管控区 封控区", "ok:close_contact ok:close_contact"},
		{"密接", "隔离原因 风险人员类别", "管控区 应检未检", "row_in_doubt row_in_doubt"},
		{"时空伴随", "关联病例类型", "确诊病例 无症状感染者", "ok:spacetime ok:spacetime"},
		{"次密接", "关联对象类别 原人员类别", "密接", "ok:secondary_contact"},
		{"时空伴随", "风险等级 健康状况", "发热 无症状", "ok:spacetime ok:spacetime"},
		{"时空伴随", "风险等级", "中风险区", "ok:spacetime"},
	} {
		for header := range strings.FieldsSeq(c.headers) {
			file := "身份证号," + header
			for i, cell := range strings.Fields(c.cells) {
				file += "\n" + []string{"<A>", "<B>", "<C>"}[i] + "," + cell
			}
			if got, notes := says(sheet.Restrictions, lines(file), listOptions("reason", "="+c.reason), "reason"); got != c.want {
				t.Errorf("%s with %s: %s, want %s\n%s", header, c.reason, got, c.want, notes)
			}
		}
	}
	for _, file := range []string{`{"身份证号":"<A>","风险人员类别":"时空伴随"}`, "身份证号,人员类别,风险类型\n<A>,时空伴随,次密接"} {
		if got, _ := says(sheet.Restrictions, lines(file), listOptions()); got != doubted {
			t.Errorf("%s: %s", file, got)
		}
	}
}

// The codes in the fix hold a row, whatever its message says.
func TestHoldsDoNotDependOnMessages(t *testing.T) {
	for codes, want := range map[string]string{"contrary": "results_differ", "other_test": "unknown_test", "hidden": "hidden", "of_a_later_release": doubted} {
		wantRows(t, "results", labTable("结果,row,code,message,fix", "T1,阴性,1,invalid,译文,请核对 (held: "+codes+")"), sheet.Options{}, want)
	}
}
