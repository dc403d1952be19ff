package sheet_test

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"qianma/internal/sheet"
)

// cards stand for A, B and C in the tables of these tests.
var cards = strings.NewReplacer("<A>", "110101199003070011", "<B>", "110101199003070038", "<C>", "110101199003070054")

// listOptions are those of a list of close contacts.
func listOptions(columns ...string) sheet.Options {
	opt := sheet.Options{Columns: map[string]string{"source": "=520103", "reference": "=G1", "reason": "=close_contact"}}
	for pair := range slices.Chunk(columns, 2) {
		opt.Columns[pair[0]] = pair[1]
	}
	return opt
}

// says is what each row of a file comes to: the code of its Reject, or the values of some
// fields; and then the file's notes.
func says(kind sheet.Kind, file []byte, opt sheet.Options, fields ...string) (rows, notes string) {
	opt.TakesUnconfirmed = true // these tests are of the vocabulary, which also reads the columns that a profile leaves to it
	f, err := sheet.OpenBytes(file, kind, opt)
	if err != nil {
		return "refused", err.Error()
	}
	var out []string
	err = f.Each(func(r sheet.Row) error {
		if r.Reject != nil {
			out = append(out, r.Reject.Code+map[bool]string{true: "(omitted)"}[r.Reject.Omitted])
			return nil
		}
		var row map[string]any
		err := json.Unmarshal(r.JSON, &row)
		said := "ok"
		for _, field := range fields {
			if document, ok := row[field].(map[string]any); ok && field == "document" {
				row[field] = document["number"]
			}
			said += fmt.Sprint(":", row[field])
		}
		out = append(out, said)
		return err
	})
	if err != nil {
		return "failed", err.Error()
	}
	return strings.Join(out, " "), strings.Join(append(f.Summary().Notes, f.Summary().Ignored...), "\n")
}

func lines(s string) []byte { return []byte(cards.Replace(s) + "\n") }

// worksheets writes a workbook: each name is followed by its rows.
func worksheets(t *testing.T, sheets ...string) []byte {
	t.Helper()
	f := excelize.NewFile()
	defer f.Close()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	must(f.SetSheetName("Sheet1", sheets[0]))
	for pair := range slices.Chunk(sheets, 2) {
		_, err := f.NewSheet(pair[0])
		must(err)
		for i, line := range strings.Split(cards.Replace(pair[1]), "\n") {
			cells := strings.Split(line, ",")
			must(f.SetSheetRow(pair[0], fmt.Sprint("A", i+1), &cells))
		}
	}
	b, err := f.WriteToBuffer()
	must(err)
	return b.Bytes()
}

const (
	taken   = "ok"
	omitted = "row_excluded(omitted)"
	doubted = "row_in_doubt"
)

