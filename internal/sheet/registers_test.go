package sheet_test

import (
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
)

const member = "11010519491231002X"

// confirmAndRead returns the survey of a file, and each row's JSON or code under the profile as it is stored.
func confirmAndRead(t *testing.T, kind sheet.Kind, file string, opt sheet.Options, answers profile.Answers) (*profile.Survey, []string) {
	t.Helper()
	survey, err := sheet.SurveyBytes([]byte(file), kind, opt, answers)
	if err != nil {
		t.Fatal(err)
	}
	if opt.Profile, err = profile.Parse([]byte(survey.Profile.String())); err != nil {
		t.Fatal(err)
	}
	return survey, readAll(kind, file, opt)
}

func readAll(kind sheet.Kind, file string, opt sheet.Options) (rows []string) {
	f, err := sheet.OpenBytes([]byte(file), kind, opt)
	if err != nil {
		return nil
	}
	_ = f.Each(func(row sheet.Row) error {
		switch {
		case row.Reject != nil:
			rows = append(rows, row.Reject.Code)
		case row.Warning != nil:
			rows = append(rows, string(row.JSON)+row.Warning.Code)
		default:
			rows = append(rows, string(row.JSON))
		}
		return nil
	})
	return rows
}

func openQuestion(s *profile.Survey, id string) bool {
	return slices.ContainsFunc(s.Questions, func(q profile.Question) bool { return q.ID == id && q.Answer == "" })
}

func TestTheClerkSaysWhatEachStatusMeans(t *testing.T) {
	for _, c := range [][3]string{
		{"户籍状态", "正常", "死亡"}, {"状态", "在册", "迁出"}, {"是否死亡", "否", "是"}, {"是否健在", "是", "否"}, {"人员状态", "在住", "注销"},
		{"备注", "户主", "已故"}, {"注销原因", "未注销", "死亡注销"}, {"变动情况", "无变动", "迁往省外"}, {"是否迁出", "否", "是"}, {"死亡标志", "0", "1"},
	} {
		header, stays, gone := c[0], c[0]+":"+c[1], c[0]+":"+c[2]
		file := "姓名,身份证号," + header + "\n甲," + member + "," + c[1] + "\n乙,110101199003070011," + c[2] + "\n"
		survey, rows := confirmAndRead(t, sheet.Residents, file, sheet.Options{}, nil)
		if !openQuestion(survey, stays) || !openQuestion(survey, gone) || strings.Contains(strings.Join(rows, ""), "document") {
			t.Errorf("%s without answers: %s, %+v", header, rows, survey.Questions[2:])
			continue
		}
		_, rows = confirmAndRead(t, sheet.Residents, file, sheet.Options{}, profile.Answers{stays: profile.Take, gone: profile.Remove})
		if len(rows) != 2 || !strings.HasSuffix(rows[0], `"name":"甲"}`) || !strings.HasSuffix(rows[1], `"action":"remove"}`) {
			t.Errorf("%s: %s", header, rows)
		}
	}
}

func TestTheConfirmationAsksForTelephoneAndTownship(t *testing.T) {
	const register = "姓名,身份证号,移动电话,乡镇名称\n甲," + member + ",19900000001 19900000002,青岩镇\n"
	survey, _ := confirmAndRead(t, sheet.Residents, register, sheet.Options{}, nil)
	if !openQuestion(survey, "column:phone") || !openQuestion(survey, "column:township") {
		t.Errorf("%+v", survey.Questions)
	}
	survey, rows := confirmAndRead(t, sheet.Residents, register, sheet.Options{}, profile.Answers{"column:phone": "移动电话", "column:township": "乡镇名称"})
	if len(rows) != 1 || !strings.HasSuffix(rows[0], `"phone":"19900000001 19900000002","township":"青岩镇"}`) {
		t.Error(rows)
	}
	none, _ := confirmAndRead(t, sheet.Residents, register, sheet.Options{}, profile.Answers{"column:phone": profile.None, "column:township": profile.None})
	for _, answered := range []*profile.Profile{survey.Profile, none.Profile} {
		if again, _ := confirmAndRead(t, sheet.Residents, register, sheet.Options{Profile: answered}, nil); again.Open {
			t.Errorf("asked again: %+v", again.Questions)
		}
	}

	const swabs = swabHead + ",姓名,家长电话\nT1" + swabTail + ",张三,19900000001\n"
	if survey, _ = confirmAndRead(t, sheet.Kinds["registrations"], swabs, sheet.Options{}, nil); !openQuestion(survey, "column:phone") {
		t.Errorf("%+v", survey.Questions)
	}
	const dated = swabHead + ",报告时间\nT1" + swabTail + ",2022-01-10 13:00\n"
	if survey, _ = confirmAndRead(t, sheet.Kinds["registrations"], dated, sheet.Options{}, nil); openQuestion(survey, "column:phone") {
		t.Error("a file without any telephone number is asked for that column")
	}
	if _, rows = confirmAndRead(t, sheet.Kinds["registrations"], swabs, sheet.Options{}, profile.Answers{"column:phone": "家长电话"}); !strings.HasSuffix(rows[0], `"phone":"19900000001"}`) {
		t.Error(rows)
	}
}

