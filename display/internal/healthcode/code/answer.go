package code

import (
	"strconv"
	"time"

	"qianma/display/colour"
	"qianma/display/internal/service/jsonout"
	"qianma/display/source"
	pb "qianma/middle-store/middlestorepb"
)

// Answer is the response of GET /v1/code. For speed, appendAnswer writes the JSON by hand. A test checks
// its output against this type.
type Answer struct {
	Person           string          `json:"person"`
	Colour           string          `json:"colour"`
	Level            string          `json:"level"`
	Word             string          `json:"word"`
	Known            bool            `json:"known"`
	UnderManagement  bool            `json:"under_management"`
	Reasons          []AnswerReason  `json:"reasons"`
	NextSteps        []AnswerStep    `json:"next_steps,omitempty"`
	LaterSteps       []AnswerStep    `json:"later_steps,omitempty"`
	Nucleic          *AnswerNucleic  `json:"nucleic"`
	Doses            *AnswerDoses    `json:"doses"`
	Data             AnswerData      `json:"data"`
	RuleSet          string          `json:"rule_set"`
	Token            string          `json:"token"`
	TokenExpiresAt   *string         `json:"token_expires_at"`
	OfflineToken     string          `json:"offline_token,omitempty"`
	OfflineLocator   string          `json:"offline_locator,omitempty"`
	OfflineSecret    string          `json:"offline_secret,omitempty"`
	OfflineExpiresAt string          `json:"offline_expires_at,omitempty"`
	OfflineTag       string          `json:"offline_tag,omitempty"`
	Versions         *AnswerVersions `json:"versions,omitempty"`
	QR               string          `json:"qr,omitempty"`
	RefreshAfter     int64           `json:"refresh_after_s"`
	Seen             string          `json:"seen"`
	ServedBy         string          `json:"served_by"`
	Rounds           []AnswerRound   `json:"rounds,omitempty"`
	AreasIn          string          `json:"areas_in,omitempty"`
	ErasedUntil      string          `json:"erased_until,omitempty"`
	Silent           []AnswerSilent  `json:"silent,omitempty"`
}

// AnswerReason is one reason for the colour.
type AnswerReason struct {
	Code   string `json:"code"`
	Text   string `json:"text"`
	Level  string `json:"level,omitempty"`
	Since  string `json:"since,omitempty"`
	Until  string `json:"until,omitempty"`
	Source string `json:"source,omitempty"`
	Rule   string `json:"rule,omitempty"`
	// Scope is set if the restriction applies only in another division. The reason then has no level, and
	// does not affect the colour here.
	Scope string `json:"scope,omitempty"`
	// Office is the responsible office, if the rule set names it.
	Office *AnswerOffice `json:"office,omitempty"`
	// Order is the instruction for the person. TestBy is the end of the day on which their next test is due.
	Order  string `json:"order,omitempty"`
	TestBy string `json:"test_by,omitempty"`
	// Disease is the id of a disease other than COVID-19, and Cause is the cause of the measure for that disease.
	Disease string `json:"disease,omitempty"`
	Cause   string `json:"cause,omitempty"`
}

// AnswerRound is a round of tests for which the person has no swab. Package rounds contributes it.
type AnswerRound struct {
	Round    string `json:"round"`
	Title    string `json:"title"`
	Opens    string `json:"opens"`
	Closes   string `json:"closes"`
	Standing string `json:"standing"`
}

// AnswerSilent is a supplier or a peer that is overdue. Package suppliers writes it.
type AnswerSilent struct {
	Kind string  `json:"kind"`
	ID   string  `json:"id"`
	Name string  `json:"name"`
	AsOf *string `json:"as_of"`
}

// AnswerOffice is the office that a person can call about a reason.
type AnswerOffice struct {
	Name      string `json:"name"`
	Telephone string `json:"telephone"`
}

// AnswerNucleic is the person's test status, with the test that determines it.
type AnswerNucleic struct {
	Status     string  `json:"status"`
	SampledAt  *string `json:"sampled_at"`
	ReceivedAt *string `json:"received_at"`
	ReportedAt *string `json:"reported_at"`
	Hours      *int64  `json:"hours_since_sampling"`
	TubePool   *string `json:"tube_pool"`
	// Province is set if another province made the test. Entered is set if two officers here entered the
	// test from a report.
	Province string `json:"province,omitempty"`
	Entered  bool   `json:"entered,omitempty"`
	// ValidUntil is when a negative test expires. PendingSince is the time of a swab that awaits its result.
	ValidUntil   string `json:"valid_until,omitempty"`
	PendingSince string `json:"pending_since,omitempty"`
}