// A column that no kind has may take its row out, by its header or by its cell. Each is tried
// in a table and in JSON, and once more with the column ignored by name.
func TestColumnsThatTakeARowOut(t *testing.T) {
	tables := map[string][2]string{
		"restrictions":  {"姓名,身份证号", "甲,<A>"},
		"registrations": {"试管编号,混采方式,采样点,身份证号,采样时间", "T100,10,S,<A>,2022-01-10 08:30"},
		"results":       {"试管编号,检测机构,结果,检测时间,报告时间", "T100,L,阴性,2022-01-10 12:00,2022-01-10 13:00"},
		"doses":         {"身份证号,疫苗,批号,剂次,接种点,接种日期", "<A>,P,B,1,S,2022-01-10"},
	}
	for name, cases := range map[string]map[string][]string{
		"restrictions": {
			omitted: {"是否排除密接/次密=是", "是否解除隔离=Y", "是否已解除=是(3月5日)", "转归=解除观察", "处置=已排除", "甄别=非密接", "是否密接=否", "是否需要赋码=否", "删除标志=1", "excluded=true", "isReleased=yes", "status=Ruled out", "解除状态=已解除", "是否有效=否", "是否排除(0是 1否)=0", "状态(1:在管 2:已解除)=2", "状态=结束观察", "状态=已转绿码", "狀態=已作廢", "是否密切接触=否", "备注=不属于密接", "是否仍需隔离=否"},
			doubted: {"转归=转为确诊", "备注=经复核已排除", "实际解除日期=2022-03-05", "排除原因=未同乘", "是否排除=2", "remark=released on Monday", "状态=隔离期满", "状态=核酸阴性解除隔离",
				"去向=取消", "是否排除=已核实", "预约状态=已取消", "是否解除集中隔离=是", "状态=解除集中隔离", "管控状态=已结束"},
			taken: {"是否排除密接/次密=否", "是否核心密接=否", "是否一般密接=否", "是否排除=", "是否解除=未解除", "转归=继续观察", "状态=未解除", "状态=待排除", "备注=两次阴性后解除", "备注=不排除同乘", "备注=隔离至3月8日解除", "是否密接=是", "是否次密接=否",
				"是否管控=否", "是否接种=否", "是否可解除=是", "关联病例状态=已解除隔离", "核酸结果=无效", "删除标志=0", "remark=avoid crowds", "remark=not released", "住址=解放路1号", "是否排除(0是 1否)=1", "是否排除(1是 2否)=2", "解封时间=2022-03-08", "备注=航班取消", "排除原因=无", "解除状态=隔离中",
				"联系情况=无效", "转运状态=取消", "证件状态=失效", "户籍状态=注销", "抗原结果=无效", "最终诊断=排除", "是否排除感染=是", "管控状态=未结束", "解除状态=已隔离"},
		},
		"registrations": {
			omitted: {"是否采样=否", "采样状态=未采样", "采样状态=已取消", "状态=已作废", "备注=弃检", "样本类型=环境样本", "status=cancelled", "姓名=阳性对照", "name=QC 2"},
			doubted: {"作废时间=2022-01-10 09:00", "是否采样=不详", "鼻拭子=未采", "采样状态=失败", "采样状态=离开", "采样状态=已请假", "条码状态=作废", "采样状态=已拒绝", "采样状态=已预约", "采集情况=不配合", "检测项目=新冠抗原", "套餐=甲型流感病毒核酸", "姓名=甲（未采样）"},
			taken: {"是否采样=是", "采样状态=已采样", "采样状态=待送检", "采样状态=未检测", "采样状态=采样完成", "状态=未检测", "是否接种=否", "是否解除隔离=是", "是否作废=否", "发票状态=作废", "备注=身份证失效", "备注=航班取消", "抗原=无效",
				"姓名=John Blood", "检测项目=新冠核酸", "检测项目=核酸+抗原", "备注=抗原阳性复核", "既往史=乙肝表面抗原", "样本来源=环境卫生管理中心"},
		},
		"results": {omitted: {"是否作废=是", "备注=作废", "姓名=阳性对照"}, doubted: {"备注=此结果已撤回"}, taken: {"是否作废=否", "备注=复核一致"}},
		"doses": {
			omitted: {"是否接种=否", "接种状态=未接种", "接种状态=已预约", "VACCINATED=N", "status=not-done", "接种情况=拒绝接种", "是否未接种=是", "实际是否接种=否", "接种状态=漏种"},
			doubted: {"未接种原因=发热", "是否接种=不详", "接种结果=失败", "接种状态=禁忌", "接种状态=已过期", "状态=待定", "接种状态=2"},
			taken:   {"是否接种=是", "接种状态=已接种", "接种状态=留观中", "接种情况=未见异常", "接种情况=第2针", "状态=正常", "status=completed", "接种状态(2已接种 3禁忌)=2", "VACCINATED=Y", "是否全程接种=否", "是否完成接种=否", "加强针=未接种", "是否预约=是", "备注=已预约第二针", "预约时间=2022-01-09", "是否未接种=否", "随访情况=拒绝", "预约状态=已完成"},
		},
	} {
		kind, _ := sheet.KindNamed(name)
		opt := sheet.Options{Columns: map[string]string{}}
		if name == "restrictions" {
			opt = listOptions()
		}
		for want, columns := range cases {
			for _, column := range columns {
				header, cell, _ := strings.Cut(column, "=")
				head, row := tables[name][0]+","+header, cards.Replace(tables[name][1])+","+cell
				object := map[string]string{}
				for i, h := range strings.Split(head, ",") {
					object[h] = strings.Split(row, ",")[i]
				}
				raw, err := json.Marshal(object)
				if err != nil {
					t.Fatal(err)
				}
				ignoring := sheet.Options{Columns: maps.Clone(opt.Columns)}
				ignoring.Columns[header] = ""
				for _, file := range [][]byte{lines(head + "\n" + row), raw} {
					if got, notes := says(kind, file, opt); got != want {
						t.Errorf("%s: %s %s, want %s", file, got, notes, want)
					}
					if got, notes := says(kind, file, ignoring); got != taken {
						t.Errorf("%s with the column ignored: %s %s", file, got, notes)
					}
				}
			}
		}
	}
}

