package sheet

import (
	"slices"
	"time"
)

// Vehicles are a haulier's applications for passes. The person of a row is its driver.
var Vehicles = Kind{"vehicles", "display", "/v1/vehicles/batch", append([]column{
	{field: "plate", headers: []string{"plate", "车牌号", "车牌号码", "车辆号牌", "号牌号码", "牵引车号牌", "牵引车车牌号"}, standIns: []string{"车牌", "车号"}, required: true, read: text},
	{field: "origin", headers: []string{"origin", "出发地", "起运地", "始发地", "起点", "装货地"}, required: true, read: home},
	{field: "destination", headers: []string{"destination", "目的地", "到达地", "终点", "卸货地"}, required: true, read: home},
	{field: "from", headers: []string{"from", "开始日期", "起始日期", "有效期自", "有效期起"}, standIns: []string{"出发日期", "开始时间"}, required: true, read: date},
	{field: "until", headers: []string{"until", "结束日期", "截止日期", "有效期至", "有效期止"}, standIns: []string{"结束时间"}, required: true, read: date},
	{field: "via", headers: []string{"via", "途经", "途经地", "通行线路", "运输路线"}, read: text},
	{field: "cargo", headers: []string{"cargo", "货物", "货物名称", "货物种类", "物资名称", "运输物资"}, read: text},
	{field: "mate.number", headers: append([]string{"mate"}, numbersOf("随车人员", "随车人员1", "副驾驶", "副驾驶员")...), read: mateNumber},
	{field: "second_mate.number", headers: append([]string{"second_mate"}, numbersOf("随车人员2", "押运员")...), read: mateNumber},
}, driverColumns()...)}

func numbersOf(people ...string) (headers []string) {
	for _, who := range people {
		headers = append(headers, who+"身份证号", who+"身份证号码", who+"身份证", who+"证件号码")
	}
	return headers
}

func driverColumns() []column {
	more := map[string][]string{documentNumber: numbersOf("驾驶员", "司机"), dropped: {"驾驶员姓名", "司机姓名"}}
	all := slices.Clone(personColumns)
	for i, c := range all {
		all[i].headers = slices.Concat(c.headers, more[c.field])
	}
	return all
}

func mateNumber(s string, zone *time.Location) (string, error) {
	if isNothing(s) {
		return "", nil
	}
	s, err := code(s, zone)
	if err != nil {
		return "", err
	}
	d, _, err := document("resident", s, "")
	return d.Number, err
}
