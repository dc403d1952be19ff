package api

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"qianma/cluster/web"
	pb "qianma/middle-store/middlestorepb"
)

// overload has the server refuse one code. Its clock stands still, so that stays recent.
func (h *house) overload() {
	h.t.Helper()
	h.server.Bound(web.Vital, 0)
	defer h.server.Bound(web.Vital, atWork)
	gone, leave := context.WithCancel(context.Background())
	leave()
	w := httptest.NewRecorder()
	h.server.ServeHTTP(w, httptest.NewRequestWithContext(gone, "GET", h.base+"/v1/code?person="+somebody(99).String(), nil))
	if w.Code != http.StatusTooManyRequests {
		h.t.Fatalf("without a place: %d %s", w.Code, w.Body)
	}
}

func TestOverloadTurnsNobodyYellow(t *testing.T) {
	h := newHouse(t, 1)
	healthy, restricted, stranger := somebody(1), somebody(2), somebody(3)
	h.stores.know(healthy, pb.Person{Tubes: []pb.Tube{tested(pb.OutcomeNegative, 1, time.Hour)}})
	h.accept("/v1/restrictions", restrictionJSON(restricted, ""))
	h.overload()
	if a := h.show(healthy, ""); a.Colour != "green" {
		t.Fatalf("while the stores answer: %+v", a)
	}
	h.stores.kill("own", "other")
	if r := h.get("/v1/code?person=" + stranger.String()); r.status != http.StatusTooManyRequests || r.header.Get("Retry-After") == "" {
		t.Errorf("somebody of whom nothing was heard: %d %s", r.status, r.raw)
	}
	if a := h.show(restricted, ""); a.Colour != "red" {
		t.Errorf("somebody who is restricted: %+v", a)
	}
}
