package areas

import (
	"bytes"
	"cmp"
	"encoding/json/v2"
	"fmt"
	"net/http"
	"strings"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	"qianma/internal/domain/geo"
	"qianma/internal/domain/synthetic"
)

const areasPerPage = 200

// areaJSON is the public JSON form of an area. It names no officer.
type areaJSON struct {
	Area     string        `json:"area"`
	Division string        `json:"division"`
	Words    string        `json:"words"`
	Shape    *geo.Geometry `json:"shape,omitempty"`
	Grade    string        `json:"grade"`
	From     kinds.Time    `json:"from"`
	Until    kinds.Time    `json:"until"`
	State    string        `json:"state"`
	Source   string        `json:"source"`
	Revision uint32        `json:"revision"`
}

func (a *area) shownAt(now int64) areaJSON {
	state := "in_force"
	switch {
	case a.liftedAt != 0:
		state = "lifted"
	case now >= a.until:
		state = "ended"
	case now < a.From:
		state = "announced"
	}
	return areaJSON{a.id.String(), a.Division, a.Words, shapeOf(a.AreaDeclared), a.grade, kinds.Time(a.From), kinds.Time(a.end()), state, a.Source, a.revision}
}

// Head has the fields that GET /v1/areas and GET /v1/areas/cities share.
type Head struct {
	Edition *Edition `json:"edition,omitempty"`
	Stale   bool     `json:"stale"` // decisions of some carrier may be missing
	Refresh int64    `json:"refresh_near_s"`
}

// writeWithETag writes the result of body as JSON, or 304 if the caller's ETag is current. Displays that have the same
// facts compute the same ETag.
func (h handler) writeWithETag(w http.ResponseWriter, r *http.Request, body func(*Reading, Head) any) error {
	now, basis := h.Now(), h.BasisOf(shard)
	s, err := h.board.Read()
	if err != nil {
		return err
	}
	ruleSet := h.RuleSets.Active(now)
	asOf := min(basis.AsOf, cmp.Or(basis.OthersAsOf, now))
	head := Head{Edition: s.Edition, Stale: !ruleSet.Fresh(now, asOf), Refresh: ruleSet.AreaRefresh.Filled().Township}
	tag := `"` + displaypb.IDOf(fmt.Append(nil, s.digest, s.until, head.Stale, head.Refresh, r.URL.RequestURI())).String() + `"`
	w.Header().Set("Etag", tag)
	w.Header().Set("Cache-Control", "no-cache")
	if strings.Contains(r.Header.Get("If-None-Match"), tag) {
		w.WriteHeader(http.StatusNotModified)
		return nil
	}
	raw, err := json.Marshal(body(s, head))
	if err == nil {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		_, _ = w.Write(raw) // fails only if the client has disconnected
	}
	return err
}

// showCities is GET /v1/areas/cities.
func (h handler) showCities(w http.ResponseWriter, r *http.Request) error {
	return h.writeWithETag(w, r, func(s *Reading, head Head) any {
		return struct {
			Head
			Cities []City `json:"cities"`
		}{head, s.Cities}
	})
}

type page struct {
	Head
	Areas    []areaJSON `json:"areas"`
	National []Place    `json:"national"` // on the first page
	Next     string     `json:"next,omitempty"`
}

// showAreas is GET /v1/areas.
func (h handler) showAreas(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	division, includeEnded, firstPage := cmp.Or(q.Get("division"), h.Division), q.Get("ended") == "true", q.Get("after") == ""
	after, err := displaypb.ParseID(q.Get("after"))
	switch {
	case division != "" && !rules.IsDivision(division):
		return rest.Explain(rules.CodeDivision)
	case err != nil && !firstPage:
		return rest.Invalid("after is not the next of an earlier answer", "begin without after, and then send each next as it came")
	}
	return h.writeWithETag(w, r, func(s *Reading, head Head) any {
		out := page{Head: head}
		if firstPage {
			out.National = s.nationalIn(division)
		}
		out.Areas, out.Next = s.areasPage(division, after, includeEnded)
		return out
	})
}

// nationalIn returns the places of the national list that overlap a division. If division is "", it omits the
// places whose own division is unknown.
func (s *Reading) nationalIn(division string) (places []Place) {
	for _, p := range s.Places {
		if division == "" && p.Division == "" {
			continue
		}
		if colour.Meet(cmp.Or(p.Division, p.Province), division) {
			places = append(places, p)
		}
	}
	return places
}

// areasPage returns a page of the areas that overlap a division, and the cursor for the next page.
// It includes the areas that are over only if includeEnded is set.
func (s *Reading) areasPage(division string, after displaypb.ID, includeEnded bool) (areas []areaJSON, next string) {
	for _, a := range s.areas {
		if synthetic.Hidden(a.Division, division) {
			continue
		}
		onEarlierPage := bytes.Compare(a.id[:], after[:]) <= 0
		if onEarlierPage || !colour.Meet(a.Division, division) {
			continue
		}
		if !includeEnded && a.isOver(s.from) {
			continue
		}
		if len(areas) == areasPerPage {
			return areas, areas[areasPerPage-1].Area
		}
		areas = append(areas, a.shownAt(s.from))
	}
	return areas, ""
}
