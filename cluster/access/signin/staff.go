package signin

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"

	"qianma/cluster/access"
)

// strictest applies while the configured policy cannot be read, so that a typing error admits nobody.
var strictest = access.StaffPolicy{RequireProvider: true, ShiftHours: 1}

// StaffPolicy returns the policy in the provider's file. It does not ask the provider.
func (p *Provider) StaffPolicy() access.StaffPolicy {
	raw, err := os.ReadFile(p.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return strictest
	}
	policy, err := parseStaffPolicy(raw)
	if err != nil {
		return strictest
	}
	return policy
}

// parseStaffPolicy reads the field staff of the provider's file, and refuses a misspelt setting.
func parseStaffPolicy(file []byte) (policy access.StaffPolicy, err error) {
	if !bytes.Contains(file, []byte(`"staff"`)) { // a file without a policy may be broken without locking anybody out
		return policy, nil
	}
	var fields struct{ Staff json.RawMessage }
	if err := json.Unmarshal(file, &fields); err != nil || fields.Staff == nil {
		return policy, err
	}
	strict := json.NewDecoder(bytes.NewReader(fields.Staff))
	strict.DisallowUnknownFields()
	err = strict.Decode(&policy)
	return policy, err
}
