// Package report writes the result of a drill: its verdict, measurements and findings, as JSON with stable fields and as
// one self-contained HTML page.
//
// A report puts the verdict first, and names the seed and the command that repeats the drill. It never counts a check
// that examined nothing as passed.
package report

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"qianma/chaos/check"
	"qianma/chaos/fault"
	"qianma/chaos/traffic"
	"qianma/internal/alerts"
	"qianma/loadtest/drive"
	"qianma/loadtest/ledger"
	loads "qianma/loadtest/report"
)

// Verdict is how a drill ended. Its Code is the command's exit status.
type Verdict string

const (
	Held    Verdict = "held"
	Missed  Verdict = "missed"  // an objective was missed
	Broken  Verdict = "broken"  // an invariant was violated
	Refused Verdict = "refused" // the drill never started
	Aborted Verdict = "aborted"
	Stuck   Verdict = "undo incomplete"
)

var exitCodes = map[Verdict]int{Held: 0, Missed: 1, Broken: 2, Refused: 3, Aborted: 4, Stuck: 5}

// Code is the exit code.
func (v Verdict) Code() int { return exitCodes[v] }

// bySeverity orders verdicts by severity. A refused or aborted drill has no result, so it ranks below a drill that found a
// violation.
var bySeverity = []Verdict{Held, Missed, Refused, Aborted, Broken, Stuck}

// Worse returns the more severe of two verdicts.
func Worse(a, b Verdict) Verdict {
	if slices.Index(bySeverity, b) > slices.Index(bySeverity, a) {
		return b
	}
	return a
}

// Objectives are the targets that a drill must meet. A zero value is not checked.
type Objectives struct {
	WriteGap       fault.Duration `yaml:"longest_write_gap" json:"longest_write_gap,omitzero"` // The longest time in which one carrier's clients have no successful upload.
	UploadSuccess  float64        `yaml:"upload_success" json:"upload_success,omitzero"`       // The least percentage of uploads that succeed.
	DisplaySuccess float64        `yaml:"display_success" json:"display_success,omitzero"`     // The least percentage of codes that are served.
	DisplayP99     fault.Duration `yaml:"display_p99" json:"display_p99,omitzero"`             // The highest p99 of codes.
	Detected       fault.Duration `yaml:"detected" json:"detected,omitzero"`                   // The longest time until the fault's first sign. A fault that nobody feels shows none.
	Recovered      fault.Duration `yaml:"recovered" json:"recovered,omitzero"`                 // The longest time until the last slow or failed request.
	Converged      fault.Duration `yaml:"converged" json:"converged,omitzero"`                 // The longest time until all replicas are equal, after the faults and the traffic.
	Alert          string         `yaml:"alert" json:"alert,omitempty"`                        // An alert that must fire, while no other alert pages. The fault must outlast the alert's wait.
}

// Fault records one fault of a drill, with its timing and its effect on clients.
type Fault struct {
	ID       string         `json:"id"`
	Spec     fault.Spec     `json:"spec"`
	Targets  []string       `json:"targets"`
	Inject   []fault.Action `json:"inject"`
	Undo     []fault.Action `json:"undo"`
	From     float64        `json:"from_ms"` // after the beginning of the traffic
	Injected float64        `json:"injected_ms"`
	To       float64        `json:"to_ms"` // when its undo was verified
	Error    string         `json:"error,omitempty"`

	Undoing  float64 `json:"undoing_ms,omitempty"`   // when its undo began
	CaughtUp float64 `json:"caught_up_ms,omitempty"` // when every replica had caught up; 0: not seen
	// RecoveredMS is the time from the fault until requests succeeded promptly again; 0: no request noticed it.
	RecoveredMS float64 `json:"recovered_after_ms"`
	During      Period  `json:"during"` // from Injected to Undoing
	// UndoSlowestMS is the longest time of a request that was due while the fault was being undone.
	UndoSlowestMS float64 `json:"undo_slowest_ms"`
	// Return has the clients of each carrier from Undoing to CaughtUp, or to To if that was not seen.
	Return []Period `json:"return"`
	// FirstWriteMS is the time from Undoing until the next write was acknowledged; -1: none was.
	FirstWriteMS float64 `json:"first_write_ms"`
}

