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
	"qianma/services/internal/sheet"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/office/officer"
	"qianma/services/qianma/internal/office/vaccines"
	"qianma/services/qianma/internal/province"
	"qianma/services/qianma/internal/upload/undo"
	"qianma/vaccine/schedule"
)

// Command is `qianma upload`.
type Command struct {
	Registrations fileCommand         `cmd:"" help:"Upload who was swabbed into which tube."`
	Results       fileCommand         `cmd:"" help:"Upload what the lab found in each tube."`
	Doses         fileCommand         `cmd:"" help:"Upload doses of any vaccine."`
	Restrictions  listCommand         `cmd:"" help:"Upload a list of people who are restricted together, once a second person approves it."`
	Residents     residentsCommand    `cmd:"" help:"Upload a household register: names, telephones and homes."`
	Sites         sitesCommand        `cmd:"" help:"Publish testing sites with their positions, hours and seats."`
	Areas         officer.UploadAreas `cmd:"" help:"Declare the risk areas of a table or GeoJSON, or import the national list."`
	Stays         staysCommand        `cmd:"" help:"Upload in which cities a telephone company's customers were, for their trip cards."`
	Passengers    passengersCommand   `cmd:"" help:"Upload journeys by rail or air, for the passengers' trip cards."`
	Venues        venuesCommand       `cmd:"" help:"Register venues, which then have posters."`
	Vehicles      fileCommand         `cmd:"" help:"Apply for the vehicle passes of a haulier's table. Each crew member then agrees."`
	Template      templateCommand     `cmd:"" help:"Write an empty workbook for a kind of file."`
	Watch         watchCommand        `cmd:"" help:"Upload every file that is put into a folder, until it is ended."`
	Listen        listenCommand       `cmd:"" help:"Take a lab system's results as HL7 v2 over MLLP, and upload them, until it is ended."`
	Resume        resumeCommand       `cmd:"" help:"Go on with every file that the spool still holds."`
	Undo          undo.Command        `cmd:"" help:"Retract a wrong upload. Sends a correction for each row that a source uploaded in a period."`
}

// options are what all uploads share.
type options struct {
	province.Flags
	Carrier string        `help:"Send to this carrier first; the other takes over when it does not answer." placeholder:"NAME"`
	Spool   string        `help:"Where rows are kept until both carriers have them; default: DATA/spool." type:"path" placeholder:"DIR"`
	Workers int           `help:"Batches of 500 rows under way at once." default:"4"`
	Settle  time.Duration `help:"How long to wait for both carriers to hold the rows, once all are committed." default:"60s"`
	GiveUp  time.Duration `help:"Stop after this long without an answer; the rows stay in the spool. 0: never." default:"0s"`
	Strict  bool          `help:"Exit with status 3 when rows were rejected or are in conflict, or when no carrier validated a --check."`

	StrictNotes bool `help:"Like --strict, but also exit with status 3 on warnings about unread text, such as a cell comment. The rows are still uploaded: run --check first. Silence a warning with --ignore."`

	products func() *schedule.Catalogue // set by config
}

type fileCommand struct {
	options
	Reading  reading.Flags        `embed:""`
	Layout   reading.Confirmation `embed:""`
	Files    []string             `arg:"" name:"file" type:"path" help:"Tables and exports (see docs/sites/files.md), folders of them, or - for standard input."`
	Rejected string               `help:"Where to write rejected rows; default: FILE.rejected.csv, or .xlsx for a workbook." type:"path" placeholder:"FILE"`
	Check    bool                 `help:"Read and validate every row, and change nothing."`

	kind     sheet.Kind
	shared   map[string]string // values of fields that other flags give
	list     map[string]string // see Config
	surveyed surveyed
	newRows  int // rows that the province took, or would take, as new
	rejected int
	kept     int // rows that are neither rejected nor omitted
}

// BeforeApply sets the kind of each subcommand that uses fileCommand directly.
func (c *Command) BeforeApply() error {
	c.Registrations.kind, c.Results.kind, c.Doses.kind = sheet.Kinds["registrations"], sheet.Kinds["results"], sheet.Kinds["doses"]
	c.Vehicles.kind = sheet.Vehicles
	return nil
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
	cfg.Kind, cfg.Rejected, cfg.List, cfg.surveyed = c.kind, c.Rejected, c.list, c.surveyed
	cfg.Carriers = find(c.kind.Subsystem)
	if cfg.Reading, err = c.Reading.Options(c.shared, c.kind); err != nil {
		return err
	}
	cfg.published.keep, cfg.Reading = !c.Check, cfg.published.read(ctx, cfg.Reading)
	cfg.Reading.Vaccines = c.products
	reports := reportPrinter{out: out, several: len(sources) > 1, strict: c.Strict, strictNotes: c.StrictNotes, check: c.Check}
	for _, source := range sources {
		if ctx.Err() != nil {
			break
		}
		r, err := c.uploadFile(ctx, out, cfg, source)
		if r != nil {
			c.newRows += r.Accepted
			c.rejected += r.Rejected
			c.kept += r.Rows - r.Rejected - r.Omitted
		}
		reports.add(r, named(err, source, len(sources)))
		if !c.Check && c.hasProfiles() && mayNeedAnswers(r, err) {
			fmt.Fprintln(out.Err, "to see all open questions about this layout, and answer them once, add --check")
		}
	}
	remind(cfg.Spool, out.Err)
	return errors.Join(reports.end(), ctx.Err())
}

