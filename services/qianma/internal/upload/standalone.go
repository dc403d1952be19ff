//go:build standalone || windows

package upload

import (
	"context"

	"qianma/cluster/problem"
)

// Flags select the province. The standalone uploader knows no data directory and no single endpoints.
type Flags struct {
	Endpoints string `help:"The file endpoints.json from the province's operators; default: the copy made at enrolment." placeholder:"FILE" type:"path" env:"QIANMA_ENDPOINTS"`
	Pass      string `help:"The enrolled folder; default: qianma in your settings folder." placeholder:"DIR" type:"path" env:"QIANMA_PASS"`

	Data     string   `kong:"-"`
	Endpoint []string `kong:"-"`
}

func locate(_ context.Context, f Flags) (*destination, error) {
	if f.Endpoints == "" {
		return nil, problem.New("not_enrolled", "this computer is not enrolled", "run qianma-upload enrol CODE, or name the enrolled folder with --pass")
	}
	return readEndpoints(f.Endpoints)
}
