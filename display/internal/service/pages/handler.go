// Package pages serves the pages for browsers, and the reports of drills and load runs. It reads
// nothing about people.
package pages

import (
	"io/fs"

	"qianma/cluster/web"
)

// Handler answers the part's routes. It is safe for concurrent use.
type Handler struct {
	files   *web.Static      // nil: there are no pages
	origins func() []string  // the province's origins, to which pages may connect
	runs    map[string]fs.FS // folders of reports, by kind: "drill" or "load"
}

func New(files *web.Static, origins func() []string, runs map[string]fs.FS) *Handler {
	return &Handler{files, origins, runs}
}
