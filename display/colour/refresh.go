package colour

import "cmp"

// AreaRefresh has the intervals, in seconds, at which a phone refreshes its code if the person lives in a risk area's
// township, or elsewhere in its county. Zero selects the default.
type AreaRefresh struct {
	Township int64 `json:"township_seconds,omitzero"`
	County   int64 `json:"county_seconds,omitzero"`
}

// Filled returns r with defaults for zeros. The township's interval is at most the county's.
func (r AreaRefresh) Filled() AreaRefresh {
	county := cmp.Or(r.County, 20)
	return AreaRefresh{min(cmp.Or(r.Township, 15), county), county}
}

func (c *compiler) areaRefresh() {
	if r := c.rs.AreaRefresh; r.Filled().Township < 5 || max(r.Township, r.County) > 30 {
		c.fault("area_refresh: want 5 to 30 seconds")
	}
}
