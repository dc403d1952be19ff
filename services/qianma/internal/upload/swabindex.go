package upload

import (
	"bufio"
	"cmp"
	"hash/maphash"
	"os"
	"slices"
	"sort"

	"qianma/internal/sheet"
)

// swabIndex finds the swabs of a combined file by line and by tube. The registrations lie in a temporary file, and
// memory holds 36 bytes for each row.
type swabIndex struct {
	file   *os.File
	seed   maphash.Seed
	sheets []string
	byLine []fileSwab // sorted by line, and then in the file's order
	byTube []int32    // the swabs in byLine that have a registration, sorted by tube and number
}

// fileSwab is a row of the file, read as a swab.
type fileSwab struct {
	tube         uint64 // a hash of the barcode
	offset       int64  // the registration's offset in the temporary file
	size         int32  // the registration's size; 0 if the row is rejected or omitted
	line, number int32
	sheet        uint16 // an index into sheets
	omitted      bool
}

// indexSwabs reads a file's swabs. It writes their registrations to out, which must stay open while the index is used.
// If the swabs cannot be read, the error has the type unreadable.
func indexSwabs(f *sheet.File, out *os.File) (*swabIndex, error) {
	x := &swabIndex{file: out, seed: maphash.MakeSeed()}
	buffer, offset := bufio.NewWriterSize(out, 1<<16), int64(0)
	err := f.Each(func(row sheet.Row) error {
		if !slices.Contains(x.sheets, row.Sheet) {
			x.sheets = append(x.sheets, row.Sheet)
		}
		x.byLine = append(x.byLine, fileSwab{
			tube: x.hash(tubeOf(row.JSON)), offset: offset, size: int32(len(row.JSON)), line: int32(row.Line), number: int32(row.Number),
			sheet: uint16(slices.Index(x.sheets, row.Sheet)), omitted: row.Reject != nil && row.Reject.Omitted,
		})
		offset += int64(len(row.JSON))
		_, err := buffer.Write(row.JSON)
		return err
	})
	if writeErr := buffer.Flush(); writeErr != nil { // it repeats the error of a write
		return nil, writeErr
	}
	if err != nil {
		return nil, unreadable{err}
	}
	slices.SortFunc(x.byLine, func(a, b fileSwab) int { return cmp.Or(cmp.Compare(a.line, b.line), cmp.Compare(a.number, b.number)) })
	x.byTube = make([]int32, 0, len(x.byLine))
	for i, swab := range x.byLine {
		if swab.size > 0 {
			x.byTube = append(x.byTube, int32(i))
		}
	}
	slices.SortFunc(x.byTube, func(i, j int32) int {
		a, b := &x.byLine[i], &x.byLine[j]
		return cmp.Or(cmp.Compare(a.tube, b.tube), cmp.Compare(a.number, b.number))
	})
	return x, nil
}

func (x *swabIndex) hash(tube string) uint64 { return maphash.String(x.seed, tube) }

// swabOf returns the swab in a result's row. A result on a line of its own gets the first swab of its tube.
func (x *swabIndex) swabOf(result *sheet.Row) (_ fileSwab, found bool) {
	tube, onLine := x.hash(tubeOf(result.JSON)), x.onLine(result.Line)
	isOfRow := func(s fileSwab) bool {
		name := x.sheets[s.sheet]
		sameSheet := name == result.Sheet || name == "" || result.Sheet == ""
		return sameSheet && (s.tube == tube || s.size == 0)
	}
	if len(onLine) > 0 { // JSON may have all its rows on one line
		if i := result.Number - int(onLine[0].number); i >= 0 && i < len(onLine) && isOfRow(onLine[i]) {
			return onLine[i], true
		}
	}
	if i := slices.IndexFunc(onLine, isOfRow); i >= 0 {
		return onLine[i], true
	}
	i, found := slices.BinarySearchFunc(x.byTube, tube, func(at int32, tube uint64) int { return cmp.Compare(x.byLine[at].tube, tube) })
	if !found {
		return fileSwab{}, false
	}
	return x.byLine[x.byTube[i]], true
}

func (x *swabIndex) onLine(line int) []fileSwab {
	first := func(line int) int {
		return sort.Search(len(x.byLine), func(i int) bool { return int(x.byLine[i].line) >= line })
	}
	return x.byLine[first(line):first(line+1)]
}

// registration returns a swab's row for the province. The swab must have one.
func (x *swabIndex) registration(s fileSwab) ([]byte, error) {
	raw := make([]byte, s.size)
	_, err := x.file.ReadAt(raw, s.offset)
	return raw, err
}
