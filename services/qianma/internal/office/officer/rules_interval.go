package officer

import "encoding/json"

// defaultHoursApart is the default interval between the two negative tests that release a contact from a search.
const defaultHoursApart = 24

// addTestInterval writes the default interval into a draft that states none, so that the approver
// sees it. It reports whether it changed the draft. Malformed measures are left for the server to refuse.
// The office's page does the same in office-rules.js.
func addTestInterval(draft map[string]json.RawMessage) bool {
	var measures map[string]map[string]any
	if raw := draft["measures"]; raw != nil && json.Unmarshal(raw, &measures) != nil {
		return false
	}
	if measures["spacetime"]["hours_apart"] != nil {
		return false
	}
	if measures == nil {
		measures = map[string]map[string]any{}
	}
	if measures["spacetime"] == nil { // every measure needs an instruction
		measures["spacetime"] = map[string]any{"order": map[string]string{"zh": "做好健康监测", "en": "monitor your health"}}
	}
	measures["spacetime"]["hours_apart"] = defaultHoursApart
	draft["measures"], _ = json.Marshal(measures) // decoded JSON always encodes
	return true
}
