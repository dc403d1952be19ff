package tasks

import (
	"net/http"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/casework"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// What officers who share a worklist need of it.

// The values of the parameter urgency.
const (
	onlyUrgent  = "urgent"
	onlyOverdue = "overdue"
)

// readTeamFilters reads the parameters urgency, mine and operator.
func (q *query) readTeamFilters(r *http.Request) error {
	values := r.URL.Query()
	switch q.urgency = values.Get("urgency"); q.urgency {
	case "", onlyUrgent, onlyOverdue:
	default:
		return rest.Invalid("urgency is neither urgent nor overdue", "send one of these values, or leave urgency out")
	}
	if values.Get("mine") != "true" {
		return nil
	}
	q.state, q.operator = taskStates[rules.TaskClaimed], values.Get("operator")
	if err := web.Visit(r).Named(&q.operator); err != nil {
		return err
	}
	if q.operator == "" {
		return rest.Invalid("mine=true needs to know who asks", "send an access token, or the parameter operator")
	}
	return nil
}

func (q *query) selectsUrgency(c *Task, now int64) bool {
	switch q.urgency {
	case onlyUrgent:
		return c.isUrgent()
	case onlyOverdue:
		return now > c.Due
	}
	return true
}

func (q *query) selectsOfficer(a *Answer) bool {
	return q.operator == "" || a.Operator == q.operator || a.AlsoClaimedBy == q.operator
}

// auditDownload records that a page of tasks is saved to a file, under each of its people.
func auditDownload(v *access.Visit, page []Answer) {
	var people []identity.Person
	for i := range page {
		if p := identity.Person(page[i].task.Person); !p.IsZero() {
			people = append(people, p)
		}
	}
	v.Did("downloaded a worklist", people...)
}

// rivalOf returns the officer whose claim was overridden by a claim at the other carrier, or "". One carrier
// refuses a second claim while the first lasts, so two such claims in a row were made at different carriers.
func rivalOf(t *rules.Task) (rival string) {
	if t.State != rules.TaskClaimed {
		return ""
	}
	holder := ""
	for i, act := range t.Acts {
		switch act.Act {
		case displaypb.Noted:
		case displaypb.Claimed:
			rival = ""
			if overrides := holder != "" && holder != act.Operator; overrides && act.At-t.Acts[i-1].At < casework.ClaimLasts {
				rival = holder
			}
			holder = act.Operator
		case displaypb.TakenOver:
			holder, rival = act.Operator, ""
		default:
			holder, rival = "", ""
		}
	}
	return rival
}
