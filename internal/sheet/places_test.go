package sheet

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

func TestTripsAndVenuesAreRead(t *testing.T) {
	for _, c := range []struct {
		kind       schema.Kind
		file, want string
	}{
		{schema.Stays, "身份证号,手机号,到访城市,日期\n11010519491231002X,13800000123,四川省成都市,2022/9/1\n", `"sim":"0123"`},
		{schema.Stays, "身份证号,手机号,到访城市,日期\n,13800000123,成都,2022/9/1\n", "rejected"},
		{schema.Passengers, "证件号码,交通方式,发站,到站,乘车日期\n11010519491231002X,高铁,成都东,贵阳北,2022年9月1日\n", `"from":"510100","means":"rail","to":"520100"`},
		{schema.Passengers, "证件号码,交通方式,发站,到站,乘车日期\n11010519491231002X,高铁,兴安,贵阳北,2022/9/1\n", "rejected"},
		{schema.Venues, "场所代码,单位名称,场所状态,场所类型,行政区划,有效期至\nA1,小店,正常,超市,云岩区,2022-12-31\n", `{"division":"520103","kind":"shop","name":"小店","until":"2022-12-31","venue":"A1"}`},
	} {
		got := ""
		f, err := OpenBytes([]byte(c.file), c.kind, Options{})
		if err == nil {
			err = f.Each(func(r record.Row) error { got += cmp.Or(string(r.JSON), "rejected"); return nil })
		}
		if err != nil || !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, %v", c.file, got, err)
		}
	}
}

func TestAJourneyThatWasNotMadeIsNotSent(t *testing.T) {
	files := map[*schema.Kind]string{
		&schema.Stays:      "身份证号,到访城市,日期,%s\n11010519491231002X,成都,2022/9/1,%s\n",
		&schema.Passengers: "证件号码,交通方式,发站,到站,乘车日期,%s\n11010519491231002X,高铁,成都东,贵阳北,2022/9/1,%s\n",
	}
	for _, c := range [][3]string{
		{"车票状态", "已退票", reject.CodeExcluded}, {"状态", "已作废", reject.CodeExcluded}, {"是否登机", "否", reject.CodeExcluded}, {"是否退票", "是", reject.CodeExcluded},
		{"客票状态", "已改签", reject.CodeExcluded}, {"航班状态", "取消", reject.CodeInDoubt}, {"备注", "未乘车", reject.CodeExcluded},
		{"退票时间", "2022/8/31 10:00", reject.CodeInDoubt}, {"退票日期", "2022/8/31", reject.CodeInDoubt}, {"退票时间", ""}, {"退票截止时间", "2022/8/31"},
		{"车票状态", "已检票"}, {"车票状态", "改签票"}, {"是否退票", "否"}, {"是否已改签", "否"}, {"退票费", "1"}, {"号码状态", "已注销"}, {"备注", "密接，红码，流感"}, {"备注", "不可退票"},
	} {
		for kind, file := range files {
			got := "no row"
			f, err := OpenBytes(fmt.Appendf(nil, file, c[0], c[1]), *kind, Options{})
			if err == nil {
				err = f.Each(func(r record.Row) error { got = cmp.Or(r.Reject, new(reject.Reject)).Code; return nil })
			}
			if err != nil || got != c[2] {
				t.Errorf("%s, %v: %q, %v", kind.Name, c, got, err)
			}
		}
	}
}

func TestAStationGivesItsCity(t *testing.T) {
	own := Options{Columns: map[string]string{"上海虹桥": "city=上海", "兴安": "city=桂林市", "独山": "city=3415"}}
	file := func(station string) []byte {
		return fmt.Appendf(nil, "证件号码,交通方式,发站,到站,乘车日期\n11010519491231002X,高铁,%s,%[1]s,2022/9/1\n", station)
	}
	for station, city := range map[string]string{
		"凯里南": "522600", "都匀东站": "522700", "兴义": "522300", "兴义市": "522300", "三都县": "522700", "玉屏": "520600", "六枝": "520200", "思南站": "520600",
		"黔西": "520500", "黔西南": "522300", "上海虹桥": "310000", "兴安": "450300", "独山": "341500", "钟山西": "", "绥阳": "", "义乌": "",
	} {
		got, want := "", fmt.Sprintf(`"from":%q,"means":"rail","to":%[1]q`, city)
		if city == "" {
			want = "--columns"
		}
		f, err := OpenBytes(file(station), schema.Passengers, own)
		if err == nil {
			err = f.Each(func(r record.Row) error { got = string(r.JSON) + cmp.Or(r.Reject, new(reject.Reject)).Fix; return nil })
		}
		if err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: %s, %v", station, got, err)
		}
	}
	if _, err := OpenBytes(file("成都"), schema.Passengers, Options{Columns: map[string]string{"义乌": "city=浙江"}}); err == nil {
		t.Error("a province is taken for a city")
	}
}
