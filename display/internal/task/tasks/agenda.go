package tasks

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/internal/domain/synthetic"
)

// Task is an entry of a worklist, as of the time when its source read it. About and Person identify it.
type Task struct {
	Kind     string
	About    displaypb.ID
	Person   displaypb.Person
	Division string
	Since    int64 // when it appears on the worklist
	Due      int64
	State    rules.TaskState
	Details  *Details                 // may be nil
	Help     *displaypb.HelpRequested // the request, in a task that Source.Find returns
}

// Details say what a task is about.
type Details struct {
	List      string `json:"list,omitempty"`
	Source    string `json:"source,omitempty"`
	Reference string `json:"reference,omitempty"`
	Reason    string `json:"reason,omitempty"`
	Proposal  string `json:"proposal,omitempty"` // of a conflict
	Why       string `json:"why,omitempty"`      // of a conflict about a list
	Need      string `json:"need,omitempty"`     // of a request for help
	Urgent    bool   `json:"urgent,omitempty"`   // of a request for help
	Tube      string `json:"tube,omitempty"`
	SampledAt string `json:"sampled_at,omitempty"`
	Pool      *Pool  `json:"pool,omitempty"`
	Retested  bool   `json:"retested,omitempty"` // a later swab of the person's own has a clear result, or waits for one

	ResultsConflict bool `json:"results_conflict,omitempty"` // the tube is not positive: its results disagree

	// Of a stray that matches no swab. Its SampledAt is the time of the test.
	NoSwab bool   `json:"no_swab,omitempty"`
	Lab    string `json:"lab,omitempty"`

	SwabTooOld bool `json:"swab_too_old,omitzero"` // of a stray: the swab had lapsed when its result came

	// Of a result of another disease than COVID-19.
	Disease string `json:"disease,omitempty"`
	Cause   string `json:"cause,omitempty"`

	// Of an arrival.
	From []string `json:"from,omitempty"`
	Day  string   `json:"day,omitempty"`
	Risk string   `json:"risk,omitempty"`
}

// Pool says how far the people of a positive pool have been reached, in all counties.
type Pool struct {
	People   int `json:"people"`
	Called   int `json:"called"`   // their task was done
	Retested int `json:"retested"` // as in Details
}

// Agenda holds tasks, grouped by county.
type Agenda map[string][]Task

// Add adds a task.
func (a Agenda) Add(c Task) { a[core.County(c.Division)] = append(a[core.County(c.Division)], c) }

func (c *Task) isUrgent() bool { return c.Details != nil && c.Details.Urgent }

// urgentHeadStart is subtracted from the deadline of an urgent task. No task is overdue for so long.
const urgentHeadStart = 10 * 365 * 24 * time.Hour

// rank is the task's deadline, except that urgent tasks rank before all others.
func (c *Task) rank() int64 {
	if c.isUrgent() {
		return c.Due - urgentHeadStart.Milliseconds()
	}
	return c.Due
}

// compare orders tasks by rank, then by person and About. That is the order of a worklist.
func (c *Task) compare(o *Task) int {
	return cmp.Or(cmp.Compare(c.rank(), o.rank()), slices.Compare(c.Person[:], o.Person[:]), slices.Compare(c.About[:], o.About[:]))
}

// Of yields the tasks of a division, or all tasks if division is empty.
func (a Agenda) Of(division string) iter.Seq[*Task] {
	return func(yield func(*Task) bool) {
		for home, tasks := range a {
			if !mayHave(home, division) {
				continue
			}
			for i := range tasks {
				if c := &tasks[i]; c.in(division) && !yield(c) {
					return
				}
			}
		}
	}
}

// mayHave reports whether a county's tasks may include tasks of a division. An empty division matches every
// county.
func mayHave(county, division string) bool {
	return division == "" || county != "" && colour.Meet(county, division)
}

// in reports whether the task belongs on a division's worklist. An empty division matches every task.
func (c *Task) in(division string) bool {
	if division == "" {
		return true
	}
	return colour.Within(c.Division, division) && !synthetic.Hidden(c.Division, division)
}

// Kinds of tasks.
const (
	KindLead     = "lead"     // find out who is behind a telephone
	KindTest     = "test"     // a restricted person has missed a required test
	KindEnding   = "ending"   // a restriction ends within a day
	KindHandover = "handover" // another county has restricted somebody who lives here
	KindSpared   = "spared"   // a release has left a new event under its reference in force
	KindSoftened = "softened" // a restriction has replaced a stricter restriction that its author did not see
	KindPositive = "positive" // somebody's own tube is positive
	KindPool     = "pool"     // somebody in a positive pool has to be tested alone
	KindStray    = "stray"    // a positive result cannot be attributed to people with certainty
	KindArrival  = "arrival"  // somebody has declared that they come here
	KindHelp     = "help"     // somebody asks for medicine, food or care
	KindOutside  = "outside"  // a measure or positive of another province colours somebody here
	KindConflict = "conflict" // a proposal was approved at one carrier and withdrawn at the other, or something has missed a list

	KindNonresident = "nonresident" // somebody whom another county calls has had a positive swab here
	KindHousehold   = "household"   // somebody in this county's register is positive, and the county of the swab calls them
)

// counted returns the task's contribution to a Count.
func (c *Task) counted(now int64) Count {
	switch {
	case c.State == rules.TaskReturned:
		return Count{Returned: 1}
	case now > c.Due:
		return Count{Open: 1, Overdue: 1}
	}
	return Count{Open: 1}
}
