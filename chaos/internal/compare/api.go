package compare

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"

	"qianma/chaos/internal/history"
)

// API is the operations below /v1 of some subsystems. Pages are not compared.
type API struct {
	Operations []Operation
}

// processRoutes matches the routes that every process has, about itself and its callers. They are not compared.
var processRoutes = regexp.MustCompile(`^/v1/(access|audit|doors|marks|mishaps|monitor|status)\b`)

// Operation is a route as its OpenAPI file describes it.
type Operation struct {
	Subsystem, Method, Path string
	spec                    *openapi3.Operation
}

// Route names the operation in reports and corrections.
func (o Operation) Route() string { return o.Subsystem + " " + o.Method + " " + o.Path }

// LoadAPI asks a province for its OpenAPI files.
func LoadAPI(p history.Province, subsystems ...string) (*API, error) {
	api := new(API)
	for _, subsystem := range subsystems {
		answer, err := Request{Subsystem: subsystem, Method: http.MethodGet, URL: "/openapi.yaml"}.Send(p)
		if err != nil {
			return nil, err
		}
		file, err := openapi3.NewLoader().LoadFromData([]byte(answer.Body))
		if err != nil {
			return nil, fmt.Errorf("the OpenAPI file of %s: %w", subsystem, err)
		}
		for path, item := range file.Paths.Map() {
			for method, spec := range item.Operations() {
				if strings.HasPrefix(path, "/v1/") && !processRoutes.MatchString(path) {
					spec.Parameters = append(spec.Parameters, item.Parameters...)
					api.Operations = append(api.Operations, Operation{subsystem, method, path, spec})
				}
			}
		}
	}
	// Letters sort before "{", so find meets /v1/lists/check before /v1/lists/{list}.
	slices.SortFunc(api.Operations, func(a, b Operation) int { return strings.Compare(a.Route(), b.Route()) })
	return api, nil
}

func (a *API) routeOf(subsystem string, r *http.Request) string {
	if o, found := a.find(subsystem, r.Method, r.URL.EscapedPath()); found {
		return o.Route()
	}
	return subsystem + " " + r.Method + " " + r.URL.Path
}

func (a *API) find(subsystem, method, path string) (Operation, bool) {
	segments := strings.Split(path, "/")
	matches := func(pattern, segment string) bool { return pattern == segment || strings.HasPrefix(pattern, "{") }
	for _, o := range a.Operations {
		if o.Subsystem != subsystem || o.Method != method {
			continue
		}
		if slices.EqualFunc(strings.Split(o.Path, "/"), segments, matches) {
			return o, true
		}
	}
	return Operation{}, false
}
