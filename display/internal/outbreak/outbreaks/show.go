package outbreaks

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"html/template"
	"net/http"
	"slices"
	"strings"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/internal/disease"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/moment"
)

// readLocal returns the local replica's reading, and is cheap enough for public routes. stale means that a
// carrier's recent decisions may be missing.
func (b *Board) readLocal() (r *Reading, stale bool, err error) {
	now, basis := b.core.Now(), b.core.BasisOf(shard)
	if !basis.Known() {
		return nil, true, errCatchingUp
	}
	err = b.core.ReadLocal(shard, func(reader machine.Reader) { r = b.In(reader) })
	return r, !b.core.RuleSets.Active(now).Fresh(now, min(basis.AsOf, cmp.Or(basis.OthersAsOf, now))), err
}

// NameOf returns a disease's name, or its id if the disease is unknown or its file cannot be parsed.
func (r *Reading) NameOf(id string) colour.Text {
	if d := r.Diseases.Find(id); d != nil && d.File != nil {
		return d.File.Name
	}
	if id == disease.Covid {
		return disease.CovidName
	}
	return colour.Text{ZH: id, EN: id}
}

// showDiseases is GET /v1/diseases.
func (h handler) showDiseases(w http.ResponseWriter, _ *http.Request) error {
	type shown struct {
		ID          string         `json:"id"`
		Name        colour.Text    `json:"name"`
		Edition     uint32         `json:"edition"`
		PublishedAt kinds.Time     `json:"published_at"`
		Outbreak    bool           `json:"outbreak"`
		Contested   bool           `json:"contested,omitzero"`
		Ambiguous   []string       `json:"ambiguous,omitempty"`
		File        jsontext.Value `json:"file"`
	}
	reading, stale, err := h.board.readLocal()
	if err != nil {
		return err
	}
	all := []shown{}
	for _, d := range reading.Diseases {
		entry := shown{d.Disease, reading.NameOf(d.Disease), d.Edition, kinds.Time(d.At), reading.Any(h.Now(), func(o *Outbreak) bool { return o.Disease == d.Disease }), d.Contested, nil, d.Document}
		if d.File != nil {
			_, entry.Ambiguous = d.File.Unambiguous(reading.Diseases.Files())
		}
		all = append(all, entry)
	}
	return web.WriteJSON(w, http.StatusOK, map[string]any{"diseases": all, "stale": stale})
}

// outbreakJSON is the public JSON form of an outbreak. It names offices, but no officer.
type outbreakJSON struct {
	Disease   string         `json:"disease"`
	Name      colour.Text    `json:"name"`
	Division  string         `json:"division"`
	Place     string         `json:"place,omitempty"` // the division's name
	State     string         `json:"state"`
	From      kinds.Time     `json:"from,omitzero"`
	Until     kinds.Time     `json:"until,omitzero"`
	Decisions []decisionJSON `json:"decisions"`
}

type decisionJSON struct {
	Act    string     `json:"act"`
	At     kinds.Time `json:"at"`
	Until  kinds.Time `json:"until,omitzero"`
	Source string     `json:"source"`
	Reason string     `json:"reason"`
}

type outbreaksResponse struct {
	Outbreaks []outbreakJSON `json:"outbreaks"`
	Stale     bool           `json:"stale"`
}

// outbreaks lists the outbreaks in force, followed by past outbreaks. Each group is sorted newest first.
func (h handler) outbreaks() (out outbreaksResponse, err error) {
	reading, stale, err := h.board.readLocal()
	out.Stale = stale
	if err != nil {
		return out, err
	}
	for _, o := range reading.Outbreaks {
		entry := outbreakJSON{o.Disease, reading.NameOf(o.Disease), cmp.Or(o.Division, h.Division), placeName(o.Division), "in_force", kinds.Time(o.From), kinds.Time(o.Until), []decisionJSON{}}
		switch {
		case o.Ended:
			entry.State = "ended"
		case !o.InForce(h.Now()):
			entry.State = "lapsed"
		case o.Until == unending:
			entry.Until = 0
		}
		for _, f := range o.decisions {
			entry.Decisions = append(entry.Decisions, decisionJSON{f.Act, kinds.Time(f.At), kinds.Time(f.Until), f.Source, f.Reason})
		}
		out.Outbreaks = append(out.Outbreaks, entry)
	}
	rank := map[string]int{"in_force": -1}
	slices.SortStableFunc(out.Outbreaks, func(a, b outbreakJSON) int { return cmp.Or(rank[a.State]-rank[b.State], cmp.Compare(b.From, a.From)) })
	return out, nil
}

