// Command qianma runs a province, looks at it, and feeds it: the one command
// that people type. Each verb is a package under internal/ with a Command; a
// new verb is one line in the list below.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/alecthomas/kong"

	"qianma/chaos"
	"qianma/cluster/problem"
	"qianma/cluster/release"
	"qianma/loadtest"
	"qianma/services/qianma/internal/backup"
	"qianma/services/qianma/internal/cli/manual"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/demo"
	"qianma/services/qianma/internal/demo/sampleday"
	"qianma/services/qianma/internal/deploy/apply"
	"qianma/services/qianma/internal/deploy/member"
	"qianma/services/qianma/internal/deploy/upgrade"
	"qianma/services/qianma/internal/host/links"
	"qianma/services/qianma/internal/host/up"
	"qianma/services/qianma/internal/host/wire"
	"qianma/services/qianma/internal/office/appointments"
	"qianma/services/qianma/internal/office/code"
	"qianma/services/qianma/internal/office/officer"
	"qianma/services/qianma/internal/office/vaccines"
	"qianma/services/qianma/internal/operate/debug"
	"qianma/services/qianma/internal/operate/doctor"
	"qianma/services/qianma/internal/operate/equal"
	"qianma/services/qianma/internal/operate/logs"
	"qianma/services/qianma/internal/operate/ops"
	"qianma/services/qianma/internal/operate/probe"
	"qianma/services/qianma/internal/operate/recovery"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/operate/trace"
	"qianma/services/qianma/internal/privacy/closing"
	"qianma/services/qianma/internal/privacy/scan"
	"qianma/services/qianma/internal/security/access"
	"qianma/services/qianma/internal/security/audit"
	"qianma/services/qianma/internal/security/certificate"
	"qianma/services/qianma/internal/security/keys"
	"qianma/services/qianma/internal/security/renew"
	"qianma/services/qianma/internal/upload"
)

// version is the commit, set by the build.
var version = "development"

