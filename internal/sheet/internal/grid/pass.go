package grid

// Selection presents some worksheets of a file as one table.
type Selection struct {
	Open   func() (Book, error)
	Sheets []*Worksheet
	Limit  int64 // on the total size of the rows

	// While the file is being opened, all passes over its worksheets share one book and one meter. Otherwise the file would
	// be decompressed once for each worksheet.
	First *Pass
}

type Pass struct {
	Book  Book
	Meter Meter
}

// ColumnWatch is a table that remembers which of its columns are hidden.
type ColumnWatch struct {
	Table
	Hidden indexSet
}

func (t *ColumnWatch) Each(fn func(*Record) error) error {
	return t.Table.Each(func(r *Record) error {
		t.Hidden = r.hiddenColumns
		return fn(r)
	})
}

func (w *Selection) Each(fn func(*Record) error) error {
	p := w.First
	if p == nil {
		b, err := w.Open()
		if err != nil {
			return err
		}
		defer b.Close()
		p = &Pass{b, Meter{Most: w.Limit}}
	}
	for _, s := range w.Sheets {
		err := p.Book.Rows(s, func(r *Record) error {
			if err := p.Meter.record(r); err != nil {
				return err
			}
			if len(w.Sheets) > 1 {
				r.Sheet = s.Name
			}
			if s.Hidden {
				r.look |= lookHiddenSheet
			}
			r.Placed, r.Unseen = true, r.hiddenReason(s.Meant)
			return fn(r)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
