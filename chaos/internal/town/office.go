package town

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/topology"
)

type task struct {
	Task, Kind, Person, Division, Tube string
}

func countyOf(division string) string { return division[:min(6, len(division))] }

// worklists reads the synthetic offices' tasks from every display, at most once in retryAfter.
type worklists struct {
	*province

	mu     sync.Mutex
	readAt time.Time
	tasks  map[string][]task // by display
	err    error
}

func (w *worklists) read(ctx context.Context) (map[string][]task, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(w.readAt) >= retryAfter {
		w.tasks, w.err = map[string][]task{}, nil
		for _, display := range w.topology.Select("", catalog.Display) {
			if w.tasks[display.Name], w.err = w.readFrom(ctx, display); w.err != nil {
				break
			}
		}
		w.readAt = time.Now()
	}
	return w.tasks, w.err
}

func (w *worklists) readFrom(ctx context.Context, display topology.Process) (all []task, err error) {
	for path := "/v1/tasks"; ; {
		var page struct {
			Tasks []task
			Next  string
		}
		if err := w.ask(ctx, display, supervisor, path, nil, &page); err != nil {
			return nil, err
		}
		if all = append(all, page.Tasks...); page.Next == "" {
			return all, nil
		}
		path = "/v1/tasks?after=" + url.QueryEscape(page.Next)
	}
}

// find returns a task that every display lists.
func (w *worklists) find(ctx context.Context, matches func(task) bool) (found task, err error) {
	byDisplay, err := w.read(ctx)
	if err != nil {
		return task{}, err
	}
	for display, tasks := range byDisplay {
		i := slices.IndexFunc(tasks, matches)
		if i < 0 {
			return task{}, fmt.Errorf("%s lists no task", display)
		}
		found = tasks[i]
	}
	return found, nil
}

// findNone returns an error if any display lists a task that matches.
func (w *worklists) findNone(ctx context.Context, matches func(task) bool) error {
	byDisplay, err := w.read(ctx)
	for display, tasks := range byDisplay {
		if i := slices.IndexFunc(tasks, matches); i >= 0 {
			return fmt.Errorf("%s still lists a task of kind %s", display, tasks[i].Kind)
		}
	}
	return err
}

// checkOffice has the offices find the task of each positive person and stray tube, and open the people's details.
func (r *Rehearsal) checkOffice(ctx context.Context, tubes []*tube) {
	lists, people := &worklists{province: r.province}, filter(watched(tubes), (*person).isPositive)
	expect(ctx, r.tally, checkTask, people, func(p *person) (err error) {
		p.task, err = lists.find(ctx, func(t task) bool { return t.Person == p.pseudonym && t.Tube == p.positiveTube().barcode })
		if err != nil {
			return err
		}
		if county := countyOf(p.task.Division); county != townCounty && county != countyOf(p.home) {
			return fmt.Errorf("the task went to %s, where the person neither lives nor was swabbed", county)
		}
		return nil
	})
	expect(ctx, r.tally, checkStray, filter(tubes, (*tube).isStray), func(stray *tube) error {
		barcode, _ := stray.firstReport()
		_, err := lists.find(ctx, func(t task) bool { return t.Kind == "stray" && t.Tube == barcode })
		return err
	})
	r.checkContacts(ctx, filter(people, func(p *person) bool { return p.task != task{} }))
}

type contact struct {
	Name, Phone string
	Document    document
}

func (r *Rehearsal) checkContacts(ctx context.Context, people []*person) {
	unclaimed := filter(people, func(p *person) bool { return p.claimed != p.task.Task })
	expect(ctx, r.tally, checkIdentified, people, func(p *person) error {
		if p.claimed != p.task.Task {
			if err := r.act(ctx, p, "claimed"); err != nil {
				return err
			}
			p.claimed = p.task.Task
		}
		got, err := r.openContact(ctx, officerFor(p), p)
		if err == nil && got.Document != p.document {
			return errors.New("the officer in charge does not learn the document")
		}
		return err
	})
	named := filter(unclaimed, func(p *person) bool {
		name, phone := p.contactGiven()
		return name != "" || phone != ""
	})
	expect(ctx, r.tally, checkTelephone, named, func(p *person) error {
		got, err := r.openContact(ctx, officerFor(p), p)
		switch name, phone := p.contactGiven(); {
		case err != nil:
			return err
		case name != "" && got.Name != name:
			return errors.New("the officer in charge does not learn the name")
		case phone != "" && got.Phone != phone:
			return errors.New("the officer in charge does not learn the telephone number")
		}
		return nil
	})
	expect(ctx, r.tally, checkPrivate, unclaimed, func(p *person) error {
		_, err := r.openContact(ctx, staff(access.Officer, unrelatedCounty, p.index), p)
		if err == nil {
			r.tally.record(checkPrivate, p, errors.New("an officer of another county can open the contact"))
		}
		if status := statusOf(err); status == http.StatusForbidden || status == http.StatusNotFound {
			return nil
		}
		return err
	})
}

func officerFor(p *person) access.Caller {
	return staff(access.Officer, countyOf(p.task.Division), p.index)
}

func (r *Rehearsal) act(ctx context.Context, p *person, act string) error {
	request := atDisplay("/v1/tasks/batch", object{"rows": []object{{"task": p.task.Task, "act": act}}})
	request.Prefer = r.carrier(p.index)
	_, err := r.write(ctx, officerFor(p), request, 1, committed)
	return err
}

func (r *Rehearsal) openContact(ctx context.Context, by access.Caller, p *person) (got contact, err error) {
	request := atDisplay("/v1/tasks/contact", object{"task": p.task.Task})
	request.Prefer = r.carrier(p.index)
	_, err = r.call(ctx, by, request, &got)
	return got, err
}

// callPeople has the officers finish the tasks that they have claimed.
func (r *Rehearsal) callPeople(ctx context.Context, people []*person) error {
	claimed := filter(people, func(p *person) bool { return p.claimed != "" && p.claimed == p.task.Task })
	return forEach(ctx, claimed, func(p *person) error { return r.act(ctx, p, "done") })
}

// checkNothingLeft expects no task about the town's tubes, now that every mistake is corrected and every case called.
func (r *Rehearsal) checkNothingLeft(ctx context.Context) {
	lists := &worklists{province: r.province}
	expect(ctx, r.tally, checkAccounted, []topic{"the worklists"}, func(topic) error {
		return lists.findNone(ctx, func(t task) bool { return strings.HasPrefix(t.Tube, barcodePrefix(r.town.run)) })
	})
}
