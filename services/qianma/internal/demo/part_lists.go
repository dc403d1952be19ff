package demo

import (
	"context"
	"path"
	"time"

	"qianma/internal/api/displayapi"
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
			phoneLink("a close contact of the case", "病例的密切接触者", w.contacts[0]),
			{title: "office", hint: "as " + officer.Principal + " of " + guiyang + ": lists, tasks, an appeal, figures", chinese: "名单、任务、申诉和统计", page: "/office", as: officer},
			{title: "approver", hint: "as " + approver.Principal + " of " + guizhou + ": what waits for a second person", chinese: "等待第二人批准的事项", page: "/office", as: approver},
		}
	},
}

// list is a group of people whom the officer restricts together.
type list struct {
	reference, title, reason string
	at                       time.Time
	people                   []*person
	leads                    int // people of whom only a telephone is known
}

func sendLists(ctx context.Context, s *session) error {
	contacts := list{"DEMO-LIST-1", "1号病例的密切接触者", "close_contact", s.at(caseDay, 16), s.contacts, 3}
	id, err := s.sendList(ctx, contacts)
	if err != nil {
		return err
	}
	if _, err := s.as(approver).write(ctx, displayapi.ApproveList(id, displayapi.ListApproval{Rows: len(contacts.people)})); err != nil {
		return err
	}
	_, err = s.sendList(ctx, list{"DEMO-LIST-2", "1号病例的次密切接触者", "secondary_contact", s.at(lastDay, 10), s.secondary, 0})
	return err
}

// sendList opens a list, adds its rows unless it is approved already, and returns its id.
func (s *session) sendList(ctx context.Context, l list) (string, error) {
	u := s.as(officer)
	location, err := u.write(ctx, displayapi.OpenList(displayapi.ListOpening{
		Source: guiyang, Territory: guiyang, Reference: l.reference, Title: l.title + invented, Reason: l.reason, At: timestamp(l.at),
	}))
	if err != nil {
		return "", err
	}
	id := path.Base(location)
	if held, err := displayapi.ShowList(id).Do(ctx, u.Client); err != nil || held.State != "waiting" {
		return id, err
	}
	var rows []displayapi.ListRow
	var leads []displayapi.Lead
	for _, p := range l.people {
		rows = append(rows, displayapi.ListRow{List: id, Document: p.document, Division: p.township, From: timestamp(l.at)})
	}
	for i := range l.leads {
		leads = append(leads, displayapi.Lead{List: id, Phone: phone(8_000_000 + l.leads + i), Note: "同乘一辆公交车" + invented, Urgency: "urgent", Division: townships[i%len(townships)][0]})
	}
	if _, err = u.write(ctx, displayapi.AddListRows(displayapi.AddListRowsRequest{Rows: rows})); err == nil && leads != nil {
		_, err = u.write(ctx, displayapi.AddLeads(displayapi.AddLeadsRequest{Rows: leads}))
	}
	return id, err
}