func TestTitlesOfOtherTestsAndVaccines(t *testing.T) {
	const swab, dose = "\n试管编号,混采方式,采样点,身份证号,采样时间\nT100,10,S,<A>,2022-01-10 08:30", "\n身份证号,疫苗,批号,剂次,接种点,接种日期\n<A>,科兴,B,1,S,2022-01-10"
	for _, c := range [][3]string{
		{"registrations", "新冠抗原检测登记表" + swab, doubted}, {"registrations", "抗原阳性人员采样表" + swab, taken}, {"registrations", "市环境监测中心核酸采样登记表" + swab, taken},
		{"doses", "流感疫苗接种登记表" + dose, doubted}, {"doses", "新冠及流感疫苗接种登记表" + dose, taken},
	} {
		if got, notes := says(sheet.Kinds[c[0]], lines(c[1]), sheet.Options{}); got != c[2] {
			t.Errorf("%s: %s %s, want %s", c[1], got, notes, c[2])
		}
	}
}

// A value says the same in a list as by itself, however the object is laid out.
func TestListsInJSONAreRead(t *testing.T) {
	const row = `"tube":"T100","lab":"L","outcome":"negative","tested_at":"2022-01-10 12:00","reported_at":"2022-01-10 13:00"`
	for field, want := range map[string]string{
		`"test":["新冠抗原"]`: "not_nucleic_acid(omitted)", `"status":["未审核"]`: "result_not_final", `"备注":["急","复检阳性"]`: "results_differ",
		`"备注":[]`: taken, `"tags":[1,[null],"x"]`: taken, `"lab":["M"]`: "malformed",
	} {
		for _, form := range []string{"{%s,%s}", "[{%s,%s}]", "{\n%s,\n%s\n}"} {
			if got, notes := says(sheet.Kinds["results"], fmt.Appendf(nil, form, row, field), sheet.Options{}); got != want {
				t.Errorf("%s in %q: %s %s, want %s", field, form, got, notes, want)
			}
		}
	}
	if got, _ := says(sheet.Kinds["results"], []byte(`[{`+row+`,"genes":[{"name":"N","result":"阳性"}]}]`), sheet.Options{}); got != "results_differ" {
		t.Errorf("a negative with a positive gene: %s", got)
	}
}

func TestMoreThatKeepsANegativeBack(t *testing.T) {
	for want, columns := range map[string]string{
		"results_differ": `Ct值="24,5" ` + "内标=未起跳 内标=未出 内标=异常 备注=标本漏液影响结果 备注=因漏液原因需重采 是否可疑=是 阳性=是",
		taken:            `Ct值="41,5" ` + "内标=正常 内标=阳性 内标=无异常 备注=标本量不足会影响结果 是否可疑=否",
	} {
		for column := range strings.FieldsSeq(columns) {
			header, cell, _ := strings.Cut(column, "=")
			if got, notes := says(sheet.Kinds["results"], lines("试管编号,检测机构,结果,检测时间,报告时间,"+header+"\nT100,L,阴性,2022-01-10 12:00,2022-01-10 13:00,"+cell), sheet.Options{}); got != want {
				t.Errorf("%s: %s %s, want %s", column, got, notes, want)
			}
		}
	}
}

func TestOnlyDosesAgainstCOVIDAreSent(t *testing.T) {
	for want, products := range map[string][]string{
		"other_vaccine(omitted)": {"四价流感病毒裂解疫苗", "乙肝疫苗", "九价HPV", "23价肺炎疫苗", "人用狂犬病疫苗(Vero细胞)", "Hepatitis B"},
		taken:                    {"新型冠状病毒灭活疫苗(Vero细胞)", "鼻喷流感病毒载体新冠肺炎疫苗", "科兴中维", "重组疫苗(5型腺病毒载体)", "CoronaVac"},
	} {
		for _, product := range products {
			file := lines("身份证号,疫苗,批号,剂次,接种点,接种日期\n<A>," + product + ",B,1,S,2022-01-10")
			if got, notes := says(sheet.Kinds["doses"], file, sheet.Options{}); got != want {
				t.Errorf("%s: %s %s, want %s", product, got, notes, want)
			}
		}
	}
}

