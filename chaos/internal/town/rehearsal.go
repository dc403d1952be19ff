package town

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"qianma/chaos/check"
	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/topology"
)

// Config is what a rehearsal needs.
type Config struct {
	Data     string // the province's data directory, whose keys sign the town's access tokens
	Topology *topology.Topology
	Command  string // the path of qianma, which uploads the files
	Seed     uint64
	People   int // from PeopleMin to PeopleMax
	// StopWithin is how long a gate may still pass a person after their swab and result are replicated.
	StopWithin time.Duration
	// Patience is how long the province may take over everything else.
	Patience time.Duration
	Faults   []Fault
	// Settle waits until every process is ready, and both carriers hold the same facts.
	Settle func(context.Context) error
	Say    func(format string, args ...any)
}

// Fault is something that breaks during the round.
type Fault struct {
	Name string
	// Run injects the fault, and returns when it is undone. Once the fault is active
	// it calls injected, with a context that ends when the undo begins.
	Run func(ctx context.Context, injected func(active context.Context)) error
}

// Rehearsal is one run of a town against a province.
type Rehearsal struct {
	*province
	config  Config
	town    *town
	tally   *tally
	began   time.Time
	batches int // sent to nucleic

	countsBefore     positiveCounts
	reportedPositive map[string]bool // by barcode
}

// Open invents a town, or says why the province cannot host it. It writes nothing.
func Open(ctx context.Context, c Config) (*Rehearsal, error) {
	p, err := connect(c.Data, c.Topology)
	if err != nil {
		return nil, err
	}
	if err := CanHost(ctx, c.Data, c.Topology); err != nil {
		return nil, err
	}
	run, err := p.unusedRun(ctx)
	if err != nil {
		return nil, err
	}
	return &Rehearsal{
		province: p, config: c, town: newTown(c.Seed, run, c.People, len(c.Faults)),
		tally: newTally(c.Patience), began: time.Now(), reportedPositive: map[string]bool{},
	}, nil
}

// Result counts the people, and says what each check has found so far.
func (r *Rehearsal) Result() (*check.People, []check.Finding) { return r.tally.result(r.town.people) }

