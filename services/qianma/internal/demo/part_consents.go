package demo

import (
	"context"

	"qianma/internal/api/displayapi"
)

var consentsPart = part{
	name:    "consents",
	summary: "a parent acts for a child, whose school may ask about it; a community worker acts for a neighbour",
	send: func(ctx context.Context, s *session) error {
		for _, consent := range []displayapi.GiveConsentRequest{
			{Document: s.child.document, Guardian: displayapi.Named{Document: s.parent.document}},
			{Document: s.child.document, Group: "demo-school"},
			{Document: s.sites[4].people[3].document, Community: "demo-worker"},
		} {
			consent.Evidence = "已签字的同意书" + invented
			if err := s.decide(ctx, officer, approver, displayapi.GiveConsent(consent)); err != nil {
				return err
			}
		}
		return nil
	},
}
