package pages

import "net/http"

// cachedForAWeek lets a browser open a page without asking, so that a web view without a service worker
// shows its saved code while the proxy is silent. The phone's page fetches itself again when Version changes.
type cachedForAWeek struct{ http.ResponseWriter }

func (w cachedForAWeek) allowCaching() { w.Header().Set("Cache-Control", "max-age=604800") }

func (w cachedForAWeek) WriteHeader(status int) {
	w.allowCaching()
	w.ResponseWriter.WriteHeader(status)
}

func (w cachedForAWeek) Write(body []byte) (int, error) {
	w.allowCaching()
	return w.ResponseWriter.Write(body)
}
