package audit

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
)

// Mark is a witness's record of a log: its length and its root hash.
type Mark struct {
	Log  string    `json:"log"` // the process whose log it is
	Size int64     `json:"size"`
	Hash tlog.Hash `json:"hash"`
	At   time.Time `json:"at"`
	// First is the hash of the first entry. It distinguishes a process's log from the log that it
	// began after its disk was lost.
	First tlog.Hash `json:"first,omitzero"`
	// From is how many entries had expired; in a witness's file, when it first saw the log.
	From int64 `json:"from,omitempty"`
	// Horizon and Kept are the witness's own word on how far the log may be cut.
	Horizon time.Time `json:"horizon,omitzero"`
	Kept    Kept      `json:"kept,omitzero"`
}

// begun names a log.
type begun struct {
	log   string
	first tlog.Hash
}

func (m *Mark) begun() begun { return begun{m.Log, m.First} }

// Statement is a mark that a log gives its witness, with the proof that it extends the witness's
// previous mark.
type Statement struct {
	Mark
	Before int64          `json:"before"`
	Proof  tlog.TreeProof `json:"proof,omitempty"`
}

// MarksFile is the file of a witness, in its own audit directory.
const MarksFile = "witnessed"

// Witness remembers the logs of other processes. One mark for each log is enough, because each new
// mark comes with a proof that it extends the previous mark.
type Witness struct {
	path  string
	mu    sync.Mutex
	last  map[begun]Mark
	lines int
}

// maxLines is how many marks the file has before the superseded marks are removed.
const maxLines = 1024

// OpenWitness reads the recorded marks.
func OpenWitness(dir string) (*Witness, error) {
	w := &Witness{path: filepath.Join(dir, MarksFile), last: map[begun]Mark{}}
	marks, err := ReadMarks(w.path)
	for _, m := range marks {
		w.last[m.begun()] = m
	}
	w.lines = len(marks)
	return w, err
}

// ReadMarks reads a witness's file. A last line that a crash cut short is left out.
func ReadMarks(path string) (out []Mark, err error) {
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return ParseMarks(raw), err
}

// ParseMarks is ReadMarks of the file's bytes.
func ParseMarks(raw []byte) (out []Mark) {
	for line := range bytes.Lines(raw) {
		var m Mark
		if json.Unmarshal(line, &m) == nil {
			out = append(out, m)
		}
	}
	return out
}

// See takes a statement. It returns how much of the log it has seen: if the statement's proof
// starts elsewhere, the sender must send a new proof from there.
func (w *Witness) See(s Statement) (seen int64, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	last := w.last[s.begun()]
	switch {
	case s.Size == last.Size && s.Hash == last.Hash || s.Before != last.Size && s.Size >= last.Size:
		return last.Size, nil
	case s.From > last.Size && s.Size >= s.From && last.At.Before(last.Horizon): // all that was seen has expired, and its proof with it
	case s.Size <= last.Size || last.Size > 0 && tlog.CheckTree(s.Proof, s.Size, s.Hash, last.Size, last.Hash) != nil:
		return last.Size, problem.New(problem.Conflict, "the audit log of "+s.Log+" is not the one that was seen before", "find out who changed it: qianma audit verify")
	}
	if s.Horizon, s.Kept = last.Horizon, last.Kept; last.Size > 0 {
		s.From = last.From
	}
	if err := w.keep(s.Mark); err != nil {
		return last.Size, err
	}
	return s.Size, nil
}

func (w *Witness) keep(m Mark) error {
	if w.lines >= maxLines+2*len(w.last) {
		if err := w.shorten(); err != nil {
			return err
		}
	}
	raw, err := json.Marshal(&m)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(w.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(append(raw, '\n'))
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	w.last[m.begun()] = m
	w.lines++
	return nil
}

// shorten leaves the last mark of each log in the file.
func (w *Witness) shorten() error {
	var all []byte
	for _, m := range w.last {
		raw, err := json.Marshal(&m)
		if err != nil {
			return err
		}
		all = append(append(all, raw...), '\n')
	}
	if err := atomicfile.Replace(w.path, all, 0o600); err != nil {
		return err
	}
	w.lines = len(w.last)
	return nil
}
