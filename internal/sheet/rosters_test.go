package sheet

import (
	"testing"

	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/schema"
)

func TestARosterIsTakenOnlyIfAllOfItIsRead(t *testing.T) {
	const a, b = "520103199003070011", "11010519491231002X"
	for _, kind := range []schema.Kind{schema.Measures, schema.Liftings, schema.Excuses} {
		for _, c := range []struct {
			table, ignored string
			whole          bool
		}{
			{"序号,姓名,身份证号,性别,班级,家长电话,备注\n1,张三," + a + ",男,三1班,13900000001,\n2,李四," + b + ",女,三2班,13900000002,", "", true},
			{"人员名单,\n姓名,身份证号\n张三," + a + "\n李四," + b, "", true},
			{"身份证号,是否同意\n" + a + ",是\n" + b + ",否", "", false},
			{"身份证号,备注\n" + a + ",\n" + b + ",当日请假", "", false},
			{"身份证号,备注\n" + a + ",\n" + b + ",同桌", "备注", true},
			{"姓名,身份证号\n张三," + a + "\n以下人员另行研究,\n李四," + b, "", false},
			{"未解除隔离人员名单,\n姓名,身份证号\n张三," + a + "\n李四," + b, "", false},
			{"实验小学麻疹名单,\n姓名,身份证号\n张三," + a + "\n李四," + b, "实验小学麻疹名单", true},
		} {
			var opt Options
			if kind.Name == schema.Measures.Name {
				opt.Set = map[string]string{"from": "2022-10-08"}
			}
			if c.ignored != "" {
				opt.Columns = map[string]string{c.ignored: ""}
			}
			f, err := OpenBytes([]byte(c.table), kind, opt)
			if err != nil {
				t.Fatal(err)
			}
			taken := 0
			err = f.EachOfRoster(func(r record.Row) error {
				if r.Reject == nil {
					taken++
				}
				return nil
			})
			if (err == nil && taken == 2) != c.whole {
				t.Errorf("%s: %d taken, %v, of\n%s", kind.Name, taken, err, c.table)
			}
		}
	}
}
