package backup

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

// Owner identifies a province's backups, even among provinces with the same name.
type Owner struct {
	Province  string `json:"province"`
	PersonKey string `json:"person_key"` // a digest
}

// OwnerOf returns the Owner of the province in a data directory.
func OwnerOf(l province.Layout) (Owner, error) {
	plan, err := l.ReadPlan()
	if err != nil {
		return Owner{}, err
	}
	key, err := os.ReadFile(filepath.Join(l.Secrets(), "person.key"))
	return Owner{plan.Name, sum(key)[:32]}, err
}

// Recipients returns the public keys of the data directory's backup key, or nil if it has none.
func Recipients(l province.Layout) ([]string, error) {
	k, err := readKeys(l, "")
	if problem.Is(err, problem.NotFound) {
		return nil, nil
	}
	return k.public(), err
}

// Inventory summarises the contents of a backup location.
type Inventory struct {
	Place      string   `json:"place"`
	Backups    int      `json:"backups"`
	Files      int      `json:"files"`
	Recipients []string `json:"recipients,omitempty"`
	Versioned  bool     `json:"versioned,omitempty"` // the bucket keeps versions of deleted files
	Foreign    bool     `json:"foreign,omitempty"`   // the location has other files or folders, which may be copies
}

// tombstoneFile distinguishes a location whose backups were destroyed from an unmounted disk.
const tombstoneFile = "CLOSED"

func (o Owner) tombstone() string {
	return "qianma close destroyed the backups of " + o.Province + " (" + o.PersonKey + ") here.\n"
}

// ownFile matches the files that a backup writes, including temporary files.
var ownFile = regexp.MustCompile(`^(\d{8}T\d{6}(\.\d{3})?Z\.json|pieces/[0-9a-f]{64}|(pieces/)?\.new-\d+)$`)

// Survey returns a location's inventory, or the error with which Destroy would refuse it. It changes nothing.
func (o Owner) Survey(ctx context.Context, where string) (Inventory, error) {
	f, err := openFolder(ctx, where)
	if err != nil {
		return Inventory{}, err
	}
	inventory, _, err := o.survey(f)
	b, inBucket := f.place.(*bucket)
	inventory.Place, inventory.Versioned = where, err == nil && inBucket && b.versioned()
	if err == nil {
		inventory.Foreign, err = f.hasForeign()
	}
	return inventory, err
}

// hasForeign reports whether the location has files that no backup wrote. Destroy leaves such files.
func (f folder) hasForeign() (found bool, err error) {
	if b, ok := f.place.(*bucket); ok {
		return b.contains(isForeign)
	}
	err = fs.WalkDir(os.DirFS(f.String()), ".", func(name string, d fs.DirEntry, walkErr error) error {
		unreadable := walkErr != nil && name != "lost+found"
		if unreadable || (!d.IsDir() && isForeign(name)) {
			found = true
			return fs.SkipAll
		}
		return nil
	})
	return found, err
}

// isForeign reports whether no backup command writes a file of this name.
func isForeign(name string) bool {
	return !ownFile.MatchString(name) && name != tombstoneFile && name != ".lock"
}

// Destroy deletes the backups of a place, and no other file. It may be repeated.
func (o Owner) Destroy(ctx context.Context, where string) error {
	f, err := openFolder(ctx, where)
	if err != nil {
		return err
	}
	if _, _, err := o.survey(f); err != nil { // check before Take, which creates directories
		return err
	}
	lock, err := f.Take()
	if err != nil {
		return err
	}
	defer lock.Close()
	_, files, err := o.survey(f)
	if err != nil {
		return err
	}
	if err := f.Write(tombstoneFile, []byte(o.tombstone())); err != nil {
		return err
	}
	for _, name := range files {
		if err := errors.Join(ctx.Err(), f.Remove(name)); err != nil {
			return err
		}
	}
	if files, err = f.ownFiles(); err == nil && len(files) > 0 {
		err = problem.New(problem.Conflict, f.String()+" still has files of backups after they were deleted", "stop what writes there, or end the bucket's locks; then try again")
	}
	return err
}

// survey checks that all backups in f belong to o, and returns the files to delete.
func (o Owner) survey(f folder) (inventory Inventory, files []string, err error) {
	if files, err = f.ownFiles(); err != nil {
		return inventory, nil, err
	}
	inventory.Files = len(files)
	for _, file := range files {
		name, isManifest := strings.CutSuffix(file, ".json")
		if !isManifest {
			continue
		}
		switch b, err := f.load(name); {
		case problem.Is(err, problem.Malformed):
		case err != nil:
			return inventory, nil, err
		case (Owner{b.Province, b.PersonKey}) != o:
			return inventory, nil, problem.New(problem.Conflict, f.String()+" has backups of another province: its name or its person key differs", "name the places of this province alone")
		default:
			inventory.Backups++
			inventory.Recipients = append(inventory.Recipients, b.Recipients...)
		}
	}
	slices.Sort(inventory.Recipients)
	inventory.Recipients = slices.Compact(inventory.Recipients)
	switch note, err := f.Read(tombstoneFile); {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return inventory, nil, err
	case err == nil && string(note) != o.tombstone():
		return inventory, nil, problem.New(problem.Conflict, "the file "+tombstoneFile+" in "+f.String()+" is not of this province", "check the name of the place; if it is right, move that file away")
	case err != nil && inventory.Backups == 0:
		return inventory, nil, problem.New(problem.NotFound, "there is no backup in "+f.String(), "mount it, or correct its name")
	}
	return inventory, files, nil
}

// ownFiles returns the names of the chunks, followed by the manifests. It rejects symbolic links.
func (f folder) ownFiles() (all []string, err error) {
	for _, dir := range []string{pieces, ""} {
		files, err := f.List(dir)
		if err != nil {
			return nil, err
		}
		for _, entry := range files {
			if name := path.Join(dir, entry.name); ownFile.MatchString(name) {
				all = append(all, name)
			}
		}
	}
	if d, local := f.place.(directory); local {
		for _, name := range append([]string{pieces}, all...) {
			if _, err := os.Readlink(d.path(name)); err == nil {
				return nil, problem.New(problem.Conflict, d.path(name)+" is a symbolic link, and nothing is deleted through one", "move or mount what it leads to into its place")
			}
		}
	}
	return all, nil
}
