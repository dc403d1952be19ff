package sheet_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"qianma/internal/sheet"
)

// with is the table with further columns, each written as "header=cell".
func (p plainTable) with(columns string) plainTable {
	for column := range strings.SplitSeq(columns, "&") {
		header, cell, _ := strings.Cut(column, "=")
		p.head, p.row = p.head+","+header, p.row+","+cell
	}
	return p
}

// fate is the code of a file's one row; of one that is taken, whether something is pointed out.
func fate(t *testing.T, kind, text string, columns map[string]string) string {
	t.Helper()
	k, _ := sheet.KindNamed(kind)
	f, err := sheet.OpenBytes(lines(text), k, sheet.Options{Columns: columns, TakesUnconfirmed: true})
	if err != nil {
		t.Fatal(text, err)
	}
	code := ""
	if err := f.Each(func(r sheet.Row) error {
		if r.Reject != nil {
			code = r.Reject.Code
		}
		return nil
	}); err != nil {
		t.Fatal(text, err)
	}
	switch {
	case code != "":
		return code
	case f.Summary().Unread:
		return "named"
	}
	return "quiet"
}

func dose(product string) string { return strings.Replace(plainDoses.text(1), "科兴", product, 1) }

// Goal: no list has to foresee a word. Method: words that none knows are put at every place of
// good names. The row is rejected or pointed out.
func TestAnUnknownWordInANameIsNeverSilent(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	for range 2 {
		word := ""
		for range 2 + random.IntN(3) {
			word += string([]rune("地玄宇宙洪荒盈昃辰宿寒暑秋冬藏闰律吕云腾雨露霜")[random.IntN(23)])
		}
		for _, word := range []string{word, "(" + word + ")", "-" + word, "+" + word, " zyx "} {
			for name := range strings.FieldsSeq("_新冠核酸 新冠_核酸 新冠核酸_ 新冠_ _核酸 SARS-CoV-2_RNA 新冠_N基因") {
				for _, header := range []string{"检测项目", "医嘱项目", "项目=N基因&检测项目", "项目=核酸&医嘱项目"} {
					for _, outcome := range []string{"阴性", "阳性"} {
						text := strings.Replace(plainResults.with(header+"="+strings.Replace(name, "_", word, 1)).text(1), "阴性", outcome, 1)
						if fate(t, "results", text, nil) == "quiet" {
							t.Error(text)
						}
					}
				}
			}
			for name := range strings.FieldsSeq("_疫苗 新冠_疫苗 科兴_ _ 新冠_") {
				if text := dose(strings.Replace(name, "_", word, 1)); fate(t, "doses", text, nil) == "quiet" {
					t.Error(text)
				}
			}
			if text := plainResults.with("检测方法=" + word).text(1); fate(t, "results", text, nil) == "quiet" {
				t.Error(text)
			}
		}
	}
}

