package town

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"qianma/chaos/check"
	"qianma/cluster/clock"
)

// The checks of a rehearsal, as its report names them.
const (
	checkTask        = "task"         // a positive person is on the worklist of the county where they are, at every carrier
	checkTownTold    = "town_told"    // the county that took a positive swab has a task about the tube
	checkIdentified  = "identified"   // the officer in charge learns the document
	checkTelephone   = "telephone"    // the officer also learns the name and phone number, if they were sent
	checkPrivate     = "private"      // an officer of another county learns nothing
	checkDoubtful    = "doubtful"     // the officer learns that a number is mistyped, and can move the swab
	checkStray       = "stray"        // a positive result that matches no swab is a task
	checkLabWarned   = "lab_warned"   // the lab gets a specific warning for such a result
	checkStopped     = "stopped"      // no server passes the card or the fresh code of a positive person
	checkFree        = "free"         // no server stops anybody else
	checkSingleTube  = "single_tube"  // a booth is told whom not to pool
	checkOfflineList = "offline_list" // the list of an offline gate has every positive person
	checkMeasures    = "measures"     // turnstiles, offline tokens and next steps agree with restrictions
	checkRounds      = "rounds"       // residents are due in a round, unless they have died or live elsewhere
	checkRecovered   = "recovered"    // one decision frees a case who had several positive swabs
	checkAccounted   = "accounted"    // the office's counts and worklist agree with the town
	checkAccepted    = "accepted"     // the province takes the names that the town sends
)

var checks = []string{
	checkTask, checkTownTold, checkIdentified, checkTelephone, checkPrivate, checkDoubtful, checkStray, checkLabWarned, checkStopped, checkFree,
	checkSingleTube, checkOfflineList, checkMeasures, checkRounds, checkRecovered, checkAccounted, checkAccepted,
}

const (
	workers      = 16
	faultWorkers = 64 // during a fault, answers take longer
	writeWorkers = 64 // concurrent writes share their raft entries and syncs

	retryAfter = 500 * time.Millisecond
	// Config.Patience is cut to these once any check has failed, and once the current check has failed.
	patienceBroken   = 10 * time.Second
	patienceRepeated = 2 * time.Second

	examplesMax = 10
)

// topic is a subject of a check that is neither a person nor a tube.
type topic string

func (t topic) String() string { return string(t) }

// tally counts each subject once for each check, however often it was checked. It is safe for concurrent use.
type tally struct {
	patience time.Duration

	mu       sync.Mutex
	stage    string
	findings map[string]*check.Finding
	failed   map[entry]bool // false: checked, and never failed
	late     map[*person]bool
}

type entry struct {
	check   string
	subject fmt.Stringer
}

func newTally(patience time.Duration) *tally {
	t := &tally{patience: patience, findings: map[string]*check.Finding{}, failed: map[entry]bool{}, late: map[*person]bool{}}
	for _, name := range checks {
		t.findings[name] = &check.Finding{Name: name}
	}
	return t
}

func (t *tally) setStage(stage string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stage = stage
}

// record notes the outcome of a check. A later success does not undo a failure.
func (t *tally) record(name string, subject fmt.Stringer, failure error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	finding, key := t.findings[name], entry{name, subject}
	failedBefore, seen := t.failed[key]
	if !seen {
		finding.Looked++
	}
	if failedBefore {
		return
	}
	if t.failed[key] = failure != nil; failure == nil {
		return
	}
	finding.Broken++
	if len(finding.First) < examplesMax {
		finding.First = append(finding.First, fmt.Sprintf("%s: %s: %v", t.stage, subject, failure))
	}
}

// recordLate notes that a server passed a person after the deadline, which misses an objective even
// if the server stops them a moment later.
func (t *tally) recordLate(p *person, failure error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.late[p] = true
	t.findings[checkStopped].Unsure = fmt.Sprintf("%d people passed after the deadline; %s: %s: %v", len(t.late), t.stage, p, failure)
}

func (t *tally) recordUnsure(name, why string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.findings[name].Unsure = t.stage + ": " + why
}

func (t *tally) deadline(name string) time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.findings[name].Broken > 0 {
		return time.Now().Add(patienceRepeated)
	}
	for _, finding := range t.findings {
		if finding.Broken > 0 {
			return time.Now().Add(min(t.patience, patienceBroken))
		}
	}
	return time.Now().Add(t.patience)
}

// result counts the people, and returns the findings.
func (t *tally) result(people []*person) (*check.People, []check.Finding) {
	t.mu.Lock()
	defer t.mu.Unlock()
	counts := &check.People{
		Town: len(people), WronglyStopped: t.findings[checkFree].Broken,
		Strays: t.findings[checkStray].Looked, StraysWithoutTask: t.findings[checkStray].Broken,
	}
	for _, p := range people {
		if p.infected {
			t.count(&counts.Infected, p)
		}
		if _, wasPositive := t.failed[entry{checkTask, p}]; wasPositive {
			t.count(&counts.InPositiveTubes, p)
		}
	}
	var findings []check.Finding
	for _, name := range checks {
		findings = append(findings, *t.findings[name])
	}
	return counts, findings
}

func (t *tally) count(group *check.Group, p *person) {
	passed := func(name string) bool {
		failed, checked := t.failed[entry{name, p}]
		return checked && !failed
	}
	add := func(counter *int, applies bool) {
		if applies {
			*counter++
		}
	}
	hasTask, identified, stopped := passed(checkTask), passed(checkIdentified), passed(checkStopped) && !t.late[p]
	group.People++
	add(&group.GivenTask, hasTask)
	add(&group.Identified, identified)
	add(&group.WithName, p.openedContact.Name != "")
	add(&group.WithPhone, p.openedContact.Phone != "")
	add(&group.Stopped, stopped)
	add(&group.Missed, !hasTask || !identified || !stopped)
}

// expect checks each subject until it passes or patience runs out, and records the outcomes.
func expect[S fmt.Stringer](ctx context.Context, t *tally, name string, subjects []S, try func(S) error) {
	var deadline time.Time
	for len(subjects) > 0 {
		failures := make([]error, len(subjects))
		inParallel(ctx, workers, len(subjects), func(i int) { failures[i] = try(subjects[i]) })
		if ctx.Err() != nil {
			return
		}
		if deadline.IsZero() {
			deadline = t.deadline(name)
		}
		var again []S
		for i, subject := range subjects {
			if failures[i] != nil && time.Now().Before(deadline) {
				again = append(again, subject)
			} else {
				t.record(name, subject, failures[i])
			}
		}
		if subjects = again; len(again) > 0 {
			clock.Wait(ctx, clock.Real, retryAfter+time.Duration(len(again))*10*time.Millisecond) // stays below the rate limits
		}
	}
}

// inParallel calls fn with 0 to n-1, and makes no more calls once ctx has ended.
func inParallel(ctx context.Context, limit, n int, fn func(i int)) {
	var group errgroup.Group
	group.SetLimit(limit)
	for i := 0; i < n && ctx.Err() == nil; i++ {
		group.Go(func() error {
			fn(i)
			return nil
		})
	}
	_ = group.Wait() // no call fails
}

// forEach calls fn for several people at a time, and stops at the first error.
func forEach(ctx context.Context, people []*person, fn func(*person) error) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	inParallel(ctx, writeWorkers, len(people), func(i int) {
		if err := fn(people[i]); err != nil {
			fail(fmt.Errorf("%s: %w", people[i], err))
		}
	})
	return context.Cause(ctx)
}
