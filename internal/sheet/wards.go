package sheet

import (
	"fmt"
	"maps"
	"slices"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/reject"
)

// wardColumn returns the header of the column of sites, if the sender has confirmed that every name in it means its
// own site. Such a column lists the sender's wards or booths, so a new name in it is the sender's too.
func (o *Options) wardColumn() string {
	if o.Profile == nil || o.Unit == "" {
		return ""
	}
	for header, column := range o.Profile.Columns {
		isOtherSite := func(site string) bool { return site != o.Unit }
		if column.Role == "site" && len(column.Values) > 0 && !slices.ContainsFunc(slices.Collect(maps.Values(column.Values)), isOtherSite) {
			return header
		}
	}
	return ""
}

func newWardWarning(header string) *reject.Reject {
	return &reject.Reject{Code: "new_value", Subject: celltext.Clip(header),
		Message: fmt.Sprintf("the row is taken as your own site's, and the column %q has a name that nobody has confirmed", celltext.Clip(header)),
		Fix:     "see the name with --check, and confirm it; if it is another site's, retract the row"}
}
