package upload

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/upload/enrolment"
	"qianma/vaccine/schedule"
)

// SenderCommands are the subcommands for sites, labs, clinics and county offices. `qianma upload` and qianma-upload share them.
type SenderCommands struct {
	Enrol         enrolCommand     `cmd:"" help:"Enrol this computer with a one-time code, so that uploads need no further flags."`
	Files         fileCommand      `cmd:"" help:"Upload swabs, results or doses, as the columns say. A file may hold both swabs and results."`
	Registrations fileCommand      `cmd:"" help:"Upload who was swabbed into which tube."`
	Results       fileCommand      `cmd:"" help:"Upload what the lab found in each tube."`
	Doses         fileCommand      `cmd:"" help:"Upload doses of any vaccine."`
	Residents     residentsCommand `cmd:"" help:"Upload a household register: names, telephones and homes."`
	Template      templateCommand  `cmd:"" help:"Write an empty workbook for a kind of file."`
	Watch         watchCommand     `cmd:"" help:"Upload every file that is put into a folder, until it is ended."`
	Listen        listenCommand    `cmd:"" help:"Take a lab system's results as HL7 v2 over MLLP, and upload them, until it is ended."`
	Resume        resumeCommand    `cmd:"" help:"Go on with every file that the spool still holds."`
}

// SetKinds must be called before a subcommand runs.
func (c *SenderCommands) SetKinds() {
	c.Registrations.kind, c.Results.kind, c.Doses.kind = sheet.Kinds["registrations"], sheet.Kinds["results"], sheet.Kinds["doses"]
}

// options are the flags that all upload commands share.
type options struct {
	Flags
	SitePass string        `help:"Enrolled folder or access token for swabs and doses, if --pass is that of a lab." type:"path" placeholder:"PATH"`
	Carrier  string        `help:"Send to this carrier first; the other takes over when it does not answer." placeholder:"NAME"`
	Spool    string        `help:"Where rows are kept until both carriers have them; default: spool in the enrolled folder, or in DATA." type:"path" placeholder:"DIR"`
	Workers  int           `help:"Batches of 500 rows under way at once." default:"4"`
	Settle   time.Duration `help:"How long to wait for both carriers to hold the rows, once all are committed." default:"60s"`
	GiveUp   time.Duration `help:"Stop after this long without an answer; the rows stay in the spool. 0: never." default:"0s"`
	Strict   bool          `hidden:"" help:"Does nothing: rejected rows always give exit status 3."`

	StrictNotes bool `help:"Also exit with status 3 on warnings about unread text, such as a cell comment. The rows are still uploaded: run --check first. Silence a warning with --ignore."`

	products func() *schedule.Catalogue // set by config
	home     enrolment.Home             // set by config
}

type fileCommand struct {
	options
	Reading  reading.Flags        `embed:""`
	Layout   reading.Confirmation `embed:""`
	Files    []string             `arg:"" name:"file" type:"path" help:"Tables and exports (see docs/sites/files.md), folders of them, or - for standard input."`
	Rejected string               `help:"Where to write rejected rows; default: FILE.rejected.csv, or .xlsx for a workbook." type:"path" placeholder:"FILE"`
	Check    bool                 `help:"Read and validate every row, and change nothing."`

	SendNames bool `help:"Send the names and telephones in files of swabs, so that the office can call a positive."`
	Both      bool `hidden:"" help:"The files hold swabs with their results, whatever their headers say."`

	kind        sheet.Kind        // if zero, each file's columns decide
	shared      map[string]string // values of fields that other flags give
	list        map[string]string // see Config
	surveyed    listSurvey
	answers     map[string][]string // --answer by kind, if the current file holds two kinds
	swabReading *sheet.Options      // how the swabs of the current file were read
	newRows     int                 // rows that the province took, or would take, as new
	rejected    int
	kept        int // rows that are neither rejected nor omitted
}

// Validate checks that all files exist before any file is uploaded.
func (c *fileCommand) Validate() error {
	for _, path := range c.Files {
		if _, err := os.Stat(path); path != "-" && err != nil {
			return err
		}
	}
	return nil
}

