package upload

import (
	"os"
	"slices"
	"strings"

	"qianma/internal/sheet"
	"qianma/internal/sheet/listrows"
)

// listSurvey summarizes the files of a list before the list is opened.
type listSurvey struct {
	reason string   // the reason from the flags, or else the only reason that the rows have
	rows   bool     // at least one row can be sent
	adds   bool     // all files add rows to an existing list, as files of fixed rows do
	piped  bool     // a file cannot be read beforehand
	read   []Source // the files that were read

	contacts *listrows.Contacts
	title    string // the list's title, in a preview that opens no list
}

// isRegular reports whether a file can be read more than once.
func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// open opens the copy of a file. If a list came through a pipe, survey could not read it, so open collects its
// contacts.
func (cfg *Config) open(path string) (*sheet.File, error) {
	if cfg.Kind.Name == swabKind.Name {
		return cfg.openSwabs(path, cfg.Reading)
	}
	f, err := sheet.Open(path, cfg.Kind, cfg.Reading)
	if err != nil || !cfg.surveyed.piped {
		return f, err
	}
	return f, f.Each(func(r sheet.Row) error {
		cfg.surveyed.contacts.Add(listrows.EntryOf(f, &r))
		return nil
	})
}

// markListed annotates a row of a list with its unread cells and its person's other contacts. A fixed row also
// gets its original list, unless an option sets "adds".
func (cfg *Config) markListed(f *sheet.File, r *sheet.Row) {
	if cfg.Kind.Path != sheet.Restrictions.Path {
		return
	}
	listrows.MarkUnread(r)
	listrows.MarkOwnEvidence(f, r)
	listrows.MarkTitle(r, cfg.surveyed.title)
	if all := cfg.surveyed.contacts; all != nil {
		r.JSON = all.Mark(r.JSON, listrows.EntryOf(f, r))
	}
	if cfg.Reading.Set["adds"] == "" {
		listrows.MarkMended(r)
	}
}

// editionOf returns the id of the upload's list if its rows replace earlier versions. It returns "" if there
// is no list, or if some rows may only add to a list.
func (cfg *Config) editionOf(s *sheet.Summary) string {
	hasAddsField := cfg.Reading.Set["adds"] != "" || cfg.Reading.Columns["adds"] != "" || slices.Contains(s.Fields, "adds")
	mayBeFixedRows := s.Header == nil || slices.Contains(s.Header, "fix")
	if hasAddsField || mayBeFixedRows {
		return ""
	}
	if list := strings.TrimPrefix(cfg.Reading.Columns["list"], "="); strings.HasPrefix(list, "f_") {
		return list
	}
	return ""
}
