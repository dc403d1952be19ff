package sheet_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
)

func confirmed(t *testing.T, kind, text string, opt sheet.Options, answers profile.Answers) sheet.Options {
	t.Helper()
	opt.Profile = surveyOf(t, kind, text, opt, answers).Profile
	return opt
}

func storedProfile(t *testing.T, text string) sheet.Options {
	t.Helper()
	p, err := profile.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return sheet.Options{Profile: p}
}

func TestTwoColumnsForOneFieldAreAQuestion(t *testing.T) {
	file := labTable("检测结果,最终结果", "T1,阴性,阴性", "T2,阴性,阳性", "T3,阳性,阴性", "T4,阴性,")
	s := surveyOf(t, "results", file, sheet.Options{}, nil)
	wantQuestions(t, s, "检测机构=lab 检测时间=tested_at 报告时间=reported_at 试管编号=tube 检测结果= 最终结果=")
	wantRows(t, "results", file, sheet.Options{Profile: s.Profile}, "refused")

	leftmost := storedProfile(t, `{"profile": 1, "kind": "results", "columns": {"检测机构": "lab", "检测时间": "tested_at",
		"报告时间": "reported_at", "试管编号": "tube", "检测结果": "outcome", "最终结果": "descriptive"}}`) // as release 0.4 saved it
	wantRows(t, "results", file, leftmost, "ok:negative results_differ ok:positive ok:negative", "outcome")
	wantRows(t, "results", file, sheet.Options{Columns: map[string]string{"最终结果": ""}}, "ok results_differ ok ok")
	wantQuestions(t, surveyOf(t, "results", file, leftmost, nil), "检测结果=outcome 最终结果=descriptive")

	chosen := confirmed(t, "results", file, leftmost, profile.Answers{"最终结果": "outcome"})
	wantRows(t, "results", file, chosen, "ok:negative ok:positive results_differ invalid", "outcome")
	wantQuestions(t, surveyOf(t, "results", file, chosen, nil), "")
}

func TestAFileThatNearlyMatchesWaits(t *testing.T) {
	first := confirmed(t, "results", labTable("结果,备注", "T1,阴性,勿发"), sheet.Options{}, profile.Answers{"备注:勿发": "omit"}).Profile
	find := func(file string) sheet.Options {
		return sheet.Options{Profile: sheet.FindProfileOfBytes([]byte(file), sheet.Kinds["results"], sheet.Options{}, []*profile.Profile{first})}
	}
	wider := labTable("结果,备注,床号,性别,年龄", "T1,阴性,勿发,3,男,40")
	for file, difference := range map[string]string{wider: "new: 床号, 性别, 年龄", labTable("结果,附言", "T1,阴性,勿发"): "new: 附言; missing: 备注"} {
		if got, why := says(sheet.Kinds["results"], []byte(file), find(file)); got != "refused" || !strings.Contains(why, difference) {
			t.Errorf("%s: %s", got, why)
		}
	}
	opt := confirmed(t, "results", wider, find(wider), nil)
	wantRows(t, "results", wider, opt, omitted)
	if opt.Profile.Name == first.Name {
		t.Error("the new layout replaces the profile of the old layout")
	}
}

func TestOneAnswerCoversAllOtherValues(t *testing.T) {
	opt := confirmed(t, "results", labTable("结果,备注", "T1,阴性,加急"), sheet.Options{}, nil)
	var rows []string
	for i := range 100 {
		rows = append(rows, fmt.Sprintf("T%d,阴性,%d栋", i, i))
	}
	wantQuestions(t, surveyOf(t, "results", labTable("结果,备注", rows...), opt, nil), "other:备注=take")

	file := labTable("结果,备注", "T1,阴性,加急", "T2,阴性,3栋", "T3,阴性,复检阳性", "T4,阳性,4栋")
	wantRows(t, "results", file, confirmed(t, "results", file, opt, profile.Answers{"other:备注": "take"}), "ok ok results_differ ok")
	wantRows(t, "results", file, confirmed(t, "results", file, opt, profile.Answers{"other:备注": "omit"}), "ok "+omitted+" "+omitted+" unconfirmed_value")

	file = labTable("检测项目,结果", "T1,XG01,阴性", "T1,ZZ7,5.1", "T1,尿比重,1.02", "T2,XG01,9")
	answers := profile.Answers{"检测项目:XG01": "nucleic_acid", "other:检测项目": "omit", "结果:9": "omit"}
	wantRows(t, "results", file, confirmed(t, "results", file, sheet.Options{}, answers), "ok other_test(omitted) other_test(omitted) "+omitted)
}

