package sheet_test

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/xuri/excelize/v2"

	"qianma/internal/sheet"
)

// plainTable is a table of which nothing is to be said.
type plainTable struct{ kind, head, row string }

var (
	plainList    = plainTable{"restrictions", "姓名,身份证号", "甲,<A>"}
	plainSwabs   = plainTable{"registrations", "姓名,试管编号,混采方式,采样点,身份证号,采样时间", "甲,T100,10,S,<A>,2022-01-10 08:30"}
	plainResults = plainTable{"results", "姓名,试管编号,检测机构,结果,检测时间,报告时间", "甲,T100,L,阴性,2022-01-10 12:00,2022-01-10 13:00"}
	plainDoses   = plainTable{"doses", "姓名,身份证号,疫苗,批号,剂次,接种点,接种日期", "甲,<A>,科兴,B,1,S,2022-01-10"}
)

func (p plainTable) text(rows int) string { return p.head + strings.Repeat("\n"+p.row, rows) }

func (p plainTable) object(more string) string {
	object := map[string]string{}
	for i, h := range strings.Split(p.head, ",") {
		object[h] = strings.Split(p.row, ",")[i]
	}
	raw, _ := json.Marshal(object) // of strings
	return strings.NewReplacer(`\u003c`, "<", `\u003e`, ">").Replace(string(raw[:len(raw)-1])) + more + "}"
}

func (p plainTable) objects(rows int) string {
	return "[" + strings.Join(slices.Repeat([]string{p.object("")}, rows), ",") + "]"
}

func (p plainTable) markup(rows int, row, cell string) string {
	text := strings.ReplaceAll(cards.Replace(p.text(rows)), ",", "</"+cell+"><"+cell+">")
	return fmt.Sprintf("<table><%[1]s><%[2]s>%[3]s</%[2]s></%[1]s></table>", row, cell, strings.ReplaceAll(text, "\n", fmt.Sprintf("</%[2]s></%[1]s><%[1]s><%[2]s>", row, cell)))
}

// read reads a file of the kind. A list is one of people who were at the place of a case.
func (p plainTable) read(file []byte, ignored ...string) (rows, notes string) {
	kind, _ := sheet.KindNamed(p.kind)
	opt := sheet.Options{Columns: map[string]string{}}
	if p == plainList {
		opt = listOptions("reason", "=spacetime")
	}
	for _, text := range ignored {
		opt.Columns[text] = ""
	}
	return says(kind, file, opt)
}

// places put a text into a file of some rows, so that it speaks of the last row at least.
func places(t *testing.T, p plainTable, rows int, text string) map[string][]byte {
	commented, err := excelize.OpenReader(strings.NewReader(string(worksheets(t, "Sheet1", p.text(rows)))))
	if err != nil {
		t.Fatal(err)
	}
	defer commented.Close()
	if err := commented.AddComment("Sheet1", excelize.Comment{Cell: fmt.Sprint("B", rows+1), Paragraph: []excelize.RichTextRun{{Text: "王:\n"}, {Text: text}}}); err != nil {
		t.Fatal(err)
	}
	book, err := commented.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	excel := p.markup(rows, "Row", "Cell")
	end := strings.LastIndex(excel, "</Cell>")
	return map[string][]byte{
		"title":                lines(text + "\n" + p.text(rows)),
		"title beside another": lines("制表人：王,,备注：" + text + "\n" + p.text(rows)),
		"remark among rows":    lines(p.text(rows) + "\n注：" + text + "\n" + p.row),
		"remark below":         lines(p.text(rows) + "\n备注：" + text),
		"worksheet":            worksheets(t, text, p.text(rows)),
		"later worksheet":      worksheets(t, "Sheet1", p.text(rows), text, p.text(1)),
		"later title":          worksheets(t, "Sheet1", p.text(rows), "Sheet2", text+"\n"+p.text(1)),
		"comment":              book.Bytes(),
		"brackets of a header": lines(strings.Replace(p.text(rows), "姓名", "姓名（"+text+"）", 1)),
		"brackets by a name":   lines(p.text(rows) + "\n" + strings.Replace(p.row, "甲", "甲（"+text+"）", 1)),
		"heading of a page":    lines("<html><h1>" + text + "</h1>" + p.markup(rows, "tr", "td")),
		"foot of a page":       lines("<html>" + p.markup(rows, "tr", "td") + "<p>注：" + text),
		"worksheet of XML":     lines(`<Workbook><Worksheet ss:Name="` + text + `">` + excel),
		"comment of XML":       lines("<Workbook><Worksheet>" + excel[:end] + "<Comment><Data>" + text + "</Data></Comment>" + excel[end:]),
		"field before a list":  lines(`{"meta":{"title":"` + text + `"},"rows":` + p.objects(rows) + "}"),
		"field behind a list":  lines(`{"rows":` + p.objects(rows) + `,"title":"` + text + `"}`),
		"name of a list":       lines(`{"rows":` + p.objects(rows) + `,"` + text + `":` + p.objects(1) + "}"),
	}
}

