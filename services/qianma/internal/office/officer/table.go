package officer

import (
	"cmp"
	"encoding/csv"
	"io"
	"strings"
)

// writeTable writes rows as CSV. It escapes cells that a spreadsheet would evaluate as formulas.
func writeTable(to io.Writer, head []string, rows [][]string) error {
	w := csv.NewWriter(to)
	err := w.Write(head)
	for _, row := range rows {
		safe := make([]string, len(row))
		for i, cell := range row {
			safe[i] = asText(cell)
		}
		err = cmp.Or(err, w.Write(safe))
	}
	w.Flush()
	return cmp.Or(err, w.Error())
}

// asText keeps a spreadsheet from running a cell as a formula.
func asText(cell string) string {
	if cell != "" && strings.ContainsRune("=+-@\t\r\n＝＋－＠", []rune(cell)[0]) {
		return "'" + cell
	}
	return cell
}
