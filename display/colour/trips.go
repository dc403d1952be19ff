package colour

import "cmp"

// Trips is what the rules say of the trip card and of arrivals. None of it colours. Zero is the default.
type Trips struct {
	Days    int  `json:"card_days,omitzero"`
	NoStars bool `json:"no_stars,omitzero"`

	// What is asked of somebody who arrives, by the gravest area where they come from.
	FromHigh      Text `json:"from_high,omitzero"`
	FromMedium    Text `json:"from_medium,omitzero"`
	FromElsewhere Text `json:"from_elsewhere,omitzero"`
}

// Asks is what an arrival is told whose origin's risk is high, medium, none, or not known.
func (t Trips) Asks(risk string) Text {
	call := Text{ZH: "出发地有风险区：请保持电话畅通，等候乡镇（街道）联系", EN: "there are risk areas where you come from: expect a call from the township"}
	switch risk {
	case "high":
		return cmp.Or(t.FromHigh, t.FromMedium, call)
	case "medium":
		return cmp.Or(t.FromMedium, call)
	case "none":
		return cmp.Or(t.FromElsewhere, Text{ZH: "现行规则没有其他要求", EN: "the rules ask nothing more"})
	}
	return Text{ZH: "出发地的风险情况不详：请向乡镇（街道）询问要求", EN: "the risk where you come from is not known: ask the township what applies"}
}

func (c *compiler) trips() {
	t := c.rs.Trips
	if t.Days < 0 || t.Days > 14 {
		c.fault("trips.card_days: want 1 to 14")
	}
	for _, text := range []Text{t.FromHigh, t.FromMedium, t.FromElsewhere} {
		if (text.ZH == "") != (text.EN == "") || max(len(text.ZH), len(text.EN)) > 600 {
			c.fault("trips: want zh and en for what is asked, each of up to 600 bytes")
		}
	}
}