// Goal: no text of a file passes in silence. Method: words that no list knows are put into every
// place of every kind and form of file. The rows are taken, and a note leads to the place.
func TestNoTextPassesInSilence(t *testing.T) {
	for seed := range uint64(3) {
		random := rand.New(rand.NewPCG(seed, 0))
		for _, p := range []plainTable{plainList, plainSwabs, plainResults, plainDoses} {
			word, rows := "", 1+random.IntN(8)
			for range 2 + random.IntN(6) {
				word += string([]rune("天地玄宇宙洪荒盈昃辰宿寒暑秋冬藏闰律吕云腾雨露霜")[random.IntN(24)])
			}
			files := places(t, p, rows, word)
			files["constant column"] = lines(plainTable{"", p.head + ",某栏", p.row + "," + word}.text(rows))
			files["cell beside the table"] = worksheets(t, "Sheet1", plainTable{"", p.head, p.row + "," + word}.text(rows))
			files["nested field"] = lines(p.object(`,"more":[{"what":"` + word + `"}]`))
			if p == plainResults {
				order := obr("T1", covid) + obx(covid, notFound)
				files["comment on a patient"] = []byte(msh() + "PID|1\rNTE|1||" + word + "\r" + order)
				files["result of text"] = []byte(msh() + order + obx("8251-1", word))
			}
			for place, file := range files {
				got, notes := p.read(file)
				named := strings.Contains(place, "worksheet") || strings.Contains(place, "header") || place == "name of a list"
				if strings.Trim(got, "ok ") != "" || got == "" || !strings.Contains(notes, "not read") && !strings.Contains(notes, word) || strings.Contains(notes, word) && !named {
					t.Errorf("seed %d, %s, %s: %s\n%s", seed, p.kind, place, got, notes)
				}
			}
		}
	}
}

// What keeps a row back in one place does so in all, until it is ignored by name.
func TestEveryPlaceHasTheSameVocabulary(t *testing.T) {
	for p, texts := range map[plainTable][]string{
		plainList:    {"已排除", "赋红码", "密切接触者"},
		plainSwabs:   {"已作废", "抗原检测", "环境样本"},
		plainResults: {"演练数据", "抗原检测", "复检阳性", "本批质控失控"},
		plainDoses:   {"未接种", "流感疫苗"},
	} {
		for _, text := range texts {
			for place, file := range places(t, p, 2, text) {
				if text == "密切接触者" && strings.HasPrefix(place, "later") { // it is the reason of these rows
					continue
				}
				if got, notes := p.read(file); strings.HasSuffix(got, taken) {
					t.Errorf("%s as %s of %s: %s\n%s", text, place, p.kind, got, notes)
				}
				if got, notes := p.read(file, text); strings.Trim(got, "ok ") != "" {
					t.Errorf("%s as %s of %s, ignored: %s\n%s", text, place, p.kind, got, notes)
				}
			}
		}
	}
}

