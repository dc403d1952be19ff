package table

import (
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
)

// mateNames matches the header of the names of crew members other than the driver.
var mateNames = lazyregexp.New(`^(?:[随跟同]车|[同随]行|押运|副驾驶?)人?员?[0-9]?(?:姓名)?[0-9]?$`)

var (
	driverNames = lazyregexp.New(`^(?:驾驶员|司机)(?:姓名)?$`)
	crewName    = lazyregexp.New(`(?:^|[、,，;；/／\s\p{Zs}])\p{Han}{2}`) // the start of a name
)

// matesIn counts the people whom a filled cell names, other than the first driver.
func matesIn(header, cell string) int {
	names := max(1+strings.Count(cell, "、"), len(crewName.FindAllString(cell, -1)))
	switch key := celltext.HeaderKey(header); {
	case mateNames.MatchString(key):
		return names
	case driverNames.MatchString(key):
		return names - 1
	}
	return 0
}

// missingMate rejects a haulier's row that names more mates than it has numbers for: no check would read their codes.
func (t *tableRows) missingMate(r *grid.Record) *reject.Reject {
	if plate := t.encoder.Kind.At("plate"); plate < 0 || t.values[plate] == "" { // a malformed row has no values, and its own reason
		return nil
	}
	filled := func(cell string) bool { return celltext.Clean(cell) != "" && !celltext.IsNothing(celltext.Clean(cell)) }
	numbers := 0
	for _, field := range []string{"mate.number", "second_mate.number"} {
		if filled(t.values[t.encoder.Kind.At(field)]) {
			numbers++
		}
	}
	for i, header := range t.layout.Head {
		if i >= len(r.Cells) || !filled(r.Cells[i]) || t.meaning.IsSilenced(header) {
			continue
		}
		if numbers -= matesIn(header, r.Cells[i]); numbers < 0 {
			return &reject.Reject{Code: reject.CodeInDoubt, Message: t.layout.Called(i) + " names a crew member who would not be on the vehicle pass",
				Fix: "give each mate's number alone under 随车人员身份证号 or 押运员身份证号; if they do not ride along, empty that cell"}
		}
	}
	return nil
}
