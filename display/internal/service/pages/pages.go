package pages

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/internal/service/rest"
)

// policy returns the Content-Security-Policy of a page. It allows only the page's own scripts and images,
// the camera's picture, and connections to the given origins. styles is the value of style-src.
func policy(origins []string, styles string) string {
	return "default-src 'none'; script-src 'self'; style-src " + styles + "; img-src 'self' data:; media-src 'self' blob:; manifest-src 'self'; worker-src 'self'; " +
		"connect-src " + strings.Join(append([]string{"'self'"}, origins...), " ") + "; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"
}

// version returns a string that changes when a device must fetch its pages again. A device caches each page
// with its policy, so the version covers the origins as well as the files.
func version(files string, origins []string) string {
	return fmt.Sprintf("%s-%.4x", files, sha256.Sum256([]byte(strings.Join(origins, " "))))
}

func (h *Handler) showFile(w http.ResponseWriter, r *http.Request) error {
	return h.servePage(w, r, r.PathValue("file"))
}

func (h *Handler) showAsset(w http.ResponseWriter, r *http.Request) error {
	return h.servePage(w, r, "assets/"+r.PathValue("file"))
}

func (h *Handler) showPage(file string) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error { return h.servePage(w, r, file) }
}

func (h *Handler) servePage(w http.ResponseWriter, r *http.Request, file string) error {
	if h.files == nil {
		return problem.New(problem.NotFound, "this process was started without pages", "ask /v1/code, or see /plain")
	}
	styles := "'self'"
	if file == "ops.html" {
		styles += " 'unsafe-inline'" // the page embeds the reports of runs, which have inline styles
	}
	rest.GuardPage(w, policy(h.origins(), styles))
	if file == "index.html" { // it sorts testing sites by distance
		w.Header().Set("Permissions-Policy", "camera=(self), geolocation=(self), microphone=()")
	}
	if file == "version" {
		return web.WriteJSON(w, http.StatusOK, struct {
			Version string `json:"version"`
		}{version(h.files.Version(), h.origins())})
	}
	if file == "index.html" {
		w = cachedForAWeek{w}
	}
	return h.files.Serve(w, r, file)
}
