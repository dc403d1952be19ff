package upload

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
)

type watchCommand struct {
	options
	Reading   reading.Flags `embed:""`
	Store     reading.Store `embed:""`
	Dir       string        `arg:"" type:"existingdir" help:"Folder to watch. Uploaded files move to done/, and files that need fixing to failed/."`
	Kind      string        `help:"What the files hold: registrations, results or doses; default: as their columns say." enum:",registrations,results,doses" default:""`
	Quiet     time.Duration `help:"How long a file must have stayed as it is before it is taken to be whole." default:"3s"`
	SendNames bool          `help:"Send the names and telephones in files of swabs, so that the office can call a positive."`
	Once      bool          `help:"Upload what is there, and end."`
}

// kinds returns the kinds of file that --kind allows.
func (c *watchCommand) kinds() []sheet.Kind {
	if c.Kind == "" {
		return senderKinds()
	}
	return []sheet.Kind{sheet.Kinds[c.Kind]}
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
	remindOfOldEntries(cfg.Spool, out.Err)
	cfg.Reading.Vaccines, cfg.Reading.SendNames = c.products, c.SendNames
	cfg.Progress = printTrouble(out.Err)
	c.Store.Within(c.home)
	if !c.Once {
		fmt.Fprintln(out.Err, locale.Sprintf("watching %s, with the profiles in %s", c.Dir, c.Store.Dir()))
	}
	w := &watcher{cfg: cfg, store: c.Store, find: find, dir: c.Dir, quiet: c.Quiet, once: c.Once, seen: map[string]*waiting{}}
	w.viewersHoldFiles = runtime.GOOS == "windows"
	if kind, ok := sheet.Kinds[c.Kind]; ok {
		w.kind = &kind
	}
	reports := reportPrinter{out: out, several: true, strictNotes: c.StrictNotes}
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
	backlog     backlog

	viewersHoldFiles bool // see held.go

	skipped    map[string]bool // the skipped names that have been reported
	resumeAt   time.Time       // when to check the spool next
	unsettled  bool            // a file or a spool entry could not be finished
	unreadable bool            // a file went to failed/ as a whole
}

