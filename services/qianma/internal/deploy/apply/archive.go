package apply

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/cluster/audit"
	"qianma/cluster/member"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/localstate"
	"qianma/services/qianma/internal/province"
)

// archive is the directory with the audit logs of removed processes. Backups include it, but not the copies that
// other processes hold.
type archive string

func (j *job) archive() archive { return archive(filepath.Join(j.Data, localstate.ArchiveDir)) }

// fetch copies a stopped process's audit log from its host. It resumes an interrupted copy.
func (a archive) fetch(ctx context.Context, host *control.Client, process string) error {
	x, err := host.AuditIndex(ctx, process)
	if err != nil || x.First == "" {
		return err
	}
	dir := filepath.Join(string(a), fmt.Sprintf("%s-%.4x", process, sha256.Sum256(fmt.Append(nil, x.First, x.Cut.Size))), localstate.AuditDir)
	if err := errors.Join(os.MkdirAll(dir, 0o700), x.Cut.Write(dir)); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(x.Segments)) {
		file := filepath.Join(dir, filepath.Base(name))
		if has, err := os.Stat(file); err != nil || has.Size() < x.Segments[name] {
			if err := fetchSegment(ctx, host, process, file); err != nil {
				return err
			}
		}
		log, err := audit.Open(dir) // opening the log adds the segment to its Merkle tree
		if err == nil {
			err = log.Close()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func fetchSegment(ctx context.Context, host *control.Client, process, file string) error {
	all := []byte{}
	for {
		raw, err := host.LocalState(ctx, process, path.Join(localstate.AuditDir, filepath.Base(file)), int64(len(all)))
		if err != nil {
			return err
		}
		all = append(all, raw...)
		if len(raw) < localstate.Chunk {
			return province.Replace(file, all, 0o600)
		}
	}
}

// send copies all archived logs of a subsystem to the process heir, so that searches find them. Older logs are
// included, because the removed process may have held their copies.
func (a archive) send(ctx context.Context, calls member.Calls, heir string) error {
	deliver := func(b *audit.Batch) (p audit.Position, err error) {
		raw, err := json.Marshal(b)
		if err == nil {
			raw, err = calls.Call(ctx, heir, member.MethodAuditCopy, raw)
		}
		if err == nil {
			err = json.Unmarshal(raw, &p)
		}
		return p, err
	}
	names, _ := fs.Glob(os.DirFS(string(a)), "*-"+province.SubsystemOf(heir)+"-*-*") // the pattern is well-formed
	for _, name := range names {
		log, err := audit.Open(filepath.Join(string(a), name, localstate.AuditDir))
		if errors.Is(err, audit.ErrDamaged) {
			continue // reported when the log was archived
		}
		if err != nil {
			return err
		}
		id := strings.LastIndexByte(name, '-')
		_, err = log.CopyTo(name[:id]+"@"+name[id+1:], time.Time{}, audit.Position{}, deliver)
		if err = errors.Join(err, log.Close()); err != nil {
			return err
		}
	}
	return nil
}
