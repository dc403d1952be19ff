package sheet_test

import (
	"encoding/json"
	"strings"
	"testing"

	"qianma/internal/sheet"
	"qianma/vaccine/schedule"
)

// vaccinesOf says of each row of a clinic's file as which vaccine it is sent, or why not.
func vaccinesOf(text string, columns map[string]string) (string, error) {
	f, err := sheet.OpenBytes([]byte(text), sheet.Kinds["doses"], sheet.Options{Vaccines: schedule.Shipped, Columns: columns})
	if err != nil {
		return "", err
	}
	var said []string
	err = f.Each(func(r sheet.Row) error {
		if r.Reject != nil {
			said = append(said, r.Reject.Code)
			return nil
		}
		var row struct{ Vaccine, Born string }
		err := json.Unmarshal(r.JSON, &row)
		said = append(said, "["+row.Vaccine+row.Born+"]")
		return err
	})
	return strings.Join(said, " "), err
}

func TestAClinicsFileHasAnyVaccine(t *testing.T) {
	const head, who = "儿童身份证号,出生日期,接种单位,接种日期,疫苗名称,批号,剂次\n", "520103900101001,1990-01-01,S,"
	for row, want := range map[string]string{
		"1990-09-01,麻腮风,B,1":     "[mmr]",
		"1990-09-01,乙肝疫苗,,加强":    "[hepb]",
		"1990-09-01,3,无,":        "unknown_vaccine",
		"2021-09-01,新冠疫苗,B,1":    "[]",
		"2021-09-01,新冠疫苗,,1":     "invalid",
		"2021-09-01,511,B,1":     "[]",
		"2021-09-01,1,B,1":       "unknown_vaccine",
		"2019-09-01,1,B,1":       "unknown_vaccine",
		"2021-09-01,CVX 01,B,1":  "[dtap]",
		"2021-09-01,CVX 511,B,1": "[]",
		"2021-09-01,MMR2,B,2":    "[mmr]",
		"2021-09-01,乙肝疫苗 禁忌,,":   "row_in_doubt",
		"2021-09-01,08,B,1":      "[covid-19]",
		"2021-09-01,A1,B,1":      "[opv]",
		"1989-09-01,卡介苗,B,1":     "before_birth",
		"2021-09-01,荨麻疹,,":       "unknown_vaccine",
		"2021-09-01,肝炎疫苗,B,1":    "unknown_vaccine",
		"2021-09-01,乙肝+卡介苗,B,1":  "unknown_vaccine",
		"2021-09-01,乙肝免疫球蛋白,B,1": "other_vaccine",
	} {
		if got, err := vaccinesOf(head+who+row+"\n", map[string]string{"08": "product=covid", "A1": "vaccine=opv"}); got != want || err != nil {
			t.Errorf("%s: %s, %v", row, got, err)
		}
	}
	for _, name := range []string{"乙肝疫苗+乙肝免疫球蛋白", "乙肝疫苗 乙肝免疫球蛋白", "乙肝疫苗 免疫球蛋白", "HepB/HBIG", "麻腮风疫苗（含稀释液）", "卡介苗(PPD阴性)", "新冠疫苗+麻腮风"} {
		if got, err := vaccinesOf(head+who+"2021-09-01,"+name+",B,1\n", nil); got != "unknown_vaccine" {
			t.Errorf("the dose in %s is passed over: %s, %v", name, got, err)
		}
	}
	if got, err := vaccinesOf("麻腮风疫苗接种登记表\n"+head+who+"1990-09-01,麻腮风,B,1\n"+who+"2021-09-01,北京生物,B,1\n", nil); got != "[mmr] row_in_doubt" {
		t.Errorf("under a title: %s, %v", got, err)
	}
	if got, _ := vaccinesOf(head+who+"1990-09-01,麻腮风（未接种）,B,1\n", nil); strings.Contains(got, "mmr") {
		t.Error("a dose that was not given is sent")
	}
	for _, p := range schedule.Shipped().Products() {
		if got, err := vaccinesOf(head+who+"2021-09-01,"+p.Name.ZH+",B,1\n", nil); got != "["+p.ID+"]" && p.ID != schedule.Covid {
			t.Errorf("%s: %s, %v", p.Name.ZH, got, err)
		}
	}
}

func TestOnlyOtherVaccinesDoWithoutBatchAndNumber(t *testing.T) {
	const file = "身份证号,接种单位,接种日期,CVX\n520103900101001,S,2021-09-01,"
	if got, err := vaccinesOf(file+"94\n", nil); got != "[mmrv]" {
		t.Error(got, err)
	}
	if _, err := vaccinesOf(file+"511\n", nil); err == nil {
		t.Error("doses against COVID-19 are taken without a batch")
	}
}

func TestAColumnOfCVXCodesHasNoOthers(t *testing.T) {
	file := "身份证号,接种单位,接种日期,批号,剂次,CVX代码\n"
	for _, code := range []string{"03", "511", "30", "08"} {
		file += "520103900101001,S,2021-09-01,B,1," + code + "\n"
	}
	if got, err := vaccinesOf(file, map[string]string{"08": "vaccine=opv"}); got != "[mmr] [] unknown_vaccine [opv]" {
		t.Error(got, err)
	}
}

