package divisions

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
)

const prefectureDigits = 4

// Table lists one province with its prefectures, counties and townships, ordered by code.
// Codes have no trailing zeros: 52, 5201, 520102, 520102001. Callers must not change a Table.
type Table []Division

var (
	own     atomic.Pointer[Table]
	builtIn = sync.OnceValue(func() Table {
		table, err := ParseTable([]byte(Guizhou))
		if err != nil {
			panic(err) // the file is part of the build
		}
		return table
	})
)

// Own returns the divisions of the province that this process serves. The default is Guizhou.
func Own() Table {
	if table := own.Load(); table != nil {
		return *table
	}
	return builtIn()
}

// SetOwn sets the table that Own returns. Call it when the process starts: packages cache what they derive from Own.
func SetOwn(table Table) { own.Store(&table) }

// Within returns the divisions whose codes begin with prefix.
func (t Table) Within(prefix string) Table {
	position := func(code string) int {
		i, _ := slices.BinarySearchFunc(t, code, func(d Division, code string) int { return strings.Compare(d.Code, code) })
		return i
	}
	const afterDigits = ":"
	return t[position(prefix):position(prefix+afterDigits)]
}

// Name returns the name of a division, or "" if the table lacks the code.
func (t Table) Name(code string) string {
	if found := t.Within(code); len(found) > 0 && found[0].Code == code {
		return found[0].Name
	}
	return ""
}

// PrefecturesAndCounties returns each prefecture, followed by its counties.
func (t Table) PrefecturesAndCounties() Table {
	return slices.DeleteFunc(slices.Clone(t), func(d Division) bool { return len(d.Code) != prefectureDigits && len(d.Code) != countyDigits })
}

// ParseTable reads decoded CSV text whose first two columns are a code and a name, in either order. Titles and a header
// are optional.
// Codes may be padded with zeros, as the statistics bureau writes them. Villages are skipped.
func ParseTable(file []byte) (Table, error) {
	rows := csv.NewReader(bytes.NewReader(file))
	rows.FieldsPerRecord = -1
	names := map[string]string{}
	for {
		cells, err := rows.Read()
		if errors.Is(err, io.EOF) {
			return orderedTable(names)
		}
		if err != nil {
			return nil, err
		}
		line, _ := rows.FieldPos(0)
		if len(cells) > 1 && isNumber(cells[1]) && !isNumber(cells[0]) {
			cells[0], cells[1] = cells[1], cells[0]
		}
		isHeading := len(names) == 0 && !mayBeDivision(cells)
		if isHeading || strings.TrimSpace(strings.Join(cells, "")) == "" {
			continue
		}
		d, err := parseRow(cells)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", line, err)
		}
		if earlier, repeated := names[d.Code]; repeated && earlier != d.Name {
			return nil, fmt.Errorf("line %d: the code %s has two names", line, d.Code)
		}
		if len(d.Code) <= townshipDigits {
			names[d.Code] = d.Name
		}
	}
}

// mayBeDivision also holds for a row whose code is mistyped, so that the row is refused, and not skipped as a title.
func mayBeDivision(cells []string) bool {
	hasTwoCells := len(cells) > 1 && strings.TrimSpace(cells[1]) != ""
	return isNumber(cells[0]) || hasTwoCells && strings.ContainsAny(cells[0]+cells[1], "0123456789")
}

// isNumber also holds for a code that a spreadsheet has turned into 4.31002E+11, so that its row is refused.
func isNumber(cell string) bool {
	_, err := strconv.ParseFloat(strings.TrimSpace(cell), 64)
	return err == nil
}

func parseRow(cells []string) (Division, error) {
	lengths := []int{provinceDigits, prefectureDigits, countyDigits, townshipDigits, villageDigits}
	code := strings.TrimSpace(cells[0])
	if !slices.Contains(lengths, len(code)) || strings.Trim(code, "0123456789") != "" {
		return Division{}, errors.New("the code does not have 2, 4, 6, 9 or 12 digits")
	}
	if len(cells) < 2 || strings.TrimSpace(cells[1]) == "" {
		return Division{}, errors.New("the name is missing")
	}
	level, _ := slices.BinarySearch(lengths, len(strings.TrimRight(code, "0")))
	return Division{code[:lengths[level]], strings.TrimSpace(cells[1])}, nil
}

// orderedTable also validates that the divisions are those of one province.
func orderedTable(names map[string]string) (Table, error) {
	var table Table
	for _, code := range slices.Sorted(maps.Keys(names)) {
		table = append(table, Division{code, names[code]})
	}
	if len(table) < 2 || len(table[0].Code) != provinceDigits {
		return nil, errors.New("the file needs a row for the province, and rows for its divisions")
	}
	if inside := table.Within(table[0].Code); len(inside) < len(table) {
		return nil, fmt.Errorf("the code %s is outside the province %s", table[len(inside)].Code, table[0].Code)
	}
	return table, nil
}
