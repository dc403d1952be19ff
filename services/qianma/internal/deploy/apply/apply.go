package apply

import (
	"bufio"
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/province"
)

// Source holds the arguments that plan and apply share.
type Source struct {
	File    string   `arg:"" optional:"" help:"The hosts of the province, and what they run." default:"province.yaml" type:"path"`
	Data    string   `help:"Directory that the province is run from: its CA, its secrets and a folder for each host." default:"./data" placeholder:"DIR" type:"path" env:"QIANMA_DATA"`
	Package []string `help:"Package to install on the hosts first: the .deb, .rpm or .tar.gz of make package. Repeat it for hosts of another arch." sep:"none" placeholder:"FILE" type:"existingfile"`
	Output  string   `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

// Plan is `qianma plan`.
type Plan struct {
	Source
	Sizing
	Example  bool `help:"Print a file to begin with."`
	ExitCode bool `help:"Exit with status 3 if apply would change something."`
	Lost     bool `help:"Validate the file as apply --lost would."`
}

// errDiffers makes plan --exit-code exit with status 3.
type errDiffers struct{}

func (errDiffers) Error() string { return "apply would change something" }
func (errDiffers) ExitCode() int { return 3 }

// Run prints the changes that apply would make. It fails if they would cost a raft group its quorum.
func (c *Plan) Run(ctx context.Context, out *term.Output) error {
	if c.Example {
		out.Printf("%s", inventory.Example)
		return nil
	}
	if c.Sizing != (Sizing{}) {
		return c.Sizing.print(out, c.File, c.Output == "json")
	}
	if province.Layout(c.Data).HasKeysOnly() {
		term.New(out.Err, out.Err).Println("note: this directory has only keys, so every host looks new; if the province runs, first run qianma adopt")
	}
	d, err := c.load(ctx, options{lost: c.Lost})
	if err != nil {
		return err
	}
	if c.Output == "json" {
		err = out.JSON(d.report())
	} else {
		d.show(out)
	}
	if err == nil {
		_, err = (&job{Command: &Command{Source: c.Source, Lost: c.Lost}, draft: d}).checkSafety(ctx)
	}
	if err == nil && c.ExitCode && len(d.changes) > 0 {
		return errDiffers{}
	}
	return err
}

// Command is `qianma apply`.
type Command struct {
	Source
	Yes bool `short:"y" help:"Remove hosts and processes, and start stopped processes, without asking."`
	// --unattended exists because a timer must not apply a file that somebody is still editing.
	Unattended bool          `help:"Only renew, for timers: deliver the keys and certificates of qianma renew, and replace the proxies' ticket keys. It installs, starts and changes nothing, and refuses a file that differs from the province. To apply without questions, use --yes."`
	Lost       bool          `help:"Machines that do not answer are gone for good, with their disks. What nobody else holds is lost."`
	Folders    bool          `help:"Write the folder of each host, and touch no host."`
	SkipChecks bool          `help:"Install new hosts without checking their network, disks and versions."`
	SSH        string        `name:"ssh" help:"Program that logs in to hosts, with its options." default:"ssh" placeholder:"COMMAND"`
	Wait       time.Duration `help:"Longest wait for one step, such as a process that is resynchronised or a shard that moves." default:"15m"`

	begun bool // something has been changed
}

// Run implements the command. With -o json, progress goes to standard error.
func (c *Command) Run(ctx context.Context, out *term.Output) error {
	f, err := inventory.Load(c.File)
	if err != nil {
		return err
	}
	lock, err := province.LockSite(c.Data)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := c.adoptIfRunning(ctx, out); err != nil {
		return err
	}
	d, err := c.draft(ctx, f, options{unattended: c.Unattended, folders: c.Folders, lost: c.Lost})
	if err != nil {
		return err
	}
	j := &job{Command: c, draft: d, out: out}
	if c.Output != "json" {
		return j.run(ctx)
	}
	j.out = term.New(out.Err, out.Err)
	if err := j.run(ctx); err != nil {
		return err
	}
	return out.JSON(d.report())
}

func (j *job) run(ctx context.Context) error {
	j.show(j.out)
	if err := j.confirmChanges(); err != nil {
		return err
	}
	if j.Folders {
		return j.writeFoldersOnly()
	}
	if err := j.execute(ctx); err != nil {
		if problem.Is(err, Pending) { // the proxies and timers are needed most while a carrier is down
			if proxyErr := j.updateProxiesAndTimers(ctx); proxyErr != nil {
				j.note(problem.From(proxyErr).Message)
			}
		}
		return err
	}
	if len(j.draining) > 0 {
		if err := j.removeDrained(ctx); err != nil {
			return err
		}
	}
	proxyErr := j.updateProxiesAndTimers(ctx)
	return cmp.Or(j.verifyResult(ctx), proxyErr)
}

func (j *job) updateProxiesAndTimers(ctx context.Context) error {
	if j.Unattended {
		return j.rotateTickets(ctx)
	}
	j.enableTimers(ctx)
	if err := saveProxyHosts(province.Layout(j.Data), proxyHostsOf(j.file)); err != nil {
		return err
	}
	return j.updateProxies(ctx)
}

// writeFoldersOnly implements --folders: it writes each host's folder and changes no host.
func (j *job) writeFoldersOnly() error {
	if err := j.warnSoleVoterRemoval(); err != nil {
		return err
	}
	if err := j.requireBackupChoice(); err != nil {
		return err
	}
	j.begun = true
	if err := j.savePendingRemovals(); err != nil {
		return err
	}
	if err := j.write(); err != nil {
		return err
	}
	j.out.Printf("a folder for each host is in %s: run its install.sh there, as root, then qianma apply\n", filepath.Join(j.Data, "hosts"))
	return nil
}

// removeDrained applies the file a second time, to remove the processes whose shards have now moved.
func (j *job) removeDrained(ctx context.Context) error {
	again := *j.Command
	again.Package = nil // the first pass has installed it
	d, err := again.draft(ctx, j.file, options{lost: j.Lost, moved: true})
	if err != nil {
		return err
	}
	d.stopped = nil // the user has not confirmed starting processes that were stopped since
	d.notes = j.notes
	defer func() { j.notes = d.notes }()
	return (&job{Command: &again, draft: d, out: j.out}).execute(ctx)
}

// execute checks the draft against the running province, and then applies it.
func (j *job) execute(ctx context.Context) error {
	running, err := j.checkSafety(ctx)
	if err != nil {
		return err
	}
	if err := j.checkHosts(ctx); err != nil {
		return err
	}
	if err := j.refuseEmptied(ctx); err != nil {
		return err
	}
	if err := j.requireBackupChoice(); err != nil {
		return err
	}
	j.begun = true
	if err := j.executeRemovals(ctx, running); err != nil {
		return err
	}
	if err := j.write(); err != nil {
		return err
	}
	return j.reconcile(ctx)
}

// confirmChanges limits --unattended to deliveries, and asks the user before processes are removed or started.
func (j *job) confirmChanges() error {
	if j.Unattended && (j.provider || slices.ContainsFunc(j.changes, change.needsPerson)) {
		return problem.New(problem.Conflict, "--unattended only renews keys and certificates, and this would change hosts, processes, settings, provider.json or the package: nothing was delivered",
			"look at the difference with qianma plan, then apply it without --unattended; --yes asks no questions")
	}
	if j.Yes || j.Folders || !slices.ContainsFunc(j.changes, func(ch change) bool { return ch.Confirm }) {
		return nil
	}
	if !j.out.TTY || !term.IsTerminal(os.Stdin) {
		return problem.New(problem.Invalid, "this takes hosts, processes or replicas away, or starts stopped ones; nothing was changed", "look at the list, then add --yes")
	}
	j.out.Printf("carry out what is marked with - and ~? [y/N] ")
	answer, _ := bufio.NewReader(os.Stdin).ReadString('\n')
	if !strings.HasPrefix(strings.ToLower(strings.TrimSpace(answer)), "y") {
		return problem.New(problem.Invalid, "nothing was changed", "")
	}
	return nil
}

// list joins names with commas.
func list(names []string) string { return strings.Join(names, ", ") }
