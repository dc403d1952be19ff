package upload

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"qianma/cluster/problem"
	"qianma/services/internal/sheet"
	"qianma/services/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
)

type watchCommand struct {
	options
	Reading reading.Flags `embed:""`
	Store   reading.Store `embed:""`
	Dir     string        `arg:"" type:"existingdir" help:"Folder to watch. Uploaded files move to done/, and files that need fixing to failed/."`
	Kind    string        `help:"What the files hold: registrations, results or doses; default: as their columns say." enum:",registrations,results,doses" default:""`
	Quiet   time.Duration `help:"How long a file must have stayed as it is before it is taken to be whole." default:"3s"`
	Once    bool          `help:"Upload what is there, and end."`
}

// kinds returns the kinds of file that --kind allows.
func (c *watchCommand) kinds() (out []sheet.Kind) {
	for _, name := range sheet.KindNames() {
		if c.Kind == "" || c.Kind == name {
			out = append(out, sheet.Kinds[name])
		}
	}
	return out
}

// Run watches the folder until ctx is done. With --once, it returns when every file has been tried.
func (c *watchCommand) Run(ctx context.Context, out *term.Output) error {
	cfg, find, err := c.config(ctx)
	if err != nil {
		return err
	}
	if cfg.Reading, err = c.Reading.Options(nil, c.kinds()...); err != nil {
		return err
	}
	cfg.Reading = cfg.published.read(ctx, cfg.Reading)
	remind(cfg.Spool, out.Err)
	cfg.Reading.Vaccines = c.products
	c.Store.Within(c.Data)
	w := &watcher{cfg: cfg, store: c.Store, find: find, dir: c.Dir, quiet: c.Quiet, once: c.Once, seen: map[string]*waiting{}}
	if kind, ok := sheet.Kinds[c.Kind]; ok {
		w.kind = &kind
	}
	reports := reportPrinter{out: out, several: true, strict: c.Strict, strictNotes: c.StrictNotes}
	w.report = func(r *Report, err error) {
		reports.add(r, err)
		reports.errs = nil // they are printed, and the watcher goes on
	}
	if err := w.run(ctx); err != nil || !c.Once {
		return err
	}
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case w.unsettled:
		return errors.New("not every file is settled; the reasons are named above, and the next run goes on with them")
	}
	reports.refused = reports.refused || w.unreadable
	return reports.end()
}

// watcher uploads the files of a folder. All durable state is in the folder and the spool, so the process may
// be killed at any time. A file leaves the folder only when all its rows are settled, and only if it has not
// changed since it was read (see putAway).
type watcher struct {
	cfg         Config
	store       reading.Store
	find        func(subsystem string) []Carrier
	kind        *sheet.Kind // if nil, the kind is detected for each file
	dir         string
	quiet       time.Duration
	once        bool
	report      func(*Report, error)
	seen        map[string]*waiting
	partitioned bool // the last upload was left unreplicated, so uploads wait only briefly for replication

	skipped    map[string]bool // the skipped names that have been reported
	resumeAt   time.Time       // when to check the spool next
	unsettled  bool            // a file or a spool entry could not be finished
	unreadable bool            // a file went to failed/ as a whole
}

// waiting is the state of a file that is still in the folder.
type waiting struct {
	info    fs.FileInfo
	entry   string    // the id of its spool entry, or "" if the file has not been read
	since   time.Time // when the file was last seen to change
	retryAt time.Time // the earliest time of the next attempt
}

// The intervals between scans of the folder, and between attempts to upload a file.
const (
	scanInterval  = time.Second
	retryInterval = 30 * time.Second
)

func (w *watcher) run(ctx context.Context) error {
	lock, err := lockDir(w.dir)
	if err != nil {
		return err
	}
	defer lock.Close()
	for _, sub := range []string{"done", "failed"} {
		if err := os.MkdirAll(filepath.Join(w.dir, sub), 0o700); err != nil {
			return err
		}
	}
	for ctx.Err() == nil {
		if err := w.putBack(); err != nil {
			return err
		}
		left, err := w.scan(ctx)
		if err != nil || w.once && left == 0 {
			return err
		}
		select {
		case <-time.After(min(scanInterval, max(w.quiet, time.Millisecond))):
		case <-ctx.Done():
		}
	}
	return nil // cancellation is the normal way to stop
}

