package sheet_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/vaccine/schedule"
)

func surveyOf(t *testing.T, kind, text string, opt sheet.Options, answers profile.Answers) *profile.Survey {
	t.Helper()
	s, err := sheet.SurveyBytes([]byte(text), sheet.Kinds[kind], opt, answers)
	if err != nil {
		t.Fatal(err)
	}
	if s.Profile, err = profile.Parse([]byte(s.Profile.String())); err != nil {
		t.Fatal(err)
	}
	return s
}

func wantQuestions(t *testing.T, s *profile.Survey, want string) {
	t.Helper()
	var open []string
	for _, q := range s.Questions {
		if !q.Confirmed {
			open = append(open, q.ID+"="+q.Answer)
		}
	}
	if got := strings.Join(open, " "); got != want || s.Open != (want != "") {
		t.Errorf("open: %v\n got %s\nwant %s", s.Open, got, want)
	}
}

func wantRows(t *testing.T, kind, text string, opt sheet.Options, want string, fields ...string) {
	t.Helper()
	if got, notes := says(sheet.Kinds[kind], []byte(text), opt, fields...); got != want {
		t.Errorf("%s\n got %s\nwant %s\n%s", text, got, want, notes)
	}
}

func TestAWatchedColumnHoldsOnlyTheRowOfANewValue(t *testing.T) {
	first := labTable("结果,科室,备注", "T1,阴性,内科,加急", "T2,阴性,外科,作废", "T3,阳性,外科,复检阳性")
	opt := sheet.Options{Profile: surveyOf(t, "results", first, sheet.Options{}, nil).Profile}
	wantQuestions(t, surveyOf(t, "results", first, opt, nil), "")

	next := labTable("备注,结果,科室,费别", "T1,加急,阴性,作废,自费", "T2,此结果勿发,阴性,,", "T3,此结果勿发,阳性,,", "T4,作废,阳性,,", "T5,复检阳性,阴性,,", "T6,,阴性,,")
	if sheet.FindProfileOfBytes([]byte(next), sheet.Kinds["results"], sheet.Options{}, []*profile.Profile{opt.Profile}) == nil {
		t.Error("another order and a new column make another layout")
	}
	wantRows(t, "results", next, opt, "ok unconfirmed_value ok "+omitted+" unconfirmed_value ok")
	wantQuestions(t, surveyOf(t, "results", next, opt, nil), "费别=descriptive 备注:此结果勿发=hold")

	held := rejectsOfKind(t, sheet.Kinds["results"], []byte(labTable("结果,备注", "T2,阴性,此结果勿发")), opt)
	wantRows(t, "results", string(held), sheet.Options{}, "unconfirmed_value")
	wantRows(t, "results", labTable("检测项目,结果,备注", "T1,ORF1ab,阴性,", "T1,N基因,阴性,此结果勿发"), opt, "unconfirmed_value unconfirmed_value")
	opt.Profile = surveyOf(t, "results", next, opt, profile.Answers{"备注:此结果勿发": "take"}).Profile
	wantRows(t, "results", string(held), opt, "ok")
}

// The sample of the stored format. A confirmed value passes although the rules for free text would doubt it.
func TestAProfileOfFormat1(t *testing.T) {
	p, err := profile.Parse([]byte(`{"profile": 1, "kind": "registrations", "confirmed_by": "wang", "set": {"device": "d1"},
	"columns": {"诊断": "", "混采方式": {"field": "pool", "values": {"1": "10"}}, "备注": {"take": ["出差", "请假"], "omit": ["重号"]}}}`))
	if err != nil {
		t.Fatal(err)
	}
	file := swabHead + ",备注"
	for _, remark := range []string{"出差", "请假", "重号", "陪护"} {
		file += "\nT1" + swabTail + "," + remark
	}
	wantRows(t, "registrations", file, sheet.Options{Profile: p}, "ok:10:d1 ok:10:d1 "+omitted+" ok:10:d1", "pool", "device")
}

