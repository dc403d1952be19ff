package sheet

import (
	"slices"

	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/schema"
)

// Probe opens a file to learn whether it is of the given kind. Even with an error, likely reports whether its table has the
// essential columns of swabs, results or doses: the sender's answers can supply the rest.
func Probe(path string, kind schema.Kind, opt Options) (f *File, likely bool, err error) {
	in, err := grid.InputAt(path)
	if err != nil {
		return nil, false, err
	}
	if f, err = openAs(in, kind, opt); f == nil {
		return nil, false, err
	}
	likely = f.hasEssentialColumns()
	if p := opt.Profile; p != nil && p.Mismatch != nil {
		return nil, likely || err == nil, mismatchError(p.Mismatch)
	}
	return f, likely, err
}

func (f *File) hasEssentialColumns() bool {
	if f.meaning.Shown == nil {
		return false
	}
	fields := f.meaning.FieldsOf(f.meaning.Shown)
	has := func(field string) bool { return slices.Contains(fields, field) }
	switch f.meaning.Kind.Name {
	case "registrations":
		return has(parse.DocumentNumber) && has("sampled_at")
	case "results":
		return has("outcome") && (has("tested_at") || has("reported_at"))
	}
	return has(parse.DocumentNumber) && has("product")
}
