package undo

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/identity"
	"qianma/cluster/retention"
	"qianma/nucleic/nucleicpb"
	"qianma/services/qianma/internal/cli/term"
	"qianma/vaccine/schedule"
	"qianma/vaccine/vaccinepb"
)

// source is whose rows are meant; what is left out may be anybody's.
type source struct {
	Site     string `help:"Rows of this site." placeholder:"NAME"`
	Lab      string `help:"Rows of this lab." placeholder:"NAME"`
	Operator string `help:"Rows that this operator entered." placeholder:"NAME"`
	Device   string `help:"Rows of this device." placeholder:"NAME"`
	Batch    string `help:"Doses of this batch." placeholder:"NAME"`
}

func (s *source) said() map[string]string {
	out := map[string]string{}
	for name, value := range map[string]string{"site": s.Site, "lab": s.Lab, "operator": s.Operator, "device": s.Device, "batch": s.Batch} {
		if value != "" {
			out[name] = value
		}
	}
	return out
}

// What each kind of row has: who holds it, by what it can be named, and what is shown.
var (
	subsystems = map[string]string{"registrations": "nucleic", "results": "nucleic", "doses": "vaccine"}
	fields     = map[string][]string{"registrations": {"site", "operator", "device"}, "results": {"lab", "operator"}, "doses": {"site", "operator", "batch"}}
	heads      = map[string][]string{
		"registrations": {"TUBE", "SITE", "SAMPLED"},
		"results":       {"TUBE", "LAB", "OUTCOME", "TESTED"},
		"doses":         {"SITE", "PRODUCT", "BATCH", ">DOSE", "VACCINE", "DAY"},
	}
)

// row is one that is to be taken back.
type row struct {
	at      time.Time // when the province took it in
	carrier string    // that did
	person  [16]byte  // zero for a result
	dated   int64     // the time that an erasure goes by
	shown   []string  // without any person's data
	body    correction
	result  *nucleicpb.Resulted // of a result
	finding *nucleicpb.Found
	sampled *nucleicpb.Registered // of a swab for another disease
	refusal error                 // why it cannot be taken back
}

// correction is the body of POST /v1/corrections, of nucleic and of vaccine.
type correction struct {
	Person     string `json:"person,omitempty"`
	Tube       string `json:"tube,omitempty"`
	Revision   uint32 `json:"revision,omitempty"`
	Lab        string `json:"lab,omitempty"`
	Outcome    string `json:"outcome,omitempty"`
	SampledAt  string `json:"sampled_at,omitempty"`
	TestedAt   string `json:"tested_at,omitempty"`
	ReportedAt string `json:"reported_at,omitempty"`
	Status     string `json:"status,omitempty"`
	Fact       string `json:"fact,omitempty"`
	Operator   string `json:"operator,omitempty"`
	Reason     string `json:"reason"`

	Rebind *rebinding `json:"rebind,omitempty"`
}

// rebinding is the swab that a person keeps: a correction voids them in every use of a label.
type rebinding struct {
	Person    string `json:"person"`
	SampledAt string `json:"sampled_at"`
}

// binding names the swabs that one correction voids.
type binding struct {
	tube, person string
	revision     uint32
}

// spared is a swab that is not meant.
type spared struct {
	identity  string
	sampledAt int64
}

// picker knows which rows are meant.
type picker struct {
	source   map[string]string
	from, to time.Time
}

func (p *picker) picks(at time.Time, has map[string]string) bool {
	for name, want := range p.source {
		if has[name] != want {
			return false
		}
	}
	return !at.Before(p.from) && !at.After(p.to)
}

// ledger gathers rows, and what is void among them.
type ledger struct {
	picker
	kind string
	rows map[string]row // by the fact's identity: both carriers may have taken it in

	right map[string]bool // what the mended files say
	kept  map[string]bool // those of it that would have been taken back

	again      map[binding]spared                // the latest, where a person came under a label again
	bindings   map[string]uint32                 // tube and person -> revision up to which it is void
	results    map[string][]nucleicpb.Corrected  // by tube
	voidSwabs  map[string][]nucleicpb.Registered // by tube: those for other diseases
	otherSwabs map[string][]nucleicpb.Registered // by tube: all that were sent for other diseases
	withdrawn  map[string][]*nucleicpb.Found     // by tube
	protected  map[string][]*nucleicpb.Found     // by tube: those of --keep, and those that came after the span
	findings   map[string][]*nucleicpb.Found     // by tube: all
	repeated   map[string]bool                   // tubes of which a result may have been reported more than once
	doses      map[vaccinepb.ID][]vaccinepb.ID   // fact -> its corrections
	erased     map[retention.Person]int64        // until when
}

