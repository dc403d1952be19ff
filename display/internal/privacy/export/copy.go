package export

import (
	"qianma/cluster/audit"
	"qianma/display/internal/exchange/arrivals"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/outbreak/vehicles"
	"qianma/display/internal/restriction/appeals"
	"qianma/display/internal/restriction/measures"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/store/kinds"
	"qianma/internal/contract/placespb"
)

// Copy is a person's data export.
type Copy struct {
	Person    string           `json:"person"`
	At        string           `json:"at"`
	Whole     bool             `json:"whole"`
	Masked    bool             `json:"masked,omitzero"` // the caller sees only a part of the history, and of the details
	Missing   []string         `json:"missing"`         // the parts whose source was unreachable or behind
	LeftOut   []string         `json:"left_out"`        // what no export includes
	Code      *code.Presence   `json:"code"`
	Documents []*Document      `json:"documents"` // the requested document comes first
	Appeals   []appeals.Answer `json:"appeals"`
}

// The parts that can be missing.
const (
	partDisplay = "display"
	partTests   = "tests_and_doses"
	partAudit   = "audit"
	partGates   = "gate_looks"
)

var leftOut = []string{
	"涉及他人的依据和备注，以 withheld 标出。Evidence and notes that name another person, such as the case of a contact. They read [withheld].",
	"查验的地点及经办人。Where and by whom the person was looked up at a gate.",
	"关联证件的完整姓名、号码、电话、依据、备注和采样点，请用该证件另行导出。Full name, number, telephone, evidence, notes and sites under a joined document: ask with that document.",
	"已作废或被取代的同意，已驳回的提案，待审批的采样管更正。Consents that were voided or replaced, refused proposals, and waiting corrections of tubes.",
	"更正检测或接种的理由；其他传染病的采样点，及已更正或撤回的报告。The reasons why tests or doses were corrected. Of other diseases than COVID-19, the sites of swabs, and reports that were corrected or withdrawn.",
	"随服务器磁盘丢失的查阅记录（如有）。Entries of the audit log that were lost with a server's disk, if any.",
	"0.3 版之前保存的具体症状、体温和解除理由。Single symptoms, temperatures and the grounds of decisions that were stored before release 0.3.",
}

// Document holds the records stored under one identity document.
type Document struct {
	Person       string            `json:"person"`
	Kind         string            `json:"kind,omitempty"`
	Number       string            `json:"number,omitempty"`
	Division     string            `json:"division,omitempty"`
	ErasedUntil  *string           `json:"erased_until,omitempty"`
	Applications []Contact         `json:"applications,omitempty"`
	Contacts     []Contact         `json:"contacts,omitempty"` // the contact details in offices' lists
	Leads        []Contact         `json:"leads,omitempty"`    // the leads that were matched to the person
	Joins        []Join            `json:"joins,omitempty"`
	Guardians    []Guardian        `json:"guardians,omitempty"`
	Declarations []Declaration     `json:"declarations,omitempty"`
	Restrictions []Restriction     `json:"restrictions,omitempty"`
	Decisions    []Decision        `json:"decisions,omitempty"`
	Wards        []Ward            `json:"wards,omitempty"`
	Help         []Help            `json:"help,omitempty"`
	Excuses      []Excuse          `json:"excuses,omitempty"`
	Tasks        []Act             `json:"tasks,omitempty"`
	Consents     []Consent         `json:"consents,omitempty"`
	Grants       []Grant           `json:"grants,omitempty"`
	Slips        []Slip            `json:"slips,omitempty"`
	Sessions     []Session         `json:"sessions,omitempty"`
	Tests        []Test            `json:"tests,omitempty"`
	SwabDetails  []SwabDetails     `json:"swab_details,omitempty"`
	Results      []measures.Result `json:"results,omitempty"` // of other diseases than COVID-19
	Entered      []EnteredTest     `json:"entered_tests,omitempty"`
	Doses        []code.Dose       `json:"doses,omitempty"`
	VoidedSwabs  []VoidedSwab      `json:"voided_swabs,omitempty"`
	OtherResults []OtherResult     `json:"other_results,omitempty"`
	VoidedDoses  []code.Dose       `json:"voided_doses,omitempty"`
	Immunised    []Immunisation    `json:"immunisations,omitempty"`
	Bookings     []Booking         `json:"bookings,omitempty"`
	Audit        []audit.Entry     `json:"audit,omitempty"`
	GateLooks    int               `json:"gate_looks"`

	Travel   arrivals.Answer   `json:"travel,omitzero"`
	Vehicles []vehicles.Answer `json:"vehicles,omitempty"`
	Places   *placespb.Export  `json:"places,omitempty"` // visits are only counted, as the person could be forced to hand over the file
}

// EnteredTest is another province's test that an office entered from a paper report.
type EnteredTest struct {
	At         string `json:"at"`
	Source     string `json:"source"`
	Province   string `json:"province"`
	Outcome    string `json:"outcome"`
	Pool       string `json:"tube_pool"`
	SampledAt  string `json:"sampled_at"`
	ReportedAt string `json:"reported_at"`
	Report     string `json:"report"`
	Voided     bool   `json:"voided,omitempty"`
}

