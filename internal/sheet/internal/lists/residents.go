package lists

import (
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

type residentRules struct {
	record.CommonRules
	personColumn, guardianColumn, townshipColumn int
	guardian                                     string // the number in the current row
}

// NewResidentRules returns the rules of a household register.
func NewResidentRules(k *schema.Kind) record.Rules {
	return &residentRules{personColumn: k.At("person"), guardianColumn: k.At("guardian"), townshipColumn: k.At("township")}
}

// Prepare drops the register's own number for a person, because an application needs a document.
// It also drops an unreadable township, which must not lose the person.
func (r *residentRules) Prepare(values []string) *reject.Reject {
	values[r.personColumn] = ""
	if township := values[r.townshipColumn]; celltext.IsGarbled(township) || celltext.IsError(township) {
		values[r.townshipColumn] = ""
	}
	return nil
}

// Validate sets the guardian's number aside for Extend.
func (r *residentRules) Validate(values []string) *reject.Reject {
	r.guardian, values[r.guardianColumn] = values[r.guardianColumn], ""
	return nil
}

// Extend adds the guardian's document.
func (r *residentRules) Extend(object []byte) []byte {
	if r.guardian == "" {
		return object
	}
	object = append(object[:len(object)-1], `,"guardian":{"document":{"kind":"resident","number":`...)
	return append(record.Quote(object, r.guardian), "}}}"...)
}