// scan uploads the complete files in order of name. It returns how many files wait for a later scan.
func (w *watcher) scan(ctx context.Context) (left int, err error) {
	names, err := os.ReadDir(w.dir)
	if err != nil {
		return 0, err
	}
	present, skipped, tried := map[string]*waiting{}, map[string]bool{}, false
	for _, n := range names {
		name, path := n.Name(), filepath.Join(w.dir, n.Name())
		info, err := n.Info()
		if err != nil || isTemporary(name) || name == "done" || name == "failed" || ctx.Err() != nil {
			continue
		}
		if why := watchSkipReason(n); why != "" {
			skipped[name] = true
			if !w.skipped[name] {
				w.report(nil, fmt.Errorf("%q is left alone: %s", name, why))
			}
			continue
		}
		f := w.seen[name]
		if f == nil || !unchanged(path, f.info) {
			f = &waiting{info: info, since: time.Now()}
		}
		present[name] = f
		if time.Now().Before(f.retryAt) && w.once {
			continue
		}
		if time.Since(f.since) < w.quiet || time.Now().Before(f.retryAt) || beingWritten(path) {
			left++
			continue
		}
		tried = true
		switch err := w.upload(ctx, name, f); {
		case err == nil:
			delete(present, name)
		case errors.Is(err, errChanged):
			w.report(nil, fmt.Errorf("%s: %w", name, err))
			delete(present, name)
			left++
		default:
			w.report(nil, fmt.Errorf("%s: %w", name, err))
			f.retryAt, w.unsettled = time.Now().Add(retryInterval), true
		}
	}
	w.seen, w.skipped = present, skipped
	if tried && !w.partitioned || time.Now().After(w.resumeAt) {
		err = w.resume(ctx)
		w.resumeAt = time.Now().Add(retryInterval)
	}
	return left, err
}

// watchSkipReason returns why an entry of the folder is not uploaded, or "" if it is uploaded.
func watchSkipReason(n fs.DirEntry) string {
	switch kind := reportFileName.FindStringSubmatch(n.Name()); {
	case n.IsDir():
		return "files in subfolders are not uploaded; move them up, or watch that folder too"
	case !n.Type().IsRegular():
		return "it is a link or a special file; put the file itself there"
	case kind != nil && strings.EqualFold(kind[1], statusOmitted):
		return "it lists rows that are not meant for the province; if they are, give it another name"
	}
	return ""
}

// resume sends the spooled rows of files that were replaced or removed before they were settled. The spool may
// have the only copy of those rows.
func (w *watcher) resume(ctx context.Context) error {
	sweep(w.cfg.Spool)
	homes, err := pending(w.cfg.Spool)
	for _, home := range homes {
		m, err := metaOf(home)
		if err != nil || m.Beside != w.source(m.Source).beside() || ctx.Err() != nil {
			continue // the entry belongs to another folder
		}
		if f := w.seen[m.Source]; f != nil {
			untried := f.entry == "" && f.retryAt.IsZero()
			if untried || f.entry == filepath.Base(home) {
				continue // uploading the file in the folder will, or may, finish this entry
			}
		}
		r, err := resume(ctx, w.config(), w.find, home)
		w.partitioned = errors.Is(err, ErrSpooled)
		if err != nil {
			w.unsettled = true
			r, err = nil, fmt.Errorf("an earlier %s: %w", m.Source, err)
		} else if r != nil {
			r.Notes = append(r.Notes, "these rows are from the spool: the file was replaced or taken away before they were settled")
		}
		w.report(r, err)
	}
	return err
}

func (w *watcher) source(name string) Source {
	return Source{Name: name, Path: filepath.Join(w.dir, name), Beside: filepath.Join(w.dir, "failed", name)}
}

func (w *watcher) config() Config {
	cfg := w.cfg
	if w.partitioned {
		cfg.Settle = min(cfg.Settle, time.Second)
	}
	return cfg
}

// beingWritten reports whether a local process has the file open for writing. The kernel refuses a read lease
// on such a file.
func beingWritten(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false // the upload reports the error
	}
	defer f.Close()
	_, err = unix.FcntlInt(f.Fd(), unix.F_SETLEASE, unix.F_RDLCK)
	return errors.Is(err, unix.EAGAIN)
}

