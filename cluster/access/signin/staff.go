package signin

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"regexp"
	"strings"

	"qianma/cluster/access"
	"qianma/internal/domain/textfile"
)

// strictest applies while the configured policy cannot be read, so that a typing error admits nobody.
var strictest = access.StaffPolicy{RequireProvider: true, ShiftHours: 1}

// StaffPolicy returns the policy in the provider's file. It does not ask the provider.
func (p *Provider) StaffPolicy() access.StaffPolicy {
	raw, err := textfile.Read(p.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return strictest
	}
	policy, err := parseStaffPolicy(raw)
	if err != nil {
		return strictest
	}
	return policy
}

// policyKey matches the JSON keys that show that a file is meant to have a policy.
var policyKey = regexp.MustCompile(`(?i)"(staff|require_provider|emergency_operators|shift_hours|idle_minutes)"\s*:`)

var errSettingOutsideStaff = errors.New("a setting of the policy is outside the field staff")

// parseStaffPolicy reads the field staff of the provider's file. It refuses a misspelt or misplaced setting.
func parseStaffPolicy(file []byte) (policy access.StaffPolicy, err error) {
	if !policyKey.Match(file) { // a file without a policy may be broken without locking anybody out
		return policy, nil
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(file, &fields); err != nil {
		return policy, err
	}
	for name, value := range fields {
		if strings.EqualFold(name, "staff") {
			strict := json.NewDecoder(bytes.NewReader(value))
			strict.DisallowUnknownFields()
			err = errors.Join(err, strict.Decode(&policy))
		} else if policyKey.MatchString(`"` + name + `":` + string(value)) {
			return policy, errSettingOutsideStaff
		}
	}
	return policy, err
}
