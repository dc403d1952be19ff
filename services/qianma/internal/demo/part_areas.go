package demo

import (
	"context"
	"time"

	"qianma/cluster/access"
)

var areasPart = part{
	name:    "areas",
	summary: "two risk areas in Guiyang, and a national edition with Chengdu and Sanya",
	send: func(ctx context.Context, s *session) error {
		until := s.end.Add(7 * 24 * time.Hour)
		if time.Until(until) < time.Hour { // an old demo
			return nil
		}
		market := object{"type": "Polygon", "datum": "wgs84", "coordinates": [][][2]float64{{{106.670, 26.410}, {106.673, 26.410}, {106.674, 26.412}, {106.670, 26.413}}}}
		for _, area := range []object{
			{"division": "520111004", "words": "青禾农贸市场" + invented, "grade": "high", "shape": market},
			{"division": "520103", "words": "望山小区（3栋除外）" + invented, "grade": "medium"},
		} {
			area["source"], area["from"], area["until"] = guiyang, s.end.Add(-24*time.Hour), until
			if err := s.decide(ctx, officer, approver, "/v1/areas", area); err != nil {
				return err
			}
		}
		return s.decide(ctx, caller("demo-province", access.Officer, guizhou), approver, "/v1/areas/editions", object{"published": s.end, "places": []object{
			{"province": "510000", "city": "成都市", "county": "锦江区", "grade": "high", "count": 3},
			{"province": "460000", "city": "三亚市", "county": "吉阳区", "grade": "medium", "count": 2},
		}})
	},
}
