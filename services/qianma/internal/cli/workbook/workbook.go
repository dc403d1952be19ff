// Package workbook writes tables of text as .xlsx files. Rows are streamed to disk, so memory use stays
// constant. All cells are text, even if they look like numbers, dates or formulas.
package workbook

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/xuri/excelize/v2"
)

// Writer writes one workbook with a header and rows. When a sheet is full, it starts another with the same
// header.
type Writer struct {
	file      *os.File
	book      *excelize.File
	sheet     *excelize.StreamWriter
	temp      string
	textStyle int
	rows      int // rows on the current sheet
	head      []string
	sheets    int
}

// textFormat is the number format "@": what is typed into such a cell stays as it is.
const textFormat = 49

// New returns a Writer for file, which Close closes. temp is a private directory for temporary files, which
// are unlinked early so that a crash leaves nothing there. If temp is empty, the system's directory is used.
func New(file *os.File, temp string) (*Writer, error) {
	w := &Writer{file: file, temp: temp, book: excelize.NewFile(excelize.Options{TmpDir: temp})}
	var err error
	w.textStyle, err = w.book.NewStyle(&excelize.Style{NumFmt: textFormat})
	return w, err
}

// Write adds a row; the first one is the header.
func (w *Writer) Write(cells []string) error {
	if w.head == nil {
		w.head = cells
	}
	if w.sheet == nil || w.rows == excelize.TotalRows {
		if err := w.startSheet(); err != nil {
			return err
		}
		if w.sheets > 1 {
			if err := w.writeRow(w.head); err != nil {
				return err
			}
		}
	}
	return w.writeRow(cells)
}

func (w *Writer) writeRow(cells []string) error {
	w.rows++
	at, err := excelize.CoordinatesToCellName(1, w.rows)
	if err != nil {
		return err
	}
	row := make([]any, len(cells))
	for i, cell := range cells {
		row[i] = excelize.Cell{StyleID: w.textStyle, Value: cell}
	}
	if err := w.sheet.SetRow(at, row); err != nil {
		return err
	}
	if w.temp == "" || w.rows%unlinkEvery != 0 {
		return nil
	}
	return w.unlinkTempFiles()
}

// unlinkEvery is the number of rows between calls of unlinkTempFiles.
const unlinkEvery = 500

// unlinkTempFiles unlinks excelize's temporary files. Excelize keeps them open, and so can still use them.
func (w *Writer) unlinkTempFiles() error {
	left, err := filepath.Glob(filepath.Join(w.temp, "excelize-*"))
	for _, path := range left {
		err = errors.Join(err, os.Remove(path))
	}
	return err
}

// startSheet flushes the current sheet, if any, and starts the next.
func (w *Writer) startSheet() error {
	if w.sheet != nil {
		if err := w.sheet.Flush(); err != nil {
			return err
		}
	}
	w.sheets++
	w.rows = 0
	name := "Sheet" + string(rune('0'+w.sheets))
	if _, err := w.book.NewSheet(name); err != nil {
		return err
	}
	var err error
	w.sheet, err = w.book.NewStreamWriter(name)
	return err
}

// Close completes the file.
func (w *Writer) Close() error {
	var err error
	if w.sheet != nil {
		err = w.sheet.Flush()
	}
	if err == nil {
		err = w.book.Write(w.file)
	}
	return errors.Join(err, w.book.Close(), w.file.Close())
}
