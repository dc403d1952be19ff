package divisions

import "testing"

func TestCitiesAreReadAsWritten(t *testing.T) {
	for text, want := range map[string]string{
		"成都": "510100", "四川省成都市": "510100", "成都东站": "510100", "5101": "510100", "510104": "510100", "济南站": "370100", "黔东南州": "522600",
		"西双版纳": "532800", "110105": "110000", "北京市北京市": "110000", "仙桃": "429004", "广西壮族自治区南宁市": "450100", "香港": "810000",
		"海南": "", "四川": "", "510000": "", "云南成都": "", "朝阳区": "", "028": "", "": "", "兴安北": "", "兴安盟": "152200", "999999": "", "9999": "", "990000": "990000",
	} {
		if got, _ := City(text); got.Code != want {
			t.Errorf("%s is %v, want %s", text, got, want)
		}
	}
	for _, d := range load().all {
		if got, _ := City(suffix.ReplaceAllString(d.Name, "$1$2")); got != d {
			t.Errorf("the short name of %v is that of %v", d, got)
		}
	}
	if len(In("520000")) != 9 || len(In("520103")) < 10 {
		t.Error(In("520000"), In("520103"))
	}
}
