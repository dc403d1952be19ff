package reading

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
	"qianma/internal/domain/textfile"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/upload/enrolment"
)

// Store is the folder of a sender's confirmed profiles. It is embedded in a command.
type Store struct {
	Profiles string `help:"Folder of the profiles that were confirmed here; default: spool/profiles in the enrolled folder." type:"path" placeholder:"DIR"`

	home enrolment.Home
}

// Within sets the home whose profiles are used, unless --profiles is given.
func (s *Store) Within(home enrolment.Home) { s.home = home }

// Dir is the folder in which profiles are saved.
func (s *Store) Dir() string { return cmp.Or(s.Profiles, filepath.Join(s.home.Spool(), profilesDir)) }

const profilesDir = "profiles"

// codeNoFolder is the code for a --profiles folder that does not exist.
const codeNoFolder = "profiles_missing"

// All reads all profiles from disk. A damaged profile is an error, because files would be read differently without it.
func (s *Store) All() (all []*profile.Profile, err error) {
	if s.Profiles != "" {
		if _, err := os.Stat(s.Profiles); err != nil {
			return nil, problem.Wrap(err, codeNoFolder, "the folder of --profiles cannot be opened, so nothing was sent: "+s.Profiles,
				"name the folder with your profiles; if you have none yet, create the folder")
		}
		return appendProfiles(nil, s.Profiles)
	}
	for _, spool := range slices.Concat([]string{s.home.Spool()}, s.home.Earlier) {
		if all, err = appendProfiles(all, filepath.Join(spool, profilesDir)); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// appendProfiles appends the profiles in dir to all, except those whose name all already has.
func appendProfiles(all []*profile.Profile, dir string) ([]*profile.Profile, error) {
	if _, err := os.Stat(dir); err != nil { // a sender with a spool of its own may have no access to the data directory
		return all, nil
	}
	files, err := os.ReadDir(dir)
	for _, file := range files {
		name, isJSON := strings.CutSuffix(file.Name(), ".json")
		taken := slices.ContainsFunc(all, func(p *profile.Profile) bool { return p.Name == name })
		if !isJSON || taken || strings.HasPrefix(name, ".") {
			continue
		}
		path := filepath.Join(dir, file.Name())
		raw, err := textfile.Read(path)
		if err != nil {
			return nil, err
		}
		p, err := parseProfile(path, raw)
		if err != nil {
			return nil, err
		}
		p.Name = name
		all = append(all, p)
	}
	return all, err
}

func (s *Store) pathOf(name string) string { return filepath.Join(s.Dir(), name+".json") }

// Apply returns the options with the stored profile of a file's layout, unless they have a profile already.
func (s *Store) Apply(path string, kind sheet.Kind, opt sheet.Options) (sheet.Options, error) {
	if opt.Profile != nil {
		return opt, nil
	}
	all, err := s.All()
	return WithProfile(path, kind, opt, all), err
}

// WithProfile is like Apply, but chooses among the given profiles.
func WithProfile(path string, kind sheet.Kind, opt sheet.Options, all []*profile.Profile) sheet.Options {
	if opt.Profile == nil {
		opt.Profile = sheet.FindProfile(path, kind, opt, all)
	}
	return opt
}

func parseProfile(path string, raw []byte) (*profile.Profile, error) {
	p, err := profile.Parse(raw)
	if err != nil {
		why := problem.From(err)
		return nil, problem.New(why.Code, path+": "+why.Message, why.Fix)
	}
	return p, nil
}

// saveProfile writes a profile atomically, so that a watcher never reads half of it. It refuses to overwrite a file
// that is not a profile.
func saveProfile(path string, p *profile.Profile) error {
	text := p.String()
	if len(text) > profile.MaxBytes {
		return problem.New(profile.CodeInvalid, "the profile has too many values", "give the watched column with the most values the role auto")
	}
	if old, err := os.ReadFile(path); err == nil && len(old) > 0 {
		if decoded, _ := textfile.Decode(old); !profile.Is(decoded) {
			return problem.New(problem.Invalid, path+" exists and is not a profile", "name another file")
		}
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	next, err := os.CreateTemp(filepath.Dir(path), ".profile-*") // mode 0600
	if err != nil {
		return err
	}
	defer os.Remove(next.Name())
	_, err = next.WriteString(text)
	if err = errors.Join(err, next.Sync(), next.Close()); err != nil {
		return err
	}
	return atomicfile.Rename(next.Name(), path)
}
