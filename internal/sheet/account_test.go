package sheet_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// quietList has every sort of line and field, and nothing that has to be pointed out.
const quietList = `云岩区密接人员名单,,,,,,,,,,,,,,
制表人：王小明,,日期：2022年3月1日,,,,,,,,,,,,
,,,,,,,,,,,,,,
序号,姓名,证件类型,身份证号,国籍,联系电话,人员类别,赋码颜色,健康码,码色,开始日期,解除日期,最后接触日期,解除条件,去处
1,赵一,身份证,<A>,中国,13985550123,密接,红码,黄码,黄码,2022-03-01,2022-03-14,2022-02-28,两次阴性,
序号,姓名,证件类型,身份证号,国籍,联系电话,人员类别,赋码颜色,健康码,码色,开始日期,解除日期,最后接触日期,解除条件,去处
2,钱二,,<B>,,,,,,,,,,,
3,,,,,,密接,,,,,,,,
合计,2,,,,,,,,,,,,,`

// tells reports whether the command's sender is led to a text, and whether a page can show it or its line.
func tells(file []byte, text string, line int) (command, page bool) {
	f, err := sheet.OpenBytes(file, sheet.Restrictions, listOptions())
	if err != nil {
		return true, true
	}
	answered := false // its row is rejected, or the province judges it as a document
	err = f.Each(func(r sheet.Row) error {
		_, number, _ := strings.Cut(string(r.JSON), `"number":"`)
		number, _, _ = strings.Cut(number, `"`)
		answered = answered || r.Reject != nil && r.Line >= line || strings.Contains(number, text)
		return nil
	})
	if err != nil || answered {
		return true, true
	}
	s := f.Summary()
	byLine := s.Unread && strings.Contains(strings.Join(s.Notes, "\n"), fmt.Sprint("line ", line))
	return byLine || strings.Contains(strings.Join(s.Told(), "\n"), text), byLine || strings.Contains(fmt.Sprint(f.Account()), text)
}

// Goal: no text of a list is passed over in silence. Method: words that no list knows, or somebody's number, are
// written into each cell of a quiet list, in the ways in which people add a remark.
func TestEveryCellOfAListIsAccountedFor(t *testing.T) {
	if rows, notes := says(sheet.Restrictions, lines(quietList), listOptions()); rows != "ok ok" || strings.Contains(notes, "not read") {
		t.Fatalf("the list is not quiet: %s\n%s", rows, notes)
	}
	ways := []string{"%[2]s", "%s%s", "%s %s", "%[2]s%[1]s", "%s（%s）", "%s(%s7天)", "%s【请%s】", "%s<%s>", "%s：%s", "%[2]s：%[1]s", "%[2]s人员：%[1]s", "%s/%s"}
	all := strings.Split(quietList, "\n")
	for seed := range uint64(8) {
		random := rand.New(rand.NewPCG(seed, 0))
		for y, line := range all {
			for x := range strings.Count(line, ",") + 1 {
				text, cells, changed := "", strings.Split(line, ","), slices.Clone(all)
				for range 4 + random.IntN(4) {
					text += string([]rune("玄宇宙洪荒盈昃辰宿寒暑秋冬藏闰律吕腾雨露")[random.IntN(20)])
				}
				if random.IntN(4) == 0 {
					text = cards.Replace("<C>")
				}
				if y > 3 && x == 0 && cells[0][0] <= '9' { // a running number is named as a column alone
					continue
				}
				cells[x] = fmt.Sprintf(ways[random.IntN(len(ways))], cells[x], text)
				changed[y] = strings.Join(cells, ",")
				if command, page := tells(lines(strings.Join(changed, "\n")), text, y+1); !command || !page {
					t.Errorf("seed %d, line %d, column %d, %s: the command tells %v, the page %v", seed, y+1, x+1, cells[x], command, page)
				}
			}
		}
	}
}

func TestColumnsOfAListThatDifferInEachRowArePointedOut(t *testing.T) {
	for _, cells := range []string{"天 地 玄 宇 宙 洪", "2022-03-01 2022-03-02 2022-03-03", "21 21"} {
		file := "身份证号,某栏\n<A>," + strings.ReplaceAll(cells, " ", "\n<A>,")
		if _, notes := says(sheet.Restrictions, lines(file), listOptions()); !strings.Contains(notes, "not read") {
			t.Errorf("%s: %s", cells, notes)
		}
	}
}

// Whatever holds a row back, and wherever it stands, the Account has the words that settle it.
func TestIgnoringWhatIsShownSettlesIt(t *testing.T) {
	for _, text := range []string{"已排除", "赋红码", "玄宇宙"} {
		for place, file := range places(t, plainList, 2, text) {
			f, err := sheet.OpenBytes(file, sheet.Restrictions, listOptions("reason", "=spacetime"))
			if err != nil {
				t.Fatal(err)
			}
			_ = f.Each(func(sheet.Row) error { return nil }) // some places refuse the file
			var shown []string
			for _, s := range f.Account().Texts {
				shown = append(shown, s.Text)
			}
			if got, notes := plainList.read(file, shown...); !strings.Contains(fmt.Sprint(shown), text) || strings.Trim(got, "ok ") != "" || strings.Contains(notes, "not read") {
				t.Errorf("%s as %s, with %q ignored: %s\n%s", text, place, shown, got, notes)
			}
		}
	}
}

func TestIgnoringOneTextLeavesTheOthers(t *testing.T) {
	for _, c := range [][3]string{
		{"身份证号,备注\n<A>,王某（确诊）之妻\n<B>,转为确诊", "备注=王某（确诊）之妻", "ok row_in_doubt"},
		{"备注：(甲)\n身份证号,备注\n<A>,\n<B>,转为确诊", "备注:(甲)", "ok row_in_doubt"},
		{"(甲)\n姓名,身份证号,\n乙,<A>,\n丙,<B>,转为确诊", "(甲)", "ok row_in_doubt"},
		{"姓名,身份证号\n甲 转确诊,<A>\n乙 转确诊,<B>", "甲 转确诊", "ok row_in_doubt"},
	} {
		if got, notes := says(sheet.Restrictions, lines(c[0]), listOptions(c[1], "")); got != c[2] {
			t.Errorf("%q: %s\n%s", c, got, notes)
		}
	}
}
