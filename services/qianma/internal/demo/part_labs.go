package demo

import (
	"context"
	"fmt"

	"qianma/internal/api/nucleicapi"
)

var labsPart = part{
	name:    "labs",
	summary: "both labs have names, which people see on their results",
	send: func(ctx context.Context, s *session) error {
		for i, at := range s.sites[:2] {
			lab := nucleicapi.SiteOpening{Site: at.lab, Name: fmt.Sprintf("贵阳第%d检验所%s", i+1, invented), Division: at.township, OpenedAt: timestamp(s.at(0, -1))}
			if _, err := s.as(officer).write(ctx, nucleicapi.OpenSite(lab)); err != nil {
				return err
			}
		}
		return nil
	},
}
