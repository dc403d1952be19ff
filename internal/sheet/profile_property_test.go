package sheet_test

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/vaccine/schedule"
)

// column is a header with the cells that a generated file may have under it. # becomes the row's number.
type column struct {
	header string
	cells  []string
}

func columns(specs ...string) (all []column) {
	for _, spec := range specs {
		header, cells, _ := strings.Cut(spec, "=")
		all = append(all, column{header, strings.Split(cells, "|")})
	}
	return all
}

const anyRemark = "||3栋40#|加急|作废|请假|同上|禁忌|已取消航班|流感|抗原|复检阳性|无"

var (
	neededColumns = map[string][]column{
		"registrations": columns("条码号=T000#", "Pool=10", "采样点=S", "身份证号=11010519491231002X", "采样时间=2022-01-10 08:00"),
		"doses":         columns("身份证号=520103900101001", "Site=S", "接种日期=2021-09-01", "批号=B1|", "剂次=1", "疫苗名称=新冠疫苗|乙肝疫苗(酿酒酵母)|流感(裂解)"),
		"results":       columns("条码号=T000#", "Lab=L", "检测结果=阴性|阴性|阳性|可疑", "检测日期=2022-01-10", "检测时间=12:00", "报告时间=2022-01-10 13:00"),
	}
	extraColumns = columns("备注="+anyRemark, "Remark="+anyRemark, "科室="+anyRemark, "其他="+anyRemark, "状态=|已完成|作废|待定",
		"复核结果=||阴性|阳性", "最终结果=|阴性|阳性|无效", "结论=|阴性|阳性", "N基因=|阴性|阳性", "疫苗类型=乙肝疫苗|流感疫苗|", "样本类型=咽拭子|血清|环境",
		"是否有效=是|否|", "剂量=0.5|0", "姓名=张三", "联系电话=13800000000|不详|1.38E+10", "检测项目=新冠核酸|新冠抗原|", "项目代码=94500-6|0417|")
)

func drawLayout(t *rapid.T, kind string) []column {
	extras := rapid.SliceOfNDistinct(rapid.SampledFrom(extraColumns), 0, 4, func(c column) string { return c.header })
	return slices.Concat(neededColumns[kind], extras.Draw(t, "extras"))
}

// drawDay returns the layout with one drawn cell for each row.
func drawDay(t *rapid.T, layout []column) (day []column) {
	rows := rapid.IntRange(1, 5).Draw(t, "rows")
	for _, c := range layout {
		day = append(day, column{c.header, rapid.SliceOfN(rapid.SampledFrom(c.cells), rows, rows).Draw(t, c.header)})
	}
	return day
}

func csvOf(day []column) []byte {
	lines := make([][]string, len(day[0].cells)+1)
	for _, c := range day {
		for row, cell := range slices.Concat([]string{c.header}, c.cells) {
			lines[row] = append(lines[row], strings.ReplaceAll(cell, "#", strconv.Itoa(row)))
		}
	}
	var text []byte
	for _, cells := range lines {
		text = fmt.Appendln(text, strings.Join(cells, ","))
	}
	return text
}

// acceptProposals returns the profile as it is stored after a confirmation, or nil if none can be stored.
func acceptProposals(t *rapid.T, kind string, day []column, before *profile.Profile, answers profile.Answers) *profile.Profile {
	s, err := sheet.SurveyBytes(csvOf(day), sheet.Kinds[kind], sheet.Options{Profile: before, Vaccines: schedule.Shipped}, answers)
	if err != nil {
		t.Fatal(err)
	}
	if s.Refusal != "" {
		return nil
	}
	stored, err := profile.Parse([]byte(s.Profile.String()))
	if err != nil {
		t.Fatal(err)
	}
	return stored
}

// sentRows returns what is sent, by line.
func sentRows(kind string, day []column, p *profile.Profile) map[int]string {
	sent := map[int]string{}
	f, err := sheet.OpenBytes(csvOf(day), sheet.Kinds[kind], sheet.Options{Profile: p, Vaccines: schedule.Shipped})
	if err == nil {
		err = f.Each(func(r sheet.Row) error {
			if r.Reject == nil {
				sent[r.Line] = string(r.JSON)
			}
			return nil
		})
	}
	if err != nil {
		return nil
	}
	return sent
}

