package sheet_test

import (
	"strings"
	"testing"

	"qianma/internal/sheet"
)

func TestSitesAsOfficesListThem(t *testing.T) {
	const position = `"position":{"datum":"gcj02","lat":26.575000,"lon":106.720000}`
	for text, want := range map[string]string{
		"经度,纬度\nS1,甲,24小时,106.72,北纬26°34′30″": position,
		"经纬度\nS1,甲,24小时,106.72，26.575":        position,
		"经纬度\nS1,甲,24小时,106.72":               "no two numbers",
		"区县,状态\nS1,甲,24小时,南明区,停用":             `"state":"closed"`,
		"地址\nS1,甲,24小时,东\nS2,乙,,西\nS3,丙,,南":   "the cell is empty",
		"备注\nS1,甲,24小时,已撤销":                   "may say that the site is closed",
		"是否启用,状态\nS1,甲,24小时,启用,暂停":            "may say that the site is closed",
		"状态,备注\nS1,甲,24小时,停用,已撤销":             `"state":"closed"`,
		"地址\nS1,甲,24小时,东\nS1,乙,24小时,西":        "an earlier row",
		"状态\nS1,,,停用":                         "the cell is empty",
		"地址\n南明区\nS1,甲,24小时,东":                "names a county",
		"区县\n南明区\nS1,甲,24小时,云岩区":              `"division":"520103"`,
		"状态\nS1,甲,,停用":                        `"state":"closed"`,
		"备注,服务对象\nS1,甲,24小时,雨天暂停,解除隔离人员":      `"site":"S1"`,
	} {
		f, err := sheet.OpenBytes([]byte("采样点编号,名称,开放时间,"+text+"\n"), sheet.Sites, sheet.Options{Columns: map[string]string{"datum": "=高德"}})
		last := ""
		if err == nil {
			err = f.Each(func(r sheet.Row) error {
				if last = string(r.JSON); r.Reject != nil {
					last = r.Reject.Message
				}
				return nil
			})
		}
		if err != nil || !strings.Contains(last, want) {
			t.Errorf("%q: %s, %v", text, last, err)
		}
	}
}