// Immunisation is a dose against another disease than COVID-19.
type Immunisation struct {
	Day     string `json:"day"`
	Vaccine string `json:"vaccine"`
	Product string `json:"product"`
	Batch   string `json:"batch,omitempty"`
	Site    string `json:"site"`
	Voided  bool   `json:"voided,omitempty"`
}

// Contact is a name and a telephone.
type Contact struct {
	At       string `json:"at"`
	Name     string `json:"name,omitempty"`
	Phone    string `json:"phone,omitempty"`
	Division string `json:"division,omitempty"` // an applicant's home, or else the office that sent the contact
	Note     string `json:"note,omitempty"`     // of a lead
}

// Excuse exempts the person from a round of tests.
type Excuse struct {
	At     string `json:"at"`
	Round  string `json:"round"`
	Title  string `json:"title"`
	Source string `json:"source"`
	Reason string `json:"reason"`
}

// Grant is a grant of the role citizen that names the person. Other people in the grant are omitted.
type Grant struct {
	At    string `json:"at"`
	Grant string `json:"grant"`
	Ended bool   `json:"ended,omitempty"`
}

// Join is a link between two documents. After unlinking, the other document is somebody else's and is omitted.
type Join struct {
	Other  string `json:"other,omitempty"`
	Source string `json:"source,omitempty"`
	Parted bool   `json:"parted,omitempty"`
}

// Guardian records that another person was registered as this person's guardian.
type Guardian struct {
	At        string `json:"at"`
	Guardian  string `json:"guardian"`
	Withdrawn bool   `json:"withdrawn,omitempty"`
}

// Declaration is what the person said of their health.
type Declaration struct {
	At          string   `json:"at"`
	Symptoms    bool     `json:"symptoms"`
	Contact     bool     `json:"contact"`
	Which       []string `json:"which_symptoms,omitempty"`
	Temperature float64  `json:"temperature,omitempty"`
	Withdrawn   bool     `json:"withdrawn,omitempty"`
}

// Restriction is an imposed restriction, or a list's row in the state "list_not_in_force" or "taken_off".
type Restriction = restrictions.Answer

// Decision is a release, discharge, correction, join, parting or preservation order, or anything that waits for its approver.
type Decision struct {
	kinds.Summary
	At       *string `json:"at,omitempty"`
	Proposal string  `json:"waits_in,omitempty"`
}

// Ward records that this person was registered as somebody's guardian. That alone gives no access to the ward's
// data, so the ward is not named.
type Ward struct {
	At string `json:"at"`
}

// Help is a request for help.
type Help struct {
	Contact
	ID     string `json:"id"`
	Need   string `json:"need"`
	Urgent bool   `json:"urgent,omitempty"`
	Text   string `json:"text,omitempty"`
}

// Act is an officer's action on a task.
type Act struct {
	At       string `json:"at"`
	About    string `json:"about"` // a restriction, request for help, tube, arrival, or the list of a lead
	Act      string `json:"act"`
	Operator string `json:"operator"`
	Note     string `json:"note,omitempty"`
	Division string `json:"division,omitempty"`
}

// Consent is the latest consent between a person and a holder. The exported document belongs to either party.
type Consent struct {
	At       string  `json:"at"`
	Person   string  `json:"person"`
	Role     string  `json:"role"`
	Holder   string  `json:"holder"`
	Until    *string `json:"until"`
	By       string  `json:"by,omitempty"`
	Evidence string  `json:"evidence,omitempty"`
	Ended    bool    `json:"ended,omitempty"`
}

// Slip is a sign-in code that was issued for the person.
type Slip struct {
	At     string `json:"at"`
	Issuer string `json:"issuer"`
	Used   bool   `json:"used"`
}

// Session is a sign-in on a device.
type Session struct {
	At       string `json:"at"`
	Until    string `json:"until"`
	Platform string `json:"platform"`
	Proof    string `json:"proof"`
	Ended    bool   `json:"ended,omitempty"`
}

// VoidedSwab is a swab that was voided. Its outcome is omitted, because the outcome may be somebody else's.
type VoidedSwab struct {
	SampledAt string `json:"sampled_at"`
	Tube      string `json:"tube"`
}

// OtherResult is a void, replaced, repeated or contradicted result, which Test does not show.
type OtherResult struct {
	SampledAt  string `json:"sampled_at"`
	Tube       string `json:"tube"`
	Outcome    string `json:"outcome"`
	Revision   uint32 `json:"revision"`
	ReportedAt string `json:"reported_at"`
}

// Test is a swab with its result.
type Test struct {
	SampledAt  string  `json:"sampled_at"`
	Tube       string  `json:"tube"`
	Pool       string  `json:"tube_pool"`
	Outcome    string  `json:"outcome"`
	ReceivedAt *string `json:"received_at"`
	TestedAt   *string `json:"tested_at"`
	ReportedAt *string `json:"reported_at"`
	Discharged bool    `json:"discharged,omitempty"`
	Site       string  `json:"site,omitempty"`
	Division   string  `json:"division,omitempty"`
	Operator   string  `json:"operator,omitempty"`
}
