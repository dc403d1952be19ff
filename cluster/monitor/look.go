package monitor

import "time"

// Look is the body of POST /v1/diagnosis: what an observer, such as /ops, has just seen of the province.
// The observer asks each process itself, so that any one process can judge the whole.
type Look struct {
	Processes map[string]Sighting `json:"processes"` // by name
	Runbook   bool                `json:"runbook"`   // asks for the texts of all alerts too

	// DrainEnds is when each host's drain ends, by the host's address. The process that judges fills it in.
	DrainEnds map[string]time.Time `json:"-"`
}

// Sighting is what one process has told the observer. One that does not answer has only its last Metrics.
type Sighting struct {
	Answers bool           `json:"answers"`
	Ready   bool           `json:"ready"`
	Leaders map[int]string `json:"leaders"` // by shard; empty where it knows none
	// Held and Expected are numbers of facts, by origin. Expected must have been read before any process's Held.
	Held     map[string]uint64  `json:"held"`
	Expected map[string]uint64  `json:"expected"`
	Metrics  map[string]float64 `json:"metrics"` // Report.Gauges, and the last Point.Metrics
	Alerts   []Alert            `json:"alerts"`
}
