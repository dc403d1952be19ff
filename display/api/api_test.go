package api_test

import (
	"bytes"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"qianma/cluster/web"
	"qianma/display/api"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/approval/office"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/contract/urgency"
)

// TestEveryRouteIsDescribed holds the list of handlers against openapi.yaml,
// both ways.
func TestEveryRouteIsDescribed(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromData(Static.Contract)
	if err != nil {
		t.Fatal(err)
	}
	var described, served []string
	for path, item := range doc.Paths.Map() {
		for method := range item.Operations() {
			described = append(described, method+" "+path)
		}
	}
	for _, r := range (&api.API{}).Routes() {
		served = append(served, strings.NewReplacer("{$}", "", "...}", "}").Replace(r.Pattern))
	}
	slices.Sort(described)
	slices.Sort(served)
	if !slices.Equal(described, served) {
		t.Fatalf("described %q\nserved    %q", described, served)
	}
}

// TestEveryCodeIsExplainedAndDescribed: a code that a row can carry has words,
// and stands in openapi.yaml.
func TestEveryCodeIsExplainedAndDescribed(t *testing.T) {
	o := office.Office{Kinds: Static.Kinds}
	for _, code := range slices.Concat(rest.Codes(), Static.Kinds.Codes(), []string{approvals.CodeAwaits}) {
		p := o.Explain(code)
		if p.Message == "" || p.Fix == "" {
			t.Errorf("%s has no words", code)
		}
		if !strings.Contains(string(Static.Contract), code) {
			t.Errorf("%s is not in openapi.yaml", code)
		}
	}
	for _, code := range rules.Codes() {
		if rest.Explain(code) == nil {
			t.Errorf("%s is not explained", code)
		}
	}
	if rest.Explain("no such code") != nil {
		t.Error("words for nothing")
	}
}

func TestShowingAndCheckingACodeIsVital(t *testing.T) {
	for _, r := range (&api.API{}).Routes() {
		want := web.Normal
		switch r.Pattern {
		case "GET /v1/code", "GET /v1/opening", "POST /v1/verify", "POST /v1/sessions/passes":
			want = web.Vital
		case "GET /v1/vaccinations", "GET /v1/areas", "GET /v1/areas/cities", "GET /v1/diseases", "GET /v1/outbreaks", "GET /outbreaks", "POST /v1/immunisations/lookup", "POST /v1/immunisations/check", "POST /v1/immunisations/file", "GET /v1/templates", "POST /v1/retention/plan", "POST /v1/booths/looks":
			want = web.Optional
		}
		if r.Class != want {
			t.Errorf("%s is %v", r.Pattern, r.Class)
		}
		if r.Class == web.Vital && urgency.RuleOf(r.Pattern) == nil {
			t.Errorf("%s is vital, but the proxy has no rule for it", r.Pattern)
		}
	}
}

func TestContractAndPageAreServed(t *testing.T) {
	h := NewDisplay(t, 1)
	if r := h.Get("/openapi.yaml"); r.Status != http.StatusOK || !bytes.Equal(r.Raw, web.Contract(Static.Contract)) {
		t.Fatal(r.Status)
	}
	for path, kind := range map[string]string{"/": "text/html", "/gate": "text/html", "/booth": "text/html", "/lab": "text/html", "/office": "text/html", "/ops": "text/html", "/sw.js": "text/javascript", "/page/version": "application/json", "/page/app.js": "text/javascript"} {
		r := h.Get(path)
		if r.Status != http.StatusOK || !strings.HasPrefix(r.Header.Get("Content-Type"), kind) || !strings.Contains(r.Header.Get("Content-Security-Policy"), "default-src 'none'") {
			t.Errorf("%s: %d %v", path, r.Status, r.Header)
		}
	}
	if r := h.Get("/page/none.js"); r.Status != http.StatusNotFound {
		t.Fatal(r.Status)
	}
}
