package schedule

import (
	"bytes"
	"strings"
	"testing"
)

func TestShippedFilesAreSound(t *testing.T) {
	if faults := Shipped().faults; len(faults) > 0 {
		t.Fatal(faults)
	}
	for _, f := range Shipped().Files() {
		again, err := Parse(f.Bytes())
		if err != nil || Shipped().Check(again) != nil || !bytes.Equal(again.Bytes(), f.Bytes()) {
			t.Errorf("%s: %v, %v", f.ID, err, Shipped().Check(f))
		}
	}
}

func TestNamesAsClinicsWriteThem(t *testing.T) {
	for want, names := range map[string]string{
		"mmr":                "麻腮风|麻腮风联合减毒活疫苗|麻疹、腮腺炎、风疹联合疫苗|M-M-R II|ＭＭＲ|MMR2|03|3|CVX 03|cvx:3|3.0|Measles, Mumps and Rubella Vaccine",
		"mr":                 "麻风疫苗|麻疹风疹联合减毒活疫苗|04",
		"hepb":               "乙肝疫苗|重组乙型肝炎疫苗（酿酒酵母）|乙肝(CHO)|HepB|HepB1|08",
		"hepa-hepb":          "甲型乙型肝炎联合疫苗",
		"bcg":                "皮内注射用卡介苗",
		"ipv":                "Sabin株脊髓灰质炎灭活疫苗（Vero细胞）|脊灰疫苗(IPV)|脊灰(灭活)",
		"opv":                "口服I型III型脊髓灰质炎减毒活疫苗（人二倍体细胞）|bOPV|脊灰糖丸|脊灰疫苗（bOPV）",
		"dtap":               "吸附无细胞百白破联合疫苗|百日咳、白喉、破伤风联合疫苗",
		"dt":                 "吸附白喉破伤风联合疫苗|白破",
		"dtap-ipv-hib":       "吸附无细胞百白破灭活脊髓灰质炎和b型流感嗜血杆菌（结合）联合疫苗|五联|百白破脊灰Hib联合疫苗|DTaP-IPV/Hib",
		"je-l":               "乙型脑炎减毒活疫苗|乙脑疫苗（减毒）|JE-L",
		"je":                 "乙脑疫苗",
		"mpsv-a":             "A群脑膜炎球菌多糖疫苗|A群流脑|流脑A群",
		"mpsv-ac":            "A群C群脑膜炎球菌多糖疫苗|A+C群流脑疫苗|流脑A+C",
		"mcv-ac":             "冻干A群C群脑膜炎球菌多糖结合疫苗",
		"hepa-l":             "冻干甲型肝炎减毒活疫苗",
		"hib":                "b型流感嗜血杆菌结合疫苗|流感杆菌结合疫苗",
		"varicella":          "水痘(长春百克)|水痘减毒活疫苗（上海生物制品研究所有限责任公司）",
		"zoster-l":           "带状疱疹(减毒)",
		"influenza":          "四价流感病毒裂解疫苗",
		"pneumococcal":       "13价肺炎球菌多糖结合疫苗（破伤风类毒素/白喉类毒素）|23价肺炎",
		Covid:                "鼻喷流感病毒载体新冠肺炎疫苗|新型冠状病毒灭活疫苗（Vero细胞）|CoronaVac|511",
		ErrUnknown.Error():   "科兴中维|ABC1|P|5601|fluid|",
		ErrAmbiguous.Error(): "乙肝+卡介苗|百白破+糖丸|百白破+脊灰|甲肝、乙肝|百白破(糖丸)|乙肝(卡介苗)|A+C结合(乙肝)|Hib结合疫苗(百白破、糖丸)|DTaP/bOPV|甲肝减毒+乙肝|乙脑减毒/乙脑灭活",
		ErrNoVaccine.Error(): "乙肝免疫球蛋白|破伤风抗毒素|乙肝两对半|治疗用卡介苗|乙型肝炎人免疫球蛋白(HBIG)|Hepatitis B immune globulin",
	} {
		for name := range strings.SplitSeq(names, "|") {
			p, err := Shipped().Identify(name)
			if err == nil && p.ID != want || err != nil && err.Error() != want {
				t.Errorf("%s: %s, %v; want %s", name, p.label(), err, want)
			}
		}
	}
}

