package chaos

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
)

// upMax and downMax bound starting a temporary province, and stopping it.
const (
	upMax   = 5 * time.Minute
	downMax = 3 * time.Minute
)

// startProvince starts a temporary province with flags of `qianma up`. down stops it and deletes its
// data. A keeper process does both, so the province also ends if this process is killed.
func startProvince(ctx context.Context, stderr io.Writer, flags ...string) (data string, down func(), err error) {
	self, err := os.Executable()
	if err != nil {
		return "", nil, err
	}
	cmd := exec.Command(self, append([]string{"drill", "keeper", "--"}, flags...)...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { // these would name another province
		return strings.HasPrefix(v, "QIANMA_ENDPOINTS=") || strings.HasPrefix(v, "QIANMA_PASS=")
	})
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // out of reach of the terminal's Ctrl-C
	cmd.Stderr = stderr
	stdin, errIn := cmd.StdinPipe()
	stdout, errOut := cmd.StdoutPipe()
	if err := errors.Join(errIn, errOut); err != nil {
		return "", nil, err
	}
	if err := cmd.Start(); err != nil {
		return "", nil, err
	}
	down = func() {
		_ = stdin.Close()
		_ = cmd.Wait() // it has printed its error
	}
	defer context.AfterFunc(ctx, func() { _ = stdin.Close() })()
	line, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		down()
		return "", nil, errors.New("the temporary province did not start")
	}
	return strings.TrimSuffix(line, "\n"), down, nil
}

// keeper is the process behind startProvince.
type keeper struct {
	Flags []string `arg:"" optional:"" help:"Flags of 'qianma up'."`
}

// Run starts a province and prints its data directory. When the standard input ends, it removes the province.
func (c *keeper) Run(ctx context.Context) error {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // it outlives its reader
	dir, err := os.MkdirTemp("", "qianma-province-*")
	if err != nil {
		return err
	}
	data := filepath.Join(dir, "data")
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() { // ends with the process
		_, _ = io.Copy(io.Discard, os.Stdin)
		cancel()
	}()

	unmount := func() {}
	if i := slices.Index(c.Flags, ownDisks); i >= 0 {
		c.Flags = slices.Delete(c.Flags, i, i+1)
		if unmount, err = mountDisks(data); err != nil {
			return errors.Join(err, os.RemoveAll(dir))
		}
	}

	// `up` is not interrupted: `down` might miss a supervisor that is still starting.
	errUp := runQianma(upMax+time.Minute, append([]string{"up", "--detach", "--wait", upMax.String(), "--data", data}, c.Flags...)...)
	if errUp == nil {
		fmt.Println(data)
		<-ctx.Done()
	}
	errDown := runQianma(downMax, "down", "--data", data)
	if _, err := os.Stat(filepath.Join(data, "topology.json")); err == nil && errDown != nil {
		return errors.Join(errUp, fmt.Errorf("%s is left: %w", dir, errDown))
	}
	unmount()
	return errors.Join(errUp, os.RemoveAll(dir))
}

// ownDisks, among the keeper's flags, gives each carrier a small file system in memory.
const ownDisks = "--own-disks"

func canMount() error {
	if runtime.GOOS != "linux" || os.Geteuid() != 0 {
		return errors.New("only root on Linux can mount file systems")
	}
	return nil
}

func mountDisks(data string) (unmount func(), err error) {
	var mounted []string
	unmount = func() {
		for _, folder := range mounted {
			_ = exec.Command("umount", "--lazy", folder).Run() // a failed unmount shows when the directory is removed
		}
	}
	for _, carrier := range []string{"unicom", "mobile"} {
		folder := filepath.Join(data, carrier)
		if err := os.MkdirAll(folder, 0o700); err != nil {
			unmount()
			return nil, err
		}
		if out, err := exec.Command("mount", "-t", "tmpfs", "-o", "size=1g,mode=700", "tmpfs", folder).CombinedOutput(); err != nil {
			unmount()
			return nil, fmt.Errorf("mounting %s: %w: %s", folder, err, out)
		}
		mounted = append(mounted, folder)
	}
	return unmount, nil
}

// runQianma runs this program. Its output is shown only if it fails.
func runQianma(limit time.Duration, args ...string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	if out, err := exec.CommandContext(ctx, self, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("qianma %s: %w\n%s", args[0], err, out)
	}
	return nil
}