// Run uploads the files in order. An unreadable file does not stop the others.
func (c *fileCommand) Run(ctx context.Context, out *term.Output) error {
	sources, err := sourcesOf(c.Files, out.Err)
	if err != nil {
		return err
	}
	if c.Rejected != "" && len(sources) > 1 {
		return problem.New(problem.Invalid, "--rejected names one file, and there are several to upload", "leave it out: the rejected rows are written beside each file")
	}
	cfg, find, err := c.config(ctx)
	if err != nil {
		return err
	}
	c.Layout.Within(c.home)
	cfg.Rejected, cfg.List, cfg.surveyed = c.Rejected, c.list, c.surveyed
	kinds := []sheet.Kind{c.kind}
	if c.kind.Name == "" {
		kinds = senderKinds()
	}
	if cfg.Reading, err = c.Reading.Options(c.shared, kinds...); err != nil {
		return err
	}
	cfg.published.keep, cfg.Reading = !c.Check, cfg.published.read(ctx, cfg.Reading)
	cfg.Reading.Vaccines, cfg.Reading.SendNames = c.products, c.SendNames
	reports := reportPrinter{out: out, several: len(sources) > 1, strictNotes: c.StrictNotes, check: c.Check}
	var postponed []postponedUpload
	for i, source := range sources {
		if ctx.Err() != nil {
			break
		}
		c.swabReading = nil
		content, err := c.contentsOf(&cfg, source)
		if err != nil {
			reports.add(nil, withFileName(err, source, len(sources)))
		}
		for j, kind := range content.kinds {
			if len(content.kinds) > 1 {
				reports.several = true
				fmt.Fprintln(out.Err, "== "+term.Line(content.title(source.Name, kind)))
			}
			report := func(r *Report, err error) {
				c.count(r)
				reports.add(content.label(r, kind), withFileName(err, source, len(sources)))
			}
			part := content.config(cfg, kind, find)
			if othersFollow := i < len(sources)-1 || j < len(content.kinds)-1; othersFollow {
				part.shortenReplicationWait()
			}
			r, err := c.uploadFile(ctx, out, part, source)
			if part.Settle < cfg.Settle && awaitsReplication(r, err) {
				postponed = append(postponed, postponedUpload{r, err, report, part.joint})
			} else {
				report(r, err)
				cfg.partitioned = awaitsReplication(r, err)
			}
			if !c.Check && c.hasProfiles() && mayNeedAnswers(r, err) {
				fmt.Fprintln(out.Err, locale.Text("to see all open questions about this layout, and answer them once, add --check"))
			}
			if ctx.Err() != nil || problem.Is(err, "not_confirmed") {
				break
			}
		}
	}
	finishPostponed(ctx, cfg, find, postponed)
	remindOfOldEntries(cfg.Spool, out.Err)
	return errors.Join(reports.end(), ctx.Err())
}

func (c *fileCommand) count(r *Report) {
	if r != nil {
		c.newRows += r.Accepted
		c.rejected += r.Rejected
		c.kept += r.Rows - r.Rejected - r.Omitted
	}
}

// uploadFile uploads or checks one file. A clerk at a terminal first sees what a register would change.
func (c *fileCommand) uploadFile(ctx context.Context, out *term.Output, cfg Config, source Source) (*Report, error) {
	if c.Check {
		return c.withProgress(ctx, out, cfg, source, Check)
	}
	if cfg.Kind.Name == sheet.Residents.Name && c.Layout.MayAsk(out) && source.Path != "-" {
		checked, err := c.withProgress(ctx, out, cfg, source, Check)
		if err == nil {
			err = confirmChanges(ctx, out, os.Stdin, checked)
		}
		if err != nil {
			return nil, err
		}
	}
	return c.withProgress(ctx, out, cfg, source, Run)
}

func (c *fileCommand) withProgress(ctx context.Context, out *term.Output, cfg Config, source Source, upload func(context.Context, Config, Source) (*Report, error)) (*Report, error) {
	show := &show{stop: func() {}}
	cfg.Progress = func(p Progress) { show.progress(p) }
	cfg.settleLayout = func(cfg *Config, path string) (err error) {
		cfg.Reading, err = c.settleLayout(ctx, out, cfg, source, path)
		if cfg.Kind.Name == swabKind.Name {
			c.swabReading = new(cfg.Reading)
		} else if cfg.swabReading = c.swabReading; cfg.swabReading == nil {
			profiles, _ := c.Layout.All() // settling the layout has reported the error
			cfg.swabReading = swabProfileOf(path, cfg, profiles)
		}
		if err == nil {
			show = newProgressDisplay(source.Name) // only now, because progress would overwrite the questions
		}
		return err
	}
	before, _ := os.Stat(source.Path) // nil for standard input
	r, err := upload(ctx, cfg, source)
	show.stop()
	if r != nil && before != nil && before.Mode().IsRegular() && !unchanged(source.Path, before) {
		r.Notes = append(r.Notes, locale.Text("the file has changed since it was read: what is new in it goes up with the next upload"))
	}
	return r, err
}

