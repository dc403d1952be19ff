package api

import (
	"bytes"
	"net/http"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/internal/domain/synthetic"
	"qianma/nucleic/internal/labs"
	"qianma/nucleic/nucleicpb"
)

// silentAfterHours is the default for how long a lab may send nothing.
const silentAfterHours = 24

// noteLab records that a lab has sent a valid result. Dry runs and probes do not count.
func (a *API) noteLab(s *submission, m *nucleicpb.Resulted) {
	if s.request == nil || bytes.Equal(m.Lab, s.lastNotedLab) {
		return
	}
	if strings.HasSuffix(s.request.URL.Path, "/check") || synthetic.IsLabel(string(m.Tube)) {
		return
	}
	s.lastNotedLab = append(s.lastNotedLab[:0], m.Lab...)
	a.labs.Note(string(m.Lab), labs.Heard{At: a.clock.Now().Truncate(time.Second), Division: s.division("")})
}

// listLabs is GET /v1/labs. An office sees the labs in its territory, and those that serve a wider territory.
func (a *API) listLabs(w http.ResponseWriter, r *http.Request) error {
	hours, err := intParam(r.URL.Query().Get("hours"), silentAfterHours, 0, hoursMax, invalidHours)
	if err != nil {
		return err
	}
	all, complete := a.labs.List(r.Context(), web.Visit(r).GrantsOf(access.Lab), a.clock.Now(), time.Duration(hours)*time.Hour)
	visit, shown := web.Visit(r), []labs.Lab{}
	for _, lab := range all {
		concerns := lab.Division == "" || visit.Covers(lab.Division) || access.Above(lab.Division, visit.Home())
		if concerns && !synthetic.IsDivision(lab.Division) {
			shown = append(shown, lab)
		}
	}
	return web.WriteJSON(w, http.StatusOK, struct {
		Labs     []labs.Lab `json:"labs"`
		Complete bool       `json:"complete"`
	}{shown, complete})
}
