package tasks

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/fxamacker/cbor/v2"

	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/display/internal/task/taskstore"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// All displays of a carrier would find the same tasks in a tube. So in a wave only one display, the leader,
// reads new tubes and runs the rechecks, and the others copy its tasks. A display that gets no answer reads by itself.
//
// A display applies later changes, such as a voided swab, to its copy by itself. It cannot do so for earlier
// changes: it discarded them, because it did not yet know who was in the tube. The leader therefore answers
// only after it has seen every change that the asking display has seen.

// AskLeader calls TellTubes at the carrier's leader. ok is false if this display is the leader, or the call fails.
type AskLeader func(ctx context.Context, request []byte) (reply []byte, ok bool)

const (
	// The leader gives its middle store half a second to catch up with the asker's.
	catchUpTries = 10
	catchUpPause = 50 * time.Millisecond

	askLeaderTimeout = 5 * time.Second
	// askLeaderPause is how long a display reads by itself after a failed call.
	askLeaderPause = 10 * time.Second
)

type tubesRequest struct {
	Names    [][]byte // a barcode need not be UTF-8
	Marks    pb.Marks // how far the asker has followed its middle store
	Premises string
	Now      int64
}

type tubesReply struct {
	Tubes         []*taskstore.Tube
	MissedChanges bool // some tubes may be outdated
}

var (
	errNotTubesRequest = problem.New(problem.Malformed, "not a request for the tasks of tubes", "check that both processes run versions that belong together")
	errLeaderBehind    = problem.New(problem.Unavailable, "this display has followed fewer changes than the caller", "read the tubes without it")
	errOtherPremises   = problem.New(problem.Unavailable, "this display has other rules, outbreaks or another time than the caller", "read the tubes without it")
)

// premises identifies the store's format, the rule set and the outbreaks. Displays share tasks only if these are equal.
func (f *follower) premises() string {
	progress := f.store.Progress()
	return fmt.Sprintf("%d %q %q", taskstore.Format, progress.RuleSet, progress.Basis)
}

// copyFromLeader stores the leader's tasks for the named tubes, except those that are due because of a known change.
// It returns the names that are left to read.
func (f *follower) copyFromLeader(ctx context.Context, names []string, wave bool) (left []string, err error) {
	if !wave || f.askLeader == nil || f.reader.Clock.Elapsed() < f.askLeaderFrom {
		return names, nil
	}
	wanted, err := f.store.Tubes(names)
	now := f.reader.Now()
	maps.DeleteFunc(wanted, func(_ string, tube *taskstore.Tube) bool { return !needsPeople(tube) && tube.NextRead <= now })
	if err != nil || len(wanted) == 0 {
		return names, err
	}
	reply, ok := f.askForTubes(ctx, wanted)
	if !ok {
		f.askLeaderFrom = f.reader.Clock.Elapsed() + askLeaderPause
		return names, nil
	}
	copies := map[string]*taskstore.Tube{}
	for _, tube := range reply.Tubes {
		own := wanted[tube.Name]
		if own == nil || tube.ReportedAt < own.ReportedAt || slices.ContainsFunc(tube.Tasks, f.isErased) {
			continue
		}
		if needsPeople(own) || !reply.MissedChanges { // a recheck gains nothing from a tube that may be outdated
			copies[tube.Name] = tube
		}
	}
	if err := f.storeCopies(ctx, copies, wanted); err != nil {
		return nil, err
	}
	if reply.MissedChanges {
		f.noteMissedChanges()
		for name := range copies {
			delete(f.rechecked, xxhash.Sum64String(name)) // so that a running recheck still reads the tube
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return copies[name] != nil }), nil
}

// needsPeople reports whether a tube's people are still to be found. Under load, a middle store often has the other
// carrier's report before nucleic has the swabs, and the first read finds no subject but the tube itself.
func needsPeople(tube *taskstore.Tube) bool { return tube.Unread || len(tube.Subjects) == 1 }

