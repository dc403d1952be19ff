package codeserver

import (
	"context"
	"fmt"
	"math"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/node"
	"qianma/cluster/web"
)

// registerStatus adds the endpoints, checks and metrics for `qianma status` and Prometheus.
func (s *Service) registerStatus() {
	s.Web.HandleClass(web.Operations, "GET /v1/marks", func(w http.ResponseWriter, _ *http.Request) error {
		answer := node.MarksAnswer{Process: s.Config.Name, Origins: map[string]node.MarkJSON{}}
		node.Marks(s.facts.Marks(), answer.Origins)
		return web.WriteJSON(w, http.StatusOK, answer)
	})
	s.Web.HandleClass(web.Operations, "GET /v1/status", func(w http.ResponseWriter, _ *http.Request) error {
		answer := s.Describe()
		for name, f := range s.facts.feeds {
			answer.Feeds[name] = f.Status()
		}
		return web.WriteJSON(w, http.StatusOK, answer)
	})
	s.Web.Check("restrictions", s.checkReady)
	s.Web.Check("facts-agree", s.checkFacts)
	s.Web.Metrics().MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "qianma_codeserver_data_age_seconds",
		Help: "Seconds since this code server last had all restrictions of a display; +Inf while it refuses to answer.",
	}, s.dataAge))
}

// checkReady fails while the code server is catching up with another process. If no process knows the restrictions, it
// passes after a while, like a display's check, because a restore needs a ready province.
func (s *Service) checkReady(context.Context) error {
	if s.facts.freshness.isCatchingUp() {
		return errCatchingUp
	}
	return s.handler.path.Core.Ready()
}

func (s *Service) checkFacts(context.Context) error {
	for _, f := range s.facts.feeds {
		for _, lag := range f.Status().Origins {
			if lag.Diverged {
				return fmt.Errorf("another process holds different facts of %s: run qianma verify", lag.Origin)
			}
		}
	}
	return nil
}

func (s *Service) dataAge() float64 {
	newest, _ := s.facts.AsOf()
	if newest.IsZero() {
		return math.Inf(1)
	}
	return s.Clock.Now().Sub(newest).Seconds()
}
