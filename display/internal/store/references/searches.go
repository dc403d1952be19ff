package references

import (
	"strings"

	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/internal/contract/placespb"
)

// visitRetention is how long after the day of a contact a contact search is certain to still have its visit.
// It allows for a visit that began on the day before.
const visitRetention = 12 * retention.Day

// OfSearch reports whether a restriction has the reference of a contact search.
func OfSearch(f *displaypb.Restricted) bool {
	return strings.HasPrefix(f.Reference, placespb.ReferencePrefix)
}

// SearchReplaces reports whether row, from a contact search, replaces old, a row of an earlier edition.
// Each edition reflects all visits that the search still has, so normally it does. The exception is a later
// contact with another cause, sent when the visit behind old may already have been deleted.
func SearchReplaces(row, old *displaypb.Restricted) bool {
	return row.At < old.LastContact+visitRetention || row.LastContact <= old.LastContact || row.Cause == old.Cause
}