// Period summarises the requests that were due in a time range.
type Period struct {
	Seconds float64 `json:"seconds"`
	Tests   Answers `json:"tests"` // swabs that were to be registered
	Codes   Answers `json:"codes"`
	// OldAfterMS is the time into the period after which every code was marked as old. It is about the whole period if
	// none was.
	OldAfterMS float64 `json:"old_after_ms"`
}

// InTime is how long an answer may take, with all its tries, to count as in time.
const InTime = 2 * time.Second

// Answers counts tests or codes. A percentile is -1 if too many were never answered.
type Answers struct {
	Asked    int     `json:"asked"`
	Answered int     `json:"answered"`
	InTime   int     `json:"in_time"`
	Old      int     `json:"old"` // codes that stated the age of their data
	P50MS    float64 `json:"p50_ms"`
	P99MS    float64 `json:"p99_ms"`
	MaxMS    float64 `json:"max_ms"` // of the answered requests
}

// Report is the result of a drill. The first fields are stable.
type Report struct {
	Name            string  `json:"name"`
	Verdict         Verdict `json:"verdict"`
	Seed            uint64  `json:"seed"`
	Injected        int     `json:"injected"`
	DetectedMS      float64 `json:"detected_ms"`          // until the first sign of a fault; -1: none
	RecoveredMS     float64 `json:"recovered_ms"`         // until the last request that failed or was slow; see also Fault
	LongestWriteGap float64 `json:"longest_write_gap_ms"` // of one carrier's clients
	UploadSuccess   float64 `json:"upload_success"`       // percent
	DisplaySuccess  float64 `json:"display_success"`      // percent
	DisplayP99      float64 `json:"display_p99_ms"`
	Lost            int64   `json:"lost"`
	Repeated        int64   `json:"repeated"`
	StaleGreen      int     `json:"stale_green"`
	ConvergedMS     float64 `json:"converged_ms"` // after the last fault and the last write; -1: never
	UndoVerified    bool    `json:"undo_verified"`

	Says       string           `json:"says"`
	Row        string           `json:"row"`
	Why        []string         `json:"why"` // reasons why the drill did not pass
	Start      time.Time        `json:"start"`
	Commit     string           `json:"commit"`
	Version    string           `json:"version,omitempty"` // the release; absent in reports of 0.1
	Again      string           `json:"again"`             // the command that repeats the drill
	Faults     []Fault          `json:"faults"`
	Findings   []check.Finding  `json:"findings"`
	Objectives Objectives       `json:"objectives"`
	Failed     map[string]int   `json:"failed"` // tries that did not succeed, by reason
	Operations int              `json:"operations"`
	LostRefs   []string         `json:"lost_refs,omitempty"`
	Alerts     []string         `json:"alerts,omitempty"` // fired alerts; only if the objectives name an alert
	Notes      []string         `json:"notes,omitempty"`
	Changes    []traffic.Change `json:"changes"` // of processes and leaders
	Streams    []Stream         `json:"streams"`
	Moments    []loads.Moment   `json:"moments"`
	MustFail   string           `json:"must_fail,omitempty"` // the invariant that a canary breaks
	Machine    loads.Machine    `json:"machine"`

	Carriers     []string       `json:"carriers,omitempty"`
	TrafficStart time.Duration  `json:"traffic_start,omitempty"` // on the clock of Changes
	Steady       Period         `json:"steady,omitzero"`         // before the first fault, without the warm-up
	Ledger       *ledger.Report `json:"ledger,omitempty"`        // the read-back of the load
	OthersShare  float64        `json:"others_cpu_share"`        // of the machine, used by other programs
	Dir          string         `json:"-"`                       // where it was saved

	// People is set by a drill with a town, which measures none of the figures of traffic.
	People *check.People `json:"people,omitempty"`

	endedEarly bool // it was refused or aborted, although the verdict may be Stuck
}

