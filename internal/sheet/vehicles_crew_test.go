package sheet

import (
	"cmp"
	"strings"
	"testing"

	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

func TestAnUnknownColumnOfACrewIsOfferedAsAMate(t *testing.T) {
	const table = "车牌号,驾驶员身份证号,同行人员身份证号,出发地,目的地,开始日期,截止日期\n贵A12345,11010519491231002X,520103199003070010,云岩区,510104,2022-04-20,2022-04-26\n"
	f, err := OpenBytes([]byte(table), schema.Vehicles, Options{})
	if err == nil {
		err = f.Each(func(record.Row) error { return nil })
	}
	if err == nil || !strings.Contains(err.Error(), "HEADER=mate") {
		t.Errorf("the answer is %v", err)
	}
}

func TestANamedMateIsNotLeftOffThePass(t *testing.T) {
	for _, c := range [][3]string{
		{"随车人员", "李四520103199003070010", reject.CodeInDoubt},
		{"随车人员姓名,随车人员身份证号", "李四,", reject.CodeInDoubt},
		{"随车人员姓名,随车人员身份证号", "李四、王五,520103199003070010", reject.CodeInDoubt},
		{"随车人员姓名,随车人员身份证号,押运员", "李四,520103199003070010,王五", reject.CodeInDoubt},
		{"随车人员姓名,随车人员身份证号", "李四,520103199003070010"},
		{"随车人员姓名,随车人员身份证号", "无,无"},
		{"随车人员姓名,随车人员身份证号", "李四，王五,520103199003070010", reject.CodeInDoubt},
		{"随车人员姓名,随车人员身份证号", "李四/王五,520103199003070010", reject.CodeInDoubt},
		{"随车人员姓名,随车人员身份证号", "李四 王五,520103199003070010", reject.CodeInDoubt},
		{"随车人员姓名,随车人员身份证号", "李 四,520103199003070010"},
		{"随行人员", "李四", reject.CodeInDoubt},
		{"驾驶员姓名", "张三、李四", reject.CodeInDoubt},
		{"驾驶员姓名", "张三"},
		{"驾驶员姓名,随车人员身份证号", "张三、李四,520103199003070010"},
		{"随车人员,备注", "李四,已作废", reject.CodeExcluded},
	} {
		table := "车牌号,驾驶员身份证号,出发地,目的地,开始日期,截止日期," + c[0] + "\n贵A12345,11010519491231002X,云岩区,510104,2022-04-20,2022-04-26," + c[1] + "\n"
		got := "no row"
		f, err := OpenBytes([]byte(table), schema.Vehicles, Options{})
		if err == nil {
			err = f.Each(func(r record.Row) error { got = cmp.Or(r.Reject, new(reject.Reject)).Code; return nil })
		}
		if err != nil || got != c[2] {
			t.Errorf("%v: %q, %v", c, got, err)
		}
	}
}