// Run plays the rehearsal. An error means that it could not go on; people whom the province misses are in Result.
func (r *Rehearsal) Run(ctx context.Context) error {
	defer r.transport.CloseIdleConnections()
	for _, stage := range []func(context.Context) error{r.prepare, r.testDistricts, r.correct, r.retest, r.isolateAndRelease} {
		if err := stage(ctx); err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (r *Rehearsal) begin(stage string) {
	r.config.Say("the town: %s", stage)
	r.tally.setStage(stage)
}

func (r *Rehearsal) prepare(ctx context.Context) error {
	r.begin("before the round")
	var err error
	r.countsBefore, err = r.readCounts(ctx, r.carrier(0))
	r.tally.record(checkAccounted, topic("the counts before the round"), err)
	if err := r.enrol(ctx); err != nil {
		return err
	}
	return forEach(ctx, watchedPeople(r.town.tubes), func(p *person) (err error) {
		p.pseudonym, err = r.resolve(ctx, p.document, p.index)
		return err
	})
}

// resolve has the nth booth ask for a document's pseudonym.
func (r *Rehearsal) resolve(ctx context.Context, d document, n int) (string, error) {
	var resolved struct{ Person string }
	_, err := r.call(ctx, staff(access.Booth, townCounty, n), displayRequest("/v1/persons/resolve", object{"document": d}), &resolved)
	return resolved.Person, err
}

// testDistricts tests district 0 without a fault, and then two districts for each fault: 1 just before the first fault
// and 2 during it, 3 and 4 for the second fault, and so on. An audit follows each fault.
func (r *Rehearsal) testDistricts(ctx context.Context) error {
	r.begin("first results")
	districts := r.town.districts
	if err := r.testDistrict(ctx, districts[0]); err != nil {
		return err
	}
	r.audit(ctx, districts[0])
	r.tally.record(checkAccepted, topic("the second edition of the register"), r.uploadRegister(ctx, townCounty, secondEdition))
	for i, fault := range r.config.Faults {
		first := 1 + 2*i
		before, during := districts[first], districts[first+1]
		r.begin("before " + fault.Name)
		r.checkGates(ctx, watchedPeople(during))
		if err := r.testDistrict(ctx, before); err != nil {
			return err
		}
		clock.Wait(ctx, clock.Real, r.config.StopWithin)
		r.begin("during " + fault.Name)
		if err := r.testDuringFault(ctx, fault, watchedPeople(before), during); err != nil {
			return err
		}
		r.begin("after " + fault.Name)
		r.audit(ctx, slices.Concat(districts[:first+2]...)) // all districts that were tested so far
	}
	return nil
}

func isOnline(t *tube) bool { return t.booth != offlineBooth }

// testDistrict sends a district's swabs and results. In between its people pass the gates, so the servers remember them as green.
func (r *Rehearsal) testDistrict(ctx context.Context, tubes []*tube) error {
	if err := r.sendSwabs(ctx, filter(tubes, isOnline), roundTimes, replicated); err != nil {
		return err
	}
	r.checkGates(ctx, watchedPeople(tubes))
	return r.sendResults(ctx, tubes, roundTimes, replicated)
}

// testDuringFault sends people to the gates from the start of a fault until it is undone, and tests a district meanwhile.
func (r *Rehearsal) testDuringFault(ctx context.Context, fault Fault, people []*person, district []*tube) error {
	var work sync.WaitGroup
	var uploadErr error
	untilRecovery, recovered := context.WithCancel(ctx)
	injected := false
	err := fault.Run(ctx, func(active context.Context) {
		injected = true
		work.Go(func() {
			if uploadErr = r.sendSwabs(ctx, filter(district, isOnline), roundTimes, committed); uploadErr == nil {
				uploadErr = r.sendResults(ctx, district, roundTimes, committed)
			}
		})
		work.Go(func() {
			if answered := r.checkGatesInFault(active, filter(people, (*person).isPositive)); !answered {
				r.tally.recordUnsure(checkStopped, "no server answered a gate while the fault was active")
			}
			for untilRecovery.Err() == nil {
				r.checkGatesInFault(untilRecovery, people)
				clock.Wait(untilRecovery, clock.Real, time.Second)
			}
		})
	})
	recovered()
	work.Wait()
	if err == nil && !injected {
		return errors.New(fault.Name + " was over before it was injected; raise its `for`")
	}
	if err := errors.Join(err, uploadErr); err != nil {
		return err
	}
	return r.config.Settle(ctx)
}

// audit waits for the gates' deadline, and then compares gates and offices with the truth.
func (r *Rehearsal) audit(ctx context.Context, tubes []*tube) {
	clock.Wait(ctx, clock.Real, r.config.StopWithin)
	r.checkGates(ctx, watchedPeople(tubes))
	r.checkOffice(ctx, tubes)
	r.checkCounts(ctx)
}

func (r *Rehearsal) correct(ctx context.Context) error {
	r.begin("late swabs and corrections")
	if err := r.correctMistakes(ctx); err != nil {
		return err
	}
	r.checkWrongNumbers(ctx)
	r.audit(ctx, filter(r.town.tubes, func(t *tube) bool { return t.mistake != noMistake }))
	if err := r.checkOfflineLists(ctx, watchedPeople(r.town.tubes)); err != nil {
		return err
	}
	r.begin("the offices' rounds")
	r.tally.record(checkRounds, topic("the rounds"), r.checkWhoIsDue(ctx))
	return nil
}

// retest calls the members of positive pools, and gives each a single tube.
func (r *Rehearsal) retest(ctx context.Context) error {
	r.begin("retests")
	people := watchedPeople(r.town.tubes)
	pooled := filter(people, func(p *person) bool { return p.isPositive() && p.tube.size > 1 })
	if err := r.callPeople(ctx, pooled); err != nil {
		return err
	}
	r.checkBooths(ctx, people)
	var tubes []*tube
	for _, p := range pooled {
		p.retest = r.town.newTube(1, []*person{p})
		p.retest.watched = true
		tubes = append(tubes, p.retest)
	}
	if err := r.sendSwabs(ctx, tubes, retestTimes, replicated); err != nil {
		return err
	}
	r.checkGates(ctx, pooled) // a swab without its result frees nobody
	if err := r.sendResults(ctx, tubes, retestTimes, replicated); err != nil {
		return err
	}
	r.audit(ctx, tubes)
	return nil
}

// isolateAndRelease calls the cases and retests them, restricts a few people and frees them again. Then the whole town goes to the gates.
func (r *Rehearsal) isolateAndRelease(ctx context.Context) error {
	r.begin("isolation")
	people := watchedPeople(r.town.tubes)
	cases := filter(people, (*person).isPositive)
	if err := errors.Join(r.callPeople(ctx, cases), r.traceNonresidents(ctx, cases)); err != nil {
		return err
	}
	r.traceHouseholds(ctx)
	isolated := filter(cases, (*person).hasCard)
	for _, times := range isolationTimes {
		if err := r.retestCases(ctx, isolated, times); err != nil {
			return err
		}
	}
	r.checkCounts(ctx)
	r.checkNothingLeft(ctx)
	restricted, err := r.imposeMeasures(ctx, people)
	if err != nil {
		return err
	}
	r.begin("release")
	if err := forEach(ctx, restricted, func(p *person) error { return r.release(ctx, p) }); err != nil {
		return err
	}
	if err := r.discharge(ctx, isolated); err != nil {
		return err
	}
	r.checkGates(ctx, r.town.people)
	return nil
}
