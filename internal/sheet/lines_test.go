package sheet_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"qianma/internal/sheet"
	"qianma/vaccine/schedule"
)

// handWritten is a workbook with a worksheet for each part of a text between "|". A cell "^" is merged with the one above.
func handWritten(t *testing.T, text string) string {
	book := excelize.NewFile()
	defer book.Close()
	for n, part := range strings.Split(text, "|") {
		name := fmt.Sprint("Sheet", n+1)
		_, err := book.NewSheet(name)
		for y, line := range strings.Split(part, "\n") {
			for x, cell := range strings.Split(line, ",") {
				if at := fmt.Sprintf("%c%d", 'A'+x, y+1); err == nil && cell == "^" {
					err = book.MergeCell(name, fmt.Sprintf("%c%d", 'A'+x, y), at)
				} else if err == nil {
					err = book.SetCellStr(name, at, cell)
				}
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	file, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	return file.String()
}

// In what is wanted, + is a row that is sent, - one that is rejected, and ! the refusal of the file.
func TestNoLineIsLostAndNoCellGuessed(t *testing.T) {
	const (
		doses = "姓名,身份证号,疫苗名称,接种日期,接种单位\n甲,<A>,乙肝,2021-09-01,S\n"
		covid = "姓名,身份证号,疫苗名称,接种日期,接种单位,批号,剂次\n甲,<A>,新冠疫苗,2021-09-01,S,B1,1\n"
		class = "序号,姓名,身份证号,出生日期\n1,甲,<A>,\n"
		found = "tube,检测项目,结果,lab,tested_at,reported_at\nT100,甲流核酸,阳性,L,<T>,<T>\n"
		list  = "身份证号,人员类型,最后接触日期\n<A>,密接,2022-03-01\n"
		areas = "风险区域,风险等级,开始日期,结束日期\n花园小区,高风险,2022-03-01,2022-03-08\n"
	)
	values := strings.NewReplacer("<A>", "520103199003070010", "<B>", "520103199003070029", "<T>", "2022-03-01 10:00")
	for _, c := range []struct {
		kind  sheet.Kind
		files map[string]string
	}{
		{sheet.Kinds["doses"], map[string]string{
			doses + ",,新冠疫苗,2021-09-01,S":                           "+-",
			doses + "^,^,卡戒苗,^,^":                                   "+-",
			doses + "^,^,^,２０２１-10-01,^":                            "++",
			doses + ",,乙肝,十月一日,S":                                   "+-",
			doses + "合计,,1,,\n制表人：王,,,日期：2021-09-09,":               "+",
			doses + "甲,<A>,卡介苗,2021-09-02,\n乙,<B>,乙肝,2021-09-02,":   "+--",
			doses + "丙,<B>,乙肝,2021-09-01,S\n乙,<A>,卡介苗,2021-09-01,S": "-+-",
			doses + "乙,^,卡介苗,9月,S":                                  "--",
			doses + "同上,<A>,卡介苗,2021-09-01,S\n,<A>,乙肝,2021-10-01,S": "+++",
			doses + "|乙,<B>,乙肝,2021-09-01,S":                        "!",
			doses + ",,以下麻腮风未接种,,\n乙,<B>,麻腮风,2021-09-01,S":          "+-",
			doses + "|填表说明":                                         "+",
			"乙,<B>,乙肝,2021-09-01,S\n" + doses:                       "!",
			covid + "乙,<A>,乙肝,2021-09-01,S,,":                       "+-",
			covid + "乙,<A>,新冠疫苗,2021-10-01,S,B1,2|丙,<B>":            "++",
			covid + "乙,<B>,,,,,1\n乙,<B>,,,,,2":                      "+++",
		}},
		{sheet.Kinds["doses"], map[string]string{
			doses + "制表人,王五,,,\n,,,2021-09-09,":                                            "+",
			doses + "制表人：王五,,审核人：李四,2021-09-09,":                                           "+",
			doses + "制表人,,卡介苗,2021-09-09,":                                                 "+-",
			doses + "合计,,1,,\n,,,2021年9月9日,":                                               "+",
			doses + ",,,,2021年9月9日":                                                        "+",
			doses + ",,,2021年10月1日,":                                                       "+-",
			doses + "阿里·木,<B>,乙肝,2021-09-01,S\n阿里•木,<B>,卡介苗,2021-09-01,S":                  "+++",
			"儿童姓名：甲 身份证号：<A>\n" + doses:                                                    "+",
			"儿童姓名：甲 身份证号：<A>\n" + doses + "|":                                              "+",
			"儿童姓名：甲 身份证号：<B>\n" + doses:                                                    "!",
			"身份证号：<A>\n" + doses + "|身份证号：<B>\n" + strings.Replace(doses, "<A>", "<B>", 1): "++",
			"身份证号：<A>\n" + doses + "|身份证号：<B>\n" + doses:                                   "+!",
			"甲,<A>,卡介苗,2021-09-01,S\n" + doses:                                             "!",
		}},
		{sheet.Pupils, map[string]string{"序号,姓名,身份证号,班级\n1,甲,<A>,一班\n2,,,一班\n3,乙,,一班\n4,,,丙": "+--"}},
		{sheet.Pupils, map[string]string{
			class + "2,,,2019-03-04":                   "+-",
			class + "李四,,,\n,转入：王五,,\n,,赵六,":           "+---",
			class + "2,,,\n二班,,,\n合计,1,,\n班主任：王,,,":    "+",
			class + "班主任签字：,,,日期：2021年9月1日\n学校（盖章）,,,": "+",
			class + "|姓名,性别\n乙,女":                      "!",
			class + "|乙,<B>":                           "!",
			class + "||乙,<B>":                          "+", // ignored
			"0,乙,<B>,\n" + class:                       "!",
			"丙,\n甲,<A>\n丁,\n乙,<B>":                     "-+-+",
			"丙,待补\n甲,<A>\n乙,<B>":                       "-++",
		}},
		{sheet.Measures, map[string]string{
			"身份证号,出疹日期\n<A>,2022-03-01|姓名,身份证号\n乙,<B>":  "!",
			"<B>,2022-03-01\n身份证号,出疹日期\n<A>,2022-03-01": "!",
			"出疹日期,身份证号\n2022-03-01,<A>\n2022-03-05,^":   "++",
		}},
		{sheet.Kinds["results"], map[string]string{
			found + "^,麻疹核酸,^,^,^,^":                     "++",
			found + ",麻疹核酸,,,,":                          "+-",
			found + "同上,麻疹核酸,,,,":                        "+-",
			found + "同上,新冠核酸,,,,":                        "+-",
			found + "同上,麻疹核酸,阳性,,,":                      "++",
			found + "T101,甲流核酸,阳性,L,,\nT102,甲流核酸,阳性,L,,": "+--",
			found + "|tube,结果\nT101,阳性":                  "+",
			"tube,甲流核酸,麻疹核酸,lab,tested_at,reported_at\nT100,阳性,,L,<T>,<T>\n^,,阳性,^,^,^": "++",
		}},
		{sheet.Restrictions, map[string]string{
			list + "^,^,2022-03-05": "++",
			list + "^,确诊,^":         "++",
			list + ",,2022-03-05":   "+-",
			list + ",密接,2022-03-01": "+",
		}},
		{sheet.RiskAreas, map[string]string{
			areas + ",高风险,2022-03-01,2022-03-08":  "+-",
			areas + "^,中风险,2022-03-09,2022-03-12": "++",
		}},
	} {
		opt := published(t)
		opt.Vaccines, opt.Columns, opt.Set = schedule.Shipped, map[string]string{"Sheet3": ""}, map[string]string{"source": "cdc", "reference": "R1"}
		for text, want := range c.files {
			file, got := values.Replace(text)+"\n", ""
			if strings.ContainsAny(file, "^|") {
				file = handWritten(t, file)
			}
			f, err := sheet.OpenBytes([]byte(file), c.kind, opt)
			if err == nil {
				err = f.Each(func(r sheet.Row) error {
					got += map[bool]string{true: "+", false: "-"}[r.Reject == nil]
					return nil
				})
			}
			if err != nil {
				got += "!"
			}
			if got != want {
				t.Errorf("%s\nis %s, want %s: %v", text, got, want, err)
			}
		}
	}
}
