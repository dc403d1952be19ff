package demo

import "context"

var suppliersPart = part{
	name:    "suppliers",
	summary: "a railway and a national database that owe lists, and had nothing new this morning",
	send: func(ctx context.Context, s *session) error {
		for _, one := range [][3]string{{"rail", "铁路", "Railway"}, {"national-contacts", "国家密接库", "National contacts"}} {
			name := object{"zh": one[1] + invented, "en": one[2] + " (invented)"}
			if err := s.decide(ctx, operator, secondOperator, "/v1/suppliers/names", object{"supplier": one[0], "name": name, "due_hours": 48, "source": guiyang}); err != nil {
				return err
			}
			if _, err := s.as(officer).write(ctx, "display", "/v1/suppliers/deliveries", object{"supplier": one[0], "as_of": s.at(lastDay, 0)}); err != nil {
				return err
			}
		}
		return nil
	},
}
