package areafile

import (
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

const (
	edition = `{"data":{"end_update_time":"2022-09-10 0时","hcount":4,"mcount":1,"lcount":1,"highlist":[
		{"province":"北京市","city":"丰台区","county":"甲街道","communitys":["一号楼","二号楼"]},
		{"province":"海南省","city":"省直辖县级行政单位","county":"万宁市","communitys":["甲村"]},
		{"province":"贵州省","city":"遵义市","county":"新蒲新区","communitys":["乙村"]}],
		"middlelist":[{"province":"贵州省","city":"贵阳市","county":"南明区","communitys":["丙小区"]}],
		"lowlist":[{"province":"贵州省","city":"贵阳市","county":"南明区","communitys":["其他区域"]}]},"code":0}`
	table    = "区县,街道,风险区域,风险等级,划定时间,状态\n南明区,甲街道,丙小区,高风险,2022/9/5,\n南明区,,其他区域,低风险,2022/9/5,\n南明区,,丁小区,高,2022/9/5,已解除\n"
	plain    = "风险区域,风险等级,划定时间,备注\n甲小区,高,2022/9/5,\n"
	features = `{"type":"FeatureCollection","features":[{"type":"Feature","properties":{"name":"丙小区","adcode":520102,"等级":"中","from":"2022-09-05"},
		"geometry":{"type":"Polygon","coordinates":[[[106.7,26.5],[106.71,26.5],[106.71,26.51]]]}}]}`
)

func TestWhatFilesSay(t *testing.T) {
	for _, c := range []struct{ file, datum, want string }{
		{edition, "", `"published":"2022-09-10T00:00:00+08:00","places":[{"province":"110000","city":"北京市","county":"丰台区","grade":"high","count":2},{"province":"460000","city":"万宁市"`},
		{"\ufeff" + edition, "", `"division":"520300","words":["乙村"]`},
		{edition, "", `"grade":"medium","count":1,"division":"520102","words":["丙小区"]}]},"omitted":1`},
		{strings.Replace(edition, `"highlist":[`, `"highlist":[{"province":"","city":"","county":"","communitys":[]},`, 1), "", `"places":[{"province":"110000"`},
		{edition[:200], "", "cut off"},
		{strings.Replace(edition, `,"二号楼"`, "", 1), "", "lists 3 areas"},
		{strings.Replace(edition, "海南省", "南海", 1), "", "entry 2"},
		{table, "", `{"division":"520102","words":"甲街道丙小区","grade":"high","from":"2022-09-05T00:00:00+08:00","until":"2022-09-13T00:00:00+08:00"}}],"omitted":2`},
		{table + "南明区,,戊小区,很高,2022/9/5,\n", "", `"line":5,"code":"invalid"`},
		{table + strings.Repeat("南明区,,戊小区,高,2022/9/5,\n", maxRows), "", "1,000 areas"},
		{features, "高德", `"division":"520102","words":"丙小区","grade":"medium"`},
		{features, "高德", `[106.71,26.51]]],"datum":"gcj02"`},
		{strings.Replace(features, "丙小区", "Тига Ралиги", 1), "gps", "Тига Ралиги"},
		{strings.NewReplacer("丙小区", "Лена", `"等级":"中"`, `"grade":"high"`).Replace(features), "gps", `"words":"Лена"`},
		{"风险区域\n甲小区\n", "", "a table needs another"},
		{"// saved\n" + features, "gps", "faulty at line 1"},
		{features, "", "is not named"},
		{"区县,名称,等级,划定时间\n南明区,甲小区,高,2022/9/5\n", "", `"words":"甲小区"`},
		{table + ",,戊小区,,,\n", "", `"line":5,"code":"invalid"`},
		{plain + "共和村人民路1号,高,2022/9/5,\n共 2 条,,,\n制表人：王,,,\n", "", `人民路1号","grade":"high","from":"2022-09-05T00:00:00+08:00","until":"2022-09-13T00:00:00+08:00"}}]`},
		{plain + "乙小区,高,2022/9/5,已解除\n丙小区,高,2022/9/5,降为低风险区\n丁小区,高,2022/9/5,7天无新增后解除\n", "", `"line":3,"code":"row_in_doubt"`},
		{plain + "以下区域已解除,,,\n乙小区,高,2022/9/5,\n", "", `"line":4,"code":"row_in_doubt"`},
		{"社区,风险区域,楼栋,等级,划定时间\n东社区,甲小区,1栋,高,2022/9/5\n东社区,甲小区,2栋,高,2022/9/5\n", "", `"line":3,"code":"area_repeated"`},
		{plain + "甲小区,高,2022/9/5,\n", "", `"line":3,"code":"area_repeated"`},
		{plain + "乙小区,低,2022/9/5,9月6日升为高风险\n", "", `"line":3,"code":"row_in_doubt"`},
		{plain + "乙小区,低,2022/9/5,现为高风险\n", "", `"line":3,"code":"row_in_doubt"`},
		{plain + "乙小区,低,2022/9/5,9月6日划定为高风险区\n", "", `"line":3,"code":"row_in_doubt"`},
		{plain + "乙小区,中,2022/9/5,9月5日降为中风险；9月6日升为高风险\n", "", `"line":3,"code":"row_in_doubt"`},
		{plain + "乙小区,高,2022/9/5,由中风险调整为高风险\n", "", `"line":3,"code":"row_in_doubt"`},
		{"风险区域,风险等级,划定时间,调整后风险等级\n甲小区,中,2022/9/5,高\n", "", `"line":2,"code":"row_in_doubt"`},
		{`{"datum":"bd09",` + features[1:], "wgs84", "names another"},
	} {
		got, err := Answer([]byte(c.file), map[string]string{"datum": c.datum, "until": "2022-09-12"})
		if err != nil {
			got = []byte(err.Error())
		}
		if !strings.Contains(string(got), c.want) {
			t.Errorf("%.600s\nwant %s", got, c.want)
		}
	}
}

// Goal: where flags give all but the words, no line is dropped, and none gets terms that its file contradicts.
func TestWhatFlagsMayFill(t *testing.T) {
	const head, doubt = "序号,区县,风险区域,等级,类型\n", "row_in_doubt"
	for file, want := range map[string]string{
		head + ",,花果园：M区\n,,制表人：王\n":                                "area_or_remark",
		head + ",云岩区,花果园：M区\n":                                      "花果园：M区",
		head + ",,1.务工人员宿舍\n,,（一）丙小区（1栋）\n":                         "area_or_remark area_or_remark",
		head + "高风险区\n1,,甲小区\n低风险区\n2,,乙小区\n3,,丙小区,高\n":             "甲小区 " + doubt + " 丙小区",
		head + ",,二、中风险区（2个）\n,,甲小区\n,,高风险区：\n,,乙小区\n":              doubt + " 乙小区",
		head + ",,,低\n1,,甲小区\n":                                     doubt,
		"中高风险区名单\n" + head + "1,,甲小区\n":                             doubt,
		head + "1,,甲小区,,低风险\n2,,乙小区,,高风险\n":                         doubt + " 乙小区",
		head + "1,,甲小区（已解除）,高\n":                                    doubt,
		head + "一、云岩区\n1,,甲小区\n,南明区\n2,,乙小区\n3,南明区,丙小区\n":           "甲小区 " + doubt + " 丙小区",
		`{"features":[{"properties":{"name":"甲小区","risk":"低风险"}}]}`: doubt,
	} {
		f, err := Read([]byte(file), map[string]string{"division": "云岩区", "grade": "high", "from": "2022-09-05", "until": "2022-09-12"}, sheet.Options{})
		if err != nil {
			t.Errorf("%q: %v", file, err)
			continue
		}
		var got []string
		for _, r := range f.Rows {
			if r.Area != nil {
				r.Code = r.Area.Words
			}
			got = append(got, r.Code)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q: %q, want %s", file, got, want)
		}
	}
}

func isTaken(file string, ignored ...string) bool {
	opt := sheet.Options{Columns: map[string]string{}}
	for _, text := range ignored {
		opt.Columns[text] = ""
	}
	f, err := Read([]byte(file), map[string]string{"grade": "high", "from": "2022-09-05", "until": "2022-09-12"}, opt)
	return err == nil && len(f.Rows) > 0 && !slices.ContainsFunc(f.Rows, func(r Row) bool { return r.Area == nil })
}

func TestTextThatIsNotReadStopsAFileUntilItIsIgnored(t *testing.T) {
	worksheet := func(name string, rows ...string) string {
		const begin, end = "<table:table-cell><text:p>", "</text:p></table:table-cell>"
		out := `<table:table table:name="` + name + `">`
		for _, row := range rows {
			out += "<table:table-row>" + begin + strings.ReplaceAll(row, ",", end+begin) + end + "</table:table-row>"
		}
		return out + "</table:table>"
	}
	book := func(sheets string) string {
		return "<office:document><office:body><office:spreadsheet>" + worksheet("Sheet1", "风险区域,风险等级", "甲小区,高") + sheets + "</office:spreadsheet></office:body></office:document>"
	}
	for file, text := range map[string]string{
		plain + "乙小区,高,2022/9/5,已解除\n":                               "备注",
		plain + "以下调整为中风险区,,,\n乙小区,高,2022/9/5,\n":                    "以下调整为中风险区",
		plain + "注：甲小区恢复常态化,,,\n":                                    "注：甲小区恢复常态化",
		"恢复常态化的地区,,,\n" + plain:                                      "恢复常态化的地区",
		book(worksheet("摘帽", "风险区域,风险等级", "乙小区,高")):                  "摘帽",
		book(worksheet("补充", "地点", "乙小区")):                           "补充",
		`{"features":[{"properties":{"name":"甲小区","lifted":true}}]}`: "lifted",
	} {
		if alone, ignored := isTaken(file), isTaken(file, text); alone || !ignored {
			t.Errorf("%q: taken %t, and %t with %s ignored", file, alone, ignored, text)
		}
	}
}

func TestTheExampleOfATemplateIsNoArea(t *testing.T) {
	const form = "风险区名单,,\n序号,风险区域,风险等级\n1,如意小区X栋,高\n"
	if !isTaken(form) {
		t.Error("a title and running numbers stop the file")
	}
	for _, row := range []string{"例1,甲小区", "2,例：甲小区", "2,甲小区（示例）", "2,XX街道XX小区"} {
		if isTaken(form + row + ",高\n") {
			t.Errorf("%s is taken", row)
		}
	}
}

func TestWhatMapToolsAddStopsNoFile(t *testing.T) {
	for more, want := range map[string]bool{
		`"description":null,"tessellate":-1,"extrude":0,"visibility":-1`:    true,
		`"stroke":"#555555","stroke-width":2,"fill-opacity":0.5`:            true,
		`"OBJECTID":1,"Shape_Leng":0.1,"AREA":123.4`:                        true,
		`"@id":"way/1","landuse":"residential","name:en":"Jia"`:             true,
		`"center":[106.7,26.5],"level":"street","parent":{"adcode":520100}`: true,
		`"_umap_options":{"color":"Red"}`:                                   true,
		`"description":"已解除"`:                                               false,
		`"level":"low"`:                                                     false,
		`"fill":"已解除"`:                                                      false,
	} {
		if got := isTaken(`{"features":[{"properties":{"name":"甲小区",` + more + `}}]}`); got != want {
			t.Errorf("%s: taken %t", more, got)
		}
	}
}

func TestTheNameOfALayerIsHeeded(t *testing.T) {
	const rest = `","features":[{"properties":{"name":"甲小区"}}]}`
	if lifted := `{"name":"已解除风险区` + rest; isTaken(lifted) || !isTaken(lifted, "已解除风险区") || !isTaken(`{"name":"风险区`+rest) {
		t.Error("it is not read like the name of a worksheet")
	}
}

func TestThePageHasTextIgnored(t *testing.T) {
	const file = "云岩区高风险区名单,,,\n" + plain + "乙小区,高,2022/9/5,临街\n"
	got, err := Answer([]byte(file), map[string]string{"until": "2022-09-12", "columns": `{"云岩区高风险区名单":"","备注":""}`})
	if err != nil || strings.Count(string(got), `"words"`) != 2 {
		t.Errorf("%s, %v", got, err)
	}
}

func TestTwoFeaturesNeverBecomeOneArea(t *testing.T) {
	const first = `{"features":[{"properties":{"name":"甲小区","building":"yes"}},{"properties":`
	for second, want := range map[string]bool{
		`{"name":"乙小区","building":"apartments","label-scale":1}`: true,
		`{"name":"甲小区"}`:                false,
		`{"name":"甲小区","building":"5"}`: false,
		`{"name":"甲小区","label":"B"}`:    false,
	} {
		if got := isTaken(first + second + `}]}`); got != want {
			t.Errorf("%s: taken %t", second, got)
		}
	}
}

func TestMembersBesidePropertiesStopAFileUntilTheyAreIgnored(t *testing.T) {
	const feature = `"features":[{"id":1,"properties":{"name":"甲小区"}`
	for file, name := range map[string]string{
		`{"title":"已解除",` + feature + `}]}`:                              "title",
		`{"properties":{"状态":"已解除"},` + feature + `}]}`:                  "properties",
		`{` + feature + `,"状态":"已解除"}]}`:                                 "状态",
		`{` + feature + `,"features":[{"properties":{"name":"乙小区"}}]}]}`: "features",
	} {
		if alone, ignored := isTaken(file), isTaken(file, name); alone || !ignored {
			t.Errorf("%s: taken %t, and %t with %s ignored", file, alone, ignored, name)
		}
	}
	if !isTaken(`{"generator":"overpass-turbo","crs":{"type":"name"},"description":"",` + feature + `}]}`) {
		t.Error("what map tools add stops the file")
	}
}
