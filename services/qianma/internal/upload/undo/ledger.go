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
	"qianma/cluster/retention"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
	"qianma/services/qianma/internal/cli/term"
	"qianma/vaccine/schedule"
	"qianma/vaccine/vaccinepb"
)

// source has the flags that select rows by their sender. An empty flag matches every row.
type source struct {
	Site     string `help:"Rows of this site." placeholder:"NAME"`
	Lab      string `help:"Rows of this lab." placeholder:"NAME"`
	Operator string `help:"Rows that this operator entered." placeholder:"NAME"`
	Device   string `help:"Rows of this device." placeholder:"NAME"`
	Batch    string `help:"Doses of this batch." placeholder:"NAME"`
	Division string `help:"Residents of this county or township." placeholder:"CODE"`
}

// filters returns the flags that are set, by name.
func (s *source) filters() map[string]string {
	out := map[string]string{}
	for name, value := range map[string]string{"site": s.Site, "lab": s.Lab, "operator": s.Operator, "device": s.Device, "batch": s.Batch, "division": s.Division} {
		if value != "" {
			out[name] = value
		}
	}
	return out
}

// For each kind of row: the subsystem that stores it, the flags that can filter it, and the header of its table.
var (
	subsystems   = map[string]string{"registrations": "nucleic", "results": "nucleic", "doses": "vaccine"}
	filterNames  = map[string][]string{"registrations": {"site", "operator", "device"}, "results": {"lab", "operator"}, "doses": {"site", "operator", "batch"}, residentsKind: {"division"}}
	tableHeaders = map[string][]string{
		"registrations": {"TUBE", "SITE", "SAMPLED"},
		"results":       {"TUBE", "LAB", "OUTCOME", "TESTED"},
		"doses":         {"SITE", "PRODUCT", "BATCH", ">DOSE", "VACCINE", "DAY"},
	}
)

// row is a stored row that is selected for retraction.
type row struct {
	at      time.Time // when the province accepted the row
	carrier string    // the carrier that accepted it
	person  [16]byte  // zero for a result
	dated   int64     // the time that is compared with an erasure's
	shown   []string  // see cells
	body    correction
	result  *nucleicpb.Resulted // set for a result
	finding *nucleicpb.Found
	sampled *nucleicpb.Registered // set for a swab for another disease
	refusal error                 // why the row cannot be retracted
}

