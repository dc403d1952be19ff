package sheet_test

import (
	"os"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// Goal: a home that is given by its county's name is that county, and a name that only resembles one is not.
func TestAHomeMayBeACountysName(t *testing.T) {
	homes := map[string]string{
		"威宁县": "520526", "威宁自治县": "520526", "贵州省 贵阳市 云岩区": "520103", "黔南州都匀市": "522701", "520103001": "520103001",
		"广州市白云区": "广州市白云区", "遵义市云岩区": "遵义市云岩区", "云岩区转南明区": "云岩区转南明区", "钟山县": "钟山县",
	}
	table, err := os.ReadFile("../domain/divisions/guizhou.csv")
	if err != nil {
		t.Fatal(err)
	}
	names := map[string]string{}
	for line := range strings.Lines(string(table)) {
		cells := strings.Split(line, ",")
		code, name := cells[0], cells[1]
		if names[code] = name; len(code) == 6 {
			homes[name], homes[names[code[:4]]+name] = code, code
		}
	}
	for cell, want := range homes {
		if got, _ := says(sheet.Restrictions, lines("身份证号,区县\n<A>,"+cell), listOptions("区县", "division"), "division"); got != "ok:"+want {
			t.Errorf("a row in %s: %s, want %s", cell, got, want)
		}
		if got, err := sheet.Division(cell); got != want {
			t.Errorf("a lead in %s: %s, %v, want %s", cell, got, err, want)
		}
	}
}