type commands struct {
	Up          up.Command        `cmd:"" group:"start" help:"Start a province on this machine and keep it running."`
	Down        ops.Down          `cmd:"" group:"start" help:"Stop a province in order."`
	Demo        demo.Command      `cmd:"" group:"start" help:"Start a province with an invented week in it, and print a link for each kind of user."`
	Tour        chaos.Tour        `cmd:"" group:"start" help:"See the design in three minutes: 10,000 tests a second, a carrier killed, nothing lost."`
	SampleDay   sampleday.Command `cmd:"" name:"sample-day" group:"start" help:"Write a synthetic testing day as spreadsheets."`
	ShowVersion versionCommand    `cmd:"" name:"version" group:"start" help:"Print the version and the platform."`

	Status  status.Command `cmd:"" group:"oncall" help:"Show whether people are served, what is wrong, and a row for each host."`
	Alerts  status.Alerts  `cmd:"" group:"oncall" help:"List the alerts that are firing or pending, with their runbooks."`
	Senders status.Senders `cmd:"" group:"oncall" help:"List the senders with the most rejected rows, and the silent labs."`
	Logs    logs.Command   `cmd:"" group:"oncall" help:"Show the logs of processes, merged by time."`
	Trace   trace.Command  `cmd:"" group:"oncall" help:"Find where a test result stopped on its way to the code, and who must act. Audited."`
	Probe   probe.Command  `cmd:"" group:"oncall" help:"Send a synthetic swab and its result through each carrier, and wait for the code."`
	Doctor  doctor.Command `cmd:"" group:"oncall" help:"Check the machines: disk, clock, network, certificates, limits."`
	Verify  equal.Command  `cmd:"" group:"oncall" help:"Check that all replicas of both carriers hold the same data."`
	Debug   debug.Command  `cmd:"" group:"oncall" help:"Write a support bundle, without personal data."`

	Processes ops.Processes `cmd:"" group:"processes" help:"List the processes and their states."`
	Start     ops.Start     `cmd:"" group:"processes" help:"Start processes that are down."`
	Stop      ops.Stop      `cmd:"" group:"processes" help:"Stop processes; they stay down."`
	Restart   apply.Restart `cmd:"" group:"processes" help:"Restart processes; on a deployed province one at a time."`
	Kill      ops.Kill      `cmd:"" group:"processes" help:"End processes as a crash would (kill -9)."`
	Pause     ops.Pause     `cmd:"" group:"processes" help:"Freeze processes (SIGSTOP)."`
	Resume    ops.Resume    `cmd:"" group:"processes" help:"Continue paused processes (SIGCONT)."`
	Hold      ops.Hold      `cmd:"" group:"processes" help:"Suspend automatic restarts of processes."`
	Release   ops.Release   `cmd:"" group:"processes" help:"Resume automatic restarts, and start what died meanwhile."`

	Plan    apply.Plan      `cmd:"" group:"deploy" help:"Show what 'apply' would change."`
	Apply   apply.Command   `cmd:"" group:"deploy" help:"Deploy or change a province as province.yaml describes it."`
	Upgrade upgrade.Command `cmd:"" group:"deploy" help:"Show which formats the province writes, and finish an upgrade."`
	Adopt   apply.Adopt     `cmd:"" group:"deploy" help:"Rebuild a lost control directory from its keys and any running host."`
	Replace apply.Replace   `cmd:"" group:"deploy" help:"Replace a host with another machine."`
	Drain   apply.Drain     `cmd:"" group:"deploy" help:"Stop the processes of a host, if the others can do without them."`
	Member  member.Command  `cmd:"" group:"deploy" help:"Add and remove members of the raft groups."`
	Host    up.Host         `cmd:"" group:"deploy" help:"Supervise the processes of one host; its systemd service runs this."`

	Backup  backup.Command   `cmd:"" group:"backup" help:"Back up a running province to a folder or S3."`
	Restore backup.Restore   `cmd:"" group:"backup" help:"Restore a province from a backup."`
	Recover recovery.Command `cmd:"" group:"backup" help:"Recover raft groups whose majority has lost its disks."`

	Access      access.Command      `cmd:"" group:"security" help:"Grant and revoke access, and approve proposals."`
	Audit       audit.Command       `cmd:"" group:"security" help:"Search the audit logs, and check them for tampering."`
	Keys        keys.Command        `cmd:"" group:"security" help:"List the province's keys, and rotate those that sign access tokens or encrypt names."`
	Renew       renew.Command       `cmd:"" group:"security" help:"Renew certificates and keys before they expire; 'up' does this automatically."`
	Certificate certificate.Command `cmd:"" group:"security" help:"Issue a certificate for a NATS or etcd server of your own."`

	Upload   upload.Command       `cmd:"" group:"sites" help:"Upload files without losing or repeating a row."`
	Site     appointments.Site    `cmd:"" group:"sites" help:"Show testing sites with their hours, queues and free seats."`
	Booking  appointments.Booking `cmd:"" group:"sites" help:"Book a test, move or cancel it."`
	Vaccines vaccines.Command     `cmd:"" group:"sites" help:"Show what a person has had and what is due, check a school class, publish schedules."`

	Code      code.Command      `cmd:"" group:"office" help:"Show a person's code, or verify a QR token offline."`
	List      officer.List      `cmd:"" group:"office" help:"Show, approve and withdraw lists of restricted people."`
	Rules     officer.Rules     `cmd:"" group:"office" help:"Show, compare, try, publish and revert the colour rules."`
	Positives officer.Positives `cmd:"" group:"office" help:"Count the tubes that are not negative by state, and show the oldest of each."`
	Figures   officer.Figures   `cmd:"" group:"office" help:"Count everybody by county, colour and reason."`
	Report    officer.Report    `cmd:"" group:"office" help:"Count who is restricted, and who came and was freed since the evening before."`
	Suppliers officer.Suppliers `cmd:"" group:"office" help:"Register the organisations that supply lists, and see which are overdue."`
	Consent   officer.Consent   `cmd:"" group:"office" help:"Enter, show and end a person's consent to a guardian, a community worker or a group."`

	Outbreak officer.Outbreak `cmd:"" group:"outbreaks" help:"Declare, renew, end and list outbreaks. A disease colours only during one."`
	Disease  officer.Disease  `cmd:"" group:"outbreaks" help:"Publish a disease as a file: its tests, its measures, and who is exempt."`
	Measure  officer.Measure  `cmd:"" group:"outbreaks" help:"Impose, lift and list measures of other diseases than COVID-19."`
	Round    officer.Round    `cmd:"" group:"outbreaks" help:"Call a round of tests, follow it, and list who missed it."`
	Area     officer.Area     `cmd:"" group:"outbreaks" help:"Declare, regrade, lift and list risk areas."`
	Venue    officer.Venue    `cmd:"" group:"outbreaks" help:"List venues, print their posters, and end them."`
	Search   officer.Search   `cmd:"" group:"outbreaks" help:"Find who was near a case, with a second person, and list them."`

	Exchange    officer.Exchange    `cmd:"" group:"travel" help:"Exchange tests, doses and national measures with other provinces."`
	OutsideTest officer.OutsideTest `cmd:"" name:"outside-test" group:"travel" help:"Enter another province's test from its report, or void such an entry."`
	Trips       officer.Trips       `cmd:"" group:"travel" help:"Show a trip card, its sources, and the keys of days."`
	Vehicle     officer.Vehicle     `cmd:"" group:"travel" help:"Apply for, approve, revoke and list passes for freight vehicles."`

	Person    officer.Person    `cmd:"" group:"privacy" help:"Give a person a copy of their data, or erase it."`
	Retention officer.Retention `cmd:"" group:"privacy" help:"Set how long records are kept, preview deletions, and preserve records."`
	Scan      scan.Command      `cmd:"" group:"privacy" help:"Look for people and tubes in every file of a data directory and its backups."`
	Close     closing.Command   `cmd:"" group:"privacy" help:"Close a province permanently: destroy its personal data and backups, and certify that."`

	Load  loadtest.Command `cmd:"" group:"test" help:"Run a load test, and read back everything that was acknowledged."`
	Drill chaos.Command    `cmd:"" group:"test" help:"Inject faults into a running province, and check that nothing is lost."`

	Manual   manual.Command  `cmd:"" hidden:"" help:"Write the page of the manual, or the completion of a shell."`
	Complete manual.Complete `cmd:"" hidden:"" help:"List the words that may come next."`

	HostCheck doctor.Agent `cmd:"" name:"host-check" hidden:"" help:"Examine this machine for apply, before it is installed."`

	Links links.Command `cmd:"" hidden:"" help:"Proxy the links between processes."`
	Wire  wire.Command  `cmd:"" hidden:"" help:"Connect carriers in separate network namespaces."`

	Version kong.VersionFlag `help:"Print the version."`
	HelpAll helpAllFlag      `hidden:"" help:"List every command."`
}

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// run is the program; its result is the exit code.
func run(args []string, stdout, stderr io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	// A command that takes its time after the first signal meets the second one
	// as any program does.
	context.AfterFunc(ctx, stop)
	defer stop()
	out := term.New(stdout, stderr)
	args, left := withHelpFlag(args), -1
	parser, err := kong.New(grammarFor(args),
		kong.Name("qianma"),
		kong.Description("A provincial health-code platform that stays up."),
		kong.UsageOnError(),
		kong.ConfigureHelp(helpOptions),
		kong.ExplicitGroups(groups),
		kong.Help(printHelp),
		kong.PostBuild(addExamples),
		kong.Vars{"version": release.Of(version)},
		kong.Writers(stdout, stderr),
		kong.Exit(func(code int) { left = code }),
		kong.BindTo(ctx, (*context.Context)(nil)),
		kong.Bind(out, up.Version(release.Of(version))),
	)
	if err != nil {
		return fail(stderr, out, err)
	}
	if len(args) == 0 {
		printOverview(stderr, parser.Model)
		return usage
	}
	k, err := parser.Parse(args)
	if left >= 0 { // help or version was printed
		return left
	}
	if err != nil {
		fmt.Fprintf(out.Err, "qianma: %v\n  what to do: qianma --help lists the commands, qianma COMMAND --help its flags\n", err)
		return usageOf(args)
	}
	code := fail(stderr, out, k.Run(parser))
	if code != 0 {
		explainPass(out.Err, k.Flags())
	}
	return code
}