func TestANoteOrMarkIsNoDose(t *testing.T) {
	for _, row := range []string{"麻腮风,未接种,1,S", "麻腮风,B,禁忌,S", "麻腮风,B,1,拒种", "麻腮风❌,B,1,S", "乙肝☐,B,1,S", "乙脑(减毒/灭活),B,1,S"} {
		got, err := vaccinesOf("身份证号,接种日期,疫苗名称,批号,剂次,接种单位\n520103900101001,2021-09-01,"+row+"\n", nil)
		if err != nil || strings.Contains(got, "[") {
			t.Errorf("%s: %s, %v", row, got, err)
		}
	}
}

func TestADoseIsHeldOnlyForACellThatVoidsIt(t *testing.T) {
	for want, cells := range map[string]string{
		"row_in_doubt": "备注=禁忌|备注=已患|剂次=1-2|剂次=0|批号=发热|批号=ill|出生日期=改日|生产企业=未种|剂量=0|接种剂量=0.0ml",
		"[mmr]":        "其他=x|接种类型=补种|性别=女|生产企业=某厂|接种部位=左上臂|Expiry date=2030-01-01|接种状态=已接种|备注=无|序号=1|剂次=第2剂|批号=202101A-2|批号=不详|费用=自费|剂量=0.5ml|疫苗属性=一类|接种类型=常规|录入时间=2021-09-02",
	} {
		for pair := range strings.SplitSeq(cells, "|") {
			header, cell, _ := strings.Cut(pair, "=")
			for _, file := range []string{
				"身份证号,接种单位,接种日期,疫苗名称," + header + "\n520103900101001,S,2021-09-01,麻腮风," + cell + "\n",
				`[{"身份证号":"520103900101001","接种单位":"S","接种日期":"2021-09-01","疫苗名称":"麻腮风","` + header + `":"` + cell + `"}]`,
			} {
				if got, err := vaccinesOf(file, map[string]string{"费用": ""}); got != want {
					t.Errorf("%s: %s, %v", file, got, err)
				}
			}
		}
	}
}

func TestBesideOtherVaccinesAnUnknownNameIsNotCovid(t *testing.T) {
	const head, who = "身份证号,接种单位,接种日期,批号,剂次,疫苗名称", "\n520103900101001,S,2021-09-01,B,1,"
	const covid = head + who + "HB1" + who + "Vero细胞" + who + "新冠疫苗(某厂)" + who + "5601"
	const told = `,1,unknown_vaccine,"the file has other vaccines, and this name does not say that it is against COVID-19",say`
	for file, want := range map[string]string{
		covid:               "[] [] [] []",
		covid + who + "MR1": "unknown_vaccine [] [] [] [mr]",
		head + ",row,code,message,fix" + who + "HB1" + told: "unknown_vaccine",
		head + ",row,code,message,fix" + who + "乙肝" + told:  "[hepb]",
		head + ",row,code,message,fix" + who + `乙肝,1,row_in_doubt,"the column is not read, and may say that the dose was not given",take`: "[hepb]",
	} {
		if got, err := vaccinesOf(file+"\n", map[string]string{"5601": "product=covid"}); got != want {
			t.Errorf("%s: %s, %v", file, got, err)
		}
	}
}

func TestAFileWithoutDaysIsToldSo(t *testing.T) {
	_, err := vaccinesOf("证件号码,疫苗名称,接种单位,应种日期\n520103900101001,麻腮风,S,2022-01-08\n", nil)
	if err == nil || !strings.Contains(err.Error(), "接种日期") || strings.Contains(err.Error(), "批号") {
		t.Error(err)
	}
}

func TestAPlannedDayIsNoDose(t *testing.T) {
	for header, want := range map[string]string{"接种日期(计划)": "row_in_doubt", "接种日期": "[mmr]"} {
		if got, err := vaccinesOf("身份证号,接种单位,疫苗名称,"+header+"\n520103900101001,S,麻腮风,2021-09-01\n", nil); got != want {
			t.Errorf("%s: %s, %v", header, got, err)
		}
	}
}

func TestTwoNamesAndABlankStatus(t *testing.T) {
	const head, who = "身份证号,接种单位,接种日期,批号,剂次,疫苗名称,接种状态", "\n520103900101001,S,2021-09-01,B,1,"
	const file = head + "\n520103900101001,S,2021-09-01,,1,乙肝," + who + "麻腮风疫苗(MMR),已接种" + who + "麻腮风(HepB),已接种" + who + "HB1,已接种\n"
	if got, err := vaccinesOf(file, nil); got != "row_in_doubt [mmr] unknown_vaccine unknown_vaccine" {
		t.Error(got, err)
	}
	if _, s := rowsOf(t, "doses", file, sheet.Options{Vaccines: schedule.Shipped}); strings.Contains(strings.Join(s.Notes, " "), "COVID-19") {
		t.Error(s.Notes)
	}
}
