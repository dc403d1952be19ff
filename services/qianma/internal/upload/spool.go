package upload

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
	"qianma/internal/sheet"
)

// A spool holds a directory for each file, named by the digest of its kind and
// content:
//
//	meta.json   what the file is; written last, so that a directory without it is
//	            a copy that was cut off, and is made again
//	blocks.3    its rows, sealed
//	journal.2   what was answered to each batch; holds no row
//
// The directory is removed when all rows are settled. Earlier builds removed only the rows. Such an entry is
// ignored, and the upload starts again.
//
// Format 1 kept the file itself in `rows`, beside a `journal`; upgrade parses that copy again. Format 2 did
// not encrypt the rows; encryptPlainBlocks converts it.

// meta describes a spooled file.
type meta struct {
	Format   int      `json:"format"` // 0 means 1
	Kind     string   `json:"kind"`
	Source   string   `json:"source"` // the file's base name, for messages
	Rows     int      `json:"rows"`
	Batch    int      `json:"batch"`          // rows per batch; part of every key
	Round    int      `json:"round,omitzero"` // formats 2 and 3: how often the file was uploaded; part of their keys
	Nonce    string   `json:"nonce,omitzero"` // distinguishes this upload's keys from other uploads of the same file
	Header   []string `json:"header,omitzero"`
	Type     string   `json:"type"`              // the file's format, as package sheet names it
	Rejected string   `json:"rejected,omitzero"` // the file for rejected rows
	Beside   string   `json:"beside"`            // the path from which that file's name is derived if Rejected is empty
	List     string   `json:"list,omitzero"`     // the list to which rejected rows are added once they are fixed
	Options  string   `json:"options,omitzero"`  // the options that rejected rows carry; see sheet.Carried
	Notes    []string `json:"notes,omitzero"`
	Unread   bool     `json:"unread,omitzero"` // see Report
	Key      string   `json:"key,omitzero"`    // the id of the key that encrypted Sealed
	Sealed   []byte   `json:"sealed,omitzero"` // Header, Options and Notes, encrypted

	Province provinceID `json:"province,omitzero"` // the province for which the rows were spooled
	Begun    time.Time  `json:"begun,omitzero"`    // when the upload began; only for sites, where newer rows replace older rows

	numbering
}

// format is the format that this build writes, and the newest that it reads. Format 5 added the warnings of
// rows. Format 6 added the numbering, and results that have their swabs.
const format = 6

const (
	blocksFile  = "blocks.3"
	journalFile = "journal.2"
)

// batchRows is the number of rows in a batch.
const batchRows = 500

// entry is one spooled file. This process holds its lock while it is open.
type entry struct {
	dir     string
	id      string // digest of kind and content
	meta    meta
	lock    io.Closer
	journal *journal
	blocks  *blocks // nil: there are no rows to send
	resumed bool    // an earlier run may have sent some of them
}

// Busy is the error code for a file that another process is uploading.
const Busy problem.Code = "upload_runs"

func errBusy(cause error, dir string) error {
	return problem.Wrap(cause, Busy, "another qianma is at work in "+dir, "wait until it has finished, or end it")
}

// openEntry locks and loads an entry. The caller must close the entry even after an error.
func openEntry(home string) (*entry, error) {
	lock, err := lockDir(home)
	if err != nil {
		return nil, err
	}
	e := &entry{dir: home, id: filepath.Base(home), lock: lock}
	err = e.load()
	e.resumed = e.blocks != nil || exists(filepath.Join(home, "rows"))
	return e, err
}