func newLedger(kind string, p picker) *ledger {
	return &ledger{picker: p, kind: kind, erased: map[retention.Person]int64{}, kept: map[string]bool{}, rows: map[string]row{}, again: map[binding]spared{}, bindings: map[string]uint32{}, results: map[string][]nucleicpb.Corrected{}, voidSwabs: map[string][]nucleicpb.Registered{}, otherSwabs: map[string][]nucleicpb.Registered{}, withdrawn: map[string][]*nucleicpb.Found{}, protected: map[string][]*nucleicpb.Found{}, findings: map[string][]*nucleicpb.Found{}, repeated: map[string]bool{}, doses: map[vaccinepb.ID][]vaccinepb.ID{}}
}

// fold takes a fact in. What only a newer build knows is none of these.
func (l *ledger) fold(o fact.Origin, at time.Time, raw []byte) error {
	if retention.Is(raw) {
		if e, ok := retention.DecodeErasure(raw); ok {
			l.erased[e.Person] = max(l.erased[e.Person], e.Until)
		}
		return nil
	}
	if l.kind == "doses" {
		return l.vaccine(o, at, raw)
	}
	var f nucleicpb.Fact
	kind, err := f.Decode(bytes.Clone(raw))
	switch {
	case errors.Is(err, nucleicpb.ErrUnknownKind):
		return nil
	case err != nil:
		return err
	case kind == nucleicpb.KindCorrected:
		l.corrected(&f.Corrected)
	case kind == nucleicpb.KindRegistered && l.kind == "registrations" && !nucleicpb.IsNameless(f.Registered.Person):
		l.registered(o, at, &f)
	case kind == nucleicpb.KindSampled && l.kind == "registrations":
		l.sampled(o, at, &f.Sampled)
	case kind == nucleicpb.KindFound && l.kind == "results":
		l.found(o, at, &f)
	case f.Result() != nil && l.kind == "results":
		l.resulted(o, at, &f)
	}
	return nil
}

func (l *ledger) corrected(m *nucleicpb.Corrected) {
	if len(m.Person) == 0 {
		l.results[string(m.Tube)] = append(l.results[string(m.Tube)], *m)
		return
	}
	who := string(m.Tube) + "/" + string(m.Person)
	l.bindings[who] = max(l.bindings[who], m.Revision)
}

func (l *ledger) registered(o fact.Origin, at time.Time, f *nucleicpb.Fact) {
	m := &f.Registered
	picked := l.picksSwab(at, m)
	if !picked || len(m.Person) != nucleicpb.PersonSize || l.spares(saidOfSwab(m)) {
		if b := (binding{string(m.Tube), string(m.Person), m.Rev()}); (f.Again() || picked) && m.SampledAt > l.again[b].sampledAt {
			l.again[b] = spared{string(f.AppendIdentity(nil)), m.SampledAt}
		}
		return
	}
	l.keep(f.AppendIdentity(nil), rowOfSwab(o, at, m))
}

func (p *picker) picksSwab(at time.Time, m *nucleicpb.Registered) bool {
	return p.picks(at, map[string]string{"site": string(m.Site), "operator": string(m.Operator), "device": string(m.Device)})
}

func rowOfSwab(o fact.Origin, at time.Time, m *nucleicpb.Registered) row {
	return row{
		at: at, carrier: o.Carrier, person: [16]byte(m.Person), dated: m.Dated(),
		shown: []string{string(m.Tube), string(m.Site), term.Time(time.UnixMilli(m.SampledAt))},
		body:  correction{Tube: string(m.Tube), Person: identity.Person(m.Person).String(), Revision: m.Rev()},
	}
}

