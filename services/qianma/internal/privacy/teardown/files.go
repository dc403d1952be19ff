package teardown

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

// fate says when an entry of a data directory, with everything below it, is deleted.
type fate uint8

const (
	foreign   fate = iota // not Qianma's
	stays                 // neither personal nor secret
	withData              // deleted in the step Data
	withAudit             // deleted in the step Audit
	mixed                 // a directory whose entries have fates of their own
)

// fates names everything that Qianma writes into a data directory. The first match counts.
var fates = []struct {
	fate  fate
	paths func() *regexp.Regexp
}{
	{stays, anyOf(
		`(topology|endpoints|targets|province|hosts|host|former|proxies|removed|links|wire|doctor|doctor-PROCESS)\.json`,
		`supervisor\.lock|control\.sock|held|serving|public|metrics|package|builds|programs`,
		`closing/((mandate|journal|certificate|(data|audit)-receipt)\.json|receipts\.key)|monitoring/ca\.pem`,
		`ca/(ca\.pem|issued\.json)|secrets/(issuers\.json|keys\.json|divisions\.csv|(privacy-notice|icp-filing)\.txt|\.lock)`,
		`parcel|parcels/(next|DIGEST/host\.json)`, // systemd starts a supervisor only if the link parcel resolves
	)},
	{withAudit, anyOf(
		`CARRIER/PROCESS/audit(-copies|\.damaged-\d+|\.part)?|audit-archive|restored/audit|logs/supervisor\.log(\.\w+)?`,
		`operator|control|secrets/issuer-CARRIER\.key`, // a repeated command needs these to reach the hosts, and the hosts to sign
	)},
	{mixed, anyOf(`\.|CARRIER(/PROCESS)?|ca|secrets|logs|closing|monitoring|restored|parcels(/DIGEST)?`)},
	{withData, anyOf(
		`CARRIER/PROCESS/(replica|mirror|store|nats|etcd|days|last-known|tasks|outbox|looks|figures|mishaps|tls|frozen|operations\.sock)`,
		`CARRIER/PROCESS/(FORMAT|proposals|access\.records|(config|registry|level|checkpoint|restored|products)\.json)(\.new|\.swept|\.tmp)?`,
		`secrets/((KEY|spool\.key)(\.old)?|token-CARRIER(\.next)?\.key|(https|proxy)\.(key|pem)|provider\.json|webhook\.json|passes)`,
		`ca/(ca|next|backup)\.key|logs/(PROCESS|links|wire)\.log(\.\d+)?`,
		`spool|hosts|monitoring/metrics\.pass|drills|load|demo\.json|(restored|parcels)/.+`,
		`(.+/)?\.(new|key|token|doctor)-\d+`, // temporary files of interrupted writes
	)},
}

// anyOf returns a function that compiles the patterns on first use, because most commands never need them.
func anyOf(patterns ...string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return compilePaths(patterns) })
}

func compilePaths(patterns []string) *regexp.Regexp {
	group := func(names []string) string { return "(" + strings.Join(names, "|") + ")" }
	carrier := group(province.Carriers)
	words := strings.NewReplacer("CARRIER", carrier, "PROCESS", carrier+"-"+group(catalog.Names())+`-\d+`, "DIGEST", `[0-9a-f]{32}`,
		"KEY", strings.ReplaceAll(group(catalog.Keys()), ".", `\.`))
	return regexp.MustCompile("^" + words.Replace(group(patterns)) + "$")
}

// folders matches Qianma's directories that have common names. A regular file with such a name is not
// Qianma's.
var folders = anyOf(`CARRIER|spool|hosts|monitoring|drills|load|operator|control|logs|restored`)

func fateOf(dir, name string, d fs.DirEntry) fate {
	if name == "lost+found" { // if it is not empty, it may hold fragments of a store
		if found, _ := os.ReadDir(filepath.Join(dir, name)); len(found) == 0 {
			return stays
		}
	}
	if d.Type().IsRegular() && folders().MatchString(name) {
		return foreign
	}
	for _, f := range fates {
		if f.paths().MatchString(name) {
			return f.fate
		}
	}
	return foreign
}

// inventory is what a step finds in a directory.
type inventory struct {
	toDelete []string // files and whole directories
	files    int
	bytes    int64
	keys     []string
	foreign  []string
}

// survey lists the entries that a step deletes. It refuses a symbolic link in place of data: the target may
// belong to somebody else, and leaving it would make the receipt false.
func survey(dir string, step Step) (inv inventory, err error) {
	inherited := map[string]fate{} // the fates of the directories that are deleted whole
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return ignoreNotExist(err)
		}
		f, hasParentFate := inherited[path.Dir(name)]
		if !hasParentFate {
			f = fateOf(dir, name, d)
		}
		switch {
		case f == foreign:
			inv.foreign = append(inv.foreign, name)
			return skip(d)
		case f == stays:
			return skip(d)
		case d.Type()&fs.ModeSymlink != 0:
			return problem.New(problem.Conflict, filepath.Join(dir, name)+" is a symbolic link, and nothing is deleted through one",
				"move or mount what it leads to into its place; if that is not the province's, remove the link")
		case f == mixed:
			return nil
		case d.IsDir():
			inherited[name] = f
		}
		if f == withAudit && step != Audit {
			return nil
		}
		if !hasParentFate {
			inv.toDelete = append(inv.toDelete, name)
		}
		return inv.count(name, d)
	})
	return inv, err
}

func (inv *inventory) count(name string, d fs.DirEntry) error {
	info, err := d.Info()
	if err != nil || d.IsDir() {
		return ignoreNotExist(err)
	}
	inv.files++
	inv.bytes += info.Size()
	if slices.Contains([]string{"secrets", "ca"}, path.Dir(name)) && strings.Contains(name, ".key") {
		inv.keys = append(inv.keys, name)
	}
	return nil
}

// ignoreNotExist drops the error for a file that a running process has just deleted.
func ignoreNotExist(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func skip(d fs.DirEntry) error {
	if d.IsDir() {
		return fs.SkipDir
	}
	return nil
}

// remove durably deletes inv.toDelete. A mount point is only emptied.
func (inv *inventory) remove(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, name := range inv.toDelete {
		changed := path.Dir(name)
		if err := root.RemoveAll(name); err != nil {
			if left, readErr := fs.ReadDir(root.FS(), name); readErr != nil || len(left) > 0 {
				return err
			}
			changed = name
		}
		if err := SyncDir(filepath.Join(dir, changed)); err != nil {
			return err
		}
	}
	return nil
}
