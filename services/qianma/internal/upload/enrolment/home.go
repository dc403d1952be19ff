package enrolment

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
	"qianma/services/client"
)

// The names of the files and folders in a Home.
const (
	EndpointsFile = "endpoints.json"
	devicesDir    = "devices"
	spoolDir      = "spool"
	earlierFile   = "earlier-spools.json"
)

// Home is the folder with a sender's enrolments, spool and profiles.
type Home struct {
	Dir string
	// Earlier are spools outside the home that still exist. Release 0.4 kept them below the working directory.
	Earlier []string
}

// Spool is the folder of unfinished uploads and of profiles.
func (h Home) Spool() string { return filepath.Join(h.Dir, spoolDir) }

// IsEnrolled reports whether the home holds an enrolment.
func (h Home) IsEnrolled() bool { return len(devicesIn(h.Dir)) > 0 }

// UserHome is the home of a sender that names no other: %AppData%\qianma, or ~/.config/qianma.
func UserHome() (string, error) {
	dir, err := os.UserConfigDir()
	return filepath.Join(dir, "qianma"), err
}

// FindHome returns the home for the flags --pass, --data and --endpoints. In order of preference, it is the enrolled
// folder of --pass, a data directory that was named or that holds a province, and UserHome.
func FindHome(pass, data, endpoints string) (Home, error) {
	defaultData, _ := filepath.Abs("data") // without a working directory there is no such folder
	h := Home{Dir: cmp.Or(data, defaultData)}
	olderData := []string{h.Dir}
	if endpoints != "" {
		olderData = append(olderData, filepath.Join(filepath.Dir(endpoints), "data"))
	}
	if enrolled := enrolledFolder(pass); enrolled != "" {
		h.Dir = enrolled
		olderData = append(olderData, filepath.Join(filepath.Dir(enrolled), "data"))
	} else if user, err := UserHome(); err == nil && h.Dir == defaultData && !hasProvince(data) {
		h.Dir = user
	} else {
		return h, nil
	}
	err := h.findEarlier(olderData)
	return h, err
}

func hasProvince(data string) bool {
	return data != "" && exists(filepath.Join(data, EndpointsFile))
}

// enrolledFolder returns the home to which a token's file or folder belongs, or "".
func enrolledFolder(pass string) string {
	if pass == "" {
		return ""
	}
	dir := pass
	if !isDir(pass) {
		dir = filepath.Dir(pass)
	}
	if len(devicesIn(dir)) == 0 {
		return ""
	}
	if parent := filepath.Dir(dir); filepath.Base(parent) == devicesDir && hasProvince(filepath.Dir(parent)) {
		return filepath.Dir(parent)
	}
	return dir
}

// findEarlier adds the spools in dataDirs to h.Earlier, and saves that list, so that they are found from any working
// directory. A damaged list is an error: without it, profiles would stop applying and rows would wait unnoticed.
func (h *Home) findEarlier(dataDirs []string) error {
	record := filepath.Join(h.Dir, earlierFile)
	if raw, err := os.ReadFile(record); err == nil {
		if err := json.Unmarshal(raw, &h.Earlier); err != nil {
			return problem.Wrap(err, "earlier_spools_unreadable", record+" is damaged, so older profiles and spools cannot be found",
				"fix that list of folders; or delete it, and upload once from each directory that has a data/spool")
		}
	}
	recorded := len(h.Earlier)
	for _, data := range dataDirs {
		spool := filepath.Join(data, spoolDir)
		if spool != h.Spool() && isReadable(spool) && !slices.Contains(h.Earlier, spool) {
			h.Earlier = append(h.Earlier, spool)
		}
	}
	if len(h.Earlier) > recorded && os.MkdirAll(h.Dir, 0o700) == nil {
		raw, _ := json.Marshal(h.Earlier)
		_ = atomicfile.Replace(record, raw, 0o600) // the folder may be read-only
	}
	h.Earlier = slices.DeleteFunc(h.Earlier, func(spool string) bool { return !isReadable(spool) })
	return nil
}

// Enrol adds an enrolment to the home. It takes precedence over the older enrolments with the same role.
func (h Home) Enrol(ctx context.Context, api *client.Client, code string) (*Token, error) {
	name := sha256.Sum256([]byte(access.FullCode(code)))
	dir := filepath.Join(h.Dir, devicesDir, hex.EncodeToString(name[:4]))
	file := filepath.Join(dir, PassFile)
	var pass string
	var err error
	if exists(file) { // the same code was typed again
		pass, err = api.Renew(ctx, dir)
	} else {
		pass, err = Redeem(ctx, api, code, dir)
	}
	if err != nil {
		_ = os.Remove(dir) // only if the code was refused, which leaves the folder empty
		return nil, err
	}
	if err := atomicfile.Replace(file, []byte(pass), 0o600); err != nil {
		return nil, err
	}
	return openToken(file), nil
}

// devicesIn returns the enrolled folders of a home, the newest first.
func devicesIn(home string) (dirs []string) {
	enrolledAt := map[string]time.Time{}
	entries, _ := os.ReadDir(filepath.Join(home, devicesDir)) // a folder of `qianma access enrol` has none
	for _, entry := range entries {
		dir := filepath.Join(home, devicesDir, entry.Name())
		if key, err := os.Stat(filepath.Join(dir, deviceFile)); err == nil && exists(filepath.Join(dir, PassFile)) {
			dirs, enrolledAt[dir] = append(dirs, dir), key.ModTime()
		}
	}
	slices.SortStableFunc(dirs, func(a, b string) int { return enrolledAt[b].Compare(enrolledAt[a]) })
	if isDevice(home) {
		dirs = append(dirs, home)
	}
	return dirs
}

func isDevice(dir string) bool { return exists(filepath.Join(dir, deviceFile)) }

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func isReadable(dir string) bool {
	_, err := os.ReadDir(dir)
	return err == nil
}
