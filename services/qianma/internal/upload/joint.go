package upload

import (
	"cmp"
	"slices"

	"qianma/internal/sheet"
)

// jointRejects collects the rejected swabs and results of a combined file in one file. Each line appears once, so that
// uploading the fixed line sends both. The swabs and the results are uploaded as two halves, and each half rewrites the
// file when it ends. A half that a later run resumes gets its own file.
type jointRejects struct {
	swabs, results rejectedHalf
	path           string   // "" until the file is written
	sum            checksum // the checksum of the file as it was written
}

type rejectedHalf struct {
	lines   []rejectedLine
	options string // see meta.Options
}

type rejectedLine struct {
	row    sheet.Row
	notice Notice
}

// half resets and returns the half for the kind of the spool entry m.
func (j *jointRejects) half(m *meta) *rejectedHalf {
	h := &j.results
	if m.Kind == swabKind.Name {
		h = &j.swabs
	}
	*h = rejectedHalf{options: m.Options}
	return h
}

// lines returns the lines of both halves. A line that is in both gets the notice that names its fault.
func (j *jointRejects) lines() []rejectedLine {
	type place struct {
		sheet string
		line  int
	}
	lines, swabAt := slices.Clone(j.swabs.lines), map[place][]int{}
	for i, l := range lines {
		at := place{l.row.Sheet, l.row.Line}
		swabAt[at] = append(swabAt[at], i)
	}
	for _, result := range j.results.lines {
		onLine := swabAt[place{result.row.Sheet, result.row.Line}]
		i := slices.IndexFunc(onLine, func(i int) bool { return slices.Equal(lines[i].row.Cells, result.row.Cells) })
		if i < 0 {
			lines = append(lines, result)
			continue
		}
		swab := &lines[onLine[i]].notice
		message := swab.Message + "; " + result.notice.Message
		if result.notice.Code != codeSwabRejected {
			*swab = result.notice
		}
		swab.Message = message
	}
	slices.SortStableFunc(lines, func(a, b rejectedLine) int {
		return cmp.Or(cmp.Compare(a.row.Sheet, b.row.Sheet), cmp.Compare(a.row.Line, b.row.Line))
	})
	return lines
}

// save writes the lines to out, and returns its path. It replaces the other half's file, unless that file was edited.
func (j *jointRejects) save(out *rejects) (path string, err error) {
	out.options = sheet.JoinCarried(j.swabs.options, j.results.options)
	for _, l := range j.lines() {
		if err := out.add(&l.row, &l.notice); err != nil {
			return "", err
		}
	}
	if j.path != "" && j.sum.matches(j.path) {
		out.replaces = j.path
	}
	if j.path, err = out.save(); err != nil || j.path == "" {
		return "", err
	}
	j.sum, err = checksumOf(j.path)
	return j.path, err
}