func TestLabelsSayWhatATextIsAbout(t *testing.T) {
	for p, cases := range map[plainTable]map[string]string{
		plainList:    {doubted: "状态=已解除 建议颜色=红 处置=建议赋橙码", taken: "处置=黄码 车身颜色=红 配偶=红码 处置=逾期赋红码 关联病例状态=已解除"},
		plainSwabs:   {doubted: "时区=Asia/Tokyo 样本类型=环境样本 病种=流感", taken: "时区=北京时间 时区=+08:00 病种=新冠 既往史=乙肝"},
		plainResults: {"unknown_test": "病种=流感", "results_differ": "质控结果=失控", taken: "质控结果=阴性 质控结果=在控 病种=新冠肺炎"},
		plainDoses:   {doubted: "预防疾病=流感 类别=乙肝疫苗", taken: "预防疾病=新冠肺炎 基础疾病=乙肝 备注=同时接种流感疫苗 科室=狂犬疫苗门诊"},
	} {
		for want, pairs := range cases {
			for pair := range strings.FieldsSeq(pairs) {
				name, text, _ := strings.Cut(pair, "=")
				files := [][]byte{
					lines(p.object(fmt.Sprintf(",%q:%q", name, text))),
					lines(name + "：," + text + "\n" + p.text(1)),
					lines(fmt.Sprintf(`{%q:%q,"rows":%s}`, name, text, p.objects(1))),
				}
				if p != plainList { // its columns of colours are read
					files = append(files, lines(plainTable{"", p.head + "," + name, p.row + "," + text}.text(1)))
				}
				for _, file := range files {
					if got, notes := p.read(file); got != want && (want == taken || got != omitted) {
						t.Errorf("%s%s, want %s\n%s", file, got, want, notes)
					}
				}
			}
		}
	}
}

func TestOrdinaryTextKeepsNoRowBack(t *testing.T) {
	for p, texts := range map[plainTable][]string{
		plainList: {"黄码人员名单", "红码转黄码人员名单", "注：红色为已解除人员", "说明：两次阴性后解除，逾期赋红码", "已解除：0人", "状态：在管/已解除", "注：不含已排除人员", "基本信息,解除情况",
			"注：已排除人员不在此表", "备注：已剔除重复人员", "注：已解除隔离人员未列入"},
		plainResults: {"注：本结果仅对本次样本负责", "备注：阴性结果不能排除感染", "说明：抗原检测阳性者需复核", "阳性：0,阴性：2", "阳性对照：阳性", "报告状态：已审核", "送检单位：抗体研究中心",
			"本报告涂改无效", "声明：本报告未经盖章无效", "以上结果均为阴性", "检测方法：荧光PCR", "注：标本不合格需重采", "导出时间：2022-01-10 06:00 UTC",
			"注：已剔除环境样本", "注：已删除重复数据", "注：重复数据已删除", "注：作废条码已剔除", "注：本表不包括环境样本", "备注：环境样本另报", "注：原表作废，以此表为准",
			"贵阳市结核病防治院核酸检测结果", "结核科住院患者核酸检测结果", "市肝炎研究所检验报告"},
		plainSwabs: {"采样状态：全部", "注：未采样人员请于明日补采", "填表说明：作废的试管不要登记", "应采：20人,未采：3人", "备注：1人未采样", "注：作废试管2支", "备注：未采人员已电话通知",
			"备注：两人未采样", "注：作废试管已销毁", "备注：其余人员未采样", "未采人员补采登记表", "市结核病防治院核酸采样登记表"},
		plainDoses: {"接种状态：全部", "注：与流感疫苗间隔14天", "未接种：3人"},
	} {
		for _, text := range texts {
			for _, file := range []string{text + "\n" + p.text(2), p.text(2) + "\n" + text} {
				if got, notes := p.read(lines(file)); !strings.HasPrefix(got, "ok ok") {
					t.Errorf("%s\n%s\n%s", file, got, notes)
				}
			}
		}
	}
}

func TestOrdinaryFilesAreQuiet(t *testing.T) {
	export := plainTable{"", "序号,样本类型,性别,科室,*" + strings.Replace(plainResults.head, "检测时间", "检测时间(yyyy-MM-dd HH:mm)", 1), "1,咽拭子,男,内科," + plainResults.row}
	for _, file := range [][]byte{
		worksheets(t, "Sheet1", "贵阳市第一人民医院新冠病毒核酸检测结果汇总表\n填报单位：检验科,,制表人：王,日期：2022年1月10日\n"+export.text(3)),
		lines(`{"code":200,"msg":"操作成功","success":true,"data":{"total":2,"pageNo":1,"records":` + plainResults.objects(2) + "}}"),
		[]byte(msh() + obr("T1", covid) + obx(covid, notFound) + hl7Segment("SPM", hl7Fields{2: "T1", 4: "258500001^Nasopharyngeal swab^SCT"})),
	} {
		if _, s := results(t, string(file), nil); len(s.Notes) > 0 || s.Unread {
			t.Errorf("%q", s.Notes)
		}
	}
}

