package demo

import (
	"context"
	"path"
	"time"
)

var listsPart = part{
	name:    "lists",
	summary: "the case's close contacts, approved, with three telephones to trace; their contacts wait for approval",
	send:    sendLists,
	promises: func(w *week) []promise {
		promised := []promise{{w.secondary[0], "green", "negative_valid"}} // a list that waits restricts nobody
		for _, p := range w.contacts {
			promised = append(promised, promise{p, "red", "close_contact"})
		}
		return promised
	},
	links: func(w *week) []link {
		return []link{
			phoneLink("a close contact of the case", w.contacts[0]),
			{title: "office", hint: "as " + officer.Principal + " of " + guiyang + ": lists, tasks, an appeal, figures", page: "/office", as: officer},
			{title: "approver", hint: "as " + approver.Principal + " of " + guizhou + ": what waits for a second person", page: "/office", as: approver},
		}
	},
}

// list is people whom the officer restricts together.
type list struct {
	reference, title, reason string
	at                       time.Time
	people                   []*person
	leads                    int // people of whom only a telephone is known
}

func sendLists(ctx context.Context, s *session) error {
	contacts := list{"DEMO-LIST-1", "1号病例的密切接触者", "close_contact", s.at(caseDay, 16), s.contacts, 3}
	location, err := s.sendList(ctx, contacts)
	if err != nil {
		return err
	}
	if _, err := s.as(approver).write(ctx, "display", location+"/approval", object{"rows": len(contacts.people)}); err != nil {
		return err
	}
	_, err = s.sendList(ctx, list{"DEMO-LIST-2", "1号病例的次密切接触者", "secondary_contact", s.at(lastDay, 10), s.secondary, 0})
	return err
}

// sendList opens a list, adds its rows unless it is approved already, and returns its location.
func (s *session) sendList(ctx context.Context, l list) (string, error) {
	u := s.as(officer)
	location, err := u.write(ctx, "display", "/v1/lists", object{
		"source": guiyang, "territory": guiyang, "reference": l.reference, "title": l.title + invented, "reason": l.reason, "at": l.at,
	})
	if err != nil {
		return "", err
	}
	var held struct{ State string }
	if err := u.read(ctx, location, nil, &held); err != nil || held.State != "waiting" {
		return location, err
	}
	id := path.Base(location)
	var rows, leads []object
	for _, p := range l.people {
		rows = append(rows, object{"list": id, "document": p.document, "division": p.township, "from": l.at})
	}
	for i := range l.leads {
		leads = append(leads, object{"list": id, "phone": phone(8_000_000 + i), "note": "同乘一辆公交车" + invented, "urgency": "urgent"})
	}
	if _, err = u.write(ctx, "display", "/v1/lists/rows/batch", object{"rows": rows}); err == nil && leads != nil {
		_, err = u.write(ctx, "display", "/v1/leads/batch", object{"rows": leads})
	}
	return location, err
}
