package demo

import (
	"context"
	"time"

	"qianma/cluster/access"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/geo"
)

var areasPart = part{
	name:    "areas",
	summary: "two risk areas in Guiyang, and a national edition with Chengdu and Sanya",
	send: func(ctx context.Context, s *session) error {
		until := s.end.Add(7 * 24 * time.Hour)
		if time.Until(until) < time.Hour { // an old demo
			return nil
		}
		market := &geo.Geometry{Type: "Polygon", Datum: geo.WGS84, Coordinates: []byte(`[[[106.67,26.41],[106.673,26.41],[106.674,26.412],[106.67,26.413]]]`)}
		for _, area := range []displayapi.AreaDeclaration{
			{Division: "520111004", Words: "青禾农贸市场" + invented, Grade: "high", Shape: market},
			{Division: "520103", Words: "望山小区（3栋除外）" + invented, Grade: "medium"},
		} {
			area.Source, area.Approver = guiyang, approver.Principal
			area.From, area.Until = timestamp(s.end.Add(-24*time.Hour)), timestamp(until)
			if err := s.decide(ctx, officer, approver, displayapi.DeclareArea(area)); err != nil {
				return err
			}
		}
		edition := displayapi.AreaEdition{Published: timestamp(s.end), Approver: approver.Principal, Places: []displayapi.EditionPlace{
			{Province: "510000", City: "成都市", County: "锦江区", Grade: "high", Count: 3},
			{Province: "460000", City: "三亚市", County: "吉阳区", Grade: "medium", Count: 2},
		}}
		return s.decide(ctx, caller("demo-province", access.Officer, guizhou), approver, displayapi.TakeAreaEdition(displayapi.TakeAreaEditionParams{}, edition))
	},
}
