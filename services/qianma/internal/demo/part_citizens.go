package demo

import (
	"context"
	"fmt"
	"slices"

	"qianma/internal/api/displayapi"
)

var citizensPart = part{
	name:    "people",
	summary: fmt.Sprintf("%d in four counties of Guiyang, of whom a third never applied; children have guardians", len(townships)*peoplePerSite),
	send:    sendApplications,
	links: func(w *week) []link {
		return []link{phoneLink("a parent, who can add their child "+w.child.document.Number, "一位家长，可添加孩子 "+w.child.document.Number, w.parent, w.child)}
	},
}

const applicantsPerSite = peoplePerSite * 2 / 3

// sendApplications leaves out the end of each queue, and one member of the positive pool.
func sendApplications(ctx context.Context, s *session) error {
	var people []*person
	for _, site := range s.sites {
		people = append(people, site.people[:applicantsPerSite]...)
	}
	return s.apply(ctx, slices.DeleteFunc(people, func(p *person) bool { return p == s.lastPool[poolSize-1] }))
}

func (s *session) apply(ctx context.Context, people []*person) error {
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
