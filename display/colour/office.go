package colour

// Office is the contact of the office that is responsible for a division's restrictions.
type Office struct {
	Name      Text   `json:"name"`
	Telephone string `json:"telephone"`
}

// OfficeFor returns the office that is responsible for a reason.
func (rs *RuleSet) OfficeFor(r *Reason) (Office, bool) {
	if r.Office != nil {
		return *r.Office, true
	}
	return rs.OfficeOf(r.Source)
}

// maxTelephone is the longest telephone number in bytes, with a country code, spaces and an extension.
const maxTelephone = 32

// parentPrefix returns the prefix of the division that contains the division with the given prefix.
func parentPrefix(place string) string {
	if len(place) > 6 {
		return place[:len(place)-3]
	}
	return place[:max(0, len(place)-2)]
}
