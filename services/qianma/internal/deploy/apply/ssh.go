package apply

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

// Scripts that run on a host. They contain no text from province.yaml, so they need no quoting.
const (
	probeScript   = `%s true && echo "time $(date +%%s) $(uname -m)" && if "${QIANMA:-qianma}" host-check --help 2>/dev/null | grep -q host-check; then echo has-agent; fi`
	installScript = `set -e; d=$(mktemp -d); trap 'rm -rf "$d"' EXIT; tar -xzf - -C "$d"; %s sh "$d/install.sh"`
)

// login returns the SSH destination, as user@host.
func login(h province.Host) string {
	if strings.Contains(h.SSH, "@") {
		return h.SSH
	}
	return h.SSH + "@" + cmp.Or(h.DNS, h.Address)
}

// loginsMax stays below sshd's default MaxStartups: with over ten pending logins, a bastion drops new ones at random.
const loginsMax = 8

// loginToEach calls do, which may log in once, for all hosts concurrently, and waits for all calls.
func loginToEach(hosts []province.Host, do func(i int, h province.Host)) {
	var logins errgroup.Group
	logins.SetLimit(loginsMax)
	for i, h := range hosts {
		logins.Go(func() error { do(i, h); return nil })
	}
	_ = logins.Wait()
}

// errorLines is how many lines from the end of ssh's output an error includes.
const errorLines = 10

// sshCommand returns the command that runs a script on a host. The script's %s becomes sudo if the host needs it.
func (j *job) sshCommand(ctx context.Context, h province.Host, script string) (*exec.Cmd, error) {
	args, sudo := strings.Fields(j.SSH), ""
	if len(args) == 0 {
		return nil, problem.New(problem.Invalid, "--ssh names no program", "leave it out, or write --ssh 'ssh -J bastion'")
	}
	if args[0] == "ssh" {
		args = slices.Insert(args, 1, "-o", "BatchMode=yes", "-o", "ConnectTimeout=10")
	}
	if h.SSHPort != 0 {
		args = append(args, "-p", strconv.Itoa(h.SSHPort))
	}
	if h.Sudo {
		sudo = "sudo -n"
	}
	return exec.CommandContext(ctx, args[0], append(args[1:], login(h), fmt.Sprintf(script, sudo))...), nil
}

// ssh runs a script to its end. It returns the output also if the script fails.
func (j *job) ssh(ctx context.Context, h province.Host, script string, stdin io.Reader) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, j.Wait)
	defer cancel()
	cmd, err := j.sshCommand(ctx, h, script)
	if err != nil {
		return "", err
	}
	cmd.Stdin = stdin
	output, err := cmd.CombinedOutput()
	if err == nil {
		return string(output), nil
	}
	return string(output), problem.Wrap(ctx.Err(), problem.Unavailable, "host "+h.Name+" could not be installed as "+login(h)+":\n  "+lastLines(string(output), err),
		"try the login by hand; or write its folder with --folders, copy "+province.Layout(j.Data).HostFolder(h.Name)+" there and run its install.sh; then apply again")
}

// lastLines returns the end of a failed program's output, or its error if it printed nothing.
func lastLines(output string, err error) string {
	lines := strings.Split(cmp.Or(strings.TrimSpace(output), err.Error()), "\n")
	return strings.Join(lines[max(0, len(lines)-errorLines):], "\n  ")
}

func lastLine(text string) string {
	text = strings.TrimSpace(text)
	return strings.TrimSpace(text[strings.LastIndexByte(text, '\n')+1:])
}

// loginFacts are the results of probeScript on a host. They are zero if the script printed nothing.
type loginFacts struct {
	clockOff time.Duration
	arch     string // as Go names it
	hasAgent bool   // its qianma has the command host-check
}

var timeLine = regexp.MustCompile(`(?m)^time (\d+) ?(\w*)`)

// probe tries a host's login and sudo. It changes nothing there.
func (j *job) probe(ctx context.Context, h province.Host) (loginFacts, error) {
	asked := time.Now()
	output, err := j.ssh(ctx, h, probeScript, nil)
	match := timeLine.FindStringSubmatch(output)
	if err != nil || match == nil { // a substitute for ssh (--ssh) may print nothing
		return loginFacts{}, err
	}
	seconds, err := strconv.ParseInt(match[1], 10, 64)
	hostTime := time.Unix(seconds, 0) // read at some point between asked and now
	return loginFacts{
		clockOff: max(0, asked.Sub(hostTime), time.Until(hostTime)),
		arch:     cmp.Or(goArch[match[2]], match[2]),
		hasAgent: strings.Contains(output, "\nhas-agent"),
	}, err
}

// runFolder sends a folder to a machine and runs its install.sh there.
func (j *job) runFolder(ctx context.Context, h province.Host, dir string) (string, error) {
	folder, w := io.Pipe()
	defer folder.Close() // unblocks the writer if ssh exits early
	go func() { w.CloseWithError(bundle(w, dir)) }()
	return j.ssh(ctx, h, installScript, folder)
}

func bundle(w io.Writer, dir string) error {
	z, err := gzip.NewWriterLevel(w, gzip.BestSpeed)
	if err != nil {
		return err
	}
	t := tar.NewWriter(z)
	return errors.Join(t.AddFS(os.DirFS(dir)), t.Close(), z.Close())
}
