package upload

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"time"

	"qianma/internal/sheet"
	"qianma/services/client"
)

// Goal: a resumed upload of sites counts from when it began, so that it undoes no later change.
func TestSpooledSitesStateTheirAge(t *testing.T) {
	for stored, old := range map[string]bool{
		`{"format":4,"kind":"sites","begun":"2022-01-19T12:00:00+08:00"}`: true,
		`{"format":4,"kind":"sites"}`:                                     false,
	} {
		var e entry
		if err := json.Unmarshal([]byte(stored), &e.meta); err != nil {
			t.Fatal(err)
		}
		q := queryAtNode(t, newRun(Config{Kind: sheet.Sites}, &e).sender)
		if age, _ := time.ParseDuration(q.Get("age")); q.Has("age") != old || old && age < time.Hour {
			t.Errorf("%s is sent with %v", stored, q)
		}
	}
}

// Goal: a check, which has no spool, is judged as a new upload is.
func TestCheckedSitesStateTheirAge(t *testing.T) {
	if q := queryAtNode(t, newSender(&Config{Kind: sheet.Sites}, sheet.Sites.Path)); !q.Has("age") || !q.Has("ack") {
		t.Errorf("they are sent with %v", q)
	}
}

// queryAtNode is what one node gets of a request that was made without an age.
func queryAtNode(t *testing.T, s *sender) url.Values {
	t.Helper()
	got := make(chan url.Values, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { got <- r.URL.Query() }))
	defer server.Close()
	if _, err := client.Send(t.Context(), s.api.HTTP, server.URL, client.Request{Path: s.path + "?ack=committed"}); err != nil {
		t.Fatal(err)
	}
	return <-got
}