func (l *ledger) resulted(o fact.Origin, at time.Time, f *nucleicpb.Fact) {
	m := f.Result()
	if f.Again() {
		l.repeated[string(m.Tube)] = true
	}
	if !l.picks(at, map[string]string{"lab": string(m.Lab), "operator": string(m.Operator)}) || slices.ContainsFunc(wordings(*m), l.spares) {
		return
	}
	tested, outcome, said := time.UnixMilli(m.TestedAt), m.Outcome.String(), m.Outcome.String()
	if m.Outcome == nucleicpb.OutcomeUnknown {
		outcome = ""
	}
	status := ""
	if m.Status != nucleicpb.StatusFinal {
		status = m.Status.String()
		said = strings.TrimSpace(status + " " + outcome)
	}
	l.keep(f.AppendIdentity(nil), row{
		at: at, carrier: o.Carrier, result: m,
		shown: []string{string(m.Tube), string(m.Lab), said, term.Time(tested)},
		body:  correction{Tube: string(m.Tube), Revision: m.Revision, Lab: string(m.Lab), Outcome: outcome, Status: status, TestedAt: instant(m.TestedAt)},
	})
}

func instant(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339Nano) }

func (l *ledger) vaccine(o fact.Origin, at time.Time, raw []byte) error {
	f, err := vaccinepb.Decode(raw)
	if errors.Is(err, vaccinepb.ErrUnknown) {
		return nil
	}
	if err != nil {
		return err
	}
	id := vaccinepb.IDOf(raw)
	if c := f.Correction(); c != nil {
		l.doses[c.Target] = append(l.doses[c.Target], id)
		return nil
	}
	m := f.Given()
	vaccine, number := f.Immunised.Vaccine, "-"
	if f.IsCovid() {
		vaccine, number = schedule.Covid, strconv.Itoa(int(m.Dose))
	}
	if l.picks(at, map[string]string{"site": m.Site, "operator": m.Operator, "batch": m.Batch}) && !l.spares(saidOfDose(m, vaccine, dayOf(m))) {
		l.keep(id[:], row{
			at: at, carrier: o.Carrier, person: m.Person, dated: f.Time(),
			shown: []string{m.Site, m.Product, m.Batch, number, vaccine, dayOf(m)},
			body:  correction{Person: identity.Person(m.Person).String(), Fact: id.String()},
		})
	}
	return nil
}

// spares reports whether a mended file repeats a row, and counts it.
func (l *ledger) spares(said string) bool {
	if l.right[said] {
		l.kept[said] = true
	}
	return l.right[said]
}

// keep remembers a row as the carrier told it that took it in first.
func (l *ledger) keep(identity []byte, r row) {
	if old, twice := l.rows[string(identity)]; !twice || r.at.Before(old.at) {
		l.rows[string(identity)] = r
	}
}

// left are the rows that still count, in the order in which they came, and how many no
// longer do.
func (l *ledger) left() (rows []row, before int) {
	for id, r := range l.rows {
		if until, ok := l.erased[r.person]; ok && r.dated <= until || r.dated < 0 { // or the mark of an erased dose
			continue
		}
		if l.void(id, &r) {
			before++
			continue
		}
		if r.finding != nil {
			r.refusal = l.checkWithdrawal(r.finding)
		} else if l.kind == "registrations" && r.sampled == nil {
			r.refusal = l.checkVoid(&r)
		}
		// Only where it tells reports apart: a process of release 0.2 does not know the field.
		if r.result != nil && (r.body.Status != "" || l.repeated[r.body.Tube]) {
			r.body.ReportedAt = instant(r.result.ReportedAt)
		}
		other, has := l.again[binding{r.body.Tube, string(r.person[:]), r.body.Revision}]
		if _, meant := l.rows[other.identity]; has && !meant && r.sampled == nil {
			r.body.Rebind = &rebinding{r.body.Person, instant(other.sampledAt)}
		}
		rows = append(rows, r)
	}
	slices.SortFunc(rows, func(a, b row) int { return cmp.Or(a.at.Compare(b.at), slices.Compare(a.shown, b.shown)) })
	return rows, before
}

func (l *ledger) void(id string, r *row) bool {
	if r.finding != nil {
		return l.isWithdrawn(r.finding)
	}
	switch l.kind {
	case "registrations":
		return l.bindings[r.body.Tube+"/"+string(r.person[:])] >= r.body.Revision || r.sampled != nil && l.isVoidSwab(r.sampled)
	case "results":
		return slices.ContainsFunc(l.results[r.body.Tube], func(c nucleicpb.Corrected) bool { return c.Voids(r.result) })
	}
	return l.named(vaccinepb.ID([]byte(id)))
}

// named reports whether a correction that stands itself names the fact.
func (l *ledger) named(id vaccinepb.ID) bool {
	return slices.ContainsFunc(l.doses[id], func(c vaccinepb.ID) bool { return !l.named(c) })
}