func TestAHouseholdHeadsNameIsNoMembers(t *testing.T) {
	const register = "户主姓名,家庭成员,身份证号\n王户主,王小例," + member + "\n"
	proposed := &profile.Profile{Version: 1, Kind: "residents", Columns: map[string]profile.Column{
		"户主姓名": {Role: "name"}, "家庭成员": {Role: profile.Descriptive}, "身份证号": {Role: "document.number"},
	}}
	for _, opt := range []sheet.Options{{}, {Profile: proposed}} {
		survey, rows := confirmAndRead(t, sheet.Residents, register, opt, nil)
		if unconfirmed := readAll(sheet.Residents, register, opt); rows != nil || unconfirmed != nil || !openQuestion(survey, "set:name") {
			t.Errorf("%s, %s, %+v", rows, unconfirmed, survey.Questions)
		}
		for header, want := range map[string]string{"家庭成员": "王小例", "户主姓名": "王户主"} {
			if _, rows := confirmAndRead(t, sheet.Residents, register, opt, profile.Answers{header: "name"}); len(rows) != 1 || !strings.Contains(rows[0], want) {
				t.Errorf("with %s as the name: %s", header, rows)
			}
		}
	}
}

func TestAnUnreadableOptionalCellLosesNoResident(t *testing.T) {
	rows := readAll(sheet.Residents, "姓名,身份证号,乡镇,联系电话,监护人身份证号\n甲,"+member+",#N/A,1.99E+10,5.2E+17\n", sheet.Options{})
	if len(rows) != 1 || !strings.HasSuffix(rows[0], `"name":"甲"}`) {
		t.Error(rows)
	}
}

func TestANewWardIsSentAndListed(t *testing.T) {
	day := func(wards ...string) string {
		file := "条码,混采方式,身份证号,采样时间,采样点\n"
		for _, ward := range wards {
			file += "T0001,1," + member + ",2022-01-10 08:00," + ward + "\n"
		}
		return file
	}
	for second, want := range map[string]string{"S": `"site":"S","tube":"T0001"}new_value`, "急诊科": `"site":"住院部","tube":"T0001"}`} {
		opt := sheet.Options{Unit: "S"}
		survey, _ := confirmAndRead(t, sheet.Kinds["registrations"], day("发热门诊", "急诊科"), opt, profile.Answers{"采样点:发热门诊": "S", "采样点:急诊科": second})
		opt.Profile = survey.Profile
		rows := readAll(sheet.Kinds["registrations"], day("住院部", "发热门诊"), opt)
		if !strings.HasSuffix(rows[0], want) || !strings.HasSuffix(rows[1], `"site":"S","tube":"T0001"}`) {
			t.Errorf("with 急诊科 as %s: %s", second, rows)
		}
	}
}

func TestNobodyIsAskedAboutTheirNumbersAndAnAnswerIsKept(t *testing.T) {
	const swabs = swabHead + "\nT1" + swabTail + "\n"
	for _, opt := range []sheet.Options{{}, {Combined: true}} {
		survey, _ := confirmAndRead(t, sheet.Kinds["registrations"], swabs, opt, nil)
		if openQuestion(survey, profile.NumbersQuestion) {
			t.Errorf("%+v: %+v", opt, survey.Questions)
		}
		survey, _ = confirmAndRead(t, sheet.Kinds["registrations"], swabs, opt, profile.Answers{profile.NumbersQuestion: profile.Own})
		opt.Profile = survey.Profile
		if again, _ := confirmAndRead(t, sheet.Kinds["registrations"], swabs, opt, nil); again.Open || opt.Numbers() != profile.Own {
			t.Errorf("asked twice: %+v", again.Questions)
		}
	}
}

func TestOneAnswerRemovesEverybodyWithADateOfDeathOrDeparture(t *testing.T) {
	const file = "姓名,身份证号,死亡日期,迁出日期\n甲," + member + ",,\n乙,110101199003070011,2021-11-03,\n丙,110101199003070038,,2021-12-01\n"
	survey, rows := confirmAndRead(t, sheet.Residents, file, sheet.Options{}, nil)
	if len(rows) != 3 || strings.Contains(rows[1]+rows[2], "document") {
		t.Errorf("without answers: %s, %+v", rows, survey.Questions)
	}
	_, rows = confirmAndRead(t, sheet.Residents, file, sheet.Options{}, profile.Answers{"other:死亡日期": profile.Remove, "other:迁出日期": profile.Remove})
	for i, want := range []string{`"甲"}`, `"乙","deceased":true,"action":"remove"}`, `"丙","action":"remove"}`} {
		if !strings.HasSuffix(rows[i], want) {
			t.Errorf("%s, want it to end in %s", rows[i], want)
		}
	}
}

func TestAListOfTheDeadIsToldHowToRemoveThem(t *testing.T) {
	f, err := sheet.OpenBytes([]byte("死亡注销人员名单\n姓名,身份证号\n甲,"+member+"\n"), sheet.Residents, sheet.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var fixes []string
	err = f.Each(func(row sheet.Row) error {
		if row.Reject != nil {
			fixes = append(fixes, row.Reject.Fix)
		}
		return nil
	})
	if err != nil || len(fixes) != 1 || !strings.HasPrefix(fixes[0], "to remove these people") {
		t.Error(fixes, err)
	}
}
