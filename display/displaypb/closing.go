package displaypb

import (
	"encoding/json"
	"time"
)

// ClosingOrder is an order to close the province, as answers and certificates show it.
type ClosingOrder struct {
	ID          string    `json:"id"`
	At          time.Time `json:"at"`
	Operator    string    `json:"operator"`
	Approver    string    `json:"approver"`
	Reason      string    `json:"reason"`
	WaitSeconds uint32    `json:"wait_seconds"`
	DosesTo     string    `json:"doses_to,omitempty"` // empty: they are destroyed
	DosesKey    string    `json:"doses_key,omitempty"`
	Backups     []string  `json:"backups,omitempty"`
}

// ClosingStatus is the answer of GET /v1/closing.
type ClosingStatus struct {
	Order       *ClosingOrder `json:"order,omitempty"` // nil if no order is in force
	LeftSeconds uint32        `json:"left_seconds"`    // the longest remaining wait among the carriers
	Begun       bool          `json:"begun"`           // all carriers have signed: it cannot be called off
	Preserved   int           `json:"preserved"`       // preservation orders in force, or else proposed
}

// ClosingHost is a directory with data of the province.
type ClosingHost struct {
	Name      string   `json:"name"`
	Processes []string `json:"processes,omitempty"`
	Key       string   `json:"key"` // the host's Ed25519 key for receipts, in hex
}

// Warrant is what a carrier signs once an order is due. A host destroys its data for a warrant
// that all carriers have signed, and that has its key.
type Warrant struct {
	Province   string            `json:"province"`
	Order      ClosingOrder      `json:"order"`
	Hosts      []ClosingHost     `json:"hosts"`
	AuditDays  int               `json:"audit_days"`
	Signatures map[string][]byte `json:"signatures,omitempty"` // by carrier
}

// Text returns the bytes that the carriers sign. A new field of Warrant must be omitted when it is zero.
func (w Warrant) Text() []byte {
	w.Signatures = nil
	raw, _ := json.Marshal(w) // it was made of JSON, or of a fact that a judge has checked
	return append([]byte("warrant\n"), raw...)
}
