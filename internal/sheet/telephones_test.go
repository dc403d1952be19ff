package sheet_test

import (
	"fmt"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// A wrong telephone would replace the person's right one, and messages to it would be lost.
func TestEveryKindReadsATelephoneAlike(t *testing.T) {
	const unread = "<nil>"
	for cell, want := range map[string]string{
		"19900000000.0":           "19900000000",
		"１９９００００００００":             "19900000000",
		`"19,900,000,000"`:        "19900000000",
		"1.9900000000E+10":        "19900000000",
		"199 0000 0000":           "19900000000",
		"19900000000 19900000001": "19900000000 19900000001",
		"+86 199 0000 0000":       "+8619900000000",
		"5550001 5550002":         "5550001 5550002",
		"85551234 801":            "85551234 801",
		"0851 8555 1234":          "085185551234",
		"0":                       unread,
		"=B2":                     unread,
		"1.99E+10":                unread,
		"#N/A":                    unread,
		"########":                unread,
	} {
		people := lines("身份证号,姓名,手机号\n<A>,王示例," + cell)
		for kind, opt := range map[*sheet.Kind]sheet.Options{&sheet.Restrictions: listOptions(), &sheet.Residents: {}} {
			rows, notes := says(*kind, people, opt, "phone")
			if rows != "ok:"+want || strings.Contains(notes, "cannot be read") != (want == unread) {
				t.Errorf("%s in %s: %s, want %s\n%s", cell, kind.Name, rows, want, notes)
			}
		}
		swabs := lines(fmt.Sprintf("条码,混采方式,采样点,身份证号,采样时间,手机号\nT0001,1,S,<A>,2022-01-10 08:00,%s", cell))
		if rows, _ := says(sheet.Kinds["registrations"], swabs, sheet.Options{SendNames: true}, "phone"); rows != "ok:"+want {
			t.Errorf("%s in a swab: %s, want %s", cell, rows, want)
		}
	}
}

func TestAListKeepsTheReadablePartsOfAContact(t *testing.T) {
	file := lines("身份证号,姓名,手机号,联系电话\n<A>,#N/A,#N/A,19900000000.0\n<B>,王示例,19900000001,19900000002")
	const want = "ok:<nil>:19900000000 ok:王示例:19900000001 / 19900000002"
	if rows, _ := says(sheet.Restrictions, file, listOptions(), "name", "phone"); rows != want {
		t.Errorf("%s, want %s", rows, want)
	}
}
