package rulesets

import (
	"qianma/display/colour"
	"qianma/display/internal/approval/office"
)

// RetentionCheck refuses a rule set that needs records which the retention policy deletes.
type RetentionCheck func(*office.Snapshot, *colour.RuleSet) error

// Handler answers the part's routes. It is safe for concurrent use.
type Handler struct {
	*office.Office
	checkRetention RetentionCheck
}

func New(o *office.Office, check RetentionCheck) *Handler {
	return &Handler{Office: o, checkRetention: check}
}
