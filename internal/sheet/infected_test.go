package sheet_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// Goal: a contact whose observation ended because they fell ill is not dropped as released.
func TestWhoBecameACaseIsNotOmitted(t *testing.T) {
	history := regexp.MustCompile(`^(?:[^是]*=确诊|outcome=confirmed|转归\(.*=2|(?:临床分型|诊断|转?确诊日期|入院日期)=.*)$`) // says no more than that a case is one
	for want, cells := range map[string][]string{
		doubted: {"是否转为确诊=是", "是否转为确诊病例=Y", "是否转阳=是", "是否转疑似病例=是", "转确诊日期=2022-03-05", "转归=转为无症状感染者", "解除原因=确诊", "核酸结果=阳性", "备注=3月5日确诊，已转院", "outcome=confirmed",
			"是否确诊=确诊", "是否阳性=阳性", "密切接触者是否确诊=是", "密切接触者转归=确诊", "转归=阳性无症状", "最终检测结果=阳", "第7天核酸=+", "病例最终临床结局=确诊",
			"是否确诊=轻型", "第3次=阳性", "其他=无发热但已确诊", "备注=接触后第5天确诊", "备注=确诊病例的密接，本人转阳", "核酸=检出", "备注=核酸(+)", "备注=未解除前感染",
			"转归=无症状", "转归=轻型", "去向=方舱医院", "是否曾转为确诊=是", "感染来源及转归=确诊", "备注=抗原两道杠", "备注=发热和确诊", "是否出现症状和确诊=是",
			"转归=普通型", "解除后去向=将军山", "临床分型=重型", "诊断=新冠肺炎", "当前状态=住院中", "解除原因=转出", "Ct值=23.5", "第3次=两道杠", "核酸结果=2", "抗原=两条线", "核酸结果=非阴性", "备注=未排除",
			"是否住院=是", "入院日期=2022-03-05", "收治医院=将军山", "核酸是否阴性=否", "隔离地点=方舱医院", "备注=期满解除，羊了", "outcome=hospitalised", "转归(1解除 2确诊)=2",
			"镇（街道）=已确诊转出", "是否无症状=是", "确诊日期=2022-03-05", "转归=继续观察", "解除后去向=居家健康监测"},
		omitted: {"是否转为确诊=否", "是否转为确诊=", "转归=未确诊", "备注=排除疑似", "备注=确诊病例的密接", "关联病例类型=确诊病例", "是否接触确诊病例=是", "核酸结果=阴性",
			"住址=贵阳", "住址=贵阳市阳关大道", "是否阳性=阴性", "是否确诊=无", "备注=确诊病例密接", "备注=与确诊病例同车", "备注=非无症状感染者", "确诊病例姓名=欧阳", "核酸检测次数=1", "note=not infected",
			"转归=解除观察", "转归=正常", "转归(1解除 2确诊)=1", "去向=返回家中", "解除原因=隔离期满，核酸阴性", "备注=3月5日解除", "备注=同事", "备注=无异常", "第7天核酸=阴", "抗原=-",
			"核酸结果(0阴性 1阳性)=0", "Ct值=未检出", "是否住院=否", "核酸是否阴性=是", "是否核酸检测=是", "核酸检测日期=2022-03-05", "核酸检测机构=方舱实验室", "关联病例转归=住院", "隔离地点=如家酒店",
			"镇（街道）=大营路街道", "乡镇/街道=永乐乡", "县(市、区)=云岩区", "村（社区）=新村", "工作单位=市一医院", "疫苗接种情况=加强针", "诊断=排除", "outcome=released"},
	} {
		for _, pair := range cells {
			header, cell, _ := strings.Cut(pair, "=")
			for _, file := range []string{
				fmt.Sprintf("身份证号,%s,是否解除隔离\n<A>,%s,是", header, cell),
				fmt.Sprintf(`{"身份证号":"<A>","是否解除隔离":"是",%q:%q}`, header, cell),
			} {
				if got, _ := says(sheet.Restrictions, lines(file), listOptions()); got != want {
					t.Errorf("%s: %s, want %s", file, got, want)
				}
				if got, _ := says(sheet.Restrictions, lines(file), listOptions(header, "")); got != omitted {
					t.Errorf("%s with the column ignored: %s", file, got)
				}
				ofCase := want
				if history.MatchString(pair) {
					ofCase = omitted
				}
				if got, _ := says(sheet.Restrictions, lines(file), listOptions("reason", "=confirmed")); got != ofCase {
					t.Errorf("%s on a list of cases: %s", file, got)
				}
			}
		}
	}
	for above, want := range map[string]string{"轻型": doubted, "正常": omitted} {
		if got, _ := says(sheet.Restrictions, lines("身份证号,转归,是否解除隔离\n<A>,"+above+",是\n<B>,同上,是"), listOptions()); got != want+" "+want {
			t.Errorf("a ditto mark below %s: %s", above, got)
		}
	}
	if got, _ := says(sheet.Restrictions, worksheets(t, "已解除", "身份证号,是否转为确诊\n<A>,是\n<B>,否"), listOptions()); got != doubted+" "+omitted {
		t.Errorf("on a worksheet of the released: %s", got)
	}
}

