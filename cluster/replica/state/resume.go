package state

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Tables never change, so two checkpoints of one store share most of their files. A replica
// keeps those of an interrupted transfer and offers them, and the next transfer leaves them out.

// maxOffered keeps an offer within one message.
const maxOffered = 250_000

// partial is what has arrived of a snapshot.
type partial struct {
	dir   string        // "": nothing has
	files []archiveFile // those that are whole and on disk, with their sums
}

func (p *partial) remove(fs vfs.FS) error {
	dir := p.dir
	if *p = (partial{}); dir == "" {
		return nil
	}
	return fs.RemoveAll(dir)
}

// moveTo takes the files that an archive leaves out to a fresh directory, and removes the others.
func (p *partial) moveTo(fs vfs.FS, dir string, files []archiveFile) error {
	held, next := byName(p.files), partial{dir: dir}
	for _, f := range files {
		if !f.leftOut() {
			continue
		}
		if held[f.name] != f {
			return errArchive
		}
		if info, err := fs.Stat(fs.PathJoin(p.dir, f.name)); err != nil || info.Size() != f.size {
			return errors.Join(errArchive, err, p.remove(fs))
		}
		if err := vfs.LinkOrCopy(fs, fs.PathJoin(p.dir, f.name), fs.PathJoin(dir, f.name)); err != nil {
			return err
		}
		next.files = append(next.files, f)
	}
	err := p.remove(fs)
	*p = next
	return err
}

func byName(files []archiveFile) map[string]archiveFile {
	all := make(map[string]archiveFile, len(files))
	for _, f := range files {
		all[f.name] = f
	}
	return all
}

// receive unpacks a snapshot. If the stream fails, its whole files are kept for the next.
func (s *snapshots) receive(dir string, index uint64, r io.Reader) error {
	fs := s.store.fs
	s.mu.Lock()
	p := s.partial
	s.partial, s.receiving = partial{}, true
	s.mu.Unlock()

	err := p.unpack(fs, dir, r)
	if p.dir != dir {
		err = errors.Join(err, fs.RemoveAll(dir))
	}
	switch {
	case err == nil:
		p = partial{}
	case !errors.Is(err, errArchive) || len(p.files) == 0:
		err = errors.Join(err, p.remove(fs))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.partial, s.partialAt, s.receiving = p, index, false
	return err
}

// reached drops what has arrived of a snapshot that the log has made needless.
func (s *snapshots) reached(index uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if index < s.partialAt {
		return nil
	}
	return s.partial.remove(s.store.fs)
}

// Offer names the files that an interrupted transfer has left, for Resume. It is not known while a snapshot arrives.
func (f *FSM) Offer() (offer []byte, known bool) {
	s := f.snaps
	s.mu.Lock()
	defer s.mu.Unlock()
	return archiveHead(s.partial.files[:min(len(s.partial.files), maxOffered)]), !s.receiving
}

// Resume takes the files that its receiver offers out of a snapshot that is opened and unread, and returns
// its new length. It compares contents: another store has other tables of the same names.
func Resume(ctx context.Context, snapshot io.Reader, offer []byte) (int64, error) {
	e, ok := snapshot.(*exported)
	if !ok {
		return 0, errors.New("replica: only a snapshot of the living state can be resumed")
	}
	offered, err := readArchiveHead(&summed{r: bufio.NewReader(bytes.NewReader(offer)), sum: sha256.New()})
	if err != nil {
		return 0, err
	}
	held := byName(offered)
	for i, f := range e.files {
		if theirs, ok := held[f.name]; ok && theirs.size == f.size {
			sum, err := sumOfFile(e.fs, e.fs.PathJoin(e.dir, f.name))
			if err = errors.Join(err, ctx.Err()); err != nil {
				return 0, err
			}
			if sum == theirs.sum {
				e.files[i] = theirs
			}
		}
	}
	return e.begin(), nil
}

func sumOfFile(fs vfs.FS, path string) (string, error) {
	f, err := fs.Open(path, vfs.SequentialReadsOption)
	if err != nil {
		return "", err
	}
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	return string(sum.Sum(nil)), errors.Join(err, f.Close())
}
