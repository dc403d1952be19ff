package sheet_test

import (
	"fmt"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// Goal: no header and no wording hides that a person is of another kind than their row says.
func TestAnotherKindOfPersonLeavesARowInDoubt(t *testing.T) {
	for _, c := range [][3]string{
		{"风险区", doubted, "人员来源=入境人员 人员来源=密接 其他=境外返回"},
		{"风险区", taken, "人员来源=中高风险地区 境外旅居史=无 单位=出入境管理局"},
		{"次密接", doubted, "风险来源=密接 风险来源=入境人员 与病例关系=密接 与病例接触类型=密切接触者 备注=12月27日转为密接 备注=次密转密接 备注=经研判调整为密切接触者 备注=核酸阳性 " +
			"转归=阳性 转归=转阳 转归=无症状 复核=一般接触者 备注=不排除阳性 备注=确诊病例张三的密接 备注=密切接触确诊病例 密接/次密接=密 次密接转密接日期=3月5日 是否核心密接=是 " +
			"感染来源及转归=确诊 备注=確診 备注=确诊后同住人已隔离 备注=密接的同事，本人阳性 原始结果=阳性 备注=同住密接 备注=家属称其已确诊"},
		{"次密接", taken, "与病例关系=密接的密接 备注=密接张三的密接 备注=密接的同事 备注=确诊病例张三的同事 关联密接=张三 关联病例确诊日期=3月5日 指示病例类型=无症状感染者 原人员类别=密接 " +
			"密接/次密发现途径=主动甄别 是否核心密接=否 密接姓名=张三 密接级别=二级密接 住址=贵阳 住址=贵阳市阳关大道 备注=密接转次密接 核酸结果=阴性 是否阳性=阴性 备注=其母确诊 健康状况=无症状"},
		{"时空伴随", doubted, "确诊日期=2022-03-05 核酸阳性日期=3月5日 是否为密接/次密接=是 备注=所住楼栋已封控 日期(确诊)=3月5日"},
		{"时空伴随", taken, "确诊日期= 确诊日期=无 备注=与确诊病例同车 确诊病例姓名=张三 与确诊病例关系=同事 是否确诊=未确诊"},
		{"时空伴随", doubted, "备注=经研判其为密切接触者 备注=复核确认其系确诊病例 备注=市疾控通报其为阳性人员 备注=与病例同车为密接 备注=核酸+ 备注=核酸检出 备注=单管复核阳 备注=混管阳 " +
			"备注=核酸异常 备注=抗原两道杠 备注=12月27日转密 备注=已升密 是否转密=是 核酸结果=阳（复核中） 核酸结果=检出 核酸结果=可疑 核酸结果=异常 抗原=见附件 Ct值=23.5 核酸是否异常=是"},
		{"次密接", taken, "备注=密接家属 对应密接=张三"},
		{"时空伴随", taken, "备注=其夫为密接 备注=同住人为密接 备注=核酸未检出 备注=未见核酸异常 备注=核酸+抗原 备注=未转密 是否转密=否 核酸结果=未检出 核酸结果=待出 核酸结果=阴性(-) " +
			"核酸结果=3月5日阴性 核酸检测情况=已采样 核酸结果=检测中 是否核酸检测=是 核酸检测要求=每日一次 核酸检测次数=3 采样点=一中 核酸检测=2022-03-05"},
		{"密接", doubted, "转归=转为确诊 是否确诊=是 是否次密接=是 复核类别=次密接 备注=密接转次密接"},
		{"密接", taken, "备注=确诊病例妻子 备注=确诊病例张三之子 对应病例=确诊病例张三 备注=次密转密接 备注=确诊病例张三的密接 备注=确诊病例张三密接 备注=住封控区 最后接触确诊病例地点=食堂"},
		{"确诊", taken, "发现方式=密接筛查 确诊日期=3月5日 核酸结果=阳性 入境日期=3月1日"},
		{"确诊", doubted, "复核类别=密接"},
		{"初筛阳性", doubted, "备注=已确诊"},
	} {
		for pair := range strings.FieldsSeq(c[2]) {
			header, cell, _ := strings.Cut(pair, "=")
			for _, file := range []string{
				fmt.Sprintf("身份证号,人员类别,%s\n<A>,%s,%s", header, c[0], cell),
				fmt.Sprintf(`{"身份证号":"<A>",%q:%q}`, header, cell),
			} {
				if got, _ := says(sheet.Restrictions, lines(file), listOptions("reason", "="+c[0])); got != c[1] {
					t.Errorf("%q on a list of %s: %s, want %s", file, c[0], got, c[1])
				}
				if got, _ := says(sheet.Restrictions, lines(file), listOptions("reason", "="+c[0], header, "")); got != taken {
					t.Errorf("%q with the column ignored: %s", file, got)
				}
			}
		}
	}
}

func TestColumnsOfAListThatDisagree(t *testing.T) {
	for _, c := range [][2]string{
		{"身份证号,初判类别,复核类别\n<A>,密接,次密接\n<B>,密接,一般接触者\n<C>,密接,密接", "row_in_doubt row_in_doubt ok"},
		{"身份证号,人员类别,管控原因\n<A>,密接,次密接", "refused"},
		{"身份证号,是否密接,是否次密接\n<A>,否,是\n<B>,否,否\n<C>,是,否", doubted + " " + omitted + " ok"},
		{"身份证号,是否密接,备注\n<A>,否,次密接\n<B>,是,", "row_in_doubt ok"},
		{"姓名,身份证号\n甲(3月5日转阳),<A>\n乙(密接),<B>", "row_in_doubt ok"},
	} {
		if got, notes := says(sheet.Restrictions, lines(c[0]), listOptions()); got != c[1] {
			t.Errorf("%q: %s, want %s\n%s", c[0], got, c[1], notes)
		}
	}
}

func TestAnEndExportedWithMidnightIsItsDay(t *testing.T) {
	for cell, day := range map[string]string{"2022-03-08 00:00:00": "09", "2022/3/8 0:00": "09", "2022-03-08T00:00:00.000": "09", "20220308000000": "09",
		"2022-03-08T00:00:00+08:00": "08", "2022-03-07 24:00": "08"} {
		if got, _ := says(sheet.Restrictions, lines("身份证号,解除日期\n<A>,"+cell), listOptions(), "until"); got != "ok:2022-03-"+day+"T00:00:00+08:00" {
			t.Errorf("%s: %s", cell, got)
		}
	}
}

func TestWhoMayNotHaveComeHasNoSwab(t *testing.T) {
	for cell, want := range map[string]string{"缺检": omitted, "未采": omitted, "请假": doubted, "在外地": doubted, "未做": doubted, "未检": doubted, "已在别处采样": doubted, "学生": taken, "外地返回": taken} {
		if got, _ := plainSwabs.read(lines(plainSwabs.head + ",备注\n" + plainSwabs.row + "," + cell)); got != want {
			t.Errorf("%s: %s, want %s", cell, got, want)
		}
	}
}

// Goal: nobody gets into the tube above because their own was left out, or stands in a row that cannot be read.
func TestAGroupWithoutItsTubeJoinsNoOther(t *testing.T) {
	const at, head = ",2022-01-10 08:30,", "序号,试管编号,混采人数,采样时间,身份证号,住址\n"
	for _, third := range []string{"1,,,,<C>,", ",,5" + at + "<C>,", "3,T200,5" + at + "<C>,3栋,201室"} {
		file := head + "1,T100,5" + at + "<A>,\n2,,,,<B>,\n" + third + "\n2,,,,<A>,\n1,T300,5" + at + "<B>,\n2,,,,<C>,"
		got, _ := says(sheet.Kinds["registrations"], lines(file), sheet.Options{Columns: map[string]string{"site": "=S"}}, "tube")
		if got = strings.Replace(got, "malformed", "invalid", 1); got != "ok:T100 ok:T100 invalid invalid ok:T300 ok:T300" {
			t.Errorf("%s: %s", third, got)
		}
	}
}

func TestWhatCannotBeReadKeepsANegativeBack(t *testing.T) {
	const head, times = "试管编号,检测项目,结果,检测机构,检测时间,报告时间,备注\n", ",L,2022-01-10 12:00,2022-01-10 13:00,"
	const two = "T100,新冠核酸,阴性" + times + "\nT200,新冠核酸,阴性" + times + "\n"
	for _, c := range [][2]string{
		{head + "T100,ORF1ab基因,阴性" + times + "\nT100,N基因,阳性" + times + "Ct35,建议复检\nT200,新冠核酸,阴性" + times, "results_differ malformed ok"},
		{head + "T100,新冠核酸,阴性" + times + "\nT200,新冠抗原,阴性" + times + "自测,居家\nT300,,阴性" + times, "ok malformed unknown_test"},
		{head + two + "备注：T200复检阳性", "results_differ results_differ"},
		{head + two + "注：T0E4A1B2C3D2 复检阳性，以复检为准", "results_differ results_differ"},
		{head + two + "T200 复检阳性，以复检为准\n" + two, "results_differ results_differ results_differ results_differ"},
		{"注：T0E4A1B2C3D2复检阳性\n" + head + two, "results_differ results_differ"},
		{head + two + "注：ORF1ab和N基因同时阳性的判为2019-nCoV阳性", "ok ok"},
	} {
		if got, notes := says(sheet.Kinds["results"], lines(c[0]), sheet.Options{}); !strings.HasSuffix(got, c[1]) {
			t.Errorf("%q: %s, want %s\n%s", c[0], got, c[1], notes)
		}
	}
}
