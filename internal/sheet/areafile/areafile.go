package areafile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/domain/geo"
	"qianma/internal/domain/textfile"
	"qianma/internal/sheet"
)

// Limits of a file. All its rows are submitted as one proposal.
const (
	MaxBytes = 16 << 20
	maxRows  = 1000
)

// ErrLong is the error for a file that exceeds MaxBytes or maxRows.
var ErrLong = problem.New(problem.TooLarge, "the file has more than 16 MiB, or is not a national list and has more than 1,000 areas", "cut it in parts")

// File is a parsed file: either an edition of the national list, or rows.
type File struct {
	Edition *Edition `json:"edition,omitempty"`
	Rows    []Row    `json:"rows,omitempty"`
	Omitted int      `json:"omitted"` // the number of low-risk and lifted entries
	Notes   []string `json:"notes,omitempty"`
}

// Row is an area, or the reason why the row was rejected.
type Row struct {
	Line    int    `json:"line"` // the line in a table, or the feature's number in GeoJSON
	Sheet   string `json:"sheet,omitempty"`
	Area    *Area  `json:"row,omitempty"`
	Code    string `json:"code,omitempty"`
	Message string `json:"message,omitempty"`
	Fix     string `json:"fix,omitempty"`
	Subject string `json:"subject,omitempty"` // the Chinese header of the cell at fault
}

// Area is a row of POST /v1/areas/batch.
type Area struct {
	Division string        `json:"division,omitempty"`
	Words    string        `json:"words"`
	Grade    string        `json:"grade"`
	From     string        `json:"from,omitempty"`
	Until    string        `json:"until,omitempty"`
	Shape    *geo.Geometry `json:"shape,omitempty"`
}

func unreadable(message, fix string) error { return problem.New("unreadable_file", message, fix) }

// Read parses a file, detecting the format from its content. set has the datum and defaults for empty cells; "" means unset.
func Read(raw []byte, set map[string]string, opt sheet.Options) (*File, error) {
	if len(raw) > MaxBytes {
		return nil, ErrLong
	}
	given := map[string]string{}
	maps.Copy(given, set)
	maps.Copy(given, opt.Set)
	maps.DeleteFunc(given, func(field, value string) bool { return value == "" || field == "datum" || field == "columns" })
	opt.Set = given
	if text, err := textfile.Decode(raw); err == nil && bytes.Contains(text[:min(len(text), 200)], []byte("{")) {
		switch {
		case bytes.Contains(text, []byte(`"highlist"`)) || bytes.Contains(text, []byte(`"end_update_time"`)):
			return readEdition(text)
		case bytes.Contains(text, []byte(`"coordinates"`)) || bytes.Contains(text, []byte(`"features"`)):
			return readFeatures(text, geo.Datum(set["datum"]), opt)
		}
	}
	return readTable(raw, opt)
}

// Answer is Read for POST /v1/areas/file. There set may have columns too, which is sheet.Options.Columns as JSON.
func Answer(raw []byte, set map[string]string) ([]byte, error) {
	var opt sheet.Options
	if err := decode([]byte(cmp.Or(set["columns"], "null")), &opt.Columns); err != nil {
		return nil, err
	}
	f, err := Read(raw, set, opt)
	if err != nil {
		return nil, err
	}
	return json.Marshal(f)
}

func readTable(raw []byte, opt sheet.Options) (*File, error) {
	f := new(File)
	table, err := sheet.OpenBytes(raw, sheet.RiskAreas, opt)
	if err == nil {
		err = table.Each(f.add)
	}
	if err == nil && !slices.ContainsFunc(f.Rows, func(r Row) bool { return r.Area == nil }) { // a rejected row says more, and also blocks the file
		err = table.UnreadText()
	}
	if _, worded := errors.AsType[*problem.Problem](err); worded {
		return nil, err
	} else if err != nil {
		return nil, unreadable(err.Error(), "send a national list, GeoJSON, or a table with 区县, 风险区域, 风险等级, 开始时间 and 结束时间")
	}
	f.Notes = new(table.Summary()).Told()
	return f, nil
}

func (f *File) add(r sheet.Row) error {
	if len(f.Rows) == maxRows {
		return ErrLong
	}
	if bad := r.Reject; bad != nil && bad.Omitted {
		f.Omitted++
		return nil
	} else if bad != nil {
		f.Rows = append(f.Rows, Row{r.Line, r.Sheet, nil, bad.Code, bad.Message, bad.Fix, bad.Subject})
		return nil
	}
	var cells struct {
		Area
		Township, State string
	}
	if err := json.Unmarshal(r.JSON, &cells); err != nil {
		return err
	}
	if !strings.Contains(cells.Words, cells.Township) {
		cells.Words = cells.Township + cells.Words
	}
	if cells.Grade == "low" || cells.State == "lifted" {
		f.Omitted++
	} else {
		f.addOnce(Row{Line: r.Line, Sheet: r.Sheet, Area: &cells.Area})
	}
	return nil
}

// addOnce refuses a row that repeats an earlier one. Shapes do not tell areas apart.
func (f *File) addOnce(r Row) {
	terms := func(a Area) Area { a.Shape = nil; return a }
	if r.Area != nil && slices.ContainsFunc(f.Rows, func(above Row) bool { return above.Area != nil && terms(*above.Area) == terms(*r.Area) }) {
		r = Row{Line: r.Line, Sheet: r.Sheet, Code: "area_repeated", Message: "an earlier row has the same words and terms, so both would be one area",
			Fix: "write what tells them apart, such as the community or the building, into the words; or take one row out"}
	}
	f.Rows = append(f.Rows, r)
}

// decode unmarshals JSON. Its error gives the position of the fault without quoting the input.
func decode(text []byte, into any) error {
	err, where := json.Unmarshal(text, into), ""
	if err == nil {
		return nil
	}
	if bad, ok := errors.AsType[*json.SyntaxError](err); ok {
		where = fmt.Sprint("line ", 1+bytes.Count(text[:min(int(bad.Offset), len(text))], []byte("\n")))
	} else if bad, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		where = bad.Field
	}
	return unreadable("the JSON is cut off or faulty at "+cmp.Or(where, "a value"), "fetch or export the file again, and send it unchanged")
}
