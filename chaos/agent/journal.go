// Package agent injects and undoes faults, in a separate process that outlives the drill.
//
// Before the agent touches anything, it writes the fault and its undo to a journal on disk. It then keeps the fault
// active under a lease that the drill renews over a pipe. The agent undoes the fault when the drill asks for that, dies
// or stops renewing the lease, or when an operator engages the kill switch (the lever). If the agent itself dies, its
// journal stays behind unlocked, and the next drill or `qianma drill recover` undoes the fault in it.
//
// Every change is journalled first, and a journal is deleted only after the undo has been verified against the system.
package agent

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"qianma/chaos/fault"
	"qianma/loadtest/guard"
)

// Home is where drills keep their own files in a province's directory.
type Home string

// At returns the Home of a data directory.
func At(data string) Home { return Home(guard.At(data)) }

func (h Home) join(part string) string { return filepath.Join(string(h), part) }

// Journals is the directory of faults that may be in force.
func (h Home) Journals() string { return h.join("journal") }

// Lever is the file whose presence stops all drills and refuses new ones.
func (h Home) Lever() string { return guard.Controls(h).Lever() }

// Lock is the file that the running drill holds.
func (h Home) Lock() string { return h.join("lock") }

// Abort is the file that tells the running drill to end.
func (h Home) Abort() string { return guard.Controls(h).Abort() }

// Reports is the directory of all reports.
func (h Home) Reports() string { return h.join("reports") }

// Make makes the directories.
func (h Home) Make() error {
	return errors.Join(os.MkdirAll(h.Journals(), 0o755), os.MkdirAll(h.Reports(), 0o755))
}

// Engaged reports whether the kill switch (the lever) is engaged.
func (h Home) Engaged() bool {
	_, err := os.Stat(h.Lever())
	return err == nil
}

// journal is the file that records a fault. The agent that is responsible for the fault keeps the file locked.
type journal struct {
	path string
	file *os.File
}

const journalExt = ".json"

// createJournal atomically and durably saves the plan as a journal, and locks the journal.
func createJournal(h Home, p fault.Plan) (*journal, error) {
	if err := h.Make(); err != nil {
		return nil, err
	}
	raw, err := json.MarshalIndent(p, "", " ")
	if err != nil {
		return nil, err
	}
	f, err := os.CreateTemp(h.Journals(), ".new-*")
	if err != nil {
		return nil, err
	}
	j := &journal{filepath.Join(h.Journals(), p.ID+journalExt), f}
	_, err = f.Write(append(raw, '\n'))
	if err = errors.Join(err, f.Sync(), syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), os.Rename(f.Name(), j.path), syncDir(h.Journals())); err != nil {
		_ = os.Remove(f.Name())
		return nil, errors.Join(err, f.Close())
	}
	return j, nil
}

func syncDir(path string) error {
	d, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// remove deletes the journal after its fault has been undone.
func (j *journal) remove() error { return errors.Join(os.Remove(j.path), j.file.Close()) }

// unlock unlocks the journal, so that another process can take it over.
func (j *journal) unlock() { j.file.Close() }

// orphans opens and locks the journals whose agents are dead. The caller calls done or leave on each.
func orphans(h Home) (map[*journal]fault.Plan, error) {
	entries, err := os.ReadDir(h.Journals())
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	out := map[*journal]fault.Plan{}
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), journalExt) {
			continue
		}
		j, p, err := lockJournal(filepath.Join(h.Journals(), e.Name()))
		if err != nil {
			return out, err
		}
		if j != nil {
			out[j] = p
		}
	}
	return out, nil
}

// lockJournal opens and locks a journal. It returns nil if another process holds the lock.
func lockJournal(path string) (*journal, fault.Plan, error) {
	var p fault.Plan
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, p, nil
	}
	if err != nil {
		return nil, p, err
	}
	if syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
		f.Close()
		return nil, p, nil
	}
	if err := json.NewDecoder(f).Decode(&p); err != nil {
		f.Close()
		return nil, p, err
	}
	return &journal{path, f}, p, nil
}

// Journalled lists the ids of all journalled faults, whether or not their agents are alive.
func Journalled(h Home) []string {
	names, err := filepath.Glob(filepath.Join(h.Journals(), "*"+journalExt))
	if err != nil {
		return nil
	}
	for i, n := range names {
		names[i] = strings.TrimSuffix(filepath.Base(n), journalExt)
	}
	return names
}