// AnswerDoses is the vaccination summary.
type AnswerDoses struct {
	Count   uint32  `json:"count"`
	LastDay *string `json:"last_day"`
}

// AnswerData says where the answer comes from and how old it is.
type AnswerData struct {
	AsOf             *string                  `json:"as_of"`
	Carriers         map[string]AnswerCarrier `json:"carriers"`
	RestrictionsAsOf *string                  `json:"restrictions_as_of"`
	Source           string                   `json:"source"`
	Stale            bool                     `json:"stale"`
	Blind            bool                     `json:"blind,omitempty"` // only missing data keeps the code from green
	OlderThanSeen    bool                     `json:"older_than_seen"`
}

// AnswerCarrier is how old the data of one carrier is.
type AnswerCarrier struct {
	AsOf *string  `json:"as_of"`
	Age  *float64 `json:"age_s"`
}

func (h *Handler) appendAnswer(b []byte, c *Evaluation, q *query, now int64) []byte {
	v := &c.Verdict
	b = q.person.Append(append(b, `{"person":"`...))
	b = append(append(b, `","colour":"`...), v.Colour.String()...)
	b = append(append(b, `","level":"`...), v.Level.String()...)
	b = append(b, `","word":`...)
	b = jsonout.Quoted(b, func(b []byte) []byte { return c.Rules.AppendWord(b, v, q.lang) })
	b = strconv.AppendBool(append(b, `,"known":`...), c.known())
	b = strconv.AppendBool(append(b, `,"under_management":`...), v.Managed)
	b = c.appendReasons(append(b, `,"reasons":[`...), q.lang)
	h.planSteps(c, q.viewer, q.lang)
	b = c.appendSteps(append(b, ']'))
	b = c.appendNucleic(append(b, `,"nucleic":`...), now)
	b = appendDoses(append(b, `,"doses":`...), c.Person)
	b = c.appendData(append(b, `,"data":`...), now)
	b = jsonout.String(append(b, `,"rule_set":`...), c.Rules.Ref())
	b = append(append(append(b, `,"token":"`...), c.online.text...), '"')
	b = jsonout.Time(append(b, `,"token_expires_at":`...), 1000*c.online.expires)
	if c.offline.text != "" {
		b = append(append(append(b, `,"offline_token":"`...), c.offline.text...), '"')
		b = append(append(append(b, `,"offline_locator":"`...), c.locator[:]...), '"')
		b = append(append(append(b, `,"offline_secret":"`...), c.secret[:]...), '"')
		b = jsonout.Time(append(b, `,"offline_expires_at":`...), 1000*c.offline.expires)
	}
	if q.opening != nil {
		b = q.opening.appendMembers(b, c, now)
	}
	if c.picture != "" {
		b = append(append(append(b, `,"qr":"`...), c.picture...), '"')
	}
	b = strconv.AppendInt(append(b, `,"refresh_after_s":`...), c.refresh(q.overloaded), 10)
	b = append(append(append(b, `,"seen":"`...), c.seen...), '"')
	b = jsonout.String(append(b, `,"served_by":`...), h.Name)
	if h.Erasures.Load() {
		if until := h.Erased([16]byte(q.person)); until > 0 {
			b = jsonout.Time(append(b, `,"erased_until":`...), until)
		}
	}
	return append(append(b, c.members...), '}', '\n')
}

