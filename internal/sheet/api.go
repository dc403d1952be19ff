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

// The types of the layers that callers see.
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

// What becomes of hidden rows.
const (
	HiddenReject = reject.HiddenReject
	HiddenRead   = reject.HiddenRead
	HiddenSkip   = reject.HiddenSkip
)

// FindingsPath is the batch endpoint of rows that are of a published test.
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

// Parsers for values that callers take from flags and settings, so that those read as cells do.
var (
	Cause          = parse.Cause
	Level          = parse.Level
	Division       = parse.Division
	DivisionNamed  = parse.DivisionNamed
	Reference      = parse.Reference
	ParsePublished = lexicon.ParsePublished
)

// NotKnown stands for the tests of a province that could not be asked.
var NotKnown = lexicon.NotKnown

// IsOfHeader reports whether a file was refused for its header, which a profile may settle.
func IsOfHeader(err error) bool {
	return mapping.IsOfHeader(err) || problem.Is(err, profile.CodeMismatch)
}
