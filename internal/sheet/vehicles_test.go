package sheet

import (
	"strings"
	"testing"

	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/schema"
)

func TestAHauliersTable(t *testing.T) {
	const row = "贵A12345,440524188001010014,11010519491231002X,云岩区,510104,2022/4/20,2022年4月26日\n"
	table, err := OpenBytes([]byte("车牌号,押运员身份证号,司机身份证号,起运地,目的地,开始日期,有效期至\n"+row), schema.Vehicles, Options{})
	var got string
	if err == nil {
		err = table.Each(func(r record.Row) error { got += string(r.JSON); return nil })
	}
	for _, want := range []string{`"second_mate":{"number":"440524188001010014"}`, `"resident","number":"11010519491231002X"`, `"origin":"520103"`, `"until":"2022-04-26"`} {
		if err != nil || !strings.Contains(got, want) {
			t.Errorf("%s lacks %s: %v", got, want, err)
		}
	}
}

func TestAVoidRowAppliesForNoPass(t *testing.T) {
	table, err := OpenBytes([]byte("车牌号,司机身份证号,起运地,目的地,开始日期,有效期至,备注\n贵A12345,11010519491231002X,云岩区,510104,2022/4/20,2022/4/26,已作废\n"), schema.Vehicles, Options{})
	omitted := false
	if err == nil {
		err = table.Each(func(r record.Row) error { omitted = r.Reject != nil && r.Reject.Omitted; return nil })
	}
	if err != nil || !omitted {
		t.Errorf("omitted: %t, %v", omitted, err)
	}
}

func TestAMateOnALineAloneIsRejected(t *testing.T) {
	table, err := OpenBytes([]byte("车牌号,司机身份证号,随车人员身份证号,起运地,目的地,开始日期,有效期至\n,,440524188001010014,,,,\n"), schema.Vehicles, Options{})
	rejected := false
	if err == nil {
		err = table.Each(func(r record.Row) error { rejected = r.Reject != nil && !r.Reject.Omitted; return nil })
	}
	if err != nil || !rejected {
		t.Errorf("rejected: %t, %v", rejected, err)
	}
}
