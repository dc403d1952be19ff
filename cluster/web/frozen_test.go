package web

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"qianma/cluster/access"
)

func TestAFrozenServerOnlyReads(t *testing.T) {
	s, err := New(Config{Addr: "127.0.0.1:0", Frozen: true})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close(t.Context())
	for method, want := range map[string]int{"GET": http.StatusOK, "POST": http.StatusServiceUnavailable} {
		s.Mount(Route{Pattern: method + " /rows", Class: Normal, Access: access.Anyone, Handler: func(w http.ResponseWriter, _ *http.Request) error { return WriteJSON(w, http.StatusOK, 1) }})
		got := httptest.NewRecorder()
		if s.ServeHTTP(got, httptest.NewRequest(method, "/rows", nil)); got.Code != want {
			t.Errorf("%s: %d %s", method, got.Code, got.Body)
		}
	}
}
