package demo

import (
	"context"
	"strings"
	"time"

	"qianma/cluster/moment"
)

var vehiclesPart = part{
	name:    "vehicles",
	summary: "the green phone's owner has a vehicle pass from Guiyang to Zunyi",
	send: func(ctx context.Context, s *session) error {
		from := s.end.In(moment.Zone)
		until := from.AddDate(0, 0, 7)
		if time.Until(until) < time.Hour { // an old demo
			return nil
		}
		location, err := s.as(anyPhone).write(ctx, "display", "/v1/vehicles", object{
			"document": s.parent.document, "plate": "贵A00000", "origin": "520111", "destination": "520302", "cargo": "蔬菜" + invented,
			"from": from.Format(time.DateOnly), "until": until.Format(time.DateOnly),
		})
		if err != nil {
			return err
		}
		_, pass, _ := strings.Cut(location, "=")
		_, err = s.as(approver).write(ctx, "display", "/v1/vehicles/"+pass+"/approval", object{"operator": approver.Principal})
		return err
	},
}
