package messages

import (
	"cmp"
	"net/http"
	"strings"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Counts is the response of GET /v1/messages.
type Counts struct {
	Enabled     bool `json:"enabled"`
	Waiting     int  `json:"waiting"`
	Sent        int  `json:"sent"`
	NoTelephone int  `json:"no_telephone"`
	Failed      int  `json:"failed"`
}

func (c *Counts) add(s state) {
	switch s {
	case waiting:
		c.Waiting++
	case sent:
		c.Sent++
	case noTelephone:
		c.NoTelephone++
	case failed:
		c.Failed++
	}
}

var errReopening = problem.New(problem.Unavailable, "this display is opening its outbox", "try again in a moment, or at another display")

// showCounts is GET /v1/messages. It names nobody.
func (s *Service) showCounts(w http.ResponseWriter, r *http.Request) (err error) {
	search := r.URL.Query().Get("search")
	list, badList := displaypb.ParseID(r.URL.Query().Get("list"))
	if namesSearch, namesList := strings.HasPrefix(search, "s_"), badList == nil; namesSearch == namesList {
		return rest.Invalid("the request names neither a search nor a list, or both", "send the id of either as search or list")
	}
	if !s.opening.TryRLock() {
		return errReopening
	}
	defer s.opening.RUnlock()
	counts := Counts{Enabled: s.outbox != nil}
	switch {
	case badList == nil:
		err = s.countList(r, list, &counts)
	case counts.Enabled:
		err = s.countSearch(r, search, &counts)
	}
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &counts)
}

func (s *Service) countSearch(r *http.Request, search string, counts *Counts) error {
	for after := ""; ; {
		page, err := s.outbox.page(search+"/", after)
		if err != nil || len(page) == 0 {
			return err
		}
		if bad := web.Visit(r).Over(page[0].Office); bad != nil {
			return bad
		}
		for _, m := range page {
			counts.add(m.State)
			after = m.Key
		}
	}
}

// countList counts the last message about the code of each person whom a list restricts now.
func (s *Service) countList(r *http.Request, list displaypb.ID, counts *Counts) error {
	opened := s.Lists.Find(list, false).List.Opened
	if opened == nil {
		return rest.Explain(rules.CodeListUnknown)
	}
	if bad := web.Visit(r).Over(opened.Source); bad != nil {
		return bad
	}
	if !counts.Enabled {
		return nil
	}
	var failure error
	_, err := s.sources.Roster.Find(r.Context(), roster.Filter{List: list}, identity.Person{}, roster.Everybody, func(found *roster.Found) bool {
		var last *message
		if last, failure = s.outbox.get(s.keyOf(topicCode, found.Person)); last != nil && last.reportsRestriction() {
			counts.add(last.State)
		} else {
			counts.add(waiting)
		}
		return failure == nil
	})
	return cmp.Or(err, failure)
}