// waiting is the state of a file that is still in the folder.
type waiting struct {
	info         fs.FileInfo
	entries      []string  // the ids of its spool entries, or nil if the file has not been read
	since        time.Time // when the file was last seen to change
	retryAt      time.Time // the earliest time of the next attempt
	reportedOpen bool      // it was reported that another program has the file open

	// These fields are set once all rows are settled, when the file only has to be moved.
	read      version
	targetDir string // the subfolder
	reason    string // why the file, or a part of it, could not be read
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

// scan uploads the complete files, swabs first and otherwise in order of name. It returns how many files wait for a later scan.
func (w *watcher) scan(ctx context.Context) (left int, err error) {
	names, err := os.ReadDir(w.dir)
	if err != nil {
		return 0, err
	}
	now := time.Now() // so that files that arrive together become ready together
	w.backlog.advance(now)
	present, skipped, tried := map[string]*waiting{}, map[string]bool{}, false
	var ready []string
	for _, n := range names {
		name, path := n.Name(), filepath.Join(w.dir, n.Name())
		info, err := os.Lstat(path) // on Windows, the folder lists an open file with an old size
		if err != nil || isTemporary(name) || name == "done" || name == "failed" || ctx.Err() != nil {
			continue
		}
		if why := watchSkipReason(n); why != "" {
			skipped[name] = true
			if !w.skipped[name] {
				w.report(nil, errors.New(locale.Sprintf("%q is left alone: %s", name, locale.Text(why))))
			}
			continue
		}
		f := w.seen[name]
		if f == nil || !unchanged(path, f.info) {
			f = &waiting{info: info, since: now}
		}
		present[name] = f
		awaitsRetry := now.Before(f.retryAt) || slices.ContainsFunc(f.entries, w.backlog.holds)
		if awaitsRetry && w.once {
			continue
		}
		if now.Sub(f.since) < w.quiet || awaitsRetry || w.awaitsWriter(path, f) {
			left++
			continue
		}
		ready = append(ready, name)
	}
	for _, name := range w.swabsFirst(ready) {
		f := present[name]
		if ctx.Err() != nil || !unchanged(filepath.Join(w.dir, name), f.info) { // the earlier uploads took time
			left++
			continue
		}
		tried = tried || f.targetDir == ""
		switch err := w.upload(ctx, name, f); {
		case err == nil:
			delete(present, name)
		case errors.Is(err, errHeldOpen):
			w.reportHeldOpen(name, f)
		case errors.Is(err, errChanged):
			w.report(nil, ofFile(name, err))
			delete(present, name)
			left++
		default:
			w.report(nil, ofFile(name, err))
			f.retryAt, w.unsettled = time.Now().Add(retryInterval), true
		}
	}
	w.seen, w.skipped = present, skipped
	if (tried && !w.partitioned) || time.Now().After(w.resumeAt) {
		err = w.resume(ctx)
		w.resumeAt = time.Now().Add(retryInterval)
	}
	return left, err
}

// swabsFirst moves the files that hold only swabs to the front, so that results find their swabs.
func (w *watcher) swabsFirst(names []string) []string {
	if len(names) < 2 {
		return names
	}
	profiles, _ := w.store.All() // the upload reports this error, and that of an unreadable file
	var swabs, others []string
	for _, name := range names {
		content, _ := w.contentsOf(filepath.Join(w.dir, name), profiles)
		if len(content.kinds) == 1 && content.kinds[0].Path == registrationsPath {
			swabs = append(swabs, name)
		} else {
			others = append(others, name)
		}
	}
	return append(swabs, others...)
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
	dirs, err := w.cfg.unfinished()
	for _, dir := range dirs {
		id := filepath.Base(dir)
		if w.backlog.holds(id) {
			continue
		}
		m, err := metaOf(dir)
		if err != nil || m.Beside != w.source(m.Source).beside() || ctx.Err() != nil {
			continue // the entry belongs to another folder
		}
		if f := w.seen[m.Source]; f != nil {
			untried := f.entries == nil && f.retryAt.IsZero()
			if untried || slices.Contains(f.entries, id) {
				continue // uploading the file in the folder will, or may, finish this entry
			}
		}
		r, err := resume(ctx, w.config(), w.find, dir)
		w.backlog.record(id, err)
		w.partitioned = errors.Is(err, ErrSpooled)
		if err != nil {
			w.unsettled = true
			r, err = nil, fmt.Errorf("an earlier %s: %w", m.Source, err)
		} else if r != nil {
			r.Notes = append(r.Notes, locale.Text("these rows are from the spool: the file was replaced or taken away before they were settled"))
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
		cfg.Settle, cfg.partitioned = min(cfg.Settle, time.Second), true
	}
	return cfg
}

// upload settles one file and moves it out of the way. An error means that the file
// stays, to be tried again.
func (w *watcher) upload(ctx context.Context, name string, f *waiting) error {
	if f.targetDir == "" {
		if err := w.send(ctx, name, f); err != nil {
			return err
		}
	}
	if err := w.putAway(f.read, f.targetDir, f.reason); err != nil {
		return err
	}
	_ = os.Remove(w.waitingNote(name)) // most files have none
	return nil
}

// waitingNote is the file in failed/ that says why a file waits. People look there, and not at a service's log.
func (w *watcher) waitingNote(name string) string {
	return filepath.Join(w.dir, "failed", name+".waiting.txt")
}

// send uploads a copy of a file, and records in f where the file belongs afterwards.
func (w *watcher) send(ctx context.Context, name string, f *waiting) error {
	work, err := copyToSpool(w.cfg.Spool, w.source(name))
	if err != nil {
		return err
	}
	defer work.remove()
	f.read = version{name: name, info: f.info}
	if f.read.sum, err = checksumOf(work.source); err != nil {
		return err
	}
	profiles, err := w.store.All()
	if err != nil { // the file is not at fault, so it stays
		return err
	}
	allRejected, err := w.sendContents(ctx, work, f, profiles)
	switch {
	case problem.Is(err, profile.CodeMismatch):
		return errors.Join(err, os.WriteFile(w.waitingNote(name), []byte(Explain(err)+"\n"), 0o600))
	case errors.As(err, new(unreadable)):
		f.targetDir, f.reason, w.unreadable = "failed", Explain(err)+"\n", true
		w.report(nil, ofFile(name, err))
	case err != nil:
		return err
	case allRejected, f.reason != "":
		f.targetDir = "failed"
	default:
		f.targetDir = "done"
	}
	return nil
}

// sendContents uploads each kind that the copy holds. Results follow their swabs even while only one carrier answers.
func (w *watcher) sendContents(ctx context.Context, work *work, f *waiting, profiles []*profile.Profile) (allRejected bool, unfinished error) {
	content, err := w.contentsOf(work.source, profiles)
	if err != nil {
		return false, unreadable{err}
	}
	f.entries, f.reason = nil, ""
	if content.incomplete {
		f.reason = content.note + "\n"
	}
	var swabReading *sheet.Options
	for _, kind := range content.kinds {
		cfg := content.config(w.config(), kind, w.find)
		cfg.Reading = reading.WithProfile(work.source, kind, cfg.Reading, profiles)
		if kind.Name == swabKind.Name {
			swabReading = new(cfg.Reading)
			cfg.shortenReplicationWait() // results may follow, and the watcher tries the file again
		} else if cfg.swabReading = swabReading; swabReading == nil {
			cfg.swabReading = swabProfileOf(work.source, &cfg, profiles)
		}
		e, err := spoolFile(&cfg, work, w.source(f.read.name))
		if err != nil {
			return false, err
		}
		f.entries = append(f.entries, e.id)
		if len(f.entries) == len(content.kinds) {
			work.remove() // the copy is not encrypted
		}
		r, err := drain(ctx, cfg, e)
		w.backlog.record(e.id, err)
		w.partitioned = errors.Is(err, ErrSpooled)
		if err != nil {
			unfinished = err
			continue
		}
		w.report(content.label(r, kind), nil)
		allRejected = allRejected || r.Rejected > 0 && r.Rejected+r.Omitted == r.Rows
	}
	return allRejected, unfinished
}

func (w *watcher) contentsOf(path string, profiles []*profile.Profile) (contents, error) {
	if w.kind != nil {
		return contents{kinds: []sheet.Kind{*w.kind}}, nil
	}
	return detect(path, &w.cfg, profiles, false)
}
