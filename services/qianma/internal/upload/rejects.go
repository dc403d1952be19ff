package upload

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/listrows"
	"qianma/services/qianma/internal/cli/workbook"
)

// reportColumns are appended to a row's own cells. They are ignored when the file is uploaded again.
var reportColumns = []string{"row", "code", "message", "fix"}

// rejects writes a file of reported rows, each with its number, code, message and fix. The file can be edited
// in a spreadsheet and uploaded again. It holds personal data, so only its owner may read it. The first row
// creates a temporary file, which save renames.
type rejects struct {
	path     string // the final name
	header   []string
	columns  []int  // indexes of the source's columns to copy; nil if the rows are JSON
	width    int    // the number of columns in the source's header
	private  string // a private directory for the workbook's temporary files
	list     string // see meta.List
	options  string // see meta.Options
	replaces string // the file that save overwrites; "": none
	table    table
	temp     string
}

type table interface {
	Write(cells []string) error
	Close() error
}

// rejects prepares a file beside the source. kind is "doubtful", "omitted", or "" for rejected rows.
func (e *entry) rejects(kind string, header []string) *rejects {
	r := &rejects{path: e.meta.rejectedPath(), header: header, private: e.dir, list: e.meta.List, options: e.meta.Options}
	if kind != "" {
		ext := filepath.Ext(r.path)
		r.path = strings.TrimSuffix(strings.TrimSuffix(r.path, ext), ".rejected") + "." + kind + ext
	}
	if e.meta.Header == nil {
		return r
	}
	r.header, r.columns = nil, []int{}
	oldReportAt := len(header) // the index of reportColumns, if the source is itself a file of rejected rows
	for i := range header {
		if len(header)-i >= len(reportColumns) && slices.Equal(header[i:i+len(reportColumns)], reportColumns) {
			oldReportAt = i
		}
	}
	for i, name := range header {
		if i < oldReportAt || i >= oldReportAt+len(reportColumns) {
			r.header, r.columns = append(r.header, name), append(r.columns, i)
		}
	}
	r.width = len(header)
	return r
}

// rejectedPath returns the file for rejected rows: a workbook if the source is a workbook, and otherwise CSV.
func (m *meta) rejectedPath() string {
	if m.Rejected != "" {
		return m.Rejected
	}
	original := rejectedSuffix.ReplaceAllString(m.Beside, "")
	if strings.EqualFold(m.Type, "xlsx") {
		return original + ".rejected.xlsx"
	}
	return original + ".rejected.csv"
}

// rejectedSuffix matches the suffix of a file of rejected rows. The suffix is not repeated when rows are rejected
// again: day.csv.rejected.csv leads to day.csv.rejected-2.csv.
var rejectedSuffix = regexp.MustCompile(`(?i)\.rejected(-[0-9]+)?\.(csv|xlsx)$`)

func (r *rejects) add(row *sheet.Row, t *Notice) error {
	if r.table == nil {
		if err := r.open(); err != nil {
			return r.writeError(err)
		}
	}
	cells := append(r.sourceCells(row), strconv.Itoa(row.Number), t.Code, t.Message, listrows.Fix(row, sheet.Carry(row, t.Code, t.Fix, r.options), r.list))
	if r.columns != nil && len(row.Cells) > r.width {
		cells = append(cells, row.Cells[r.width:]...) // keep the cells beyond the header
	}
	if err := r.table.Write(cells); err != nil {
		return r.writeError(err)
	}
	return nil
}

// sourceCells returns the row's cells for r.header.
func (r *rejects) sourceCells(row *sheet.Row) []string {
	if r.columns == nil {
		return cellsOf(row, r.header)
	}
	cells := make([]string, len(r.columns))
	for i, column := range r.columns {
		if column < len(row.Cells) {
			cells[i] = row.Cells[column]
		}
	}
	return cells
}

func (r *rejects) open() error {
	out, err := os.CreateTemp(filepath.Dir(r.path), ".rejected-*") // mode 0600
	if err != nil {
		return err
	}
	r.temp = out.Name()
	if strings.EqualFold(filepath.Ext(r.path), ".xlsx") {
		r.table, err = workbook.New(out, r.private)
	} else {
		r.table, err = newCSV(out)
	}
	if err != nil {
		return errors.Join(err, out.Close())
	}
	return r.table.Write(append(slices.Clone(r.header), reportColumns...))
}

// writeError wraps a failure to write the file. The rows remain in the spool.
func (r *rejects) writeError(err error) error {
	return problem.Wrap(err, "rejected_unwritten", "the file of rejected rows cannot be written: "+err.Error(),
		"make room there, or name another place with --rejected FILE, and run the same command again: it goes on from here")
}

// save durably renames the file and returns its path, or "" if no row was added.
//
// An existing file may hold the only copy of some rows, or the user's edits, so the new file gets the next
// free number. An existing file is reused only if it is identical or empty.
func (r *rejects) save() (string, error) {
	if r.table == nil {
		return "", nil
	}
	err := r.table.Close()
	r.table = nil
	if err = errors.Join(err, syncPath(r.temp)); err != nil {
		return "", r.writeError(err)
	}
	for n := 1; ; n++ {
		path, rename := numbered(r.path, n), renameNew
		if r.replaces != "" {
			path, rename = r.replaces, atomicfile.Rename
		}
		err := rename(r.temp, path)
		if errors.Is(err, fs.ErrExist) {
			switch {
			case sameContent(r.temp, path):
				return path, nil
			case !isEmptyFile(path):
				continue
			}
			err = atomicfile.Rename(r.temp, path) // a script created the empty file to reserve the name
		}
		if err = errors.Join(err, syncPath(filepath.Dir(path))); err != nil {
			return "", r.writeError(err)
		}
		r.temp = ""
		return path, nil
	}
}

// discard removes what was not saved.
func (r *rejects) discard() {
	if r.table != nil {
		_ = r.table.Close()
	}
	if r.temp != "" {
		_ = os.Remove(r.temp)
	}
}
