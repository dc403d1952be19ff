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

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

// Scripts that run on a host. They contain no text from province.yaml, so they need no quoting.
const (
	probeScript   = `%s true && echo "time $(date +%%s)"`
	installScript = `set -e; d=$(mktemp -d); trap 'rm -rf "$d"' EXIT; tar -xzf - -C "$d"; %s sh "$d/install.sh"`
)

// login returns the SSH destination, as user@host.
func login(h province.Host) string {
	if strings.Contains(h.SSH, "@") {
		return h.SSH
	}
	return h.SSH + "@" + cmp.Or(h.DNS, h.Address)
}

// errorLines is how many of the last lines of ssh an error shows.
const errorLines = 10

// ssh runs a script on a host, with sudo in place of its %s where the host asks for that.
func (j *job) ssh(ctx context.Context, h province.Host, script string, stdin io.Reader) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, j.Wait)
	defer cancel()
	args, sudo := strings.Fields(j.SSH), ""
	if len(args) == 0 {
		return "", problem.New(problem.Invalid, "--ssh names no program", "leave it out, or write --ssh 'ssh -J bastion'")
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
	cmd := exec.CommandContext(ctx, args[0], append(args[1:], login(h), fmt.Sprintf(script, sudo))...)
	cmd.Stdin = stdin
	output, err := cmd.CombinedOutput()
	if err == nil {
		return string(output), nil
	}
	lines := strings.Split(cmp.Or(strings.TrimSpace(string(output)), err.Error()), "\n")
	tail := strings.Join(lines[max(0, len(lines)-errorLines):], "\n  ")
	return "", problem.Wrap(ctx.Err(), problem.Unavailable, "host "+h.Name+" could not be installed as "+login(h)+":\n  "+tail,
		"try the login by hand; or write its folder with --folders, copy "+province.Layout(j.Data).HostFolder(h.Name)+" there and run its install.sh; then apply again")
}

var timeLine = regexp.MustCompile(`(?m)^time (\d+)`)

// probe finds out whether a host could be installed: login, sudo and clock. It changes nothing there.
func (j *job) probe(ctx context.Context, h province.Host) error {
	asked := time.Now()
	output, err := j.ssh(ctx, h, probeScript, nil)
	match := timeLine.FindStringSubmatch(output)
	if err != nil || match == nil { // a program that stands in for ssh may say nothing
		return err
	}
	seconds, err := strconv.ParseInt(match[1], 10, 64)
	if err != nil {
		return err
	}
	hostTime := time.Unix(seconds, 0) // at some moment of the login
	return checkClock(h.Name, max(0, asked.Sub(hostTime), time.Until(hostTime)))
}

// install sends a host its folder and runs install.sh there.
func (j *job) install(ctx context.Context, h province.Host) error {
	folder, w := io.Pipe()
	defer folder.Close() // unblocks the writer if ssh exits early
	go func() { w.CloseWithError(bundle(w, province.Layout(j.Data).HostFolder(h.Name))) }()
	_, err := j.ssh(ctx, h, installScript, folder)
	return err
}

func bundle(w io.Writer, dir string) error {
	z, err := gzip.NewWriterLevel(w, gzip.BestSpeed)
	if err != nil {
		return err
	}
	t := tar.NewWriter(z)
	return errors.Join(t.AddFS(os.DirFS(dir)), t.Close(), z.Close())
}