func TestASenderIsAskedAboutItsOwnName(t *testing.T) {
	for name, want := range map[string]string{"市第一医院": "ok:lab-1", "lab-2": "ok:lab-2"} {
		file := strings.Replace(labTable("结果", "T1,阴性"), "L,", name+",", 1)
		if s := surveyOf(t, "results", file, sheet.Options{Unit: "lab-1"}, nil); !s.Open {
			t.Errorf("%s raises no question", name)
		}
		wantRows(t, "results", file, confirmed(t, "results", file, sheet.Options{Unit: "lab-1"}, nil), want, "lab")
	}
}

func TestADateWithoutATimeIsTheStartOfItsDay(t *testing.T) {
	for kind, c := range map[string]struct{ file, want string }{
		"results":       {"条码,实验室,结果,报告日期\nT1,L,阴性,2022-01-10\n", `"tested_at":"2022-01-10T00:00:00+08:00","tube":"T1","day_only":true}`},
		"registrations": {swabHead + "\nT1,1,S,11010519491231002X,2022/1/10\n", `"sampled_at":"2022-01-10T00:00:00+08:00"`},
	} {
		rows, _ := rowsOf(t, kind, c.file, confirmed(t, kind, c.file, sheet.Options{}, nil))
		if !strings.Contains(string(rows[0].JSON), c.want) {
			t.Errorf("%s %v", rows[0].JSON, rows[0].Reject)
		}
		wantRows(t, kind, c.file, confirmed(t, kind, c.file, sheet.Options{}, profile.Answers{profile.DayQuestion: "hold"}), "invalid")
	}
}

func TestOneConfirmationAsksAboutCodedResultsAndDays(t *testing.T) {
	const file = "条码,实验室,结果,报告日期\nT1,L,1,2022-01-10\nT2,L,2,2022-01-10\n"
	s := surveyOf(t, "results", file, sheet.Options{}, nil)
	for _, id := range []string{"结果:1", "结果:2", profile.DayQuestion} {
		if !slices.ContainsFunc(s.Questions, func(q profile.Question) bool { return q.ID == id && !q.Confirmed }) {
			t.Errorf("%s is not asked: %+v", id, s.Questions)
		}
	}
	_, rows := confirmAndRead(t, sheet.Kinds["results"], file, sheet.Options{}, profile.Answers{"结果:1": "negative", "结果:2": "positive"})
	if len(rows) != 2 || !strings.Contains(rows[0], `"negative"`) || !strings.Contains(rows[1], `"positive"`) || !strings.Contains(rows[1], `"day_only":true`) {
		t.Errorf("after one confirmation: %s", rows)
	}
}

func TestNamesLeaveOnlyAfterAConfirmation(t *testing.T) {
	const file = swabHead + ",采样员姓名,患者姓名,联系电话\nT1" + swabTail + ",李四,张三,13800000000\n"
	existing := confirmed(t, "registrations", file, sheet.Options{}, nil)
	existing.Profile.Names = "" // as in release 0.4
	existing.Profile.Columns["联系电话"] = profile.Column{Role: profile.Descriptive}
	for name, c := range map[string]struct {
		opt  sheet.Options
		sent bool
	}{
		"no profile":                     {sheet.Options{}, false},
		"an existing profile":            {existing, false},
		"its proposals accepted":         {confirmed(t, "registrations", file, existing, nil), false},
		"an explicit answer":             {confirmed(t, "registrations", file, existing, profile.Answers{profile.NamesQuestion: "send"}), true},
		"answers that are not confirmed": {sheet.Options{Profile: surveyOf(t, "registrations", file, sheet.Options{}, nil).Unconfirmed()}, false},
		"columns that are never read":    {confirmed(t, "registrations", file, sheet.Options{}, profile.Answers{"患者姓名": "descriptive", "联系电话": "descriptive"}), false},
		"a new profile":                  {confirmed(t, "registrations", file, sheet.Options{}, nil), true},
	} {
		want := `"tube":"T1"}`
		if c.sent {
			want = `"name":"张三","phone":"13800000000"}`
		}
		if rows, _ := rowsOf(t, "registrations", file, c.opt); !strings.HasSuffix(string(rows[0].JSON), want) {
			t.Errorf("%s: %s", name, rows[0].JSON)
		}
	}
}