func TestWhatAListSays(t *testing.T) {
	for name, c := range map[string]struct {
		file        []byte
		columns     []string
		field       string
		rows, notes string
	}{
		"a worksheet of released people":    {file: worksheets(t, "在管", "姓名,身份证号\n甲,<A>", "已解除", "姓名,身份证号\n乙,<B>", "未解除", "姓名,身份证号\n丙,<C>"), rows: "ok " + omitted + " ok"},
		"the only worksheet is void":        {file: worksheets(t, "作废", "姓名,身份证号\n甲,<A>"), rows: omitted},
		"a name that says nothing":          {file: worksheets(t, "作废", "姓名,身份证号\n甲,<A>"), columns: []string{"作废", ""}, rows: "ok"},
		"a heading among the rows":          {file: lines("姓名,身份证号\n甲,<A>\n以下人员已解除\n乙,<B>\n以下为新增人员\n丙,<C>"), rows: "ok " + doubted + " ok"},
		"headings that are reasons":         {file: lines("姓名,身份证号\n甲,<A>\n二、时空伴随人员（1人）\n乙,<B>\n密接\n丙,<C>"), field: "reason", rows: "ok:close_contact ok:spacetime ok:close_contact", notes: "line 3"},
		"people who have recovered":         {file: lines("解除隔离人员名单\n姓名,身份证号\n甲,<A>"), columns: []string{"reason", "=recovered"}, rows: "ok"},
		"a title":                           {file: lines("3月5日解除隔离人员名单\n姓名,身份证号\n甲,<A>"), rows: doubted},
		"a word beside the table":           {file: worksheets(t, "一", "姓名,身份证号\n甲,<A>,已排除", "二", "姓名,身份证号,人员类别\n乙,<B>,密接"), rows: omitted + " ok"},
		"a batch is no reference":           {file: lines("批次,身份证号\n第一批,<A>"), field: "reference", rows: "ok:G1", notes: "批次"},
		"a batch that is one":               {file: lines("批次,身份证号\nB7,<A>"), columns: []string{"批次", "reference"}, field: "reference", rows: "ok:B7"},
		"an office's own numbers":           {file: lines("人员编号,身份证号\nMJ001,<A>"), field: "person", rows: "ok:<nil>"},
		"a planned end beside the real one": {file: lines("身份证号,解除日期,预计解除日期\n<A>,,2022-04-08"), field: "until", rows: "ok:2022-04-09T00:00:00+08:00"},
		"a ditto mark":                      {file: lines("身份证号,姓名,转归\n<A>,甲,已解除\n<B>,乙,同上\n<C>,丙,"), rows: omitted + " " + omitted + " ok"},

		"the case and the contact":   {file: lines("姓名,身份证号,密接身份证号\n甲,<A>,<B>"), rows: "refused", notes: "--column HEADER=document"},
		"the patient and a contact":  {file: lines("姓名,患者身份证号,接触者身份证号\n甲,<A>,E1234567"), rows: "refused"},
		"numbers under any header":   {file: lines("姓名,身份证号,同行\n甲,<A>,<B>"), rows: "refused"},
		"two numbers in JSON":        {file: lines(`{"身份证号":"<A>","密接身份证号":"<B>"}`), rows: doubted},
		"the sender says which":      {file: lines("姓名,身份证号,密接身份证号\n甲,<A>,<B>"), columns: []string{"密接身份证号", "document"}, field: "document", rows: "ok:<B>"},
		"and says it of JSON":        {file: lines(`{"身份证号":"<A>","密接身份证号":"<B>"}`), columns: []string{"密接身份证号", "document"}, field: "document", rows: "ok:<B>"},
		"told apart by brackets":     {file: lines("姓名,身份证号(病例),身份证号(密接)\n甲,<A>,<B>"), columns: []string{"身份证号(病例)", ""}, field: "document", rows: "ok:<B>"},
		"who lives with them":        {file: lines("姓名,身份证号,同住成员身份证号\n甲,<A>,<B>"), rows: "refused"},
		"the case's number alone":    {file: lines("姓名,病例身份证号\n甲,<A>"), rows: "refused", notes: "numbers of the cases"},
		"contacts without numbers":   {file: lines("姓名,身份证号,密接姓名\n甲,<A>,乙"), rows: "refused", notes: "numbers of the cases"},
		"numbers of other people":    {file: lines("姓名,身份证号,关联病例身份证号,监护人身份证号,账号\n甲,<A>,<B>,<C>,<A>"), field: "document", rows: "ok:<A>"},
		"the contact's number alone": {file: lines("序号,密接身份证号\n1,<B>"), field: "document", rows: "ok:<B>", notes: "was read as the people's documents"},

		"numbers alone":              {file: lines("身份证号\n<A>\n<B>"), field: "document", rows: "ok:<A> ok:<B>"},
		"no rows":                    {file: lines("身份证号"), notes: "no rows"},
		"under a title":              {file: lines("名单\n序号;document\n1;<A>"), field: "document", rows: "ok:<A>"},
		"without a header":           {file: lines("11010119900307\n<A>\n<B>"), field: "document", rows: "invalid ok:<A> ok:<B>"},
		"with names, without header": {file: lines("甲\t<A>\n乙\t<B>\t已排除"), field: "document", rows: "ok:<A> " + doubted},
		"two without a header":       {file: lines("<A>,<B>"), rows: "refused"},
		"bare numbers beside a list": {file: worksheets(t, "名单", "身份证号\n<A>", "草稿", "<B>"), rows: "ok", notes: "left out: 草稿"},
		"no numbers at all":          {file: lines("甲\n乙"), rows: "refused", notes: "such as 证件号码"},

		"an ordered colour":        {file: lines("身份证号,健康码,调整后码色\n<A>,黄码,红码"), field: "level", rows: "ok:red"},
		"the present colour":       {file: lines("身份证号,健康码颜色\n<A>,黄码\n<B>,绿码"), field: "level_at_least", rows: "ok:yellow ok:<nil>", notes: `--column "健康码颜色=level"`},
		"health codes of any name": {file: lines("身份证号,建议健康码,目前码色,配偶码色,转码前\n<A>,红码,黄码,紫码,紫码\n<B>,黄码,橙码,紫码,紫码"), field: "level_at_least", rows: "ok:red ok:orange", notes: "建议健康码"},
		"colours under any header": {file: lines("身份证号,健康码,管控级别,原码,车身\n<A>,黄码,红码,紫码,紫色\n<B>,橙码,黄码,紫码,紫色"), field: "level_at_least", rows: "ok:red ok:orange", notes: "管控级别"},
		"the end of an isolation":  {file: lines("身份证号,隔离截止日期\n<A>,2022-04-08"), field: "until", rows: "ok:2022-04-09T00:00:00+08:00"},
		"an order":                 {file: lines("身份证号,健康码颜色\n<A>,黄码"), columns: []string{"健康码颜色", "level"}, field: "level", rows: "ok:yellow"},

		"a column of a later worksheet": {file: worksheets(t, "一", "姓名,身份证号\n甲,<A>", "二", "人员类别,身份证号,车次\n确诊,<B>,G1"), field: "reason", rows: "ok:close_contact ok:confirmed", notes: "车次"},
		"worksheets named by reasons":   {file: worksheets(t, "密接", "姓名,身份证号\n甲,<A>", "确诊名单", "姓名,身份证号\n乙,<B>"), field: "reason", rows: "ok:close_contact ok:confirmed", notes: "确诊名单"},
		"reasons under any header":      {file: lines("姓名,身份证号,判定\n甲,<A>,确诊"), field: "reason", rows: "ok:confirmed", notes: "was read as the reasons"},
		"one exception":                 {file: lines("身份证号,人员类别\n<A>,时空伴随\n<B>,\n<C>,"), field: "reason", rows: "ok:spacetime ok:close_contact ok:close_contact", notes: "2 empty cells"},

		"what is noted about contacts": {file: lines("身份证号,健康状况,备注,风险等级,接触对象\n<A>,无症状,发热,中风险区,确诊病例"), field: "reason", rows: "ok:close_contact"},
		"other people in a remark":     {file: lines("姓名,身份证号,备注\n甲,<A>,时空伴随人员\n乙,<B>,一般接触者\n丙,<C>,确诊\n甲,<A>,密接的同事"), field: "reason", rows: doubted + " " + doubted + " " + doubted + " ok:close_contact"},
		"two reasons in a row":         {file: lines("身份证号,人员类别,初判\n<A>,密接,次密接"), field: "reason", rows: doubted},
		"a reason far down":            {file: lines("姓名,身份证号,判定" + strings.Repeat("\n甲,<A>,", 300) + "\n乙,<B>,时空伴随"), rows: strings.Repeat("ok ", 300) + doubted},
		"a heading ends the last": {file: lines("一、时空伴随\n姓名,身份证号\n甲,<A>\n二、密接人员（共3人）\n乙,<B>\n三、一般接触者\n丙,<C>\n四、其余\n甲,<A>"), field: "reason",
			rows: "ok:spacetime ok:close_contact " + doubted + " ok:close_contact"},
		"names and titles of worksheets": {file: worksheets(t, "3.5新增次密接信息表", "密接登记表\n姓名,身份证号\n甲,<A>", "一般接触者", "姓名,身份证号\n乙,<B>", "Sheet3", "时空伴随人员名单\n姓名,身份证号\n丙,<C>", "密接及次密接", "姓名,身份证号\n甲,<A>"),
			field: "reason", rows: "ok:secondary_contact " + doubted + " ok:spacetime ok:close_contact"},
		"the title of a form":  {file: lines("时空伴随人员名单\n姓名,身份证号\n甲,<A>"), field: "reason", rows: "ok:close_contact"},
		"a word behind a name": {file: lines("姓名,身份证号\n甲（已排除）,<A>\n乙(小),<B>"), rows: doubted + " ok"},
		"whoever typed a row":  {file: lines("身份证号,录入人\n<A>,张三"), columns: []string{"operator", "=wang"}, field: "operator", rows: "ok:wang"},
		"an open end":          {file: lines("身份证号,解除隔离日期\n<A>,待定"), field: "until", rows: "ok:<nil>"},
		"a stricter condition": {file: lines("身份证号,解除条件\n<A>,满14天且两次阴性\n<B>,"), columns: []string{"until", "=两次阴性"}, field: "ends_with", rows: "ok:<nil> ok:map[negatives:2]"},

		"an end without a year": {file: lines("身份证号,预计解除日期\n<A>,3月8日\n<B>,已解除"), field: "until", rows: "ok:<nil> invalid", notes: "cannot be read in 1 rows"},
		"nothing shortens it":   {file: lines("身份证号,解除日期,最后接触日期\n<A>,3月8日,2022-01-01"), columns: []string{"until", "=两次阴性"}, field: "last_contact ends_with", rows: "ok:<nil>:<nil>"},
		"two ends": {file: lines("身份证号,预计解除日期,解除隔离日期\n<A>,2022-03-08,2022/3/8\n<B>,2022-03-10,2022-03-08\n<C>,2022-03-08,待定\n<A>,无,2022-03-08"), field: "until",
			rows: "ok:2022-03-09T00:00:00+08:00 ok:2022-03-11T00:00:00+08:00 ok:2022-03-09T00:00:00+08:00 ok:2022-03-09T00:00:00+08:00", notes: "the later day counts"},
		"two last contacts": {file: lines("身份证号,最后接触日期,末次暴露日期\n<A>,2022-03-01,2022-03-02"), field: "last_contact", rows: "ok:2022-03-03T00:00:00+08:00"},
		"mended rows add":   {file: lines("身份证号,row,code,message,fix\n<A>,1,invalid,,"), field: "adds", rows: "ok:true"},
		"others replace":    {file: lines("身份证号\n<A>"), field: "adds", rows: "ok:<nil>"},

		"every worksheet is named": {file: worksheets(t, "旅客", "身份证号\n<A>\n<B>", "工作人员", "身份证号\n<C>"), rows: "ok ok ok", notes: `2 of "旅客", 1 of "工作人员"`},
		"a remark in other words":  {file: lines("身份证号,备注\n<A>,\n<B>,未乘车"), rows: "ok ok", notes: "filled in 1 of the 2 rows to send: 1 as in line 3"},
		"a column of few values":   {file: lines("身份证号,乘车\n<A>,乘\n<B>,乘\n<C>,退票"), rows: "ok ok ok", notes: "1 as in line 4, 2 as in line 2"},
		"second numbers far down":  {file: lines("姓名,身份证号,同行" + strings.Repeat("\n甲,<A>,", 300) + "\n乙,<B>,<C>\n丙,<C>,<C>"), rows: strings.Repeat("ok ", 300) + doubted + " ok"},
		"a serial like a number":   {file: lines("姓名,身份证号,流水" + strings.Repeat("\n甲,<A>,110101199003070012", 300) + "\n乙,<B>,<C>"), rows: strings.Repeat("ok ", 300) + "ok"},

		"a division as a float": {file: lines("身份证号,行政区划\n<A>,520103.0"), field: "division", rows: "ok:520103"},
		"hour 24":               {file: lines("身份证号,解除时间\n<A>,2022-03-31 24:00\n<B>,同上"), field: "until", rows: "ok:2022-04-01T00:00:00+08:00 ok:2022-04-01T00:00:00+08:00"},
		"the last contact":      {file: lines("身份证号,最后接触日期\n<A>,2022-03-01\n<B>,不详"), field: "last_contact", rows: "ok:2022-03-02T00:00:00+08:00 ok:<nil>", notes: "cannot be read in 1 rows"},
		"tests in words": {file: lines("身份证号,解除条件\n<A>,连续两次核酸阴性（间隔24小时）\n<B>,三天两检\n<C>,隔离满14天且两次阴性\n<A>,1"), field: "ends_with",
			rows: "ok:map[hours_apart:24 negatives:2] ok:map[hours_apart:24 negatives:2] ok:<nil> ok:<nil>", notes: "cannot be read in 2 rows"},
		"tests as the end":   {file: lines("身份证号,until\n<A>,until two negatives\n<B>,3次阴性后解除"), field: "ends_with", rows: "ok:map[negatives:2] ok:map[negatives:3]"},
		"tests as an option": {file: lines("身份证号\n<A>"), columns: []string{"until", "=两次阴性"}, field: "ends_with", rows: "ok:map[negatives:2]"},
	} {
		rows, notes := says(sheet.Restrictions, c.file, listOptions(c.columns...), strings.Fields(c.field)...)
		if rows != cards.Replace(c.rows) || !strings.Contains(notes, c.notes) {
			t.Errorf("%s: %s, want %s\n%s", name, rows, c.rows, notes)
		}
	}
}