// Goal: nor is one dropped who is still isolated, awaits a second test or has become a close contact.
func TestWhoIsWorseOffIsNotOmitted(t *testing.T) {
	for want, cells := range map[string][]string{
		doubted: {"转归=已判定为密切接触者", "转归=判定为密接", "备注=解除，为密接", "备注=确诊病例的密接", "转归=继续隔离", "去向=集中隔离", "备注=核酸阴性，继续集中隔离", "核酸结果=复核",
			"解除类型=转院", "解除方式=转诊", "现状=住院", "临床表现=普通型", "情况说明=抗原两道杠", "ORF1ab=23.5", "N基因=25", "是否发病=是", "去向=居家隔离"},
		omitted: {"备注=次密接", "备注=密接的密接", "备注=密接的同事", "转归=排除密接", "转归=解除密接", "关联人员类型=密接", "转归=解除集中隔离", "备注=集中隔离14天期满",
			"核酸结果=复核阴性", "解除类型=期满解除", "解除方式=到期", "现状=正常", "临床表现=无", "临床表现=无异常", "情况说明=同事", "ORF1ab=阴性", "ORF1ab=-", "是否发病=否", "隔离方式=集中隔离", "健康码=红码"},
	} {
		for _, pair := range cells {
			header, cell, _ := strings.Cut(pair, "=")
			file := fmt.Sprintf("身份证号,%s,是否解除隔离\n<A>,%s,是", header, cell)
			if got, _ := says(sheet.Restrictions, lines(file), listOptions("reason", "=次密接")); got != want {
				t.Errorf("%s: %s, want %s", pair, got, want)
			}
		}
	}
}

// Goal: that a row does not count is read from words, so the sender is asked to check it.
func TestAnOmissionIsToBeChecked(t *testing.T) {
	f, err := sheet.OpenBytes([]byte("身份证号,是否解除隔离\n110101199003070011,是\n"), sheet.Restrictions, listOptions())
	if err != nil {
		t.Fatal(err)
	}
	fix := ""
	if err := f.Each(func(r sheet.Row) error { fix = r.Reject.Fix; return nil }); err != nil || !strings.HasPrefix(fix, "check") {
		t.Errorf("%v: %s", err, fix)
	}
}

