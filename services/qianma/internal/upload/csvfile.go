package upload

import (
	"bufio"
	"encoding/csv"
	"errors"
	"os"
	"regexp"
	"strings"
)

// csvFile writes CSV that a spreadsheet shows unchanged after a double click. The file begins with a byte-order mark,
// because a Chinese spreadsheet otherwise assumes GBK. Cells that would be calculated or rounded are marked as text.
type csvFile struct {
	file  *os.File
	out   *bufio.Writer
	cells *csv.Writer
}

func newCSV(file *os.File) (*csvFile, error) {
	out := bufio.NewWriterSize(file, 1<<16)
	_, err := out.WriteString("\ufeff")
	return &csvFile{file, out, csv.NewWriter(out)}, err
}

func (c *csvFile) Write(cells []string) error {
	shown := make([]string, len(cells))
	for i, cell := range cells {
		shown[i] = cell
		if needsTextMark(cell) {
			shown[i] = `="` + strings.ReplaceAll(cell, `"`, `""`) + `"`
		}
	}
	return c.cells.Write(shown)
}

func (c *csvFile) Close() error {
	c.cells.Flush()
	return errors.Join(c.cells.Error(), c.out.Flush(), c.file.Close())
}

// longNumber matches cells that a spreadsheet alters: it drops leading zeros, keeps 15 digits and shows 12, reads 1E5
// as a number, and reads 3-4 as a date. textMark matches a cell that is already marked as text.
var (
	longNumber = regexp.MustCompile(`^(0[0-9]+|[0-9]{12,}|[0-9]+[eE][0-9]+|[0-9]{1,2}[-/][0-9]{1,2}|[0-9]{1,2}[-/.][0-9]{1,2}[-/.][0-9]{2,4}( .*)?)$`)
	textMark   = regexp.MustCompile(`^="[^"]*"$`)
)

// needsTextMark reports whether a spreadsheet would alter the cell.
func needsTextMark(cell string) bool {
	if cell == "" || textMark.MatchString(cell) {
		return false
	}
	return strings.ContainsRune("=+-@\t\r", rune(cell[0])) || longNumber.MatchString(cell)
}