func (c *Evaluation) appendReasons(b []byte, l colour.Lang) []byte {
	for i := range c.Verdict.Reasons {
		r := &c.Verdict.Reasons[i]
		if i > 0 {
			b = append(b, ',')
		}
		b = append(append(b, `{"code":"`...), r.Code...)
		b = append(b, `","text":`...)
		b = jsonout.Quoted(b, func(b []byte) []byte { return c.Rules.AppendText(b, r, l) })
		if r.Level != 0 {
			b = append(append(append(b, `,"level":"`...), r.Level.String()...), '"')
		}
		if r.Since != 0 {
			b = jsonout.Time(append(b, `,"since":`...), r.Since)
		}
		if r.Until != 0 {
			b = jsonout.Time(append(b, `,"until":`...), r.Until)
		}
		if r.Source != "" {
			b = jsonout.String(append(b, `,"source":`...), r.Source)
		}
		if r.Rule != "" {
			b = jsonout.String(append(b, `,"rule":`...), r.Rule)
		}
		if r.Scope != "" {
			b = jsonout.String(append(b, `,"scope":`...), r.Scope)
		}
		if o, ok := c.Rules.OfficeFor(r); ok {
			b = jsonout.String(append(b, `,"office":{"name":`...), o.Name.In(l))
			b = append(jsonout.String(append(b, `,"telephone":`...), o.Telephone), '}')
		}
		if r.Measure != nil {
			b = jsonout.String(append(b, `,"order":`...), r.Measure.Order.In(l))
		}
		if r.TestBy != 0 {
			b = jsonout.Time(append(b, `,"test_by":`...), r.TestBy)
		}
		if o := r.Other; o != nil {
			b = jsonout.String(append(b, `,"disease":`...), o.Disease)
			if o.Cause != "" {
				b = jsonout.String(append(b, `,"cause":`...), o.Cause)
			}
		}
		b = append(b, '}')
	}
	return b
}

func (c *Evaluation) appendNucleic(b []byte, now int64) []byte {
	if !c.Input.Known {
		return append(b, "null"...)
	}
	b = append(append(append(b, `{"status":"`...), c.Verdict.Status.String()...), '"')
	t := c.Verdict.Decided
	if t == nil {
		return append(b, `,"sampled_at":null,"received_at":null,"reported_at":null,"hours_since_sampling":null,"tube_pool":null}`...)
	}
	b = jsonout.Time(append(b, `,"sampled_at":`...), t.Sampled)
	b = jsonout.Time(append(b, `,"received_at":`...), t.Received)
	b = jsonout.Time(append(b, `,"reported_at":`...), t.Reported)
	b = strconv.AppendInt(append(b, `,"hours_since_sampling":`...), max(0, (now-t.Sampled)/3600_000), 10)
	b = append(append(append(b, `,"tube_pool":"`...), pb.PoolName(t.Pool)...), '"')
	if t.Province != "" {
		b = jsonout.String(append(b, `,"province":`...), t.Province)
	}
	if t.Entered {
		b = append(b, `,"entered":true`...)
	}
	if until := c.validUntil(); until != 0 {
		b = jsonout.Time(append(b, `,"valid_until":`...), until)
	}
	if since := c.pendingSince(); since != 0 {
		b = jsonout.Time(append(b, `,"pending_since":`...), since)
	}
	return append(b, '}')
}

func appendDoses(b []byte, p *pb.Person) []byte {
	if p == nil {
		return append(b, "null"...)
	}
	b = strconv.AppendUint(append(b, `{"count":`...), uint64(p.Doses.Count), 10)
	b = append(b, `,"last_day":`...)
	if p.Doses.Count == 0 {
		return append(b, `null}`...)
	}
	return append(append(append(b, '"'), day(p.Doses.LastDay)...), '"', '}')
}

// day formats a number of days since 1970-01-01 as a date.
func day(n int32) string { return time.Unix(int64(n)*86400, 0).UTC().Format(time.DateOnly) }

func (c *Evaluation) appendData(b []byte, now int64) []byte {
	b = jsonout.Time(append(b, `{"as_of":`...), c.Verdict.AsOf)
	b = appendCarriers(append(b, `,"carriers":{`...), c.Input.Carriers, now)
	b = jsonout.Time(append(b, `},"restrictions_as_of":`...), c.Input.Reach())
	b = appendOrigin(b, c.source.Kind, c.Verdict.Stale)
	if c.lacksData() {
		b = append(b, `,"blind":true`...)
	}
	return append(strconv.AppendBool(append(b, `,"older_than_seen":`...), c.Input.Behind), '}')
}

func appendOrigin(b []byte, k source.Kind, stale bool) []byte {
	b = append(append(append(b, `,"source":"`...), k.String()...), '"')
	return strconv.AppendBool(append(b, `,"stale":`...), stale)
}

func appendCarriers(b []byte, carriers []colour.Carrier, now int64) []byte {
	for i, c := range carriers {
		if i > 0 {
			b = append(b, ',')
		}
		b = jsonout.Time(append(jsonout.String(b, c.Name), `:{"as_of":`...), c.AsOf)
		b = append(b, `,"age_s":`...)
		if c.AsOf == 0 {
			b = append(b, `null}`...)
			continue
		}
		b = append(jsonout.Seconds(b, now-c.AsOf), '}')
	}
	return b
}
