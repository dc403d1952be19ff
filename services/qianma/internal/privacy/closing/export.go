package closing

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"qianma/cluster/catalog"
	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/privacy/teardown"
	"qianma/services/qianma/internal/province"
)

// checkExport chooses and validates the file for the doses. The file must not replace an unrelated file, or
// lie in a directory that will be destroyed.
func (j *job) checkExport(order *displaypb.ClosingOrder) error {
	file := cmp.Or(j.Doses, j.journal.Doses)
	switch {
	case order.DosesTo == "" && j.Doses != "":
		return problem.New(problem.Invalid, "the order destroys the doses, and names nobody who gets them", "leave --doses out, or call the order off and give another")
	case order.DosesTo == "":
		return nil
	case file == "":
		return problem.New(problem.Invalid, "the order keeps the doses for "+order.DosesTo, "name a new file for them with --doses FILE")
	}
	dir, err := province.At(filepath.Dir(file))
	if err = cmp.Or(err, unix.Access(string(dir)+"/.", unix.W_OK)); err != nil {
		return problem.Wrap(err, problem.Invalid, file+" cannot be written", "name a file in a folder of yours with --doses")
	}
	file = filepath.Join(string(dir), filepath.Base(file))
	if err := j.checkOutsideHosts(file); err != nil {
		return err
	}
	if _, err := os.Lstat(file); err == nil && file != j.journal.Doses {
		return problem.New(problem.Conflict, file+" is there already", "name a new file with --doses")
	}
	j.journal.Doses = file
	_, err = recipientOf(order.DosesKey)
	return err
}

// checkOutsideHosts returns an error if file is in a directory that will be destroyed.
func (j *job) checkOutsideHosts(file string) error {
	for _, h := range j.hosts {
		here, _ := province.At(h.folder) // empty, unless the host is this machine
		if rel, err := filepath.Rel(string(here), file); err == nil && filepath.IsLocal(rel) {
			return problem.New(problem.Invalid, file+" lies in a directory that is destroyed", "name a file elsewhere with --doses")
		}
	}
	return nil
}

// export writes all doses up to the marks, and returns when they are on disk.
func (j *job) export(ctx context.Context, m *teardown.Mandate) (*teardown.Export, error) {
	personKey, err := os.ReadFile(filepath.Join(j.dir.Secrets(), "person.key"))
	if err = cmp.Or(err, j.save()); err != nil {
		return nil, err
	}
	w, err := admin.Open(j.Data)
	if err != nil {
		return nil, err
	}
	defer w.Close()
	calls := w.Calls()
	defer calls.Close()
	f, err := os.OpenFile(j.journal.Doses, os.O_CREATE|os.O_WRONLY|os.O_TRUNC|unix.O_NOFOLLOW, 0o600)
	if err != nil {
		return nil, err
	}
	sum := sha256.New()
	rows, err := writeDoses(io.MultiWriter(f, sum), m.Warrant.Order.DosesKey, personKey, func(visit func([]byte) error) error {
		return j.readVaccine(ctx, calls, m.Marks, nil, visit)
	})
	if err = errors.Join(err, f.Sync(), f.Close(), teardown.SyncDir(filepath.Dir(f.Name()))); err != nil {
		return nil, err
	}
	return &teardown.Export{Rows: rows, SHA256: hex.EncodeToString(sum.Sum(nil))}, j.checkNoNewDoses(ctx, calls, m.Marks)
}

// checkNoNewDoses returns an error if vaccine has facts after the marks, other than the carriers' retention
// votes.
func (j *job) checkNoNewDoses(ctx context.Context, calls member.Calls, marks map[string]teardown.Mark) error {
	now, err := j.waitForEqualMarks(ctx, j.Wait)
	if err != nil {
		return err
	}
	return j.readVaccine(ctx, calls, now, marks, func(raw []byte) error {
		if _, isVote := retention.DecodeVote(raw); isVote {
			return nil
		}
		return problem.New(problem.Conflict, "the vaccination records have changed meanwhile", "repeat the command")
	})
}

// readBytes is how many bytes of an origin's facts one request asks for.
const readBytes = 4 << 20

// readVaccine visits the facts of vaccine between the marks after and upTo. It verifies the running digest, so
// that no fact can be missing.
func (j *job) readVaccine(ctx context.Context, calls member.Calls, upTo, after map[string]teardown.Mark, visit func([]byte) error) error {
	for _, name := range slices.Sorted(maps.Keys(upTo)) {
		o, err := fact.ParseOrigin(name)
		if err != nil {
			return err
		}
		if o.Subsystem != catalog.Vaccine {
			continue
		}
		digest, _ := hex.DecodeString(after[name].Digest) // Follows rejects a wrong digest
		at := fact.Mark{Seq: after[name].Seq}
		copy(at.Digest[:], digest)
		for at.Seq < upTo[name].Seq {
			blocks, err := j.blocks(ctx, calls, member.Facts{Shard: int(o.Shard), Origin: name, After: at.Seq, Bytes: readBytes})
			if err != nil {
				return err
			}
			if at, err = visitBlocks(blocks, at, visit); err != nil {
				return err
			}
		}
	}
	return nil
}

// visitBlocks verifies that the blocks continue from at, visits their facts, and returns the new position.
func visitBlocks(blocks []fact.Block, at fact.Mark, visit func([]byte) error) (fact.Mark, error) {
	for i := range blocks {
		b := blocks[i].After(at)
		if err := b.Follows(at); err != nil {
			return at, err
		}
		var visitErr error
		decodeErr := b.Facts(func(_ uint64, raw []byte) bool {
			visitErr = visit(raw)
			return visitErr == nil
		})
		at = b.Mark()
		if err := cmp.Or(visitErr, decodeErr); err != nil {
			return at, err
		}
	}
	return at, nil
}

func (j *job) blocks(ctx context.Context, calls member.Calls, q member.Facts) (blocks []fact.Block, err error) {
	for _, p := range j.topology.Select("", catalog.Vaccine) {
		if blocks, err = q.Ask(ctx, calls, p.Name); err == nil && len(blocks) > 0 {
			return blocks, nil
		}
	}
	return nil, problem.Wrap(err, problem.Unavailable, "no process hands out the facts of "+q.Origin, "qianma status says who is unreachable; then repeat the command")
}
