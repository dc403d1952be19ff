package sheet

import (
	"qianma/cluster/problem"
	"qianma/internal/sheet/internal/lab"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/profile"
)

// Aliases for the types of the internal packages that callers use.
type (
	Kind       = schema.Kind
	Row        = record.Row
	Summary    = record.Summary
	NoteDetail = record.NoteDetail
	Reject     = reject.Reject
	Hidden     = reject.Hidden
	Carried    = mapping.Carried
	Text       = mapping.Text
	Published  = lexicon.Published
)

// The ways to handle hidden rows.
const (
	HiddenReject = reject.HiddenReject
	HiddenRead   = reject.HiddenRead
	HiddenSkip   = reject.HiddenSkip
)

// FindingsPath is the batch endpoint for results of published tests, which are the tests for other diseases.
const FindingsPath = lab.FindingsPath

// The kinds of file, and how to find them by name.
var (
	Kinds         = schema.Kinds
	Restrictions  = schema.Restrictions
	Leads         = schema.Leads
	People        = schema.People
	Pupils        = schema.Pupils
	Measures      = schema.Measures
	Liftings      = schema.Liftings
	Excuses       = schema.Excuses
	RiskAreas     = schema.RiskAreas
	Residents     = schema.Residents
	Sites         = schema.Sites
	Venues        = schema.Venues
	Stays         = schema.Stays
	Passengers    = schema.Passengers
	Vehicles      = schema.Vehicles
	KindNamed     = schema.KindNamed
	KindNames     = schema.KindNames
	KindFiled     = schema.KindFiled
	TemplateNames = schema.TemplateNames
)

// Parsers for flags and settings, so that callers parse those values in the same way as cells.
var (
	Cause          = parse.Cause
	Level          = parse.Level
	Division       = parse.Division
	DivisionNamed  = parse.DivisionNamed
	Reference      = parse.Reference
	ParsePublished = lexicon.ParsePublished
)

// NotKnown stands in for the published tests when they could not be fetched from the province.
var NotKnown = lexicon.NotKnown

// IsOfHeader reports whether a file was rejected because of its header, which a profile may resolve.
func IsOfHeader(err error) bool {
	return mapping.IsOfHeader(err) || problem.Is(err, profile.CodeMismatch)
}
