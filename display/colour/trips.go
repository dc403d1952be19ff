package colour

import "cmp"

// Trips has the settings for the trip card and arrivals. They affect no colour. Zero selects the defaults.
type Trips struct {
	Days    int  `json:"card_days,omitzero"`
	NoStars bool `json:"no_stars,omitzero"`

	// The instructions for a traveller, by the highest risk at their origin.
	FromHigh      Text `json:"from_high,omitzero"`
	FromMedium    Text `json:"from_medium,omitzero"`
	FromElsewhere Text `json:"from_elsewhere,omitzero"`
}

// Asks returns the instructions for a traveller. risk is "high", "medium" or "none"; any other value means unknown.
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
