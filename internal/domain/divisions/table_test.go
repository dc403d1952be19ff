package divisions

import (
	"fmt"
	"strings"
	"testing"
)

func TestParseTable(t *testing.T) {
	const hunan = "[{43 湖南省} {4310 郴州市} {431002 北湖区} {431002100 石盖塘镇}]"
	for file, want := range map[string]string{
		"code,name,parent\n43,湖南省,\n4310,郴州市,43\n431002,北湖区,4310\n431002100,石盖塘镇,431002\n":             hunan,
		"431002100000, 石盖塘镇\r\n431002100201,某村\r\n430000,湖南省\r\n431000,郴州市\r\n431002,\"北湖区\"\r\n,\r\n": hunan,
		"2023年行政区划代码\n,\n名称,代码\n湖南省,43\n郴州市,4310\n北湖区,431002\n石盖塘镇,431002100\n":                        hunan,
		"431O02,北湖区\n43,湖南省\n4310,郴州市":                                                                 "line 1: the code does not have",
		"431,郴州市\n43,湖南省":          "line 1: the code does not have",
		"43,湖南省\n4.31002E+11,石盖塘镇": "line 2: the code does not have",
		"43,湖南省\n4310":             "line 2: the name is missing",
		"43,湖南省\n4310,甲\n431000,乙": "line 3: the code 4310 has two names",
		"43,湖南省\n5201,贵阳市":         "5201 is outside the province 43",
		"4310,郴州市\n431002,北湖区":     "needs a row for the province",
	} {
		if got := fmt.Sprint(ParseTable([]byte(file))); !strings.Contains(got, want) {
			t.Errorf("%q gives %s, want %s", file, got, want)
		}
	}
}

func TestTownshipsAreThoseOfTheOwnProvince(t *testing.T) {
	defer SetOwn(Own())
	SetOwn(Table{{"43", "湖南省"}, {"431002", "北湖区"}, {"431002100", "石盖塘镇"}, {"431003", "苏仙区"}})
	if got := fmt.Sprint(In("431002"), In("520102"), Own().Name("431003"), Own().Name("4310")); got != "[{431002100 石盖塘镇}] []苏仙区" {
		t.Error(got)
	}
}