// Goal: no list of words stands between a person and their restriction. What is not known to be harmless,
// in a cell or in a header, leaves a released row in doubt, whatever its reason.
func TestWhatIsNotKnownLeavesAReleaseInDoubt(t *testing.T) {
	for want, cells := range map[string][]string{
		doubted: {"是否转为密接=是", "转归=继续医学观察", "转归=继续管控", "转归=在管", "转归=医学观察", "管控措施=居家健康监测", "备注=核酸阴性，集中隔离", "备注=集中隔离期满后居家监测",
			"核酸结果=第一次阴性，第二次复核", "核酸结果=无效", "是否在管=是", "是否出舱=否", "是否解除管控=否", "是否排除=是，另行处理", "二次赋码日期=2022-03-05", "下一步=移交", "目前隔离地点=如家酒店",
			"备注=撤销解除", "人员类别=转管", "follow_up=ongoing", "status=in quarantine"},
		omitted: {"是否转为密接=否", "是否在管=否", "是否排除=否", "是否排除密接/次密=否", "是否排除次密=否", "是否排除=是(3月5日)", "是否完成隔离=是", "管控措施=已解除", "解除方式=到期自动解除", "解除方式=人工解除", "实际解除日期=2022-03-05",
			"序号=1", "性别=女", "年龄=35", "国籍=中国", "区县=云岩区", "所属街道=某某", "现住址=某路1号", "与病例关系=夫妻", "接触方式=同餐", "填报人=王", "隔离开始日期=2022-03-01"},
	} {
		for _, pair := range cells {
			header, cell, _ := strings.Cut(pair, "=")
			for _, reason := range []string{"次密接", "密接", "入境人员", "确诊"} {
				file := fmt.Sprintf("身份证号,%s,是否解除隔离\n<A>,%s,是", header, cell)
				if got, _ := says(sheet.Restrictions, lines(file), listOptions("reason", "="+reason)); got != want {
					t.Errorf("%s on a list of %s: %s, want %s", pair, reason, got, want)
				}
			}
		}
	}
	for _, c := range [][4]string{
		{"次密接", "是否判定为密接", "是", doubted}, {"次密接", "现人员类别", "密接", doubted}, {"次密接", "现人员类别", "次密接", omitted}, {"入境人员", "转归", "密接", doubted},
		{"时空伴随", "转归", "次密接", doubted}, {"次密接", "发病日期", "3月5日", doubted}, {"确诊", "发病日期", "3月5日", omitted}, {"确诊", "临床分型", "轻型", omitted},
	} {
		if got, _ := says(sheet.Restrictions, lines("身份证号,是否解除隔离,"+c[1]+"\n<A>,是,"+c[2]), listOptions("reason", "="+c[0])); got != c[3] {
			t.Errorf("%v: %s", c, got)
		}
	}
	for comment, want := range map[string]string{"在管": doubted, "正常": omitted} {
		row := func(a, b, more string) string {
			return "<Row><Cell><Data>" + a + "</Data></Cell><Cell><Data>" + b + "</Data>" + more + "</Cell></Row>"
		}
		file := "<Workbook><Worksheet><Table>" + row("身份证号", "是否解除隔离", "") + row("<A>", "是", "<Comment><Data>"+comment+"</Data></Comment>") + "</Table></Worksheet></Workbook>"
		if got, _ := says(sheet.Restrictions, lines(file), listOptions()); got != want {
			t.Errorf("the comment %s: %s", comment, got)
		}
	}
	leads := sheet.Options{Columns: map[string]string{"list": "=f_1"}}
	if got, _ := says(sheet.Leads, lines("姓名,电话,人员类别,是否解除隔离,应解除观察日期,转归\n甲,13900001111,密接,是,2022-03-05,在管\n乙,13900001112,密接,是,2022-03-05,正常"), leads); got != doubted+" "+omitted {
		t.Errorf("leads: %s", got)
	}
}

// Goal: the advice for one row does not restrict those whom its column takes out.
func TestNoAdviceIgnoresAColumnThatTakesRowsOut(t *testing.T) {
	for _, cells := range []string{"是,继续观察", "待定,解除观察", "否,转为确诊", "2,", "是,"} {
		f, err := sheet.OpenBytes([]byte("身份证号,是否排除密接/次密,转归\n110101199003070011,"+cells+"\n"), sheet.Restrictions, listOptions())
		if err != nil {
			t.Fatal(err)
		}
		fix := ""
		if err := f.Each(func(r sheet.Row) error { fix = r.Reject.Fix; return nil }); err != nil || strings.Contains(fix, "add --ignore") || !strings.Contains(fix, "empty that cell") {
			t.Errorf("%s: %v: %s", cells, err, fix)
		}
	}
}
