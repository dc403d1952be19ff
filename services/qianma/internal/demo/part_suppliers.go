package demo

import (
	"context"

	"qianma/internal/api/displayapi"
)

var suppliersPart = part{
	name:    "suppliers",
	summary: "a railway and a national database that owe lists, and had nothing new this morning",
	send: func(ctx context.Context, s *session) error {
		for _, one := range [][3]string{{"rail", "铁路", "Railway"}, {"national-contacts", "国家密接库", "National contacts"}} {
			name := displayapi.SupplierName{Zh: one[1] + invented, En: one[2] + " (invented)"}
			supplier := displayapi.NameSupplierRequest{Supplier: one[0], Name: name, DueHours: 48, Source: guiyang, Approver: secondOperator.Principal}
			if err := s.decide(ctx, operator, secondOperator, displayapi.NameSupplier(supplier)); err != nil {
				return err
			}
			if _, err := s.as(officer).write(ctx, displayapi.Deliver(displayapi.Delivery{Supplier: one[0], AsOf: timestamp(s.at(lastDay, 0))})); err != nil {
				return err
			}
		}
		return nil
	},
}