// uploadFile uploads or checks one file, and shows its progress.
func (c *fileCommand) uploadFile(ctx context.Context, out *term.Output, cfg Config, source Source) (*Report, error) {
	upload := Run
	if c.Check {
		upload = Check
	}
	show := &show{stop: func() {}}
	cfg.Progress = func(p Progress) { show.progress(p) }
	cfg.settleLayout = func(path string) (sheet.Options, error) {
		defer func() { show = newShow(source.Name) }() // progress would overwrite the questions
		return c.settleLayout(ctx, out, source, path, cfg.Reading)
	}
	before, _ := os.Stat(source.Path) // nil for standard input
	r, err := upload(ctx, cfg, source)
	show.stop()
	if r != nil && before != nil && before.Mode().IsRegular() && !unchanged(source.Path, before) {
		r.Notes = append(r.Notes, "the file has changed since it was read: what is new in it goes up with the next upload")
	}
	return r, err
}

type resumeCommand struct{ options }

// Run resumes the unfinished uploads in the spool.
func (c *resumeCommand) Run(ctx context.Context, out *term.Output) error {
	cfg, find, err := c.config(ctx)
	if err != nil {
		return err
	}
	show := newShow("spool")
	cfg.Progress = show.progress
	reports := reportPrinter{out: out, several: true, strict: c.Strict, strictNotes: c.StrictNotes}
	files, err := Resume(ctx, cfg, find, reports.add)
	show.stop()
	if parcels, _ := os.ReadDir(filepath.Join(cfg.Spool, inboxDir)); len(parcels) > 0 { // most spools have no listener
		out.Println("rows of the listener wait in the spool: qianma upload listen sends them")
	} else if files == 0 && err == nil {
		out.Println("the spool is empty: no upload is unfinished")
		return nil
	}
	return errors.Join(reports.end(), err)
}

// config locates the province. It also returns a function that lists the carriers of a subsystem.
func (o *options) config(ctx context.Context) (Config, func(string) []Carrier, error) {
	p, err := o.Find(ctx)
	if err != nil {
		return Config{}, nil, err
	}
	o.products = vaccines.Products(ctx, p)
	if o.Spool == "" {
		o.Spool = filepath.Join(o.Data, "spool")
	}
	find := func(subsystem string) []Carrier { return orderCarriers(p, subsystem, o.Carrier) }
	cfg := Config{Passes: p.Passes, Spool: o.Spool, Workers: o.Workers, Settle: o.Settle, GiveUp: o.GiveUp}
	cfg.published = newPublished(cfg, find(sheet.Kinds["results"].Subsystem))
	return cfg, find, nil
}

// orderCarriers lists a subsystem's carriers. The carrier named first, if any, is preferred and leads the
// list.
func orderCarriers(p *province.Province, subsystem, first string) []Carrier {
	var out []Carrier
	for _, name := range p.Names() {
		c := Carrier{Name: name, URLs: p.URLs(name, subsystem)}
		if name == first {
			out = append([]Carrier{c}, out...)
			out[0].First = true
			continue
		}
		out = append(out, c)
	}
	return out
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
			fmt.Fprintf(skipped, "%q is not uploaded: %s; name it to upload it\n", path, why)
		}
	}
	if len(out) == 0 {
		return nil, problem.New(problem.NotFound, "there is no file to upload in "+dir, "name a folder that has some")
	}
	return out, nil
}

// isTemporary reports whether a file's name marks it as hidden, or as still being written.
func isTemporary(name string) bool {
	lower := strings.ToLower(name)
	for _, end := range []string{".tmp", ".part", ".partial", ".filepart", ".crdownload", "~", ".lock"} {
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

// named prefixes err with the source's name if several files are being uploaded.
func named(err error, source Source, files int) error {
	if err == nil || files == 1 {
		return err
	}
	if p := problem.From(err); p.Code != problem.Internal {
		q := *p
		q.Message = source.Name + ": " + q.Message
		return &q
	}
	return fmt.Errorf("%s: %w", source.Name, err)
}
