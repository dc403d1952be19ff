package demo

import (
	"context"
	"fmt"

	"qianma/services/qianma/internal/api/displayapi"
)

var citizensPart = part{
	name:    "people",
	summary: fmt.Sprintf("%d in four counties of Guiyang, with names; children have guardians", len(townships)*peoplePerSite),
	send:    sendApplications,
	links: func(w *week) []link {
		return []link{phoneLink("a parent, who can add their child "+w.child.document.Number, w.parent, w.child)}
	},
}

func sendApplications(ctx context.Context, s *session) error {
	var people []*person
	for _, site := range s.sites {
		people = append(people, site.people...)
	}
	phones := s.as(anyPhone)
	return each(ctx, people, func(ctx context.Context, p *person) error {
		body := displayapi.Application{Document: p.document, Name: p.name, Phone: p.phone, Division: p.township, At: timestamp(s.at(0, -12))}
		if p.guardian != nil {
			body.Guardian.Document = p.guardian.document
		}
		_, err := phones.write(ctx, displayapi.ApplyForCode(body))
		return err
	})
}
