package colour

import "cmp"

// AreaRefresh is after how many seconds a phone asks again whose person lives in the township of a
// risk area, or elsewhere in its county. Zero is the default.
type AreaRefresh struct {
	Township int64 `json:"township_seconds,omitzero"`
	County   int64 `json:"county_seconds,omitzero"`
}

// Filled has the defaults in the place of zeros. The township is never slower than its county.
func (r AreaRefresh) Filled() AreaRefresh {
	county := cmp.Or(r.County, 20)
	return AreaRefresh{min(cmp.Or(r.Township, 15), county), county}
}

func (c *compiler) areaRefresh() {
	if r := c.rs.AreaRefresh; r.Filled().Township < 5 || max(r.Township, r.County) > 30 {
		c.fault("area_refresh: want 5 to 30 seconds")
	}
}
