// Package control is the API between a supervisor and the commands: JSON over HTTP on the Unix socket
// data/control.sock. Any user who can open the socket can control the province.
//
// Field names are stable, and every call honours its context. Package supervise implements the server.
package control

import (
	"time"
)

// State is the lifecycle state of a supervised process.
type State string

const (
	Pending  State = "pending"  // will be started when its turn comes
	Starting State = "starting" // runs, has not been ready yet
	Ready    State = "ready"    // runs, and its /readyz succeeds
	Unready  State = "unready"  // runs, was ready, and is not now
	Paused   State = "paused"   // stopped by a signal (SIGSTOP), not by us
	Backoff  State = "backoff"  // died; will be started again
	Held     State = "held"     // died; a hold keeps it down
	Stopping State = "stopping" // has been sent SIGTERM
	Stopped  State = "stopped"  // stopped on request

	Unreached State = "unreached" // its host does not answer, so its state is unknown
)

// Running reports whether an operating-system process exists in this state.
func (s State) Running() bool {
	return s == Starting || s == Ready || s == Unready || s == Paused || s == Stopping
}

// Process is one process as its supervisor sees it.
type Process struct {
	Name      string    `json:"name"`
	Carrier   string    `json:"carrier"`
	Subsystem string    `json:"subsystem"`
	PID       int       `json:"pid"` // 0: not running
	State     State     `json:"state"`
	Since     time.Time `json:"since"`    // when it came into this state
	Started   time.Time `json:"started"`  // when the running process was started
	Restarts  int       `json:"restarts"` // automatic restarts after crashes
	Reason    string    `json:"reason"`   // why it last went down, or is not ready
	RSS       int64     `json:"rss"`      // resident bytes
	CPU       float64   `json:"cpu"`      // cores used over the last few seconds
	CPUTime   float64   `json:"cpu_s"`    // CPU seconds of the running process
	HTTP      string    `json:"http"`     // host:port of its HTTP API
	Log       string    `json:"log"`      // the path of its log file
	Dir       string    `json:"dir"`      // its data directory
}

// Selector picks processes; an empty field matches all.
type Selector struct {
	Name      string `json:"name,omitempty"`
	Carrier   string `json:"carrier,omitempty"`
	Subsystem string `json:"subsystem,omitempty"`
}

// Match reports whether the selector matches a process.
func (s Selector) Match(name, carrier, subsystem string) bool {
	return (s.Name == "" || s.Name == name) &&
		(s.Carrier == "" || s.Carrier == carrier) &&
		(s.Subsystem == "" || s.Subsystem == subsystem)
}

// String describes the selector for messages.
func (s Selector) String() string {
	switch {
	case s.Name != "":
		return s.Name
	case s == Selector{}:
		return "everything"
	case s.Subsystem == "":
		return s.Carrier
	case s.Carrier == "":
		return s.Subsystem
	}
	return s.Subsystem + "@" + s.Carrier
}

// Hold suspends automatic restarts of the selected processes.
type Hold struct {
	Selector
	// Until is when the hold expires, so that a crashed drill leaves no hold behind. Zero means never.
	Until time.Time `json:"until,omitzero"`
}

// Report is the answer to GET /processes.
type Report struct {
	Province  string    `json:"province"`
	PID       int       `json:"pid"` // of the supervisor
	Since     time.Time `json:"since"`
	Closing   bool      `json:"closing"` // the supervisor is shutting the province down
	Holds     []Hold    `json:"holds"`
	Processes []Process `json:"processes"`
}

// Verb is an action on a process.
type Verb string

const (
	Kill    Verb = "kill"    // SIGKILL; it is started again unless held
	Stop    Verb = "stop"    // SIGTERM; stays down until started
	Start   Verb = "start"   // start what is stopped, held or waiting, now
	Restart Verb = "restart" // stop, then start
	Pause   Verb = "pause"   // SIGSTOP
	Resume  Verb = "resume"  // SIGCONT
)