func TestAClinicAnswersOnce(t *testing.T) {
	const file = "门诊日志,,,\nsfz,ym,rq,ys\n520103900101001,0101,2021-09-01,王\n520103900101002,自编甲,2021-09-01,王\n"
	opt := sheet.Options{Vaccines: schedule.Shipped}
	answers := profile.Answers{"sfz": "document.number", "ym": "product", "rq": "day", "set:site": "S"}
	if s := surveyOf(t, "doses", file, opt, nil); s.Refusal == "" || s.Questions[0].Samples[0] != "520…1" {
		t.Errorf("%+v", s)
	}
	wantQuestions(t, surveyOf(t, "doses", file, opt, answers), "sfz=document.number ym=product rq=day ys=descriptive set:code_system= set:site=S ym:0101= ym:自编甲=")
	answers["set:code_system"], answers["ym:自编甲"] = "cn", "mmr"
	stored := []*profile.Profile{surveyOf(t, "doses", file, opt, answers).Profile}
	opt.Profile = sheet.FindProfileOfBytes([]byte(file), sheet.Kinds["doses"], opt, stored)
	wantRows(t, "doses", file, opt, "ok:bcg:S ok:mmr:S", "vaccine", "site")
	wantQuestions(t, surveyOf(t, "doses", file, opt, nil), "")

	for id, answer := range map[string]string{"nothing": "day", "ys": "nothing", "ym:自编甲": "nothing", "set:day": "2021-09-01", "set:code_system": "nothing"} {
		if _, err := sheet.SurveyBytes([]byte(file), sheet.Kinds["doses"], opt, profile.Answers{id: answer}); err == nil {
			t.Errorf("%s=%s was accepted", id, answer)
		}
	}
}

// Genes still contradict a conclusion.
func TestAProposedProfileKeepsTheRulesOfResults(t *testing.T) {
	file := labTable("样本编号,结果,N基因,FAM", "T1,7,阴性,阴性,", "T2,8,阴性,阳性,", "T3,9,阴性,阴性,22")
	opt := sheet.Options{Profile: surveyOf(t, "results", file, sheet.Options{}, profile.Answers{"试管编号": "tube"}).Profile}
	wantRows(t, "results", file, opt, "ok:T1 results_differ results_differ", "tube")
}

func TestHL7WithAProfileAndAUUID(t *testing.T) {
	const message = "MSH|^~\\&|LIS|L|||202201101300||ORU^R01|1|P|2.5\rOBR|1||0A1B2C3D-0000-4000-8000-0123456789AB|94500-6\r" +
		"OBX|1|ST|94500-6||阴性||||||F|||202201101200\rNTE|1||加急\r"
	opt := sheet.Options{Profile: surveyOf(t, "results", message, sheet.Options{}, nil).Profile}
	wantRows(t, "results", message, opt, "ok:0a1b2c3d0000400080000123456789ab", "tube")
	wantRows(t, "results", strings.Replace(message, "NTE", "NTE|1||此结果勿发\rNTE", 1), opt, "unconfirmed_value")
}