// An .xls keeps a comment in three records behind the cells: an object, its text, and the cell.
func TestCommentsOfOldWorkbooks(t *testing.T) {
	le := binary.LittleEndian
	wide := func(text string) []byte {
		data, _ := binary.Append([]byte{1}, le, utf16.Encode([]rune(text))) // of numbers
		return data
	}
	record := func(kind uint16, data ...byte) []byte {
		return append(le.AppendUint16(le.AppendUint16(nil, kind), uint16(len(data))), data...)
	}
	stream := biff(0x600, [][]string{{"身份证号"}, {cards.Replace("<A>")}, {cards.Replace("<B>")}}, func(cell string) []byte {
		return append(le.AppendUint16(nil, uint16(len([]rune(cell)))), wide(cell)...)
	}, []byte{1, 0, 'A'})
	stream = slices.Concat(stream[:len(stream)-len(record(0xa))],
		record(0x5d, 0x15, 0, 0x12, 0, 0x19, 0, 7, 0), record(0x1b6, append(make([]byte, 10), 3, 0, 16, 0)...), record(0x3c, wide("已排除")...),
		record(0x1c, 2, 0, 0, 0, 0, 0, 7, 0), record(0xa))
	if got, notes := plainList.read(compound("Workbook", stream)); got != "ok "+doubted {
		t.Errorf("%s\n%s", got, notes)
	}
}

func TestTextOutsideTheRows(t *testing.T) {
	genes := `,"genes":[{"name":"ORF1ab","result":"阴性"},{"name":"N","result":"Detected"}]`
	for name, c := range map[string]struct {
		plainTable
		file, rows, notes string
	}{
		"a lone row with genes":        {plainResults, plainResults.object(genes), "results_differ", ""},
		"a page of several":            {plainResults, `{"total":40,"rows":` + plainResults.objects(2) + "}", "ok ok", "there are 40 rows, and has 2"},
		"the rows above":               {plainList, plainList.text(2) + "\n以上人员已解除\n" + plainList.row, "failed", "line 4 speaks of the rows above"},
		"one of the rows above":        {plainList, plainList.text(2) + "\n注：第2人已排除", "failed", "line 4 speaks of the rows above"},
		"a count of all rows":          {plainList, plainList.text(2) + "\n注：2人均已排除", "failed", "line 4 speaks of the rows above"},
		"a county's contacts":          {plainList, "云岩区新冠肺炎病例密切接触者一览表\n" + plainList.text(1), doubted, ""},
		"an end that is not read":      {plainList, "身份证号,隔离至\n<A>,2022-03-08", taken, `say the same of all rows: "隔离至"`},
		"a planned end":                {plainList, plainList.text(1) + "\n以上人员3月8日解除隔离", taken, "the remark in line 3"},
		"a form's warning":             {plainSwabs, plainSwabs.text(1) + "\n,本表涂改无效", taken, "line 3"},
		"positives that are called so": {plainResults, strings.Replace(plainResults.text(1), "阴", "阳", 1) + "\n以上结果均为阳性", taken, ""},
		"a zone below":                 {plainSwabs, plainSwabs.text(1) + "\n注：以上时间均为UTC", "failed", "time zone"},
		"a zone of a later header":     {plainSwabs, plainSwabs.text(1) + "\n" + plainSwabs.head + "(UTC)\n" + plainSwabs.row, "ok " + doubted, ""},
		"a colour ends":                {plainList, plainList.head + "\n一、红码人员\n" + plainList.row + "\n二、其他人员\n" + plainList.row, doubted + " ok", ""},
		"an end above a list":          {plainList, "解除日期：2022-03-08\n" + plainList.text(1), taken, "the title in line 1"},
		"many totals":                  {plainSwabs, plainSwabs.head + ",备注" + strings.Repeat("\n"+plainSwabs.row+",玄\n小计,1", 30), strings.Repeat("ok ", 29) + taken, `"备注" is not read`},
		"a doubt in rejected rows":     {plainList, "身份证号,row,code,message,fix\n<A>,1,row_in_doubt,\"a comment in line 2, which is no cell of the row, may\",", doubted, ""},
	} {
		if got, notes := c.read(lines(c.file)); got != c.rows || !strings.Contains(notes, c.notes) {
			t.Errorf("%s: %s, want %s\n%s", name, got, c.rows, notes)
		}
	}
	if got, _ := says(sheet.Restrictions, lines("赋红码人员名单\n"+plainList.text(1)), listOptions()); got != taken {
		t.Errorf("close contacts are red anyway: %s", got)
	}
	if got, _ := says(sheet.Restrictions, lines("身份证号,建议颜色\n<A>,红色"), listOptions(), "level_at_least"); got != "ok:red" {
		t.Errorf("a column of colours: %s", got)
	}
	if got, _ := says(sheet.Kinds["results"], lines("时区：+00:00\n"+plainResults.text(1)), sheet.Options{}, "tested_at"); got != "ok:2022-01-10T12:00:00Z" {
		t.Errorf("an offset above the header: %s", got)
	}
	for site, told := range map[string]bool{"S": false, "X": true} {
		if _, notes := says(sheet.Kinds["registrations"], lines(plainSwabs.text(2)), sheet.Options{Set: map[string]string{"site": site}}); strings.Contains(notes, "2 rows have their own site") != told {
			t.Errorf("--set site=%s: %s", site, notes)
		}
	}
}