func TestATestCountsAsFarAsItsNameIsExplained(t *testing.T) {
	for want, names := range map[string][]string{
		"quiet": {"新型冠状病毒2019-nCoV核酸检测试剂盒(荧光PCR法)-达安基因", "新型冠状病毒核酸检测(政府指令性)", "新冠核酸(单采单检 16元)", "新冠病毒核酸检测（10混1）", "新冠肺炎核酸筛查", "新型冠状病毒核酸检测（多人标本混合检测）", "新型冠状病毒核酸检测（10N1）", "新型冠状病毒核酸检测（非医保）",
			"外卖骑手人员新冠核酸",
			"新型冠状病毒(SARS-CoV-2)RNA测定", "新冠核酸(鼻咽拭子/口咽拭子)", "新冠病毒核酸(中英文报告)", "新型冠状病毒感染核酸检测", "新冠核酸快检", "新冠病毒ORF1ab/N基因", "2019新型冠状病毒核酸",
			"SARS-CoV-2 (COVID-19) RNA [Presence] in Respiratory system specimen by NAA with probe detection", "SARS-CoV-2 RNA Resp Ql NAA+probe", "Xpert Xpress SARS-CoV-2", "COVID-19 RT-PCR Nasal Swab",
			"2019 Novel Coronavirus RNA", "SARS-CoV-2 qRT-PCR", "SARS-CoV-2 NAA", "新冠核酸&项目代码=XGHS", "新冠玄黄&LOINC=94500-6", "新冠&检测方法=实时荧光定量", "&检测方式=10混1",
			"新型冠状病毒核糖核酸检测", "新冠核酸急查", "新冠核酸扩增试验", "新冠病毒ORF1ab片段", "新型冠状病毒开放读码框1ab", "新型冠状病毒核衣壳蛋白N基因", "SARS-CoV-2 nucleocapsid gene",
			"&检测方法=仪器法", "&检测方法=TaqMan探针法", "&检测方法=ABI7500"},
		"named":        {"新冠核酸(春运)", "贵阳市新冠核酸检测", "高考新冠核酸", "新冠核酸检测A", "ORF1ab区", "新冠核酸-花果园", "核酸&检验目的=考试需要", "XG01&医嘱项目=新冠核酸", "新冠&检测方法=K7"},
		"unknown_test": {"SARS-CoV-1核酸", "环境新冠核酸", "新冠物表核酸", "新冠寨卡病毒核酸", "新冠核酸作废", "SARS冠状病毒核酸", "新冠血检", "COVID-19血清", "新冠流调", "新冠核酸(血清)", "新冠T细胞", "新冠&检测方法=微流控", "&医嘱项目=寨卡病毒核酸", "寨卡病毒核酸&靶标=N基因", "寨卡病毒核酸&医嘱项目=新冠核酸"},
	} {
		for _, name := range names {
			if got := fate(t, "results", plainResults.with("检测项目="+name).text(1), nil); got != want {
				t.Errorf("%s: %s, want %s", name, got, want)
			}
		}
	}
	means(t, labTable("检测项目,结果", "T1,新冠血检,阴性"), map[string]string{"新冠血检": "test=nucleic_acid"}, "T1 negative")
	means(t, labTable("检测项目,结果", "T1,新冠及其他病毒核酸,阳性"), nil, "no_conclusion")
	means(t, "寨卡病毒核酸检测结果\n"+labTable("结果", "T1,阳性"), nil, "unknown_test")
	if got := fate(t, "results", labTable("结果(ZV71)", "T1,阳性"), nil); got == "quiet" {
		t.Error("a test in the header's brackets passes in silence")
	}
}

func TestAVaccineCountsAsFarAsItsNameIsExplained(t *testing.T) {
	for want, names := range map[string][]string{
		"quiet": {"新型冠状病毒灭活疫苗（Vero细胞）", "重组新型冠状病毒疫苗(5型腺病毒载体)", "重组新型冠状病毒蛋白疫苗(CHO细胞)", "北京科兴中维生物技术有限公司", "国药中生北京生物", "安徽智飞龙科马", "克尔来福", "灭活疫苗",
			"新冠疫苗(Vero)0.5ml/支", "BBIBP-CorV", "CoronaVac", "ZF2001", "Ad5-nCoV", "Pfizer-BioNTech COVID-19 Vaccine", "Sinopharm", "吸入用新冠疫苗", "新冠二价(XBB)"},
		"other_vaccine":   {"A+C疫苗", "ACYW135多糖疫苗"},
		"named":           {"5601", "新冠疫苗(玄黄药业)"},
		"unknown_vaccine": {"肺炎疫苗", "九价疫苗", "RSV疫苗", "人免疫球蛋白", "Gardasil 9", "新冠中和抗体"},
		"row_in_doubt":    {"新冠疫苗(未接种)"},
	} {
		for _, name := range names {
			if got := fate(t, "doses", dose(name), nil); got != want {
				t.Errorf("%s: %s, want %s", name, got, want)
			}
		}
	}
	for term, want := range map[string]string{"product=covid": "quiet", "product=other": "other_vaccine"} {
		if got := fate(t, "doses", dose("玄黄"), map[string]string{"玄黄": term}); got != want {
			t.Errorf("%s: %s", term, got)
		}
	}
}