// upload settles one file and moves it out of the way. An error means that the file
// stays, to be tried again.
func (w *watcher) upload(ctx context.Context, name string, f *waiting) error {
	cfg, source := w.config(), w.source(name)
	work, err := copyToSpool(cfg.Spool, source)
	if err != nil {
		return err
	}
	defer work.remove()
	read := version{name: name, info: f.info}
	if read.sum, err = checksumOf(work.source); err != nil {
		return err
	}
	profiles, err := w.store.All()
	if err != nil { // the file is not at fault, so it stays
		return err
	}
	if cfg.Kind, err = w.kindOf(work.source, profiles); err != nil {
		return w.fail(read, err)
	}
	cfg.Reading = reading.WithProfile(work.source, cfg.Kind, cfg.Reading, profiles)
	if f.entry, err = work.id(&cfg); err != nil {
		return err
	}
	cfg.Carriers = w.find(cfg.Kind.Subsystem)
	r, err := work.upload(ctx, cfg, source)
	w.partitioned = errors.Is(err, ErrSpooled)
	var bad unreadable
	switch {
	case errors.As(err, &bad):
		return w.fail(read, err)
	case err != nil:
		return err
	}
	w.report(r, nil)
	if r.Rejected > 0 && r.Rejected+r.Omitted == r.Rows {
		return w.putAway(read, "failed", "")
	}
	return w.putAway(read, "done", "")
}

// kindOf detects a file's kind from its columns, unless --kind is set.
func (w *watcher) kindOf(path string, profiles []*profile.Profile) (sheet.Kind, error) {
	if w.kind != nil {
		return *w.kind, nil
	}
	var fits []sheet.Kind
	var errs []error
	sameError := true // whether all kinds fail with the same error
	for _, name := range sheet.KindNames() {
		opt := reading.WithProfile(path, sheet.Kinds[name], w.cfg.Reading, profiles)
		if err := checkKind(path, sheet.Kinds[name], opt); err != nil {
			sameError = sameError && (errs == nil || errors.Unwrap(errs[0]).Error() == err.Error())
			errs = append(errs, fmt.Errorf("as %s: %w", name, err))
			continue
		}
		fits = append(fits, sheet.Kinds[name])
	}
	switch {
	case len(fits) == 1:
		return fits[0], nil
	case len(fits) > 1:
		return sheet.Kind{}, errors.New("it is not clear what it holds; say it with --kind")
	case sameError:
		return sheet.Kind{}, errors.Unwrap(errs[0])
	}
	return sheet.Kind{}, fmt.Errorf("it holds neither registrations nor results nor doses\n%w", errors.Join(errs...))
}

// distinctiveFields has, for each kind, a field that no other kind has.
var distinctiveFields = map[string]string{"registrations": "pool", "results": "outcome", "doses": "product"}

// checkKind returns an error if a file cannot be of the given kind. A JSON file is checked by its first row.
func checkKind(path string, kind sheet.Kind, opt sheet.Options) error {
	f, err := sheet.Open(path, kind, opt)
	if err != nil {
		return err
	}
	errStop := errors.New("enough")
	var mismatch error
	err = f.Each(func(r sheet.Row) error {
		if f.Summary().Header == nil && !slices.ContainsFunc(fieldsOf(&r), func(f field) bool { return f.name == distinctiveFields[kind.Name] }) {
			mismatch = fmt.Errorf("its first row has no %s", distinctiveFields[kind.Name])
		}
		return errStop
	})
	if errors.Is(err, errStop) {
		err = nil
	}
	return errors.Join(err, mismatch)
}

// fail moves an unreadable file to failed/, and writes the reason beside it.
func (w *watcher) fail(read version, why error) error {
	reason := why.Error() + "\n"
	if p := new(problem.Problem); errors.As(why, &p) {
		reason = p.Message + "\nwhat to do: " + p.Fix + "\n"
	}
	if err := w.putAway(read, "failed", reason); err != nil {
		return err
	}
	w.unreadable = true
	w.report(nil, fmt.Errorf("%s: %w", read.name, why))
	return nil
}
