package schedule

// Report is the answer of POST /v1/immunisations/lookup.
type Report struct {
	Person   string         `json:"person,omitempty"`
	Schedule string         `json:"schedule"` // id@version
	AsOf     Day            `json:"as_of"`
	Remarks  []string       `json:"remarks"`
	Doses    []ReportedDose `json:"doses"`
	Courses  []Standing     `json:"courses"`         // none without a birth date
	Masked   bool           `json:"masked,omitzero"` // the courses may count doses that the caller may not see
}

// ReportedDose is an unvoided dose with its verdict.
type ReportedDose struct {
	Fact    string `json:"fact,omitempty"`
	Day     Day    `json:"day"`
	Vaccine string `json:"vaccine"`
	Name    Name   `json:"name"`
	Product string `json:"product"` // as the clinic wrote it
	Batch   string `json:"batch,omitempty"`
	Site    string `json:"site,omitempty"`
	Verdict
}

// MaxChecked is the most children that one request to POST /v1/immunisations/check may name.
const MaxChecked = 200

// Results of a check for a child, in addition to Unknown.
const (
	UpToDate Status = "up_to_date" // nothing is due or overdue
	Lacking  Status = "lacking"
)

// Check is the answer of POST /v1/immunisations/check.
type Check struct {
	Schedule string    `json:"schedule"`
	AsOf     Day       `json:"as_of"`
	Rows     []Checked `json:"rows"`
}

// Checked is the row of one child. It has either a Result, or an error's Code, Message and Fix.
type Checked struct {
	Row     int             `json:"row"`
	Result  Status          `json:"result,omitempty"`
	Remarks []string        `json:"remarks,omitempty"`
	Courses []CheckedCourse `json:"courses,omitempty"`
	Code    string          `json:"code,omitempty"`
	Message string          `json:"message,omitempty"`
	Fix     string          `json:"fix,omitempty"`
}

// CheckedCourse is the status of one course for a child.
type CheckedCourse struct {
	Course string `json:"course"`
	Name   Name   `json:"name"`
	Status Status `json:"status"`
	Dose   int    `json:"dose,omitzero"` // the number of the first missing dose
}

// MisreadPage is the answer of GET /v1/doses/misread.
type MisreadPage struct {
	Doses []MisreadDose `json:"doses"`
	Next  string        `json:"next,omitempty"` // "": this is the last page
}

// MisreadDose is an unvoided dose for which IsMisread is true.
type MisreadDose struct {
	Person  string `json:"person"`
	Fact    string `json:"fact"`
	Site    string `json:"site"`
	Day     Day    `json:"day"`
	Product string `json:"product"`
	Stored  string `json:"stored"`
	Means   string `json:"means,omitempty"` // the product of China's code; "": none is known
}
