package sheet_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// Words that no list knows set one row of twelve apart. Its line is named in every kind and form
// of file, the words are not, and --ignore silences the note.
func TestWhatIsNotReadIsNamed(t *testing.T) {
	for name, table := range map[string][2]string{
		"restrictions":  {"姓名,身份证号", "甲,<A>"},
		"registrations": {"试管编号,混采方式,采样点,身份证号,采样时间", "T100,10,S,<A>,2022-01-10 08:30"},
		"results":       {"试管编号,检测机构,结果,检测时间,报告时间", "T100,L,阳性,2022-01-10 12:00,2022-01-10 13:00"},
		"doses":         {"身份证号,疫苗,批号,剂次,接种点,接种日期", "<A>,P,B,1,S,2022-01-10"},
	} {
		kind, _ := sheet.KindNamed(name)
		for _, column := range []string{",,,,,,玄,,,,,", "天,天,天,天,天,天,玄,天,天,天,天,天", "天,天,天,天,天,天,玄,黄,宇,宙,洪,天", "1001,1002,1003,1004,1005,1006,玄,1008,1009,1010,1011,1012"} {
			head := table[0] + ",某栏"
			text, objects := head, ""
			for cell := range strings.SplitSeq(column, ",") {
				row, object := table[1]+","+cell, map[string]string{}
				for i, h := range strings.Split(head, ",") {
					object[h] = cards.Replace(strings.Split(row, ",")[i])
				}
				raw, err := json.Marshal(object)
				if err != nil {
					t.Fatal(err)
				}
				text, objects = text+"\n"+row, objects+"\n"+string(raw)
			}
			for _, file := range []string{text, objects} {
				opt := sheet.Options{Columns: map[string]string{}}
				if name == "restrictions" {
					opt = listOptions()
				}
				if rows, notes := says(kind, lines(file), opt); strings.Count(rows, taken) != 12 || !strings.Contains(notes, ": 1 as in line 8") || strings.Contains(notes, "玄") {
					t.Errorf("%s\n%s\n%s", file, rows, notes)
				}
				opt.Columns["某栏"] = ""
				if _, notes := says(kind, lines(file), opt); strings.Contains(notes, "is not read") {
					t.Errorf("%s with the column ignored: %s", name, notes)
				}
			}
		}
	}
}

func TestOrdinaryColumnsSetNoRowApart(t *testing.T) {
	var rows []string
	for i, ward := range strings.Fields("内科 外科 儿科 急诊 妇科 眼科") {
		rows = append(rows, fmt.Sprintf("T%d,阴性,%s,2022%04d,合格,已打印,%s", i, ward, i, []string{"男,咽拭子,门诊,张", "女,鼻咽拭子,住院,李"}[i%2]))
	}
	if _, s := results(t, labTable("结果,去处,门诊号,样本状态,打印状态,性别,样本类型,病人类型,送检医生", rows...), nil); len(s.Notes) > 0 || s.Unread {
		t.Errorf("%q", s.Notes)
	}
}

func TestWhatATelephoneCallFoundIsNamed(t *testing.T) {
	_, notes := says(sheet.Restrictions, lines("身份证号,电话核实情况,家庭住址(详细)\n<A>,属实,甲街\n<B>,未乘车,乙街"), listOptions())
	if strings.Count(notes, "is not read") != 1 || !strings.Contains(notes, `"电话核实情况" is not read`) {
		t.Error(notes)
	}
}

func TestCommentsOfHL7AreNamed(t *testing.T) {
	positive := msh() + obr("T1", covid) + obx(covid, found)
	for _, said := range []string{"NTE|1||标本漏液\r", hl7Segment("SPM", hl7Fields{2: "T1", 21: "RB^Broken container"})} {
		if _, s := results(t, positive+said, nil); !s.Unread || len(s.Notes) != 1 || !strings.Contains(s.Notes[0], `"hl7_comment" is not read`) {
			t.Errorf("%q: %q", said, s.Notes)
		}
	}
}

func TestDaysUnderTheHeadersOfForms(t *testing.T) {
	const day, none = "2022-03-09T00:00:00+08:00", "<nil>"
	for header, want := range map[string][2]string{
		"判定表-末次接触时间": {day, none}, "关联病例-末次接触时间": {day, none}, "解除隔离时间（格式：yyyy-MM-dd": {none, day}, "隔离信息_预计解除日期": {none, day},
		"关联病例-解除隔离时间": {none, none}, "关联病例-首次接触时间": {none, none}, "配偶-末次接触时间": {none, none}, "解除隔离时间（UTC": {none, none},
	} {
		if got, notes := says(sheet.Restrictions, lines("姓名,身份证号,"+header+"\n甲,<A>,2022-03-08"), listOptions(), "last_contact", "until"); got != "ok:"+want[0]+":"+want[1] {
			t.Errorf("%s: %s\n%s", header, got, notes)
		}
	}
}

func TestDaysThatDifferAreNotCalledTheSame(t *testing.T) {
	for second, want := range map[string]string{"2022-03-08": "say the same", "2022-03-04": "they differ"} {
		_, notes := says(sheet.Restrictions, lines("身份证号,配偶-末次接触时间\n<A>,2022-03-08\n<B>,"+second), listOptions())
		if !strings.Contains(notes, want) || strings.Count(notes, "not read") != 1 {
			t.Errorf("no %q alone: %s", want, notes)
		}
	}
}

func TestAWordForNothingCountsAsAnEmptyCell(t *testing.T) {
	if _, notes := says(sheet.Restrictions, lines("身份证号,密接类型\n<A>,次密接\n<B>,\n<C>,无"), listOptions()); !strings.Contains(notes, "2 empty cells") {
		t.Error(notes)
	}
}