func TestEveryTemplateIsReadAsItsKind(t *testing.T) {
	for _, name := range sheet.TemplateNames() {
		kind, _ := sheet.KindFiled(name)
		workbook, err := sheet.Template(name)
		if err != nil {
			t.Fatal(err)
		}
		other, err := excelize.OpenReader(bytes.NewReader(workbook))
		if err != nil {
			t.Fatal(err)
		}
		id, _ := other.GetColStyle("Sheet1", "B")
		if style, err := other.GetStyle(id); err != nil || style.NumFmt != 49 {
			t.Errorf("%s: another reader sees no columns of text: %v", name, err)
		}
		f, err := sheet.OpenBytes(workbook, kind, sheet.Options{Set: map[string]string{"source": "520000", "reference": "R", "list": "L"}})
		if err != nil || len(f.Summary().Ignored) > 0 {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOneConfirmationSettlesWhoseNumberItIs(t *testing.T) {
	const file = swabHead + ",妈妈的号\nT1" + swabTail + ",440524188001010014\n"
	wantRows(t, "registrations", file, sheet.Options{}, "refused")
	s := surveyOf(t, "registrations", file, sheet.Options{}, nil)
	if s.Refusal != "" || !s.Open {
		t.Errorf("%+v", s)
	}
	wantRows(t, "registrations", file, sheet.Options{Profile: s.Profile}, "ok:11010519491231002X", "document")
}

func TestAProfileDoesNotKeepThePoolOfOneFile(t *testing.T) {
	opt := sheet.Options{Set: map[string]string{"site": "S", "pool": "1"}}
	s := surveyOf(t, "registrations", "试管编号,身份证号,采样时间\nT100,11010519491231002X,2022-01-10 08:00\n", opt, nil)
	if set := s.Profile.Set; len(set) != 1 || set["site"] != "S" {
		t.Error(set)
	}
}

func TestAnExportWithOneTimeIsConfirmedOnce(t *testing.T) {
	const at = "2022-01-10T13:00:00+08:00"
	for _, c := range []struct{ headers, cells, questions string }{
		{"报告时间", "2022-01-10 13:00", "报告时间=reported_at set:tested_at=reported_at"},
		{"检测时间", "2022-01-10 13:00", "检测时间=tested_at set:reported_at=tested_at"},
		{"检测日期,报告时间", "2022-01-10,2022-01-10 13:00", "检测日期=descriptive 报告时间=reported_at set:tested_at=reported_at"},
		{"检测日期,检测时间", "2022-01-10,13:00", "检测日期=tested_at 检测时间=tested_at set:reported_at=tested_at"},
	} {
		file := "条码,实验室,结果," + c.headers + "\nT1,L,阴性," + c.cells + "\n"
		s := surveyOf(t, "results", file, sheet.Options{}, nil)
		wantQuestions(t, s, "条码=tube 实验室=lab 结果=outcome "+c.questions)
		opt := sheet.Options{Profile: s.Profile}
		wantQuestions(t, surveyOf(t, "results", file, opt, nil), "")
		rows, _ := rowsOf(t, "results", file, opt)
		if len(rows) != 1 || !bytes.Contains(rows[0].JSON, []byte(`"reported_at":"`+at+`","tested_at":"`+at)) {
			t.Errorf("%s: %+v", c.headers, rows)
		}
	}
}

// The first file has only COVID-19. Confirming it must not turn a later influenza positive into a red code.
func TestAProposedProfileStillSeesAnOrderedTest(t *testing.T) {
	opt := sheet.Options{Profile: surveyOf(t, "results", labTable("结果,送检目的", "T1,阴性,新冠核酸"), sheet.Options{}, nil).Profile}
	wantRows(t, "results", labTable("结果,送检目的", "T1,阳性,甲型流感病毒核酸", "T2,阴性,阳性排查"), opt, "unknown_test ok")
}

func TestAnUnknownColumnThatNamesTheTestIsStillRead(t *testing.T) {
	for header, name := range map[string]string{"组合名称": "新冠核酸检测", "医嘱内容": "核酸检测(混采)", "报告名称": "2019-nCoV RNA"} {
		opt := sheet.Options{Profile: surveyOf(t, "results", labTable("结果,"+header, "T1,阴性,"+name), sheet.Options{}, nil).Profile}
		later := labTable("结果,"+header, "T1,阳性,甲型流感核酸", "T2,阴性,新冠抗原检测", "T3,阳性,"+name)
		wantRows(t, "results", later, opt, "unknown_test unknown_test ok")
	}
}

func TestAPupilsRegisterNumberHoldsTheDocument(t *testing.T) {
	const file = "学生姓名,全国学籍号\n甲,G11010519491231002X\n乙,L11010519491231002X\n"
	s, err := sheet.SurveyBytes([]byte(file), sheet.Pupils, sheet.Options{}, profile.Answers{"全国学籍号": "document.number"})
	if err != nil {
		t.Fatal(err)
	}
	if got, _ := says(sheet.Pupils, []byte(file), sheet.Options{Profile: s.Profile}, "document"); got != "ok:11010519491231002X invalid" {
		t.Error(got)
	}
}

func TestAStoredProfileWithOneTimeOpens(t *testing.T) {
	stored, err := profile.Parse([]byte(`{"profile": 1, "kind": "results", "set": {"tested_at": "reported_at"},
		"columns": {"条码": "tube", "实验室": "lab", "结果": "outcome", "报告时间": "reported_at"}}`))
	if err != nil {
		t.Fatal(err)
	}
	rows, _ := rowsOf(t, "results", "条码,实验室,结果,报告时间\nT1,L,阴性,2022-01-10 13:00\n", sheet.Options{Profile: stored})
	if len(rows) != 1 || !bytes.Contains(rows[0].JSON, []byte(`"tested_at":"2022-01-10T13:00:00+08:00"`)) {
		t.Errorf("%+v", rows)
	}
}