// load opens the entry's meta, journal and blocks, if they exist. It removes a crashed process's temporary
// files.
func (e *entry) load() error {
	left, err := filepath.Glob(filepath.Join(e.dir, "excelize-*"))
	for _, path := range left {
		err = errors.Join(err, os.Remove(path))
	}
	if err != nil {
		return err
	}
	e.meta, err = metaOf(e.dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("spool entry %s: %w", e.id, err)
	}
	if e.meta.Format > format {
		return problem.New("store_newer", fmt.Sprintf("the spool entry %s has format %d, and this build reads formats up to %d", e.id, e.meta.Format, format),
			"go on with the build that wrote it, or a later one")
	}
	if e.meta.Format < 2 {
		return nil
	}
	if err := e.encryptPlainBlocks(); err != nil {
		return err
	}
	if e.journal, err = openJournal(filepath.Join(e.dir, journalFile)); err != nil {
		return err
	}
	e.blocks, err = openBlocks(e.dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

func (e *entry) close() error {
	if e == nil {
		return nil
	}
	var errs []error
	if e.journal != nil {
		errs = append(errs, e.journal.close())
		e.journal = nil
	}
	if e.blocks != nil {
		errs = append(errs, e.blocks.close())
		e.blocks = nil
	}
	if e.lock != nil {
		errs = append(errs, e.lock.Close())
		e.lock = nil
	}
	return errors.Join(errs...)
}

// retire removes a finished entry, beginning with its rows.
func (e *entry) retire() error {
	if err := errors.Join(e.journal.close(), e.blocks.close()); err != nil {
		return err
	}
	e.journal, e.blocks = nil, nil // Windows and NFS keep a directory while a file of it is open
	if err := os.Remove(filepath.Join(e.dir, blocksFile)); err != nil {
		return err
	}
	return errors.Join(removeDir(e.dir), syncPath(filepath.Dir(e.dir)))
}

// spoolFile parses the copy of a file into its entry, durably. It also parses the file of an interrupted
// upload again, because this build may read it differently.
func spoolFile(cfg *Config, work *work, source Source) (*entry, error) {
	id, err := work.id(cfg)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(cfg.Spool, id)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	e, err := openEntry(dir)
	if err != nil {
		return nil, errors.Join(err, e.close())
	}
	if err := e.fill(cfg, work, source); err != nil {
		if !e.resumed {
			err = errors.Join(err, removeDir(dir))
		}
		return nil, errors.Join(err, e.close())
	}
	return e, nil
}

// fill parses the file, and moves the resulting blocks into the entry.
func (e *entry) fill(cfg *Config, work *work, source Source) error {
	m := meta{Format: format, Kind: cfg.Kind.Name, Source: source.Name, Batch: batchRows, Nonce: rand.Text(), Rejected: cfg.Rejected, Beside: source.beside()}
	m.Province = cfg.province
	if e.resumed {
		m.Round, m.Nonce = e.meta.Round, e.meta.Nonce
	}
	if m.Kind == sheet.Sites.Name {
		m.Begun = time.Now()
	}
	err := work.read(cfg, e.id, &m)
	if err != nil {
		return err
	}
	if e.journal == nil {
		if e.journal, err = openJournal(filepath.Join(e.dir, journalFile)); err != nil {
			return err
		}
	}
	if !e.resumed {
		if err := e.journal.clear(); err != nil {
			return err
		}
	}
	if e.blocks != nil {
		_ = e.blocks.close() // the blocks of the interrupted upload
		e.blocks = nil
	}
	if err := atomicfile.Rename(work.path(blocksFile), filepath.Join(e.dir, blocksFile)); err != nil {
		return err
	}
	if e.blocks, err = openBlocks(e.dir); err != nil {
		return err
	}
	e.meta = m
	if err := errors.Join(e.saveMeta(), syncPath(cfg.Spool)); err != nil {
		return err
	}
	return errors.Join(os.RemoveAll(filepath.Join(e.dir, "rows")), os.RemoveAll(filepath.Join(e.dir, "journal")))
}

func (e *entry) saveMeta() error {
	if err := e.sealTexts(); err != nil {
		return err
	}
	raw, err := json.Marshal(e.meta)
	if err != nil {
		return err
	}
	return errors.Join(writeSynced(filepath.Join(e.dir, "meta.json"), raw), syncPath(e.dir))
}

// upgrade opens an unfinished entry, and converts it if it has format 1. The entry keeps its id, so that the
// idempotency keys do not change.
func upgrade(cfg *Config, dir string) (*entry, error) {
	e, err := openEntry(dir)
	if err != nil {
		return nil, errors.Join(err, e.close())
	}
	if e.meta.Format >= 2 || !e.resumed {
		return e, nil
	}
	work, err := newWork(cfg.Spool)
	if err != nil {
		return nil, errors.Join(err, e.close())
	}
	defer work.remove()
	work.source = filepath.Join(dir, "rows")
	if err := e.fill(cfg, work, Source{Name: e.meta.Source, Path: e.meta.Source}); err != nil {
		return nil, errors.Join(err, e.close())
	}
	return e, nil
}

// pending lists the entries of a spool that are not finished, by name.
func pending(dir string) ([]string, error) {
	names, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	var out []string
	for _, n := range names {
		entryDir := filepath.Join(dir, n.Name())
		if strings.HasPrefix(n.Name(), ".") || !exists(filepath.Join(entryDir, "meta.json")) {
			continue
		}
		for _, rows := range rowFiles {
			if exists(filepath.Join(entryDir, rows)) {
				out = append(out, entryDir)
				break
			}
		}
	}
	return out, err
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// digest identifies a file by its kind, its content and its reading options. Unset options are left out, so
// that the digests of earlier builds stay valid.
func digest(cfg *Config, content io.Reader) (string, error) {
	h := sha256.New()
	fmt.Fprintf(h, "%s/%d/", cfg.Kind.Name, batchRows)
	if _, err := io.Copy(h, content); err != nil {
		return "", err
	}
	for _, column := range slices.Sorted(maps.Keys(cfg.Reading.Columns)) {
		fmt.Fprintf(h, "/%q=%q", column, cfg.Reading.Columns[column])
	}
	for option, value := range reflect.ValueOf(cfg.Reading).Fields() {
		unset := value.IsZero() || value.Kind() == reflect.Func || value.Kind() == reflect.Map && value.Len() == 0
		if !unset && option.Name != "Columns" {
			fmt.Fprintf(h, "/%s=%q", option.Name, value)
		}
	}
	return hex.EncodeToString(h.Sum(nil)[:16]), nil
}

func writeSynced(path string, raw []byte) error {
	f, err := os.OpenFile(path+".tmp", os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(raw)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return atomicfile.Rename(path+".tmp", path)
}

// metaOf reads an entry's meta without locking the entry.
func metaOf(dir string) (m meta, err error) {
	raw, err := os.ReadFile(filepath.Join(dir, "meta.json"))
	if err == nil {
		err = json.Unmarshal(raw, &m)
	}
	return m, err
}
