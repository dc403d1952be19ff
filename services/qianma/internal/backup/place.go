package backup

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

// place is a backup location: a local directory or a prefix in a bucket. Writes are atomic. Reading a missing file
// returns fs.ErrNotExist.
type place interface {
	String() string
	Read(name string) ([]byte, error)
	Write(name string, raw []byte) error
	Remove(name string) error
	// List returns the files in dir, without recursing. An empty dir is the root of the location.
	List(dir string) ([]file, error)
	// Take locks the location against other writers, if the location supports locks.
	Take() (io.Closer, error)
	// Grace is how long an unreferenced chunk is kept, because it may belong to a running backup.
	Grace() time.Duration
}

type file struct {
	name    string // without its directory
	size    int64
	changed time.Time
}

// scheme matches a URL's scheme, even if only one slash follows.
var scheme = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9+.-]*:/`)

// openFolder opens s3://BUCKET/PREFIX or a local path.
func openFolder(ctx context.Context, where string) (folder, error) {
	if rest, ok := strings.CutPrefix(where, "s3://"); ok {
		b, err := openBucket(ctx, rest)
		return folder{b}, err
	}
	if s := scheme.FindString(where); s != "" {
		return folder{}, problem.New(problem.Invalid, "backups cannot lie at an address that begins with "+s,
			"name a folder, or s3://BUCKET/PREFIX; for OSS, COS, OBS and others that speak S3, set "+endpointVar+" too")
	}
	return folder{directory(kong.ExpandPath(where))}, nil
}

// directory is a backup location on a local file system.
type directory string

func (d directory) String() string          { return string(d) }
func (d directory) path(name string) string { return filepath.Join(string(d), name) }

func (d directory) Read(name string) ([]byte, error) { return os.ReadFile(d.path(name)) }
func (d directory) Remove(name string) error         { return os.Remove(d.path(name)) }

func (d directory) Write(name string, raw []byte) error {
	return province.Replace(d.path(name), raw, 0o600)
}

func (d directory) List(dir string) (out []file, err error) {
	all, err := os.ReadDir(d.path(dir))
	if errors.Is(err, fs.ErrNotExist) && dir == "" {
		return nil, problem.Wrap(err, problem.NotFound, "there is no folder "+d.String(), "mount it, or correct its name")
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range all {
		info, err := os.Stat(d.path(path.Join(dir, e.Name())))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		if err == nil && !info.IsDir() {
			out = append(out, file{e.Name(), info.Size(), info.ModTime()})
		}
	}
	return out, err
}

func (d directory) Grace() time.Duration { return 0 }

// Take creates and locks the directory. It does not create the parent, whose absence suggests an unmounted disk.
func (d directory) Take() (io.Closer, error) {
	parent := filepath.Dir(filepath.Clean(string(d)))
	if _, err := os.Stat(parent); errors.Is(err, fs.ErrNotExist) {
		return nil, problem.Wrap(err, problem.NotFound, "there is no folder "+parent+" for the backups to lie in", "mount it, or make it")
	}
	if err := os.MkdirAll(d.path(pieces), 0o700); err != nil {
		return nil, err
	}
	lock, err := os.OpenFile(d.path(".lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return nil, errors.Join(problem.Wrap(err, problem.Conflict, "another backup into "+d.String()+" is under way", "wait for its end"), lock.Close())
	}
	return lock, nil
}

// pieces is the subdirectory that holds the chunks.
const pieces = "pieces"

func pieceName(name string) string { return path.Join(pieces, cmp.Or(name, "none")) }