type resumeCommand struct {
	options
	Moved bool `help:"The province has changed all its addresses: also send the rows that were spooled for other addresses."`
}

// Run resumes the unfinished uploads in the spool.
func (c *resumeCommand) Run(ctx context.Context, out *term.Output) error {
	cfg, find, err := c.config(ctx)
	if err != nil {
		return err
	}
	show := newProgressDisplay("spool")
	cfg.Progress, cfg.moved = show.progress, c.Moved
	reports := reportPrinter{out: out, several: true, strictNotes: c.StrictNotes}
	files, err := Resume(ctx, cfg, find, reports.add)
	show.stop()
	if parcels, _ := os.ReadDir(filepath.Join(cfg.listenerSpool(), inboxDir)); len(parcels) > 0 { // most spools have no listener
		out.Println(locale.Text("rows of the listener wait in the spool: qianma upload listen sends them"))
	} else if files == 0 && err == nil {
		out.Println(locale.Text("the spool is empty: no upload is unfinished"))
		return nil
	}
	return errors.Join(reports.end(), err)
}

// sourcesOf expands arguments into files. A folder stands for the files in it. Entries of a folder that are
// skipped are reported to skipped, unless they are hidden.
func sourcesOf(args []string, skipped io.Writer) ([]Source, error) {
	var out []Source
	for _, arg := range args {
		if arg == "-" {
			out = append(out, Source{Name: "standard input", Path: arg})
			continue
		}
		info, err := os.Stat(arg)
		if err != nil {
			return nil, err
		}
		if !info.IsDir() {
			out = append(out, Source{Name: filepath.Base(arg), Path: arg})
			continue
		}
		files, err := sourcesInFolder(arg, skipped)
		if err != nil {
			return nil, err
		}
		out = append(out, files...)
	}
	return out, nil
}

func sourcesInFolder(dir string, skipped io.Writer) ([]Source, error) {
	names, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var out []Source
	for _, n := range names {
		path := filepath.Join(dir, n.Name())
		if why := skipReason(n); why == "" {
			out = append(out, Source{Name: n.Name(), Path: path})
		} else if !strings.HasPrefix(n.Name(), ".") {
			fmt.Fprint(skipped, locale.Sprintf("%q is not uploaded: %s; name it to upload it\n", path, locale.Text(why)))
		}
	}
	if len(out) == 0 {
		return nil, problem.New(problem.NotFound, locale.Sprintf("there is no file to upload in %s", dir), "name a folder that has some")
	}
	return out, nil
}

// isTemporary reports whether a file's name marks it as hidden, or as still being written.
func isTemporary(name string) bool {
	lower := strings.ToLower(name)
	for _, end := range []string{".tmp", ".part", ".partial", ".filepart", ".crdownload", "~", ".lock", "desktop.ini", "thumbs.db"} {
		if strings.HasSuffix(lower, end) {
			return true
		}
	}
	return strings.HasPrefix(name, ".") || strings.HasPrefix(name, "~$")
}

// reportFileName matches the files of rejected, doubtful and omitted rows that an upload writes.
var reportFileName = regexp.MustCompile(`(?i)\.(rejected|doubtful|omitted)(-[0-9]+)?\.(csv|xlsx)$`)

// skipReason returns why an entry of a folder is not uploaded, or "" if it is uploaded.
func skipReason(n fs.DirEntry) string {
	switch {
	case n.IsDir():
		return "it is a subfolder"
	case !n.Type().IsRegular():
		return "it is a link or a special file"
	case isTemporary(n.Name()):
		return "its name is that of a temporary file"
	case reportFileName.MatchString(n.Name()):
		return "an earlier upload wrote it"
	}
	return ""
}

// withFileName prefixes err with the source's name if several files are being uploaded.
func withFileName(err error, source Source, files int) error {
	if err == nil || files == 1 {
		return err
	}
	if locale.IsChinese() {
		return ofFile(source.Name, err)
	}
	if p := problem.From(err); p.Code != problem.Internal {
		q := *p
		q.Message = source.Name + ": " + q.Message
		return &q
	}
	return fmt.Errorf("%s: %w", source.Name, err)
}