// Stream holds the results of one stream of the load, second by second.
type Stream struct {
	Name   string         `json:"name"`
	Units  drive.Units    `json:"units"`
	Series []drive.Second `json:"series"`

	ByCarrier []drive.CarrierSeries `json:"by_carrier,omitempty"` // in the order of Report.Carriers
}

// Judge sets the verdict from the measurements and findings.
func (r *Report) Judge() {
	for _, f := range r.Findings {
		if f.Broken > 0 {
			r.Why = append(r.Why, fmt.Sprintf("%s: broken %d times", f.Name, f.Broken))
		}
	}
	broken := len(r.Why) > 0
	if r.endedEarly = !r.Measured(); !r.endedEarly {
		r.judgeObjectives()
	}
	switch {
	case !r.UndoVerified: // which also aborts the drill
		r.Verdict = Stuck
		r.Why = append(r.Why, "a fault could not be shown to be gone")
	case r.endedEarly:
	case broken:
		r.Verdict = Broken
	case len(r.Why) > 0:
		r.Verdict = Missed
	default:
		r.Verdict = Held
	}
}

// Breaks reports whether an invariant was found broken.
func (r *Report) Breaks(invariant string) bool {
	return slices.ContainsFunc(r.Findings, func(f check.Finding) bool { return f.Name == invariant && f.Broken > 0 })
}

// Judged returns the verdict, inverted for a canary. A canary that passes shows that the checks are blind, and a canary
// that fails for another reason proves nothing.
func (r *Report) Judged() Verdict {
	switch {
	case r.MustFail == "":
		return r.Verdict
	case r.Verdict == Broken && r.Breaks(r.MustFail):
		return Held
	case r.Verdict == Held || r.Verdict == Missed:
		return Broken
	}
	return r.Verdict
}

func (r *Report) judgeAlerts() {
	wanted := r.Objectives.Alert
	if wanted != "" && !slices.Contains(r.Alerts, wanted) {
		r.Why = append(r.Why, wanted+" did not fire")
	}
	for _, name := range r.Alerts {
		if c := alerts.Named(name); name != wanted && c != nil && c.Severity == "critical" {
			r.Why = append(r.Why, name+" paged too")
		}
	}
}

func (r *Report) judgeObjectives() {
	r.judgeAlerts()
	for _, m := range r.measures() {
		switch {
		case m.met():
		case m.isPercent:
			r.Why = append(r.Why, fmt.Sprintf("%s: %.3f%%, asked for at least %.3f%%", m.name, m.value, m.limit))
		default:
			r.Why = append(r.Why, fmt.Sprintf("%s: %.0f ms, asked for at most %.0f", m.name, m.value, m.limit))
		}
	}
	for _, f := range r.Findings {
		if f.Looked == 0 && f.Broken == 0 {
			r.Why = append(r.Why, f.Name+": nothing was looked at")
		}
		if f.Unsure != "" {
			r.Why = append(r.Why, f.Name+": "+f.Unsure)
		}
	}
}

// Save writes report.json and report.html into a directory.
func (r *Report) Save(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	r.Dir = dir
	raw, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, "report.json"), append(raw, '\n'), 0o644); err != nil {
		return err
	}
	page, err := r.HTML()
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "report.html"), page, 0o644)
}

// Load reads a report from a JSON file, or from report.json if path is a directory.
func Load(path string) (*Report, error) {
	if st, err := os.Stat(path); err == nil && st.IsDir() {
		path = filepath.Join(path, "report.json")
	}
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	r := new(Report)
	return r, json.Unmarshal(raw, r)
}
