// Package hl7 splits HL7 v2 into segments, and groups a message's segments into orders with their specimens.
// It knows no tests and no outcomes.
package hl7