func (f *follower) isErased(task taskstore.Task) bool {
	return task.Since <= f.reader.Erased(task.Position.Person)
}

func (f *follower) askForTubes(ctx context.Context, tubes map[string]*taskstore.Tube) (reply tubesReply, ok bool) {
	req := tubesRequest{Marks: f.marks, Premises: f.premises(), Now: f.reader.Now()}
	for name := range tubes {
		req.Names = append(req.Names, []byte(name))
	}
	question, err := cbor.Marshal(&req)
	if err != nil {
		return reply, false
	}
	ctx, cancel := context.WithTimeout(ctx, askLeaderTimeout)
	defer cancel()
	answer, ok := f.askLeader(ctx, question)
	ok = ok && cbor.Unmarshal(answer, &reply) == nil
	return reply, ok
}

// storeCopies replaces this display's own tubes by copies. Like a read, it also updates the people of both in the
// last-known copy of tests, which would otherwise keep their earlier colour.
func (f *follower) storeCopies(ctx context.Context, copies, own map[string]*taskstore.Tube) error {
	people := map[identity.Person]bool{}
	for name, tube := range copies {
		for _, task := range slices.Concat(tube.Tasks, own[name].Tasks) {
			people[identity.Person(task.Position.Person)] = true
		}
	}
	if err := f.reader.codes.UpdateLastKnown(ctx, slices.Collect(maps.Keys(people))); err != nil {
		return err
	}
	return f.replace(slices.Collect(maps.Keys(copies)), copies)
}

// TellTubes answers another display's AskLeader.
func (h *Handler) TellTubes(ctx context.Context, request []byte) ([]byte, error) {
	var req tubesRequest
	if cbor.Unmarshal(request, &req) != nil || len(req.Names) > pb.MaxSwabTubes {
		return nil, errNotTubesRequest
	}
	f := h.positives
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.catchUpWith(ctx, req.Marks); err != nil {
		return nil, err
	}
	skew := time.Duration(h.Now()-req.Now) * time.Millisecond
	if req.Premises != f.premises() || skew.Abs() > rules.Skew {
		return nil, errOtherPremises
	}
	names := make([]string, len(req.Names))
	for i := range names {
		names[i] = string(req.Names[i])
	}
	tubes, err := f.currentTubes(ctx, names)
	if err != nil {
		return nil, err
	}
	missedChanges := f.walker.debt > 0 && !f.isRechecking() // during a recheck, currentTubes has just read the tubes
	return cbor.Marshal(&tubesReply{slices.Collect(maps.Values(tubes)), missedChanges})
}

// catchUpWith follows all acknowledged changes of display's records, and those of the middle store up to marks.
func (f *follower) catchUpWith(ctx context.Context, marks pb.Marks) error {
	if !f.store.Available() {
		return taskstore.ErrUnavailable
	}
	tx := f.reader.Begin(ctx)
	tx.ViewAll()
	if err := tx.Close(); err != nil {
		return err
	}
	for range catchUpTries {
		ready, err := f.follow(ctx)
		if err != nil {
			return err
		}
		if ready && f.marks.Covers(marks) {
			return nil
		}
		if !clock.Wait(ctx, f.reader.Clock, catchUpPause) {
			break
		}
	}
	return errLeaderBehind
}

// currentTubes returns stored tubes. It first reads those that are due, or that the recheck has yet to reach.
func (f *follower) currentTubes(ctx context.Context, names []string) (map[string]*taskstore.Tube, error) {
	tubes, err := f.store.Tubes(names)
	now := f.reader.Now()
	var due []string
	for name, tube := range tubes {
		if tube.Unread || tube.NextRead <= now || !f.isChecked(name) {
			due = append(due, name)
		}
	}
	if err != nil || len(due) == 0 {
		return tubes, err
	}
	if err := f.read(ctx, due, true); err != nil {
		return nil, err
	}
	return f.store.Tubes(names)
}
