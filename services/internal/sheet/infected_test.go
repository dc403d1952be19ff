package sheet_test

import (
	"fmt"
	"strings"
	"testing"

	"qianma/services/internal/sheet"
)

// Goal: a contact whose observation ended because they fell ill is not dropped as released.
func TestWhoBecameACaseIsNotOmitted(t *testing.T) {
	for want, cells := range map[string][]string{
		doubted: {"是否转为确诊=是", "是否转为确诊病例=Y", "是否转阳=是", "是否转疑似病例=是", "转确诊日期=2022-03-05", "转归=转为无症状感染者", "解除原因=确诊", "核酸结果=阳性", "备注=3月5日确诊，已转院", "outcome=confirmed",
			"是否确诊=确诊", "是否阳性=阳性", "密切接触者是否确诊=是", "密切接触者转归=确诊", "转归=阳性无症状", "最终检测结果=阳", "第7天核酸=+", "病例最终临床结局=确诊",
			"是否确诊=轻型", "第3次=阳性", "其他=无发热但已确诊", "备注=接触后第5天确诊", "备注=确诊病例的密接，本人转阳", "核酸=检出", "备注=核酸(+)", "备注=未解除前感染"},
		omitted: {"是否转为确诊=否", "是否转为确诊=", "是否无症状=是", "转归=未确诊", "备注=排除疑似", "备注=确诊病例的密接", "关联病例类型=确诊病例", "是否接触确诊病例=是", "确诊日期=2022-03-05", "核酸结果=阴性",
			"住址=贵阳", "住址=贵阳市阳关大道", "是否阳性=阴性", "是否确诊=无", "备注=确诊病例密接", "备注=与确诊病例同车", "备注=非无症状感染者", "确诊病例姓名=欧阳", "核酸检测次数=1", "note=not infected"},
	} {
		for _, pair := range cells {
			header, cell, _ := strings.Cut(pair, "=")
			for _, file := range []string{
				fmt.Sprintf("身份证号,%s,是否解除隔离\n<A>,%s,是", header, cell),
				fmt.Sprintf(`{"身份证号":"<A>","是否解除隔离":"是",%q:%q}`, header, cell),
			} {
				if got, _ := says(sheet.Restrictions, lines(file), listOptions()); got != want {
					t.Errorf("%s: %s, want %s", file, got, want)
				}
				if got, _ := says(sheet.Restrictions, lines(file), listOptions(header, "")); got != omitted {
					t.Errorf("%s with the column ignored: %s", file, got)
				}
				if got, _ := says(sheet.Restrictions, lines(file), listOptions("reason", "=confirmed")); got != omitted {
					t.Errorf("%s on a list of cases: %s", file, got)
				}
			}
		}
	}
	if got, _ := says(sheet.Restrictions, worksheets(t, "已解除", "身份证号,是否转为确诊\n<A>,是\n<B>,否"), listOptions()); got != doubted+" "+omitted {
		t.Errorf("on a worksheet of the released: %s", got)
	}
}