func TestWhatSpeaksAgainstARowKeepsItBack(t *testing.T) {
	ending := plainList.with("解除日期=2022-03-08")
	for p, cases := range map[plainTable]map[string]string{
		plainResults: {
			"results_differ": "备注=当日复检阳性 备注=当天复核为阳性 备注=原管复检阳性 备注=初筛阴性复检阳性 备注=复检为阳性已上报 备注=结果可疑 备注=疾控反馈阳性 备注=曲线翘尾 备注=需重采 某栏=待复核 message=复检阳性 " +
				"是否审核=否 是否合格=N 是否需复检=是 审核意见=退回 扩增曲线=异常 FAM_Ct=25 O基因Ct=25 靶标1Ct值=25 VIC=24&CY5=27",
			doubted: "患者类型=质控 是否质控=是", omitted: "样本类型=盲样",
			taken: "备注=阳性人员同住 备注=抗原阳性 备注=无需复检 备注=可疑，复检阴性 备注=混管阳性单采 是否审核=是 是否复检=否 是否复核=否 CY5=27 FAM=NoCt&VIC=26 扩增曲线=未见异常 住址=贵阳 人员类别=复阳人员 科室=质控科 " +
				"科室=阳性病区 采样点=阳性楼栋 收费状态=待审核 判定标准=Ct<37阳性 备注=Ct≤37为阳性，37-40为可疑 备注=阳性结果以疾控复核为准",
		},
		plainList:  {doubted: "是否赋码=否 备注=已确诊 密接=√ 红码=√ 次密接=是", taken: "是否已赋码=否 是否赋码=是 密接= 黄码=√ 发热=√ 备注=延期"},
		ending:     {doubted: "备注=延长隔离7天 是否延期=是 延期天数=7", taken: "备注=无需延期 是否延期=否 延期天数=0 住址=延安路"},
		plainDoses: {doubted: "备注=血压高没打"},
	} {
		for want, columns := range cases {
			for column := range strings.FieldsSeq(columns) {
				q := p.with(column)
				kind, _ := sheet.KindNamed(p.kind)
				opt := sheet.Options{}
				if p.kind == "restrictions" {
					opt = listOptions("reason", "=spacetime")
				}
				for _, text := range []string{q.text(1), q.object("")} {
					if got, notes := says(kind, lines(text), opt); got != want {
						t.Errorf("%s\n%s, want %s\n%s", text, got, want, notes)
					}
				}
			}
		}
	}
	if got, _ := says(sheet.Restrictions, lines(ending.with("延期至=2022-03-15").text(1)), listOptions(), "until"); got != "ok:2022-03-16T00:00:00+08:00" {
		t.Errorf("an end that was put off: %s", got)
	}
	means(t, labTable("姓名,结果", "T1,阳参,阳性"), nil, "(row_excluded)")
	means(t, msh()+"PID|1||||阳性对照\r"+obr("T1", covid)+obx(covid, found), nil, "(row_excluded)")
}

func TestALengthOfQuarantineThatIsNotReadIsPointedOut(t *testing.T) {
	for _, column := range []string{"隔离天数=28", "隔离起止日期=2022-03-01至2022-03-29"} {
		if _, notes := says(sheet.Restrictions, lines(plainList.with(column).text(1)), listOptions()); !strings.Contains(notes, "say the same of all rows") {
			t.Errorf("%s: %s", column, notes)
		}
	}
}

func TestSegmentsThatAreNotReadAreNamed(t *testing.T) {
	negative := msh() + "PV1|1\r" + obr("T1", covid) + obx(covid, notFound)
	_, s := results(t, negative+obx("95419-8", "Y")+"ZRS|1|玄黄\r宇宙\r", nil)
	if s.NoteIgnored(); !s.Unread || strings.Join(s.Notes, "\n") != "text that is not read may say something of the rows: the segments ZRS, line 7\nignored fields: PV1, ZRS, OBX 95419-8" {
		t.Errorf("%q", s.Notes)
	}
	for _, text := range []string{negative + "ZRS|1|复检阳性\r", negative + "NTE|1||已复核\r原管复检阳性\r", negative + hl7Segment("SPM", hl7Fields{2: "T1", 24: "^漏液"})} {
		means(t, text, nil, "results_differ")
	}
	means(t, negative+"ZRS|1|复检阳性\r", map[string]string{"ZRS": ""}, "T1 negative")
}

func TestTextOverAWorksheetIsWeighed(t *testing.T) {
	for text, want := range map[string]string{"玄黄": taken, "以下人员已排除": doubted} {
		f, err := excelize.OpenReader(strings.NewReader(string(worksheets(t, "Sheet1", plainList.text(1)))))
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		if err := f.AddShape("Sheet1", &excelize.Shape{Cell: "E1", Type: "rect", Paragraph: []excelize.RichTextRun{{Text: text}}}); err != nil {
			t.Fatal(err)
		}
		if err := f.AddComment("Sheet1", excelize.Comment{Cell: "A9", Paragraph: []excelize.RichTextRun{{Text: "宇宙"}}}); err != nil {
			t.Fatal(err)
		}
		book, err := f.WriteToBuffer()
		if err != nil {
			t.Fatal(err)
		}
		if got, notes := plainList.read(book.Bytes()); got != want || !strings.Contains(notes, `a text box of "Sheet1", a comment in line 9`) {
			t.Errorf("%s: %s\n%s", text, got, notes)
		}
	}
}
