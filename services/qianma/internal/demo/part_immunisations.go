package demo

import (
	"context"
	"slices"
	"time"

	"qianma/services/client"
	"qianma/vaccine/schedule"
)

var immunisationsPart = part{
	name:    "immunisations",
	summary: "childhood vaccines for the children of one township; the green phone's child had one too early",
	send: func(ctx context.Context, s *session) error {
		at := s.sites[4]
		return upload(ctx, s.asAt(at, at.booth()).Vaccinate, s.immunisations(at))
	},
}

// childhood is the national schedule: the ages, in months, at which each vaccine is given.
var childhood = []struct {
	product string
	months  []int
}{
	{"乙肝疫苗", []int{0, 1, 6}}, {"卡介苗", []int{0}}, {"脊灰灭活疫苗", []int{2, 3}}, {"脊灰减毒活疫苗", []int{4, 48}}, {"百白破疫苗", []int{3, 4, 5, 18, 72}},
	{"麻腮风疫苗", []int{8, 18}}, {"乙脑减毒活疫苗", []int{8, 24}}, {"A群流脑多糖疫苗", []int{6, 9}}, {"A群C群流脑多糖疫苗", []int{36, 72}}, {"甲肝减毒活疫苗", []int{18}},
}

// immunisations returns the childhood doses of a site's first children. Every third child has missed the last dose.
func (w *week) immunisations(at *site) (rows []client.Dose) {
	children := slices.DeleteFunc(slices.Clone(at.people), func(p *person) bool { return p.guardian == nil })
	for n, p := range children[:min(len(children), 12)] {
		day, _ := schedule.BirthDateIn(p.document.Kind, p.document.Number) // the demo generated this number, so it is valid
		born := time.Unix(0, 0).UTC().AddDate(0, 0, int(day))
		for _, v := range childhood {
			for _, months := range v.months {
				if p == w.child && v.product == "麻腮风疫苗" && months == 18 {
					months = 16
				}
				if given := born.AddDate(0, months, 0); given.Before(w.end.AddDate(0, 0, -1)) && (n%3 != 2 || months < 48) {
					rows = append(rows, client.Dose{Document: p.document, Product: v.product, Batch: "DEMO" + given.Format("0601"), Site: at.id, Day: given.Format(time.DateOnly), Operator: nurse})
				}
			}
		}
	}
	return rows
}
