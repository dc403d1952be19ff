package drill

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
)

func TestADrillDoesNotStartWhereItsTrafficIsRefused(t *testing.T) {
	for status, refused := range map[int]bool{http.StatusOK: false, http.StatusTemporaryRedirect: true} {
		display := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Location", "https://"+r.Host)
			w.WriteHeader(status)
		}))
		err := checkPlainHTTP(t.Context(), []topology.Process{{Subsystem: catalog.Display, HTTP: display.Listener.Addr().String()}})
		display.Close()
		if (err != nil) != refused {
			t.Errorf("status %d: %v", status, err)
		}
	}
}
