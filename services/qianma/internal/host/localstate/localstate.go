// Package localstate handles the files of a process that replication cannot rebuild: its audit log, its witness
// records of other logs, and the records of grants and revocations. A backup reads these files while the process
// runs. A restore installs them before its first start.
//
// The package reads no other files, and never overwrites a file.
package localstate

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"qianma/cluster/atomicfile"
	"qianma/cluster/audit"
	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
)

// Files, by their names below a process's directory.
const (
	Records   = "access.records"
	AuditDir  = "audit"
	Witnessed = AuditDir + "/" + audit.MarksFile
)

// ArchiveDir is the subdirectory of a data directory for audit logs without a process, after a restore or a removal.
const ArchiveDir = "audit-archive"

var segmentName = regexp.MustCompile(`^[0-9]{16}\.log$`)

// IsSegment reports whether a file of AuditDir holds entries.
func IsSegment(name string) bool { return segmentName.MatchString(name) }

// Index describes an audit log.
type Index struct {
	First    string           `json:"first"`    // the first entry's digest, which identifies the log; "" if it is empty
	Segments map[string]int64 `json:"segments"` // sizes, by name
	Cut      audit.Cut        `json:"cut,omitzero"`
}

// ReadIndex describes the audit log in a process's directory.
func ReadIndex(dir string) (Index, error) {
	x := Index{Segments: map[string]int64{}}
	all, err := os.ReadDir(filepath.Join(dir, AuditDir))
	if errors.Is(err, fs.ErrNotExist) {
		return x, nil
	}
	if err != nil {
		return x, err
	}
	if x.Cut, err = audit.ReadCut(filepath.Join(dir, AuditDir)); err != nil && !errors.Is(err, audit.ErrDamaged) {
		return x, err
	}
	for _, e := range all {
		if !IsSegment(e.Name()) || x.Cut.Drops(e.Name()) {
			continue
		}
		info, err := e.Info()
		if err != nil {
			return x, err
		}
		x.Segments[e.Name()] = info.Size()
	}
	if len(x.Segments) > 0 {
		x.First, err = audit.ID(filepath.Join(dir, AuditDir))
		return x, err
	}
	return x, nil
}

// Chunk is the maximum number of bytes that Read returns.
const Chunk = 2 << 20

// Read returns up to Chunk bytes of Records, Witnessed or a segment, from an offset. A missing file reads as empty.
func Read(dir, name string, offset int64) ([]byte, error) {
	parent, base := filepath.Split(name)
	isSegment := parent == AuditDir+"/" && IsSegment(base)
	known := name == Records || name == Witnessed || isSegment
	if !known || offset < 0 {
		return nil, problem.New(problem.Invalid, "a backup holds no such part of a process's files", "use the same release of qianma on all machines")
	}
	f, err := os.Open(filepath.Join(dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.NewSectionReader(f, offset, Chunk))
}

// Seed is the directory in which a restore stages files for processes that have not started yet.
type Seed string

// Records returns the path of the access records with which every process starts.
func (s Seed) Records() string { return filepath.Join(string(s), Records) }

// Floor is the file that tells processes which facts to wait for.
func (s Seed) Floor() string { return filepath.Join(string(s), topology.RestoredFile) }

// Audit is the directory with the audit log of a process.
func (s Seed) Audit(process string) string { return filepath.Join(string(s), AuditDir, process) }

// Move installs the staged files that a stopped process lacks. The audit log is moved out of the seed.
func (s Seed) Move(process, dir string) error { return s.install(process, dir, os.Rename) }

// Copy is like Move, but leaves the seed unchanged.
func (s Seed) Copy(process, dir string) error {
	return s.install(process, dir, func(from, to string) error {
		part := to + ".part"
		if err := errors.Join(os.RemoveAll(part), os.Mkdir(part, 0o700), os.CopyFS(part, os.DirFS(from))); err != nil {
			return err
		}
		return os.Rename(part, to)
	})
}

func (s Seed) install(process, dir string, transfer func(from, to string) error) error {
	if strings.Contains(process, "-"+catalog.Backbone+"-") { // a backbone reads no records, so it would never expire them
		if left := filepath.Join(dir, Records); !missing(left) { // left by a restore of release 0.2
			return os.Remove(left)
		}
		return nil
	}
	for _, from := range []string{s.Floor(), s.Records()} {
		to := filepath.Join(dir, filepath.Base(from))
		if missing(from) || !missing(to) {
			continue
		}
		raw, err := os.ReadFile(from)
		if err == nil {
			err = atomicfile.Replace(to, raw, 0o600)
		}
		if err != nil {
			return err
		}
	}
	if to := filepath.Join(dir, AuditDir); !missing(s.Audit(process)) && missing(to) {
		return transfer(s.Audit(process), to)
	}
	return nil
}

func missing(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}