func TestBadFilesAreRefusedWithTheCause(t *testing.T) {
	const product = `"products":[{"id":"x","name":{"zh":"某","en":"Some"},"diseases":["x"],`
	for _, x := range [][3]string{
		{`"grace"`, product + `"codes":["3"]}],"grace"`, "two meanings: product mmr and product x"},
		{`"grace"`, product + `"words":["麻腮风"]}],"grace"`, "two meanings"},
		{`"grace"`, `"products":[{"id":"mmr","name":{"zh":"某","en":"Some"},"diseases":["measles"]}],"grace"`, "other diseases"},
		{`"grace"`, `"grase"`, "/grase"},
		{`"4d"`, `"four days"`, "no span"},
		{`"age": "4y"`, `"age": "4m"`, "must not fall"},
		{`["bcg"]`, `["bgc"]`, `"bgc" is no product`},
		{`"diseases": ["varicella"]`, `"diseases": ["pox"]`, "no product covers pox"},
		{`"id": "two",`, `"id": "two", "born_before": "2000-01-01",`, "those born on 2000-01-01"},
		{`"us-mmr"`, `"cn"`, "needs a higher one"},
		{"\"us-mmr\",\n  \"version\": 1", `"products","version":2`, "cannot be left out"},
	} {
		f, err := Parse(bytes.Replace(Example, []byte(x[0]), []byte(x[1]), 1))
		if err == nil {
			err = Shipped().Check(f)
		}
		if err == nil || !strings.Contains(err.Error(), x[2]) {
			t.Errorf("%s: %v", x[1], err)
		}
	}
}

// Files that were published on both sides of a cut may disagree: their code then means nothing.
func TestFilesThatDisagreeGuessNothing(t *testing.T) {
	file := func(id string) *File {
		return &File{ID: id, Version: 1, Products: []Product{{ID: id, Name: Name{id, id}, Diseases: []string{id}, Codes: []string{"9001"}}}}
	}
	if _, err := Shipped().With(file("one"), file("two")).Identify("9001"); err != ErrAmbiguous {
		t.Error(err)
	}
}

func TestANameIsListedOrRefused(t *testing.T) {
	for name := range strings.SplitSeq("麻腮风过敏|麻腮风(家长不同意)|麻腮风？|副流感疫苗|麻疹IgG|水痘病史|荨麻疹|乙肝+鼠疫|Hepatitis A and B|Meningococcal B|C群流脑|no MMR|"+
		"MR or MMR|麻腮风/麻风|百白破/白破|五联(百白破乙肝Hib)|乙肝蛋白|麻疹三联|麻腮风(-)|麻腮风 0剂|乙肝第1-3剂|乙肝3针|MMR12|1 0|新冠疫苗稀释液|乙肝疫苗(汉逊酵母)10μg/0.5ml|水痘(百克缺货)|水痘(北京)|鼻喷流感(万泰)|03(科兴)|乙肝免疫球蛋白(华兰)|麻腮风/麻风(上海生物)", "|") {
		if p, err := Shipped().Identify(name); err == nil {
			t.Errorf("%s is taken for %s", name, p.ID)
		}
	}
	for name := range strings.SplitSeq("麻腮风第2剂|乙肝疫苗(汉逊酵母)|冻干人用狂犬病疫苗(Vero细胞)|水痘减毒活疫苗|MR1|MV2|DT2|口服五价重配轮状病毒减毒活疫苗|Hep B, adolescent or pediatric", "|") {
		if _, err := Shipped().Identify(name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