func TestNamesInJSONAreSentOrPointedOut(t *testing.T) {
	const swab = `{"tube":"T1","pool":1,"site":"S","身份证号":"11010519491231002X","sampled_at":"2022-01-10 08:00"`
	for _, row := range []string{
		swab + `,"姓名":"张三","联系电话":13800000000}`,
		swab + `,"患者":{"姓名":"张三","联系电话":"13800000000"}}`,
		swab + `,"name":"张三","phone":"13800000000"}`,
		fmt.Sprintf(`{"input":%q}`, swab+`,"name":"张三","phone":"13800000000"}`), // a rejected row
	} {
		wantRows(t, "registrations", row, sheet.Options{SendNames: true}, "ok:张三:13800000000", "name", "phone")
		file, err := sheet.OpenBytes([]byte(row+"\n"+swab+"}\n"), sheet.Kinds["registrations"], sheet.Options{})
		if err == nil {
			err = file.Each(func(sheet.Row) error { return nil })
		}
		if err != nil || !file.HasUnconfirmedNames() {
			t.Errorf("%s: the names are dropped in silence (%v)", row, err)
		}
	}
}

// The sample of the members that release 0.5 adds to the stored format.
func TestAStoredProfileWithAllMembersOpens(t *testing.T) {
	opt := storedProfile(t, `{"profile": 1, "kind": "registrations", "names": "send", "day_only": "earliest", "chosen": ["tube"],
		"columns": {"XM": "name", "DH": "phone", "备注": {"auto": ["陪护"], "other": "omit"}}}`)
	const row = "\nT1,1,S,11010519491231002X,2022-01-10,张三,13800000000,"
	wantRows(t, "registrations", swabHead+",XM,DH,备注"+row+"陪护"+row+"外院", opt, "ok:张三:13800000000 "+omitted, "name", "phone")
}

func TestHL7CarriesNamesOnlyWhenAsked(t *testing.T) {
	const message = "MSH|^~\\&|LIS|L|||202201101300||ORU^R01|1|P|2.5\rPID|1||11010519491231002X||张^三||||||||^PRN^CP^^^^13800000000\r" +
		"OBR|1||T0001|94500-6|||202201100800\rOBX|1|ST|94500-6||阴性||||||F|||202201101200\r"
	for _, send := range []bool{false, true} {
		messages, err := sheet.NewMessages(sheet.Options{SendNames: send}, "S")
		if err != nil {
			t.Fatal(err)
		}
		rows, err := messages.Read([]byte(message))
		if err != nil || strings.Contains(string(rows[0].JSON), `"name":"张三","phone":"13800000000"`) != send {
			t.Errorf("%t: %s %v", send, rows[0].JSON, err)
		}
	}
}

func TestTheFirstOfTwoEqualHeadersDoesNotSilenceTheSecond(t *testing.T) {
	for _, cells := range []string{"甲,阳性", "阳性,甲"} {
		file := labTable("结果,附加,附加", "T1,阴性,"+cells)
		wantRows(t, "results", file, confirmed(t, "results", file, sheet.Options{}, nil), "results_differ")
	}
}

func TestTheOnlyWorksheetIsNoQuestion(t *testing.T) {
	rows := cellsXML("试管编号", "采样点", "身份证号", "采样时间") + cellsXML("T001", "S", "11010519491231002X", "2022-01-10 08:00")
	file := packed(t, xlsxParts("", map[string]string{"xl/worksheets/sheet1.xml": "<worksheet><sheetData>" + rows + "</sheetData></worksheet>"}))
	wantQuestions(t, surveyOf(t, "registrations", string(file), sheet.Options{}, nil), "试管编号=tube 采样点=site 身份证号=document.number 采样时间=sampled_at set:pool=")
}

func TestASavedPoolCanBeChanged(t *testing.T) {
	const file = "试管编号,采样点,身份证号,采样时间\nT001,S,11010519491231002X,2022-01-10 08:00\n"
	saved := confirmed(t, "registrations", file, sheet.Options{}, profile.Answers{"set:pool": "10"})
	s := surveyOf(t, "registrations", file, saved, nil)
	if last := s.Questions[len(s.Questions)-1]; s.Open || last.ID != "set:pool" || last.Answer != "10" {
		t.Errorf("open: %t; %+v", s.Open, last)
	}
	wantQuestions(t, surveyOf(t, "registrations", file, saved, profile.Answers{"set:pool": "20"}), "set:pool=20")
}

func TestACountBelowTheNamesIsATotal(t *testing.T) {
	wantRows(t, "registrations", "序号,姓名,"+swabHead+"\n1,张三,T1"+swabTail+"\n2,李三行,,,,,\n合计,2人,,,,,\n", sheet.Options{}, "ok invalid")
}

func TestAUnitInATotalRaisesNoWarning(t *testing.T) {
	notes := func(count string) string {
		_, s := rowsOf(t, "registrations", "序号,姓名,"+swabHead+"\n1,张三,T1"+swabTail+"\n合计,"+count+",,,,,\n", sheet.Options{})
		return strings.Join(s.Notes, "\n")
	}
	if got, want := notes("1人"), notes(""); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