// placeName returns a division's Chinese name from the table of divisions.
func placeName(division string) string {
	if division == "" {
		return "全省"
	}
	return divisions.Own().Name(strings.TrimSuffix(division, "00"))
}

// showOutbreaks is GET /v1/outbreaks.
func (h handler) showOutbreaks(w http.ResponseWriter, _ *http.Request) error {
	out, err := h.outbreaks()
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

//go:embed outbreaks.html
var pageText string

var page = template.Must(template.New("outbreaks").Funcs(template.FuncMap{
	"civil": func(t kinds.Time) string { return time.UnixMilli(int64(t)).In(moment.Zone).Format("2006-01-02 15:04") },
	"word": func(code string) string {
		return map[string]string{"in_force": "生效中 in force", "lapsed": "已到期 lapsed", actEnded: "已终止 ended", actDeclared: "宣布 declared", actRenewed: "延期 renewed"}[code]
	},
}).Parse(pageText))

// showPage is GET /outbreaks.
func (h handler) showPage(w http.ResponseWriter, _ *http.Request) error {
	out, err := h.outbreaks()
	if err != nil {
		return err
	}
	rest.GuardPage(w, "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-cache")
	return page.Execute(w, &out)
}

// span is an outbreak as nucleic keeps it.
type span struct {
	ID        string `json:"id"`
	From      int64  `json:"from"`
	Until     int64  `json:"until"`
	DecidedAt int64  `json:"decided_at"`
}

// spansOf converts outbreaks for nucleic, grouped by disease.
func spansOf(all []*Outbreak) map[string][]span {
	// Nucleic keeps the span with the latest DecidedAt. A decision that arrives after a partition may be older than
	// all others, and still change any outbreak of its disease and division. So DecidedAt is the Revision of all
	// those outbreaks, which grows with every decision.
	spans, series := map[string][]span{}, map[[2]string][]*Outbreak{}
	for _, o := range all {
		key := [2]string{o.Disease, o.Division}
		series[key] = append(series[key], o)
	}
	for _, o := range all {
		entry := span{o.id(o.From), o.From, o.Until, periodOf(series[[2]string{o.Disease, o.Division}]).Revision}
		spans[o.Disease] = append(spans[o.Disease], entry)
		for _, f := range o.decisions { // if both carriers declared it during a partition, nucleic may know either id
			if f.Act == actDeclared && f.At != o.From {
				entry.ID, entry.From = o.id(f.At), min(f.At, o.Until)
				spans[o.Disease] = append(spans[o.Disease], entry)
			}
		}
	}
	return spans
}

// Tell serves the RPC by which nucleic learns which tests are published, and during which outbreaks it must
// store their results.
func (b *Board) Tell(context.Context, []byte) ([]byte, error) {
	type publishedDisease struct {
		ID          string         `json:"id"`
		Name        colour.Text    `json:"name"`
		PublishedAt int64          `json:"published_at"`
		Tests       []disease.Test `json:"tests,omitempty"`
		Outbreaks   []span         `json:"outbreaks"`
	}
	reading, _, err := b.readLocal()
	if now := b.core.Now(); err != nil || !b.core.RuleSets.Active(now).Fresh(now, b.core.BasisOf(shard).AsOf) {
		return nil, cmp.Or[error](err, errCatchingUp)
	}
	spans := spansOf(reading.Outbreaks)
	var all []publishedDisease
	if !slices.ContainsFunc(spans[disease.Covid], func(s span) bool { return s.Until == unending }) {
		all = append(all, publishedDisease{ID: disease.Covid, Name: disease.CovidName, Outbreaks: spans[disease.Covid]})
	}
	files := reading.Diseases.Files()
	for _, d := range reading.Diseases {
		if d.File == nil {
			return nil, errCatchingUp
		}
		tests, _ := d.File.Unambiguous(files)
		all = append(all, publishedDisease{d.Disease, d.File.Name, reading.changedAt(), tests, spans[d.Disease]})
	}
	return json.Marshal(map[string][]publishedDisease{"diseases": all})
}

// changedAt returns the time of the latest publication, plus a millisecond for each other edition. The value
// grows with every edition, whatever the carriers' clocks said. Nucleic keeps the version with the highest
// value, so it gets the edition in force, and every change in which words are ambiguous.
func (r *Reading) changedAt() (at int64) {
	var editions int64
	for _, d := range r.Diseases {
		for _, f := range d.editions {
			at, editions = max(at, f.At), editions+1
		}
	}
	return at + editions - 1
}
