package api_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"qianma/cluster/access/accesstest"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
)

func TestRoutesAreAsDescribed(t *testing.T) {
	accesstest.Routes(t, Static.Contract, api.WebRoutes(api.New(api.Config{})))
}

// A display for codes alone refuses every other route so that clients go on, has no count
// that others would copy, and runs only the jobs that its codes need.
func TestADisplayForCodesAlone(t *testing.T) {
	h := NewDisplay(t, 1)
	c := h.API.Config
	c.CodesOnly = true
	a := api.New(c)
	var served []string
	for _, r := range a.Routes() {
		method, path, _ := strings.Cut(r.Pattern, " ")
		if strings.HasPrefix(path, "/v1/") && r.Handler(httptest.NewRecorder(), httptest.NewRequest(method, "/", http.NoBody)) != api.ErrCodesOnly {
			served = append(served, strings.TrimPrefix(path, "/v1/"))
		}
	}
	if got := strings.Join(served, " "); got != "code code.png vaccinations opening sessions/passes verify keys figures/shown codes/batch persons/resolve citizens citizens/{person} declarations declarations/withdrawal sessions sessions/verified sessions sessions/endings areas areas/cities diseases outbreaks" {
		t.Errorf("it serves %s", got)
	}
	if _, err := a.TellCounts(t.Context(), nil); err == nil {
		t.Error("others would copy a count that it never makes")
	}
	var jobs []string
	for _, j := range a.Internals().Jobs {
		jobs = append(jobs, j.Name)
	}
	if got := strings.Join(jobs, " "); got != "closing-notice erasures follow-positives" {
		t.Errorf("it runs %s", got)
	}
}
