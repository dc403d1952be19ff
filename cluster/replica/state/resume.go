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

// Tables never change, so two checkpoints of one store share most of their files. A replica keeps
// the files of an interrupted transfer and offers them, and the next transfer leaves them out.

// maxOffered keeps an offer within one message.
const maxOffered = 250_000

// partial is the part of a snapshot that has been received.
type partial struct {
	dir   string        // "": nothing was received
	files []archiveFile // files that are complete and on disk, with their checksums
}

func (p *partial) remove(fs vfs.FS) error {
	dir := p.dir
	if *p = (partial{}); dir == "" {
		return nil
	}
	return fs.RemoveAll(dir)
}

// moveTo moves the kept files, which the archive omits, to a fresh directory, and removes the
// others.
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

// receive unpacks a snapshot. If the stream fails, its complete files are kept for the next
// transfer.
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

// dropPartial deletes a partly received snapshot once the state has reached its index through the
// log.
func (s *snapshots) dropPartial(index uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if index < s.partialAt {
		return nil
	}
	return s.partial.remove(s.store.fs)
}

// Offer names the files that an interrupted transfer has left, for Prepare. known is false while a
// snapshot arrives.
func (f *FSM) Offer() (offer []byte, known bool) {
	s := f.snaps
	s.mu.Lock()
	defer s.mu.Unlock()
	return archiveHead(s.partial.files[:min(len(s.partial.files), maxOffered)]), !s.receiving
}

// Prepare makes an opened local snapshot readable, and returns its length with and without the files
// that the receiver offers, which are left out. A receiver may have no offer.
func Prepare(ctx context.Context, snapshot io.Reader, offer []byte) (whole, size int64, err error) {
	e, ok := snapshot.(*exported)
	if !ok {
		return 0, 0, errors.New("replica: only a snapshot of the living state can be sent")
	}
	if e.packer, err = e.store.export(); err != nil {
		return 0, 0, err
	}
	if whole = e.begin(); offer == nil {
		return whole, whole, nil
	}
	size, err = e.leaveOut(ctx, offer)
	return whole, size, err
}

// leaveOut removes the offered files from an unread stream, and returns its new length. It compares
// contents, because another store has different tables with the same names.
func (p *packer) leaveOut(ctx context.Context, offer []byte) (int64, error) {
	offered, err := readArchiveHead(&hashingReader{r: bufio.NewReader(bytes.NewReader(offer)), sum: sha256.New()})
	if err != nil {
		return 0, err
	}
	held := byName(offered)
	for i, f := range p.files {
		if theirs, ok := held[f.name]; ok && theirs.size == f.size {
			sum, err := sumOfFile(p.fs, p.fs.PathJoin(p.dir, f.name))
			if err = errors.Join(err, ctx.Err()); err != nil {
				return 0, err
			}
			if sum == theirs.sum {
				p.files[i] = theirs
			}
		}
	}
	return p.begin(), nil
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
