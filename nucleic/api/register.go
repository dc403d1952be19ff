package api

import (
	"net/http"

	"qianma/cluster/web"
	"qianma/internal/contract/particulars"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// registration is one row of POST /v1/registrations.
type registration struct {
	personRef
	contact
	Tube      string   `json:"tube"`
	Pool      poolText `json:"pool"`
	Site      string   `json:"site"`
	SampledAt web.Time `json:"sampled_at"`
	Channel   string   `json:"channel"`
	Operator  string   `json:"operator"`
	Device    string   `json:"device"`
	Division  string   `json:"division"`
	Revision  uint32   `json:"revision"`
	Disease   string   `json:"disease"` // none: COVID-19

	listed uint32
}

func (a *API) register(w http.ResponseWriter, r *http.Request) error {
	var in registration
	o, err := readWrite(r, &in)
	if err != nil {
		return err
	}
	if a.rulesVersion() >= rules.VersionProposals {
		in.listed = 1 // batches skip the site's daily list, unless they ask for it
	}
	s := newSubmission(r)
	rows := []row{a.registration(s, &in)}
	if s.err != nil {
		return s.err
	}
	a.placeSwabs(s, rows)
	return a.submitOne(w, r, o, rows[0])
}

// registerBatch registers many swabs, sent as JSON, NDJSON or binary facts.
func (a *API) registerBatch(w http.ResponseWriter, r *http.Request) error {
	alone := &aloneCheck{api: a, stores: true}
	if r.URL.Query().Get("listed") == "true" && a.rulesVersion() >= rules.VersionProposals {
		alone.listed = 1
	}
	return a.batch(w, r, nucleicpb.KindRegistered, alone.read, alone.mark)
}

func (a *API) registration(s *submission, in *registration) row {
	if bad := s.authorizeBooth(in.Site, in.Division, &in.Operator); bad != nil {
		return row{Problem: bad}
	}
	person, flags, bad := a.resolveSwabPerson(&in.personRef)
	if bad != nil {
		return row{Problem: bad}
	}
	m := &s.swab
	*m = nucleicpb.Registered{
		Tube: refill(m.Tube, in.Tube), Person: append(m.Person[:0], person[:]...), Pool: in.Pool.parse(), Site: refill(m.Site, in.Site), SampledAt: millis(in.SampledAt),
		Channel: channelOf(in.Channel), Operator: refill(m.Operator, in.Operator), Device: refill(m.Device, in.Device),
		Flags: uint32(flags), Division: refill(m.Division, s.division(in.Division)), Revision: in.Revision, Listed: in.listed, DoorAt: a.now(),
	}
	if bad := refusal(rules.CheckRegistered(m, noFutureLimit)); bad != nil {
		return row{Problem: bad}
	}
	a.sealParticulars(s, m.Tube, m.Person, particulars.New(in.normalized, in.Name, in.Phone))
	var one row
	if in.Disease == "" || in.Disease == nucleicpb.COVID19 {
		one = a.rowIn(s, m.Tube, m)
	} else {
		one = findingsAPI{a}.diseaseRow(s, m.Tube, &nucleicpb.Sampled{Tube: m.Tube, Disease: []byte(in.Disease), Swab: m.Append(nil)})
	}
	one.Doubt = flags.Doubt()
	return one
}

func refill(buffer []byte, text string) []byte { return append(buffer[:0], text...) }

// channelOf parses a channel. An empty string gives ChannelUnknown, and an unrecognised name an invalid value.
func channelOf(s string) nucleicpb.Channel {
	if s == "" {
		return nucleicpb.ChannelUnknown
	}
	c, ok := nucleicpb.ParseChannel(s)
	if !ok {
		return -1
	}
	return c
}