func TestATitleNamesAnotherTestWithoutItsMethod(t *testing.T) {
	for _, title := range []string{"甲型流感检测结果", "市一医院流感监测结果登记表", "Influenza A results", "市结核病防治院结核分枝杆菌核酸检测结果"} {
		for _, place := range []string{"title", "later title", "heading of a page", "field before a list"} {
			if got, notes := plainResults.read(places(t, plainResults, 1, title)[place]); !strings.HasSuffix(got, "unknown_test") {
				t.Errorf("%s as %s: %s\n%s", title, place, got, notes)
			}
		}
	}
}

func TestACellMayBeAboutSomethingElseThanItsRow(t *testing.T) {
	for p, cases := range map[plainTable]map[string]string{
		plainResults: {taken: "备注=原报告作废，以本报告为准 备注=手术已取消 备注=已上报，取消出院 阳控=阳性", doubted: "备注=原报告作废 备注=本报告作废，以原报告为准 备注=手术取消，报告已作废"},
		plainSwabs:   {taken: "备注=昨日未采，今日补采", doubted: "备注=未采，明日补采"},
		plainList:    {taken: "临床诊断=高血压 临床诊断=排除肺炎 关联病例类型=确诊病例", doubted: "临床诊断=确诊病例 患者类型=无症状感染者"},
	} {
		for want, pairs := range cases {
			for pair := range strings.FieldsSeq(pairs) {
				name, text, _ := strings.Cut(pair, "=")
				if got, notes := p.read(lines(plainTable{"", p.head + "," + name, p.row + "," + text}.text(1))); got != want {
					t.Errorf("%s: %s, want %s\n%s", pair, got, want, notes)
				}
			}
		}
	}
}

// The upper row would do for a header, and would make the first column of a group the outcome.
func TestTheSecondRowOfAHeaderSaysWhichTest(t *testing.T) {
	for _, c := range []struct{ upper, lower, cells, want string }{
		{"检测结果,", "甲型流感,新冠核酸", "阳性,阴性", "ok:negative"},
		{"检测结果,", "甲型流感,新冠核酸", "阴性,可疑", "ok:inconclusive"},
		{"检测结果,", "IgG,核酸", "阳性,阴性", "ok:negative"},
		{"检测结果,", "内标,结论", "阳性,阴性", "ok:negative"},
		{"检测结果,,", "ORF1ab,N基因,结论", "阴性,阳性,可疑", "ok:inconclusive"},
		{"甲型流感,,新冠核酸,", "结果,Ct值,结果,Ct值", "阳性,22,阴性,", "ok:negative"},
		{"新冠核酸,", "结果,Ct值", "阴性,22", "results_differ"},
		{"检测结果,", "初检,复检", "阴性,可疑", "refused"},
	} {
		text := "试管编号,检测机构," + c.upper + ",检测时间,报告时间\n,," + c.lower + ",,\nT100,L," + c.cells + ",2022-01-10 12:00,2022-01-10 13:00"
		for _, file := range [][]byte{lines(text), worksheets(t, "Sheet1", text)} {
			if got, notes := says(sheet.Kinds["results"], file, sheet.Options{}, "outcome"); got != c.want {
				t.Errorf("%s over %s: %s, want %s\n%s", c.upper, c.lower, got, c.want, notes)
			}
		}
	}
}