// usage is the exit code of a command line that cannot be read.
const usage = 2

// usageOf is usage, but for load: there 2 is the word for a broken ledger.
func usageOf(args []string) int {
	if len(args) > 0 && args[0] == "load" {
		return loadtest.Usage
	}
	return usage
}

// fail prints an error as people read it and returns the exit code: the error's
// own if it has one, else 1.
func fail(w io.Writer, out *term.Output, err error) int {
	if err == nil {
		return 0
	}
	code, w := 1, term.Filter(w)
	var coded interface{ ExitCode() int }
	if errors.As(err, &coded) {
		code = coded.ExitCode()
	}
	switch p, ok := problem.Find(err); {
	case ok:
		fmt.Fprintf(w, "%s %s\n", out.Paint(term.Bad, "qianma:"), p.Message)
		if p.Code == problem.Unknown && strings.Contains(strings.ToLower(p.Fix), "idempotency") { // no command takes a key
			fmt.Fprintln(w, "  what to do: look whether all of it was done, and if not, run the command again")
		} else if p.Fix != "" {
			fmt.Fprintf(w, "  what to do: %s\n", p.Fix)
		}
	default:
		fmt.Fprintf(w, "%s %v\n", out.Paint(term.Bad, "qianma:"), err)
	}
	return code
}