// cells returns what is printed of the row, without personal data. A barcode may be an ID number.
func (r row) cells() (cells []string) {
	for _, cell := range r.shown {
		cells = append(cells, identity.MaskNumbers(cell))
	}
	return cells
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

// rebinding names a swab to keep. Without it, a correction voids the person's swabs in every use of the tube's
// label.
type rebinding struct {
	Person    string `json:"person"`
	SampledAt string `json:"sampled_at"`
}

// binding identifies the swabs that one correction voids.
type binding struct {
	tube, person string
	revision     uint32
}

// spared is a swab that is not selected.
type spared struct {
	identity  string
	sampledAt int64
}

// picker selects rows by sender and period.
type picker struct {
	source   map[string]string
	from, to time.Time
}

func (p *picker) picks(at time.Time, values map[string]string) bool {
	for name, want := range p.source {
		if values[name] != want && values[name] != identity.MaskNumbers(want) { // the province masks an ID number in a text
			return false
		}
	}
	return !at.Before(p.from) && !at.After(p.to)
}

// ledger collects the selected rows, and the corrections and erasures that affect them.
type ledger struct {
	picker
	kind string
	rows map[string]row // by the fact's identity, because both carriers may have accepted the fact

	keepKeys map[string]bool // the keys of the rows in the files of --keep
	kept     map[string]bool // the keepKeys that have spared a row

	otherSampling map[binding]spared                // the person's latest spared swab under the same label
	voidRevisions map[string]uint32                 // by "tube/person": the revision up to which the swabs are void
	results       map[string][]nucleicpb.Corrected  // by tube
	voidSwabs     map[string][]nucleicpb.Registered // by tube: voided swabs for other diseases
	otherSwabs    map[string][]nucleicpb.Registered // by tube: all swabs for other diseases
	withdrawn     map[string][]*nucleicpb.Found     // by tube
	protected     map[string][]*nucleicpb.Found     // by tube: findings in --keep, or accepted after the period
	findings      map[string][]*nucleicpb.Found     // by tube: all
	repeated      map[string]bool                   // tubes of which a result may have been reported more than once
	doses         map[vaccinepb.ID][]vaccinepb.ID   // fact -> its corrections
	erased        map[retention.Person]int64        // the time up to which each person is erased
}

func newLedger(kind string, p picker) *ledger {
	return &ledger{
		picker:        p,
		kind:          kind,
		rows:          map[string]row{},
		kept:          map[string]bool{},
		otherSampling: map[binding]spared{},
		voidRevisions: map[string]uint32{},
		results:       map[string][]nucleicpb.Corrected{},
		voidSwabs:     map[string][]nucleicpb.Registered{},
		otherSwabs:    map[string][]nucleicpb.Registered{},
		withdrawn:     map[string][]*nucleicpb.Found{},
		protected:     map[string][]*nucleicpb.Found{},
		findings:      map[string][]*nucleicpb.Found{},
		repeated:      map[string]bool{},
		doses:         map[vaccinepb.ID][]vaccinepb.ID{},
		erased:        map[retention.Person]int64{},
	}
}

// fold adds a fact to the ledger. It ignores kinds that only a newer build knows.
func (l *ledger) fold(o fact.Origin, at time.Time, raw []byte) error {
	if retention.Is(raw) {
		if e, ok := retention.DecodeErasure(raw); ok {
			l.erased[e.Person] = max(l.erased[e.Person], e.Until)
		}
		return nil
	}
	if l.kind == "doses" {
		return l.addVaccineFact(o, at, raw)
	}
	var f nucleicpb.Fact
	kind, err := f.Decode(bytes.Clone(raw))
	switch {
	case errors.Is(err, nucleicpb.ErrUnknownKind):
		return nil
	case err != nil:
		return err
	case kind == nucleicpb.KindCorrected:
		l.addCorrection(&f.Corrected)
	case kind == nucleicpb.KindRegistered && l.kind == "registrations" && !nucleicpb.IsNameless(f.Registered.Person):
		l.addSwab(o, at, &f)
	case kind == nucleicpb.KindSampled && l.kind == "registrations":
		l.addOtherDiseaseSwab(o, at, &f.Sampled)
	case kind == nucleicpb.KindFound && l.kind == "results":
		l.addFinding(o, at, &f)
	case f.Result() != nil && l.kind == "results":
		l.addResult(o, at, &f)
	}
	return nil
}

func (l *ledger) addCorrection(m *nucleicpb.Corrected) {
	if len(m.Person) == 0 {
		l.results[string(m.Tube)] = append(l.results[string(m.Tube)], *m)
		return
	}
	who := string(m.Tube) + "/" + string(m.Person)
	l.voidRevisions[who] = max(l.voidRevisions[who], m.Revision)
}

func (l *ledger) addSwab(o fact.Origin, at time.Time, f *nucleicpb.Fact) {
	m := &f.Registered
	picked := l.picksSwab(at, m)
	if picked && len(m.Person) == nucleicpb.PersonSize && !l.spares(swabKey(m)) {
		l.selectRow(f.AppendIdentity(nil), rowOfSwab(o, at, m))
		return
	}
	// The swab stays. Remember it, in case a correction of another swab under this label would void it.
	b := binding{string(m.Tube), string(m.Person), m.Rev()}
	if (f.Again() || picked) && m.SampledAt > l.otherSampling[b].sampledAt {
		l.otherSampling[b] = spared{string(f.AppendIdentity(nil)), m.SampledAt}
	}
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

func (l *ledger) addResult(o fact.Origin, at time.Time, f *nucleicpb.Fact) {
	m := f.Result()
	if f.Again() {
		l.repeated[string(m.Tube)] = true
	}
	if !l.picks(at, map[string]string{"lab": string(m.Lab), "operator": string(m.Operator)}) || l.sparesHeld(m) || slices.ContainsFunc(resultKeys(*m), l.spares) {
		return
	}
	tested, outcome, label := time.UnixMilli(m.TestedAt), m.Outcome.String(), m.Outcome.String()
	if m.Outcome == nucleicpb.OutcomeUnknown {
		outcome = ""
	}
	status := ""
	if m.Status != nucleicpb.StatusFinal {
		status = m.Status.String()
		label = strings.TrimSpace(status + " " + outcome)
	}
	l.selectRow(f.AppendIdentity(nil), row{
		at: at, carrier: o.Carrier, result: m,
		shown: []string{string(m.Tube), string(m.Lab), label, term.Time(tested)},
		body:  correction{Tube: string(m.Tube), Revision: m.Revision, Lab: string(m.Lab), Outcome: outcome, Status: status, TestedAt: formatMillis(m.TestedAt)},
	})
}

func formatMillis(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339Nano) }

func (l *ledger) addVaccineFact(o fact.Origin, at time.Time, raw []byte) error {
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
	if l.picks(at, map[string]string{"site": m.Site, "operator": m.Operator, "batch": m.Batch}) && !l.spares(doseKey(m, vaccine, dayOf(m))) {
		l.selectRow(id[:], row{
			at: at, carrier: o.Carrier, person: m.Person, dated: f.Time(),
			shown: []string{m.Site, m.Product, m.Batch, number, vaccine, dayOf(m)},
			body:  correction{Person: identity.Person(m.Person).String(), Fact: id.String()},
		})
	}
	return nil
}

// spares reports whether a file of --keep has a row with this key, and records the match.
func (l *ledger) spares(key string) bool {
	if suffix := siteSuffix.FindString(key); suffix != "" && !l.keepKeys[key] { // the file has the printed number
		key = strings.Replace(key, suffix, `-"`, 1)
	}
	if l.keepKeys[key] {
		l.kept[key] = true
	}
	return l.keepKeys[key]
}

// sparesHeld reports whether m is a rejected positive that a file of --keep repeats.
func (l *ledger) sparesHeld(m *nucleicpb.Resulted) bool {
	prefix, _ := nucleicpb.CutSiteTube(string(m.Tube))
	return nucleicpb.IsHeldCode(string(m.Tube)) && l.spares(heldKey(prefix))
}

// selectRow adds a row to retract. If both carriers accepted the row, the earlier copy wins.
func (l *ledger) selectRow(identity []byte, r row) {
	if old, exists := l.rows[string(identity)]; !exists || r.at.Before(old.at) {
		l.rows[string(identity)] = r
	}
}

// remaining returns the selected rows that are still in effect, in order of arrival, and the number that are
// already void.
func (l *ledger) remaining() (rows []row, voided int) {
	for id, r := range l.rows {
		if until, ok := l.erased[r.person]; (ok && r.dated <= until) || r.dated < 0 { // a negative time marks an erased dose
			continue
		}
		if l.isVoid(id, &r) {
			voided++
			continue
		}
		l.prepareCorrection(&r)
		rows = append(rows, r)
	}
	slices.SortFunc(rows, func(a, b row) int { return cmp.Or(a.at.Compare(b.at), slices.Compare(a.shown, b.shown)) })
	return rows, voided
}

// prepareCorrection narrows r's correction so that it affects no other row, or sets r.refusal if it cannot.
func (l *ledger) prepareCorrection(r *row) {
	if r.finding != nil {
		r.refusal = l.checkWithdrawal(r.finding)
	} else if l.kind == "registrations" && r.sampled == nil {
		r.refusal = l.checkVoid(r)
	}
	// Send ReportedAt only if it distinguishes reports. It is no part of a plain result's identity, so the other
	// carrier may have accepted the same result with another time, and the void must cover both.
	if r.result != nil && (r.body.Status != "" || l.repeated[r.body.Tube]) {
		r.body.ReportedAt = formatMillis(r.result.ReportedAt)
	}
	other, has := l.otherSampling[binding{r.body.Tube, string(r.person[:]), r.body.Revision}]
	if _, selected := l.rows[other.identity]; has && !selected && r.sampled == nil {
		r.body.Rebind = &rebinding{r.body.Person, formatMillis(other.sampledAt)}
	}
}

func (l *ledger) isVoid(id string, r *row) bool {
	if r.finding != nil {
		return l.isWithdrawn(r.finding)
	}
	switch l.kind {
	case "registrations":
		return l.voidRevisions[r.body.Tube+"/"+string(r.person[:])] >= r.body.Revision || r.sampled != nil && l.isVoidSwab(r.sampled)
	case "results":
		return slices.ContainsFunc(l.results[r.body.Tube], func(c nucleicpb.Corrected) bool { return c.Voids(r.result) })
	}
	return l.isCorrected(vaccinepb.ID([]byte(id)))
}

// isCorrected reports whether the fact has a correction that has not itself been corrected.
func (l *ledger) isCorrected(id vaccinepb.ID) bool {
	return slices.ContainsFunc(l.doses[id], func(c vaccinepb.ID) bool { return !l.isCorrected(c) })
}
