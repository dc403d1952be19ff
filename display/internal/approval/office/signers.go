package office

// Signers are the fields of a body that say who decides.
type Signers struct {
	Operator string `json:"operator"`
	Approver string `json:"approver"`
	Source   string `json:"source"`
}

// Sign validates the three fields, and fills them in from the caller's access token.
func (s *Signers) Sign(req *Request) error {
	if bad := req.Source(&s.Source); bad != nil {
		return bad
	}
	return req.Sign(&s.Operator, &s.Approver)
}
