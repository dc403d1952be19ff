package demo

import (
	"context"
	"strings"
	"time"

	"qianma/internal/api/displayapi"
	"qianma/internal/domain/moment"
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
		location, err := s.as(anyPhone).write(ctx, displayapi.ApplyForVehicle(displayapi.VehicleApplication{
			Document: s.parent.document, Plate: "贵A00000", Origin: "520111", Destination: "520302", Cargo: "蔬菜" + invented,
			From: from.Format(time.DateOnly), Until: until.Format(time.DateOnly),
		}))
		if err != nil {
			return err
		}
		_, pass, _ := strings.Cut(location, "=")
		_, err = s.as(approver).write(ctx, displayapi.ApproveVehicle(pass, displayapi.VehicleApproval{Operator: approver.Principal}))
		return err
	},
}
