//go:build system

package systemtest

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
)

// TestOwnServers follows docs/reference/own-servers.md with the configurations of the package: three NATS
// and three etcd a carrier, which start after the province.
func TestOwnServers(t *testing.T) {
	t.Parallel()
	for program, pack := range map[string]string{"nats-server": "nats-server", "etcd": "etcd-server"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("there is no %s here: install the package %s", program, pack)
		}
	}
	root, net := t.TempDir(), os.Getpid()%100
	here := strings.NewReplacer("10.188.", fmt.Sprintf("127.%d.", 145+net))
	page, err := os.ReadFile("../../docs/reference/own-servers.md")
	if err != nil {
		t.Fatal(err)
	}
	w := country(t, root, "own", here.Replace(regexp.MustCompile("(?s)```yaml\n(.*?)```").FindStringSubmatch(string(page))[1]))
	w.enforced = true
	w.says("NATS of unicom is not reached", "status")
	if out, err := w.try("doctor"); err == nil || !strings.Contains(out+err.Error(), "etcd of mobile is not reached") {
		t.Errorf("doctor: %v\n%s", err, out)
	}

	authority, err := os.ReadFile(filepath.Join(w.data, "ca", "ca.pem"))
	if err != nil {
		t.Fatal(err)
	}
	for i, carrier := range []string{"unicom", "mobile"} {
		for n := 21; n <= 23; n++ {
			address, dir := fmt.Sprintf("10.188.%d.%d", i+1, n), filepath.Join(root, fmt.Sprint(carrier, n))
			// etcd checks a peer's source address, which on loopback is not the one that it listens on.
			w.must("certificate", "server", "--host", here.Replace(address), "--host", "127.0.0.1", "--out", dir)
			write(t, filepath.Join(dir, "ca.pem"), string(authority))
			// edit changes what an operator would: the server's own name and address.
			edit := func(name string, more ...string) string {
				raw, err := os.ReadFile(filepath.Join("../package/servers", name))
				if err != nil {
					t.Fatal(err)
				}
				text := strings.NewReplacer(append(more, "/etc/qianma/tls", dir, "/var/lib", dir)...).Replace(string(raw))
				text = regexp.MustCompile(`(?m)(name: \w+-|listen: "10\.188\.\d\.|urls: https://10\.188\.\d\.)21`).ReplaceAllString(text, fmt.Sprint("${1}", n))
				write(t, filepath.Join(dir, name), here.Replace(text))
				return filepath.Join(dir, name)
			}
			runServer(t, dir, "nats-server", "-c", edit("nats-"+carrier+".conf"))
			runServer(t, dir, "etcd", "--config-file", edit("etcd.yaml", "unicom", carrier, "10.188.1.", fmt.Sprintf("10.188.%d.", i+1)))
		}
	}
	eventually(t, "the servers are reached", func() bool { _, err := w.try("status", "--check"); return err == nil })

	heard := regexp.MustCompile(`(?m)^qianma_broker_heard_messages_total [1-9]`)
	seed := 0
	eventually(t, "facts reach the other carrier through NATS", func() bool {
		seed++
		w.must("upload", "registrations", filepath.Join(w.day(20, seed), "registrations.csv"), "--carrier", "unicom")
		w.equal()
		res, err := w.client().Get(w.url("mobile-nucleic-1") + "/metrics")
		if err != nil {
			return false
		}
		defer res.Body.Close()
		raw, err := io.ReadAll(res.Body)
		return err == nil && heard.Match(raw)
	})
}

// runServer runs a program until the test ends, and shows its last words if that has failed.
func runServer(t *testing.T, dir, program string, args ...string) {
	t.Helper()
	log, err := os.Create(filepath.Join(dir, program+".log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	cmd := exec.Command(program, args...)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = log, log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if raw, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("%s:\n%s", log.Name(), tail(raw, 800))
		}
	})
}
