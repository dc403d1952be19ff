package sheet_test

import (
	"errors"
	"math/rand"
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
	"qianma/vaccine/schedule"
)

const (
	swabHead = "试管编号,混采方式,采样点,身份证号,采样时间"
	swabTail = ",1,S,11010519491231002X,2022-01-10 08:00"
	doseHead = "身份证号,接种单位,接种日期,批号,剂次,疫苗名称"
	doseLead = "\n520103900101001,S,2021-09-01,B1,1,"
)

// Ordinary exports are taken whole, whether or not other diseases are published.
func TestOrdinaryExportsAreTakenWhole(t *testing.T) {
	for _, c := range []struct {
		kind sheet.Kind
		text string
	}{
		{sheet.Kinds["results"], labTable("检测结果,临床诊断,备注", "T1,阴性,流感样病例,", "T2,阳性,流感,", "T3,阴性,发热,昨日接种流感疫苗")},
		{sheet.Kinds["results"], labTable("新冠核酸,甲型流感核酸,病人ID,费别,血型,备注", "T1,阴性,阴性,21,自费,A,加急")},
		{sheet.Kinds["results"], labTable("项目名称,结果,状态,送检目的,流感疫苗接种史", "T1,云岩区全员核酸筛查,阴性,1,阳性排查,有")},
		{sheet.Kinds["results"], labTable("新冠核酸,备注", "T1,阳性,患者已取消航班")},
		{sheet.Kinds["registrations"], swabHead + ",检测原因,备注,诊断\nT1" + swabTail + ",外出,在外务工返乡,流感\nT2" + swabTail + ",离校,休假返岗,\n"},
		{sheet.Kinds["doses"], doseHead + ",疫苗类型,医生姓名,价格,接种类型,备注" + doseLead + "脊灰(减毒二倍体),一类,王,0,补种,正常" + doseLead + "科兴中维,一类,王,0,,\n"},
		{sheet.Kinds["doses"], doseHead + ",姓名" + doseLead + "卡介苗,李四之子" + doseLead + "麻腮风,李小明\n"},
		{sheet.Kinds["doses"], doseHead + ",医生姓名" + doseLead + "卡介苗,王" + doseLead + "麻腮风,李\n"},
		{sheet.Kinds["results"], labTable("结果,工作单位,打印状态,户籍状态", "T1,阴性,抗体药物公司,取消,注销", "T2,阳性,抗体药物公司,取消,注销")},
		{sheet.Kinds["registrations"], swabHead + ",工作单位,收费状态,检测状态,备注\nT1" + swabTail + ",抗体药物公司,取消,未检,未做抗原\n"},
		{sheet.Kinds["results"], labTable("结果,预约状态", "T1,阳性,已取消")},
		{sheet.Kinds["registrations"], swabHead + ",采样状态,转运状态,居住情况,备注\nT1" + swabTail + ",已交接,未到,在外地,手机号无效\nT2" + swabTail + ",已核收,,,学生离校\n"},
		{sheet.Kinds["doses"], doseHead + ",状态,居住情况,备注" + doseLead + "新冠疫苗,已同步,在外地,手机号无效\n"},
		{sheet.Pupils, "姓名,身份证件号,成员1身份证件号\n甲,520103199003070010,11010519491231002X\n"},
		{sheet.RiskAreas, "贵阳市高风险区名单\n市州,区县,风险区域,风险等级,划定时间,解除日期,户数\n贵阳市,云岩区,甲小区,高,2022-09-05,2022-09-12,30\n"},
	} {
		for _, opt := range []sheet.Options{{}, published(t)} {
			opt.Vaccines = schedule.Shipped
			opt.TakesUnconfirmed = true // these tests are of the vocabulary, which also reads the columns that a profile leaves to it
			f, err := sheet.OpenBytes([]byte(c.text), c.kind, opt)
			if err != nil {
				t.Fatal(c.text, err)
			}
			err = f.Each(func(r sheet.Row) error {
				if r.Reject != nil {
					t.Errorf("%s%+v", c.text, r.Reject)
				}
				return nil
			})
			if err = errors.Join(err, f.UnreadText()); err != nil || f.Summary().Rows == 0 {
				t.Error(c.text, err)
			}
		}
	}
}

// Whatever stands in a descriptive cell, the rows of other tubes and people stay as they are.
func TestADescriptiveCellChangesNoOtherRow(t *testing.T) {
	random, opt := rand.New(rand.NewSource(1)), published(t)
	opt.Vaccines = schedule.Shipped
	pick := func(words string) string {
		all := strings.Split(words, "|")
		return all[random.Intn(len(all))]
	}
	const words = "|流感|甲流核酸|麻疹|阳性|T1000阳性|作废|以下作废|以上均为演练|已接种|未种|乙肝疫苗|抗原|质控|合计|22|UTC|注：|请假"
	layouts := [][2]string{ // the cell stands in line 3
		{"results", labTable("结果,<header>", "T1000,阴性,", "T2000,阴性,<cell>", "T3000,阳性,")},
		{"results", labTable("新冠核酸,甲流核酸,<header>", "T1000,阴性,阴性,", "T2000,阴性,阳性,<cell>", "T3000,阳性,阴性,")},
		{"results", labTable("检测项目,结果,<header>", "T1000,核酸,阴性,", "T2000,甲流核酸,阴性,<cell>", "T3000,N基因,阳性,")},
		{"registrations", swabHead + ",<header>\nT1000" + swabTail + ",\nT2000" + swabTail + ",<cell>\nT3000" + swabTail + ",\n"},
		{"doses", doseHead + ",<header>" + doseLead + "科兴中维,\n520103900101002,S,2021-09-01,B1,1,乙肝,<cell>" + doseLead + "麻腮风,\n"},
	}
	for i := range 200 {
		layout, header, cell := layouts[i%len(layouts)], pick("临床诊断|备注|科室|接种状态|其他|Q7"), pick(words)+pick(words)
		otherRows := func(cell string) (sent []string) {
			rows, _ := rowsOf(t, layout[0], strings.NewReplacer("<header>", header, "<cell>", cell).Replace(layout[1]), opt)
			for _, r := range rows {
				if r.Line != 3 {
					sent = append(sent, string(r.JSON))
				}
			}
			return sent
		}
		if before, after := otherRows(""), otherRows(cell); !slices.Equal(before, after) || slices.Contains(after, "") {
			t.Fatalf("%s: %s in\n%s\nchanges %q\ninto %q", header, cell, layout[1], before, after)
		}
	}
}

func TestABareNumberNeedsItsCodeSystem(t *testing.T) {
	const file = doseHead + doseLead + "0101" + doseLead + "202" + doseLead + "0311\n"
	for system, want := range map[string]string{"": "unknown_vaccine unknown_vaccine unknown_vaccine", "cn": "[bcg] [hepb] [opv]", "cvx": "[typhoid] [influenza] []"} {
		if got, err := vaccinesOf(file, map[string]string{"code_system": "=" + system}); got != want {
			t.Errorf("%q: %s, %v", system, got, err)
		}
	}
}
