package demo

import (
	"context"
	"fmt"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/internal/api/displayapi"
)

const (
	backlogLeads       = 400
	claimsPerColleague = 20
)

var colleagues = []access.Caller{
	caller("demo-officer-2", access.Officer, guiyang), caller("demo-officer-3", access.Officer, guiyang), caller("demo-officer-4", access.Officer, guiyang),
}

var backlogPart = part{
	name:    "backlog",
	summary: fmt.Sprintf("%d telephones of bus passengers to trace; %d colleagues have claimed some", backlogLeads, len(colleagues)),
	send:    sendBacklog,
	links: func(*week) []link {
		first := colleagues[0]
		return []link{{title: "colleague", hint: "as " + first.Principal + ", who shares the office's worklist", chinese: "与疾控专班共用一份待办", page: "/office", as: first}}
	},
	promises: func(*week) []promise { return []promise{{husband, "red", "close_contact"}} },
}

func sendBacklog(ctx context.Context, s *session) error {
	passengers := list{"DEMO-LIST-3", "公交同乘人员", "close_contact", s.at(lastDay, 8), []*person{husband}, backlogLeads}
	id, err := s.sendList(ctx, passengers)
	if err != nil {
		return err
	}
	if _, err := s.as(approver).write(ctx, displayapi.ApproveList(id, displayapi.ListApproval{Rows: len(passengers.people)})); err != nil {
		return err
	}
	tasks, err := s.awaitLeads(ctx, id)
	if err != nil {
		return err
	}
	for i, colleague := range colleagues {
		var claims []displayapi.Acted
		for _, task := range tasks[i*claimsPerColleague:][:claimsPerColleague] {
			claims = append(claims, displayapi.Acted{Task: task, Act: "claimed"})
		}
		if _, err := s.as(colleague).write(ctx, displayapi.FollowUp(displayapi.FollowUpRequest{Rows: claims})); err != nil {
			return err
		}
	}
	return nil
}

// awaitLeads returns the tasks of the backlog's list, sorted, once the worklist has them all.
func (s *session) awaitLeads(ctx context.Context, list string) ([]string, error) {
	for {
		page, err := displayapi.ShowTasks(displayapi.ShowTasksParams{Kind: "lead"}).Do(ctx, s.as(officer).Client)
		if err != nil {
			return nil, err
		}
		var tasks []string
		for _, task := range page.Tasks {
			if task.List == list {
				tasks = append(tasks, task.Task)
			}
		}
		if len(tasks) == backlogLeads {
			slices.Sort(tasks)
			return tasks, nil
		}
		if !clock.Wait(ctx, clock.Real, pollInterval) {
			return nil, fmt.Errorf("the worklist has %d of the %d leads: %w", len(tasks), backlogLeads, ctx.Err())
		}
	}
}