// Each day is read with yesterday's profile, and again after its own proposals were accepted.
func TestProposalsRejectNoSwabOrDose(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		kind := rapid.SampledFrom([]string{"registrations", "doses"}).Draw(t, "kind")
		layout := drawLayout(t, kind)
		var yesterday *profile.Profile
		for range 3 {
			day := drawDay(t, layout)
			today := acceptProposals(t, kind, day, yesterday, nil)
			without := sentRows(kind, day, nil)
			for _, p := range []*profile.Profile{yesterday, today} {
				with := sentRows(kind, day, p)
				for line := range without {
					if with[line] == "" {
						t.Fatalf("line %d is lost:\n%s%s", line, csvOf(day), p)
					}
				}
			}
			yesterday = today
		}
	})
}

func TestNoOrderOfColumnsChangesAResult(t *testing.T) {
	var files, withRows int
	rapid.Check(t, func(t *rapid.T) {
		layout := drawLayout(t, "results")
		first, later := drawDay(t, layout), drawDay(t, layout)
		answers := rapid.SampledFrom([]profile.Answers{nil, {"检测结果": "outcome"}}).Draw(t, "answers")
		shuffled := func(day []column) []column { return rapid.Permutation(day).Draw(t, "order") }
		if got, want := sentRows("results", shuffled(later), nil), sentRows("results", later, nil); !maps.Equal(got, want) {
			t.Fatalf("without a profile:\n got %v\nwant %v", got, want)
		}
		want := sentRows("results", later, acceptProposals(t, "results", first, nil, answers))
		got := sentRows("results", shuffled(later), acceptProposals(t, "results", shuffled(first), nil, answers))
		if !maps.Equal(got, want) {
			t.Fatalf("with a profile:\n got %v\nwant %v", got, want)
		}
		if files++; len(got) > 0 {
			withRows++
		}
		for _, c := range later {
			for row, cell := range c.cells {
				if cell == "阳性" && strings.Contains(got[row+2], "negative") {
					t.Fatalf("line %d is sent as negative:\n%s", row+2, csvOf(later))
				}
			}
		}
	})
	if 2*withRows < files { // about five in six do
		t.Errorf("only %d of %d files had a row to send, so little was compared", withRows, files)
	}
}

func TestEverySpellingOfAHeaderSelectsItsProfile(t *testing.T) {
	synonyms := strings.NewReplacer("条码号", "试管编号", "身份证号", "证件号码", "Lab", "检测机构")
	spellings := []func(string) string{
		strings.ToUpper, strings.ToLower, synonyms.Replace,
		func(header string) string { return "*" + header },
		func(header string) string { return " " + header + "：" },
		func(header string) string { return header + "（必填）" },
	}
	rapid.Check(t, func(t *rapid.T) {
		kind := rapid.SampledFrom(sheet.KindNames()).Draw(t, "kind")
		day := drawDay(t, append(slices.Clone(neededColumns[kind]), extraColumns[:4]...))
		stored := acceptProposals(t, kind, day, nil, profile.Answers{"备注:加急": "omit", "Remark:加急": "hold"})
		other := acceptProposals(t, kind, day[:len(day)-1], nil, nil)
		respelled := slices.Clone(day)
		for i := range respelled {
			respelled[i].header = spellings[rapid.IntRange(0, len(spellings)-1).Draw(t, "spelling")](day[i].header)
		}
		found := sheet.FindProfileOfBytes(csvOf(respelled), sheet.Kinds[kind], sheet.Options{Vaccines: schedule.Shipped}, []*profile.Profile{other, stored})
		if found == nil || found.Name != stored.Name {
			t.Fatalf("%sselects %s", csvOf(respelled), found)
		}
		for _, p := range []*profile.Profile{found, stored} { // the second as with --columns
			if got, want := sentRows(kind, respelled, p), sentRows(kind, day, stored); !maps.Equal(got, want) {
				t.Fatalf("%s got %v\nwant %v", csvOf(respelled), got, want)
			}
		}
	})
}
