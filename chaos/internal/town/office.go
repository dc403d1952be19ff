package town

import (
	"cmp"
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
	"qianma/services/client"
)

type task struct {
	Task, Kind, Person, Division, Tube string
}

// The kinds of task that tell a county of a positive whom another county calls.
const (
	nonresident = "nonresident" // the county took the swab
	household   = "household"   // the county's household register lists the person
)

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
			return fmt.Errorf("%s still lists a task of kind %s for %s, about tube %s", display, tasks[i].Kind, tasks[i].Division, tasks[i].Tube)
		}
	}
	return err
}

// checkOffice has the offices find the task of each positive person and stray tube, and open the people's details.
func (r *Rehearsal) checkOffice(ctx context.Context, tubes []*tube) {
	lists, people := &worklists{province: r.province}, filter(watchedPeople(tubes), (*person).isPositive)
	expect(ctx, r.tally, checkTask, people, func(p *person) (err error) {
		p.task, err = lists.find(ctx, func(t task) bool {
			return t.Person == p.pseudonym && t.Tube == p.positiveTube().barcode && t.Kind != nonresident && t.Kind != household
		})
		if err != nil {
			return err
		}
		if county := countyOf(p.task.Division); county != p.county() {
			return fmt.Errorf("the task went to %s, and the person is in %s", county, p.county())
		}
		return nil
	})
	expect(ctx, r.tally, checkTownTold, people, func(p *person) (err error) {
		p.townTask, err = lists.find(ctx, func(t task) bool { return t.Tube == p.positiveTube().barcode && countyOf(t.Division) == townCounty })
		return err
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
	Doubtful    bool
}

// claimAndOpen has an officer claim a person's task, unless it is already claimed, and open the person's details.
func (r *Rehearsal) claimAndOpen(ctx context.Context, p *person) (contact, error) {
	if p.claimed != p.task.Task {
		if err := r.act(ctx, p.task, p.index, "claimed"); err != nil {
			return contact{}, err
		}
		p.claimed = p.task.Task
	}
	return r.openContact(ctx, officerFor(p), p)
}

func (r *Rehearsal) checkContacts(ctx context.Context, people []*person) {
	unclaimed := filter(people, func(p *person) bool { return p.claimed != p.task.Task })
	expect(ctx, r.tally, checkIdentified, people, func(p *person) error {
		got, err := r.claimAndOpen(ctx, p)
		p.openedContact.Name, p.openedContact.Phone = cmp.Or(got.Name, p.openedContact.Name), cmp.Or(got.Phone, p.openedContact.Phone)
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

// act has the nth officer of a task's county record an action.
func (r *Rehearsal) act(ctx context.Context, t task, n int, act string) error {
	request := displayRequest("/v1/tasks/batch", object{"rows": []object{{"task": t.Task, "act": act}}})
	request.Prefer = r.carrier(n)
	_, err := r.write(ctx, staff(access.Officer, countyOf(t.Division), n), request, 1, committed)
	return err
}

func (r *Rehearsal) openContact(ctx context.Context, by access.Caller, p *person) (got contact, err error) {
	request := displayRequest("/v1/tasks/contact", object{"task": p.task.Task})
	request.Prefer = r.carrier(p.index)
	_, err = r.call(ctx, by, request, &got)
	return got, err
}

// callPeople has the officers finish the tasks that they have claimed.
func (r *Rehearsal) callPeople(ctx context.Context, people []*person) error {
	claimed := filter(people, func(p *person) bool { return p.claimed != "" && p.claimed == p.task.Task })
	return forEach(ctx, claimed, func(p *person) error { return r.act(ctx, p.task, p.index, "done") })
}

// traceNonresidents has the town finish its tasks about the cases whom another county calls.
func (r *Rehearsal) traceNonresidents(ctx context.Context, cases []*person) error {
	return forEach(ctx, filter(cases, func(p *person) bool { return p.townTask.Kind == nonresident }), func(p *person) error {
		if err := r.act(ctx, p.townTask, p.index, "claimed"); err != nil {
			return err
		}
		return r.act(ctx, p.townTask, p.index, "done")
	})
}

// traceHouseholds checks that the home county of a migrant or commuter gets a task for each case whom only its register links
// to it, and has the county finish that task.
func (r *Rehearsal) traceHouseholds(ctx context.Context) {
	lists := &worklists{province: r.province}
	isOthersCase := func(p *person) bool {
		isRegisteredCommuter := p.role == commuter && len(p.registers) > 0 && !p.declaredOutsideHome()
		isCase := p.isPositive() && p.task.Kind == "positive"
		precedesRegister := isCase && p.positiveTube().mistake == lateSwabs // see reportedAt; a later register tells nobody
		return isCase && !precedesRegister && (p.isOnlyInVillageRegister() || isRegisteredCommuter)
	}
	expect(ctx, r.tally, checkTownTold, filter(watchedPeople(r.town.tubes), isOthersCase), func(p *person) error {
		homeTask, err := lists.find(ctx, func(t task) bool { return t.Kind == household && t.Person == p.pseudonym })
		if err != nil {
			return err
		}
		if err := r.act(ctx, homeTask, p.index, "claimed"); err != nil {
			return err
		}
		return r.act(ctx, homeTask, p.index, "done")
	})
}

// checkNothingLeft expects no task about the town's tubes, now that every mistake is corrected and every case called.
func (r *Rehearsal) checkNothingLeft(ctx context.Context) {
	lists := &worklists{province: r.province}
	expect(ctx, r.tally, checkAccounted, []topic{"the worklists"}, func(topic) error {
		return lists.findNone(ctx, func(t task) bool { return strings.HasPrefix(t.Tube, barcodePrefix(r.town.run)) })
	})
}

// checkWrongNumbers has the officers call the positives whose ID numbers were mistyped. An officer who is warned that
// the number is invalid asks for the right number, and moves the swab. Without the warning, the person would stay green.
func (r *Rehearsal) checkWrongNumbers(ctx context.Context) {
	lists := &worklists{province: r.province}
	people := filter(r.town.people, func(p *person) bool { return p.tube.hasWrongNumber })
	expect(ctx, r.tally, checkDoubtful, people, func(p *person) (err error) {
		if p.task, err = lists.find(ctx, func(t task) bool { return t.Tube == p.tube.barcode }); err != nil {
			return err
		}
		got, err := r.claimAndOpen(ctx, p)
		if err != nil {
			return err
		}
		if !got.Doubtful {
			return errors.New("the officer is not told that the number fails its check digit")
		}
		rebind := object{"document": p.document, "name": got.Name, "phone": got.Phone}
		body := object{"tube": p.tube.barcode, "document": got.Document, "rebind": rebind, "reason": evidence}
		_, err = r.write(ctx, officerFor(p), client.Request{Subsystem: catalog.Nucleic, Path: "/v1/corrections", Body: body}, 1, replicated)
		p.tube.hasWrongNumber = err != nil
		return err
	})
}
