package export

import (
	"qianma/cluster/audit"
	"qianma/display/internal/appeals"
	"qianma/display/internal/arrivals"
	"qianma/display/internal/code"
	"qianma/display/internal/restrictions"
)

// Copy is the answer.
type Copy struct {
	Person    string           `json:"person"`
	At        string           `json:"at"`
	Whole     bool             `json:"whole"`
	Missing   []string         `json:"missing"`  // the parts whose source was away
	LeftOut   []string         `json:"left_out"` // of every copy
	Code      *code.Presence   `json:"code"`
	Documents []*Document      `json:"documents"` // the one that was asked about first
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
	"防疫部门填写的依据和备注，其中可能有他人的姓名。Evidence and notes that offices wrote, which may name other people.",
	"预约、采样和查验的地点及经办人。Where and by whom the person was booked, swabbed, or looked up at a gate.",
	"关联证件的完整姓名、号码和电话，请用该证件另行导出。Full name, number and telephone under a joined document: ask with that document.",
	"待审批的单项决定。Single decisions that still wait for an approver.",
	"只保存在日志中的内容：具体症状和体温，同类申报中最近八条以前的，解除的理由，已作废或被取代的记录。What only the log keeps: single symptoms and temperatures, declarations before the newest eight of a kind, the grounds of releases, and records that were voided or replaced.",
}

// Document is what is held under one document.
type Document struct {
	Person       string        `json:"person"`
	Kind         string        `json:"kind,omitempty"`
	Number       string        `json:"number,omitempty"`
	Division     string        `json:"division,omitempty"`
	ErasedUntil  *string       `json:"erased_until,omitempty"`
	Applications []Contact     `json:"applications,omitempty"`
	Contacts     []Contact     `json:"contacts,omitempty"` // as lists have them
	Leads        []Contact     `json:"leads,omitempty"`    // that were matched with the person
	Joins        []Join        `json:"joins,omitempty"`
	Guardians    []Guardian    `json:"guardians,omitempty"`
	Declarations []Declaration `json:"declarations,omitempty"`
	Restrictions []Restriction `json:"restrictions,omitempty"`
	Help         []Help        `json:"help,omitempty"`
	Excuses      []Excuse      `json:"excuses,omitempty"`
	Tasks        []Act         `json:"tasks,omitempty"`
	Consents     []Consent     `json:"consents,omitempty"`
	Slips        []Slip        `json:"slips,omitempty"`
	Sessions     []Session     `json:"sessions,omitempty"`
	Tests        []Test        `json:"tests,omitempty"`
	Doses        []code.Dose   `json:"doses,omitempty"`
	Bookings     []Booking     `json:"bookings,omitempty"`
	Audit        []audit.Entry `json:"audit,omitempty"`
	GateLooks    int           `json:"gate_looks"`

	Travel arrivals.Answer `json:"travel,omitzero"`
}

// Contact is a name and a telephone.
type Contact struct {
	At       string `json:"at"`
	Name     string `json:"name,omitempty"`
	Phone    string `json:"phone,omitempty"`
	Division string `json:"division,omitempty"` // where an applicant lives; else the office
}

// Excuse is from a round of tests. Its reason is an office's note, and is left out.
type Excuse struct {
	At     string `json:"at"`
	Round  string `json:"round"`
	Title  string `json:"title"`
	Source string `json:"source"`
}

// Join ties two documents. After a parting the other is somebody else's, and is not named.
type Join struct {
	Other  string `json:"other,omitempty"`
	Source string `json:"source,omitempty"`
	Parted bool   `json:"parted,omitempty"`
}

// Guardian is a binding.
type Guardian struct {
	At        string `json:"at"`
	Guardian  string `json:"guardian"`
	Withdrawn bool   `json:"withdrawn,omitempty"`
}

// Declaration is what the person said of their health.
type Declaration struct {
	At        string `json:"at"`
	Symptoms  bool   `json:"symptoms"`
	Contact   bool   `json:"contact"`
	Withdrawn bool   `json:"withdrawn,omitempty"`
}

// Restriction is one that was imposed, or a list's row in the state "list_not_in_force" or "taken_off".
type Restriction = restrictions.Answer

// Help is a request for help.
type Help struct {
	Contact
	ID     string `json:"id"`
	Need   string `json:"need"`
	Urgent bool   `json:"urgent,omitempty"`
	Text   string `json:"text,omitempty"`
}

// Act is what an officer did about a task.
type Act struct {
	At       string `json:"at"`
	About    string `json:"about"` // a restriction, request for help, tube, or the list of a lead
	Act      string `json:"act"`
	Operator string `json:"operator"`
	Division string `json:"division,omitempty"`
}

// Consent is the last word of a person to a holder, one of whom has the document.
type Consent struct {
	At     string  `json:"at"`
	Person string  `json:"person"`
	Role   string  `json:"role"`
	Holder string  `json:"holder"`
	Until  *string `json:"until"`
	By     string  `json:"by,omitempty"`
	Ended  bool    `json:"ended,omitempty"`
}

// Slip was issued for signing in.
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

// Test is a swab with what came of it.
type Test struct {
	SampledAt  string  `json:"sampled_at"`
	Tube       string  `json:"tube"`
	Pool       string  `json:"tube_pool"`
	Outcome    string  `json:"outcome"`
	ReceivedAt *string `json:"received_at"`
	TestedAt   *string `json:"tested_at"`
	ReportedAt *string `json:"reported_at"`
	Discharged bool    `json:"discharged,omitempty"`
}
