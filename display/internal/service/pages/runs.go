package pages

import (
	"cmp"
	"html"
	"io"
	"io/fs"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/internal/service/rest"
)

// Each drill or load run leaves a folder with its report, a self-contained HTML page. The page's title has
// the form "name: verdict".

const (
	reportPage     = "report.html"
	maxRuns        = 100     // how many runs are listed, the newest first
	maxReportBytes = 8 << 20 // bytes of a page
)

// Run is a drill or a load run that has left a report.
type Run struct {
	Kind    string `json:"kind"`
	Name    string `json:"name"`
	Verdict string `json:"verdict"`
	Held    bool   `json:"held"` // the run passed
	Ended   string `json:"ended_at"`
	Folder  string `json:"folder"`

	endedAt time.Time
}

// titlePattern matches a report's name and verdict. The verdict of a passed run ends in "held". A canary is a
// drill that must fail, and its verdict ends in "as it must be" if it did.
var titlePattern = regexp.MustCompile(`<title>(.+): (.+)</title>`)

func runOf(kind string, reports fs.FS, file string) (r Run, err error) {
	f, err := reports.Open(file)
	if err != nil {
		return r, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return r, err
	}
	head, err := io.ReadAll(io.LimitReader(f, 1024))
	match := titlePattern.FindSubmatch(head)
	if match == nil {
		return r, cmp.Or(err, fs.ErrInvalid)
	}
	r = Run{Kind: kind, Name: html.UnescapeString(string(match[1])), Verdict: strings.ToLower(html.UnescapeString(string(match[2]))), Folder: path.Dir(file), endedAt: info.ModTime()}
	r.Held = strings.HasSuffix(r.Verdict, "held") || strings.HasSuffix(r.Verdict, "as it must be")
	r.Ended = rest.FormatTime(r.endedAt.UnixMilli())
	return r, nil
}

// showRuns is GET /v1/runs. It skips unreadable reports.
func (h *Handler) showRuns(w http.ResponseWriter, _ *http.Request) error {
	all := []Run{}
	for kind, reports := range h.runs {
		_ = fs.WalkDir(reports, ".", func(file string, d fs.DirEntry, err error) error { // a missing folder has no reports
			if err != nil || d.Name() != reportPage {
				return nil
			}
			if _, err := fs.Stat(reports, path.Join(path.Dir(path.Dir(file)), reportPage)); err == nil {
				return nil // a load run within a drill, which the drill's report covers
			}
			if r, err := runOf(kind, reports, file); err == nil {
				all = append(all, r)
			}
			return nil
		})
	}
	slices.SortFunc(all, func(a, b Run) int { return cmp.Or(b.endedAt.Compare(a.endedAt), cmp.Compare(a.Folder, b.Folder)) })
	return web.WriteJSON(w, http.StatusOK, struct {
		Runs []Run `json:"runs"`
	}{all[:min(len(all), maxRuns)]})
}

// showRun is GET /v1/runs/report. It serves one report, sandboxed so that it can run no script and load nothing.
func (h *Handler) showRun(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	reports, name := h.runs[q.Get("kind")], path.Join(q.Get("folder"), reportPage)
	notFound := problem.New(problem.NotFound, "there is no report of this run here", "look at GET /v1/runs: a report is on the machine that the run was made on")
	if reports == nil || !fs.ValidPath(name) {
		return notFound
	}
	f, err := reports.Open(name)
	if err != nil {
		return notFound
	}
	defer f.Close()
	rest.GuardPage(w, "default-src 'none'; style-src 'unsafe-inline'; sandbox; frame-ancestors 'none'")
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	_, err = io.Copy(w, io.LimitReader(f, maxReportBytes))
	return err
}
