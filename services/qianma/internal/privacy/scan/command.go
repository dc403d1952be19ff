package scan

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/backup"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma scan`.
type Command struct {
	File      string   `arg:"" help:"What to look for, one a line: a resident's number, 'KIND NUMBER [COUNTRY]', a pseudonym, or 'tube CODE'." type:"path"`
	Data      string   `help:"Data directory to search." default:"./data" placeholder:"DIR" type:"path" env:"QIANMA_DATA"`
	Backups   []string `help:"Folder of backups to search too. Repeatable." placeholder:"FOLDER" type:"path" sep:"none"`
	Key       string   `help:"Key that opens backups; ca/backup.key of the data directory by default." placeholder:"FILE" type:"path"`
	PersonKey string   `help:"Key that makes pseudonyms; secrets/person.key of the data directory by default." placeholder:"FILE" type:"path"`
	OnlyHere  bool     `help:"In the directory of qianma apply: search it and the backups, although the stores are on the hosts."`
	SkipTrips bool     `help:"Succeed even if trips and visits cannot be searched because their keys are on other hosts."`
	Output    string   `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

// Report is what a scan found.
type Report struct {
	Files  int      `json:"files"`
	Bytes  int64    `json:"bytes"`
	Found  []Found  `json:"found"`
	Unread []Unread `json:"unread"`

	Searched Searched `json:"searched"`
}

// Searched describes the scope of a scan.
type Searched struct {
	Data       string   `json:"data"`
	Backups    []string `json:"backups,omitempty"`
	Pseudonyms int      `json:"pseudonyms"`
	Numbers    int      `json:"numbers"`
	Tubes      int      `json:"tubes"`
	DayKeys    int      `json:"day_keys"` // the keys with which trips and visits were searched
}

// Found counts the matches of a target in a file. The target is identified only by its line in the input.
type Found struct {
	Line  int    `json:"line"`
	As    Kind   `json:"as"`
	File  string `json:"file"`
	Times int    `json:"times"`
}

// Unread is a file that could not be searched completely.
type Unread struct {
	File string `json:"file"`
	Why  string `json:"why"`
}

// Codes of the verdicts that fail the command.
const (
	CopiesFound problem.Code = "copies_found"
	Incomplete  problem.Code = "scan_incomplete"
)

// Run prints the report, and fails unless all was read and no copy found.
func (c *Command) Run(ctx context.Context, out *term.Output) error {
	r, err := c.scan(ctx)
	if err != nil {
		return err
	}
	if c.Output != "json" {
		r.print(out)
	} else if err := out.JSON(r); err != nil {
		return err
	}
	switch {
	case r.count(Copy) > 0 && province.Layout(c.Data).IsClosed():
		return problem.New(CopiesFound, "the files hold copies", "repeat qianma close --yes, with --backup for each folder of backups, and delete the copies that it leaves")
	case r.count(Copy) > 0:
		return problem.New(CopiesFound, "the files hold copies", "if they should be gone by now, run qianma retention show and qianma status, and take a backup into each folder; for copies of places see qianma trips keys, whose --today destroys overdue keys; docs/operate/personal-data.md says what outlasts an erasure")
	case len(r.Unread) > 0:
		return problem.New(Incomplete, "no copy was found, but not everything could be read", "see why above; a file that was being written can be read by another scan")
	}
	return nil
}

func (c *Command) scan(ctx context.Context) (*Report, error) {
	for _, dir := range append([]string{c.Data}, c.Backups...) {
		if entries, err := os.ReadDir(dir); err != nil || len(entries) == 0 {
			return nil, problem.Wrap(err, problem.NotFound, dir+" is empty, or no directory that can be read", "mount it, or name one on this machine; copy a bucket to a folder first")
		}
	}
	l := province.Layout(c.Data)
	key, err := c.personKey(l)
	if err != nil {
		return nil, err
	}
	wanted, err := readTargets(c.File, key)
	if err != nil {
		return nil, err
	}
	keysElsewhere, err := wanted.addTags(c.Data)
	if err != nil {
		return nil, err
	}
	w := newWalker(wanted, c.File)
	for _, dir := range c.Backups { // backups come first, because their folder may be inside the data directory
		pieces, err := backup.NewOpener(dir, l, c.Key)
		if err != nil {
			return nil, err
		}
		w.search(ctx, dir, pieces)
	}
	w.search(ctx, c.Data, nil)
	r := w.report()
	r.Searched = wanted.searched
	r.Searched.Data, r.Searched.Backups, r.Searched.Pseudonyms = c.Data, c.Backups, len(wanted.people)
	for _, dir := range c.Backups {
		if !backup.IsFolder(dir) {
			r.Unread = append(r.Unread, Unread{dir, "it is no folder of backups: name the one that qianma backup is given"})
		}
	}
	if !c.OnlyHere && exists(l.HostsFile()) && !exists(l.HostFile()) {
		r.Unread = append(r.Unread, Unread{c.Data, "the stores are on the hosts: scan each of them, and this directory with --only-here"})
	}
	if keysElsewhere && len(wanted.people) > 0 && !c.SkipTrips {
		r.Unread = append(r.Unread, c.unreadTrips(l)...)
	}
	return r, ctx.Err()
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// personKey returns the path of the key for pseudonyms. It refuses a key that differs from the directory's
// key, because a scan with that key would find nobody.
func (c *Command) personKey(l province.Layout) (string, error) {
	path := filepath.Join(l.Secrets(), "person.key")
	own, ownErr := os.ReadFile(path)
	if named, err := os.ReadFile(c.PersonKey); ownErr == nil && err == nil && !bytes.EqualFold(bytes.TrimSpace(own), bytes.TrimSpace(named)) {
		return "", problem.New(problem.Conflict, c.PersonKey+" is not the key of the province in "+c.Data, "leave --person-key out")
	}
	return cmp.Or(c.PersonKey, path), nil
}

func (r *Report) count(k Kind) (n int) {
	for _, f := range r.Found {
		if f.As == k {
			n += f.Times
		}
	}
	return n
}

func (r *Report) print(out *term.Output) {
	var rows [][]string
	for _, f := range r.Found {
		rows = append(rows, []string{fmt.Sprint(f.Line), string(f.As), fmt.Sprint(f.Times), f.File})
	}
	if len(rows) > 0 {
		out.Table([]string{"LINE", "AS", "TIMES", "FILE"}, rows)
	}
	for _, u := range r.Unread {
		out.Printf("not read whole: %s: %s\n", u.File, u.Why)
	}
	s := r.Searched
	out.Printf("Searched on this machine: %s. Folders of backups: %s.\n", s.Data, cmp.Or(strings.Join(s.Backups, ", "), "none"))
	out.Printf("Pseudonyms: %d, numbers: %d, tubes: %d, keys of trips and visits: %d.\n", s.Pseudonyms, s.Numbers, s.Tubes, s.DayKeys)
	out.Println("Stores, logs, streams, spools, proposals and backups were unpacked, and plain text was searched as it is. The verdict is about nothing else.")
	out.Printf("%d files, %.1f MB. Copies: %d, in tombstones: %d, in audit logs: %d. Files not read whole: %d.\n",
		r.Files, float64(r.Bytes)/1e6, r.count(Copy), r.count(Tombstone), r.count(Audit), len(r.Unread))
}