// A row that is sent again in a file of rejected rows means what it meant in its first file.
func TestRejectedRowsKeepTheirMeaning(t *testing.T) {
	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"the worksheet's reason":    {worksheets(t, "密接", "身份证号\n<A>", "确诊", "身份证号\n<B>"), "ok:close_contact ok:confirmed"},
		"the heading's reason":      {lines("身份证号,人员类别\n<A>,\n二、时空伴随\n<B>,"), "ok:close_contact ok:spacetime"},
		"a heading of other people": {lines("身份证号\n<A>\n二、一般接触者\n<B>"), "ok:close_contact " + doubted},
		"a heading that frees":      {lines("身份证号\n<A>\n以下人员已解除\n<B>"), "ok:close_contact " + doubted},
		"a worksheet that frees":    {worksheets(t, "在管", "身份证号\n<A>", "已解除", "身份证号\n<B>"), "ok:close_contact " + doubted},
	} {
		file := c.file
		for range 2 {
			file = rejectsOf(t, file)
			if got, notes := says(sheet.Restrictions, file, listOptions(), "reason"); got != c.want {
				t.Errorf("%s: %s, want %s\n%s%s", name, got, c.want, file, notes)
			}
		}
	}
	file, opt := lines("身份证号,row,code,message,fix\n<A>,1,hidden,,\n<B>,2,invalid,,"), listOptions()
	for hidden, want := range map[sheet.Hidden]string{sheet.HiddenReject: "hidden ok", sheet.HiddenRead: "ok ok", sheet.HiddenSkip: "hidden(omitted) ok"} {
		opt.Hidden = hidden
		if got, _ := says(sheet.Restrictions, file, opt); got != want {
			t.Errorf("with %q: %s, want %s", hidden, got, want)
		}
	}
}

