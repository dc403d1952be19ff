package town

import (
	"context"
	"errors"
	"net/http"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/topology"
	"qianma/services/client"
)

// CanHost returns an error unless the province enforces access, and COVID-19 is declared for the town.
// A drill declares no outbreak itself, because that would concern real people.
func CanHost(ctx context.Context, data string, t *topology.Topology) error {
	p, err := connect(data, t)
	if err != nil {
		return err
	}
	defer p.transport.CloseIdleConnections()
	var control struct{ Mode string }
	if _, err := p.call(ctx, supervisor, displayRequest("/v1/access", nil), &control); err != nil {
		return err
	}
	if control.Mode != "enforce" {
		return errors.New("a town needs a province that enforces access; start one with qianma up")
	}
	var declared struct {
		Outbreaks []struct{ Disease, Division, State string }
	}
	if _, err := p.call(ctx, supervisor, displayRequest("/v1/outbreaks", nil), &declared); err != nil {
		return err
	}
	for _, o := range declared.Outbreaks {
		active := o.Disease == "covid-19" && o.State == "in_force"
		if active && access.Above(o.Division, townCounty) {
			return nil
		}
	}
	return errors.New("no outbreak of COVID-19 covers the town's county " + townCounty + "; rehearse on a new province")
}

// unusedRun returns a run number that the province has not seen, judging by the run's first tube.
func (p *province) unusedRun(ctx context.Context) (int, error) {
	first := int(time.Now().Unix() % runsMax)
	for i := range runsMax {
		run := (first + i) % runsMax
		_, err := p.call(ctx, supervisor, client.Request{Subsystem: catalog.Nucleic, Path: "/v1/tubes/" + barcode(run, 1)}, nil)
		if statusOf(err) == http.StatusNotFound {
			return run, nil
		} else if err != nil {
			return 0, err
		}
	}
	return 0, errors.New("the province has the people of every possible town; rehearse on a new province")
}
