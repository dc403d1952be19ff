package colour

// Office is who answers for restrictions of a division.
type Office struct {
	Name      Text   `json:"name"`
	Telephone string `json:"telephone"`
}

// OfficeFor is who answers for a reason.
func (rs *RuleSet) OfficeFor(r *Reason) (Office, bool) {
	if r.Office != nil {
		return *r.Office, true
	}
	return rs.OfficeOf(r.Source)
}

// maxTelephone is the length of the longest: with a country's code, spaces, and an extension.
const maxTelephone = 32

// around is the division that a place lies in, as place has it.
func around(place string) string {
	if len(place) > 6 {
		return place[:len(place)-3]
	}
	return place[:max(0, len(place)-2)]
}