// rejectsOf writes all rows of a list as a file of rejected rows.
func rejectsOf(t *testing.T, file []byte) []byte {
	t.Helper()
	return rejectsOfKind(t, sheet.Restrictions, file, listOptions())
}

func rejectsOfKind(t *testing.T, kind sheet.Kind, file []byte, opt sheet.Options) []byte {
	t.Helper()
	f, err := sheet.OpenBytes(file, kind, opt)
	if err != nil {
		t.Fatal(err)
	}
	header := f.Summary().Header
	if at := slices.Index(header, "row"); at >= 0 {
		header = header[:at]
	}
	rows := [][]string{slices.Concat(header, []string{"row", "code", "message", "fix"})}
	err = f.Each(func(r sheet.Row) error {
		why := cmp.Or(r.Reject, &sheet.Reject{Code: "invalid"})
		rows = append(rows, slices.Concat(r.Cells[:len(header)], []string{fmt.Sprint(r.Number), why.Code, why.Message, why.Fix}))
		return nil
	})
	var out bytes.Buffer
	if err := errors.Join(err, csv.NewWriter(&out).WriteAll(rows)); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestBareNumbersGetAHeader(t *testing.T) {
	f, err := sheet.OpenBytes(lines("甲,<A>"), sheet.Restrictions, listOptions())
	if err != nil {
		t.Fatal(err)
	}
	if got := f.Summary().Header; !slices.Equal(got, []string{"", "document_number", "reason"}) {
		t.Errorf("%q", got)
	}
}

// What a file lacks is said once. A cell counts before it, and the row above does not.
func TestSetValues(t *testing.T) {
	opt := sheet.Options{Set: map[string]string{"pool": "10", "采样点": "S", "lab": "L"}}
	for want, file := range map[string][]byte{
		"ok:10:X ok:10:S ok:10:S": lines("条码号,身份证号,采样时间,采样点\nT100,<A>,2022-01-10 08:30,X\nT101,<B>,2022-01-10 08:31,\nT102,<C>,2022-01-10 08:32,"),
		"ok:10:S":                 lines(`{"tube":"T100","document":"<A>","sampled_at":"2022-01-10 08:30"}`),
	} {
		if got, notes := says(sheet.Kinds["registrations"], file, opt, "pool", "site"); got != want {
			t.Errorf("%s, want %s\n%s", got, want, notes)
		}
	}
	message := "MSH|^~\\&|||||20220110130000||ORU^R01|1|P|2.5.1\rOBR|1||T100|94500-6\rOBX|1|ST|94500-6||阴性||||||F||||||||20220110120000\r"
	if got, notes := says(sheet.Kinds["results"], []byte(message), opt, "lab"); got != "ok:L" {
		t.Errorf("HL7: %s\n%s", got, notes)
	}
}

// In a workbook an empty cell that is not merged has the value above it only where the whole
// table is written so.
func TestEmptyCellsOfWorkbooks(t *testing.T) {
	const head, at = "试管编号,混采方式,采样点,身份证号,采样时间\n", ",2022-01-10 08:30"
	for want, rows := range map[string]string{
		"ok:T100 ok:T100 ok:T101 ok:T101":                 "T100,10,S,<A>" + at + "\n,,,<B>,\nT101,10,S,<C>" + at + "\n,,,<A>,",
		"ok:T100 ok:T101 invalid ok:T102":                 "T100,10,S,<A>" + at + "\nT101,10,S,<B>" + at + "\n,10,S,<C>" + at + "\nT102,10,S,<A>" + at,
		"ok:T100 invalid invalid ok:T103 invalid invalid": "T100,1,S,<A>" + at + "\nT101,1,S,<B>,\nT102,1,S,<C>,\nT103,1,S,<A>,2022-01-11 08:30\nT104,1,S,<B>,\nT105,1,S,<C>,",
	} {
		if got, notes := says(sheet.Kinds["registrations"], worksheets(t, "一", head+rows), sheet.Options{}, "tube"); got != want {
			t.Errorf("%s, want %s\n%s", got, want, notes)
		}
	}
}

func TestRowsAreReadAsTheirOwnLinesSay(t *testing.T) {
	const first = "姓名,身份证号,解除日期,备注\n甲,<A>,2022-03-15,\n"
	for _, c := range []struct{ name, reason, file, want string }{
		{"another table", "密接", first + "姓名,身份证号,最后接触日期,备注\n乙,<B>,2022-03-01,\n" + first, "ok row_in_doubt ok"},
		{"an unknown column in place of a known one", "密接", first + "姓名,身份证号,入住日期,备注\n乙,<B>,2022-03-01,", "ok row_in_doubt"},
		{"a column that excludes", "密接", first + "姓名,身份证号,解除日期,是否排除\n乙,<B>,,是", "ok row_in_doubt"},
		{"the same columns in other words", "密接", first + "姓名,证件号码,解除时间,住址\n乙,<B>,2022-03-15,", "ok ok"},
		{"a graver reason", "时空伴随", "身份证号,是否密接,是否转为密接\n<A>,是,\n<B>,否,是\n<C>,否,否", "row_in_doubt row_in_doubt ok"},
		{"a graver reason in words", "次密接", "身份证号,人员类别,最终判定,接触类型\n<A>,次密接,密接,\n<B>,,已转为确诊病例,\n<C>,次密接,次密接,密接", "row_in_doubt row_in_doubt row_in_doubt"},
		{"a word after a name", "密接", "姓名,身份证号\n甲 已排除,<A>\nMaria Del Rio,<B>", "row_in_doubt ok"},
		{"a contact who is a case", "密接", "身份证号,是否确诊\n<A>,是", "row_in_doubt"},
		{"numbers among words", "密接", "<A>、<B>\n<C>\n<A>\n<B>\n乙：<B>", "invalid ok ok ok invalid"},
		{"values that are headers too", "密接", "姓名,证件类型,证件号码,备注\n甲,身份证,<A>,\n乙,身份证,,健康码\n丙,身份证,<B>,", "ok invalid ok"},
	} {
		if got, notes := says(sheet.Restrictions, lines(c.file), listOptions("reason", "="+c.reason)); got != c.want {
			t.Errorf("%s: got %q, want %q\n%s", c.name, got, c.want, notes)
		}
	}
}

func TestAPoolWithoutASizeHasThatOfTheOption(t *testing.T) {
	file := lines("试管编号,采样类型,采样点,身份证号,采样时间\nT100,混采,S,<A>,2022-01-10 08:30\nT101,单采,S,<B>,2022-01-10 08:30")
	for size, want := range map[string]string{"10": "ok:10 ok:1", "1": "invalid ok:1", "": "invalid ok:1"} {
		if got, _ := says(sheet.Kinds["registrations"], file, sheet.Options{Set: map[string]string{"pool": size}}, "pool"); got != want {
			t.Errorf("pool=%s: got %q, want %q", size, got, want)
		}
	}
}
