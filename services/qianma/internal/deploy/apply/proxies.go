package apply

import (
	"context"
	"crypto/rand"
	_ "embed"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"qianma/cluster/problem"
	shipped "qianma/services/package"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/province"
)

//go:embed proxy.sh
var installProxy []byte

// proxyHostsOf returns the logins of the machines whose nginx apply configures.
func proxyHostsOf(f *inventory.File) (hosts []province.Host) {
	for _, carrier := range province.Carriers {
		for _, login := range f.ProxySSH[carrier] {
			_, name, _ := strings.Cut(login, "@")
			hosts = append(hosts, province.Host{Name: name, Carrier: carrier, SSH: login, SSHPort: f.SSHPort, Sudo: f.Sudo})
		}
	}
	return hosts
}

// proxyHostsFile stores the proxies' logins for `qianma upgrade`, which does not read province.yaml.
func proxyHostsFile(l province.Layout) string { return filepath.Join(string(l), "proxies.json") }

func saveProxyHosts(l province.Layout, hosts []province.Host) error {
	if len(hosts) == 0 {
		return os.RemoveAll(proxyHostsFile(l))
	}
	raw, err := json.MarshalIndent(hosts, "", "  ")
	if err != nil {
		return err
	}
	return province.Replace(proxyHostsFile(l), raw, 0o644)
}

func readProxyHosts(l province.Layout) (hosts []province.Host, err error) {
	raw, err := os.ReadFile(proxyHostsFile(l))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &hosts)
	}
	return hosts, err
}

// updateProxies delivers, tests and reloads the configuration of one proxy after another.
func (j *job) updateProxies(ctx context.Context) error {
	l := province.Layout(j.Data)
	hosts, err := readProxyHosts(l)
	if err != nil || len(hosts) == 0 {
		return err
	}
	if err := l.RefreshPublic(); err != nil { // another build may have generated the files
		return err
	}
	write := func(dir, carrier string) error { return writeProxyFolder(dir, l, carrier) }
	return j.sendToProxies(ctx, hosts, write, "qianma apply")
}

// ticketKeyBytes is the size of a key with which nginx encrypts session tickets by AES-256.
const ticketKeyBytes = 80

// rotateTickets gives each carrier's proxies a new key for TLS session tickets. Only the daily timer calls it, so a
// province without the timer never stores a key that could become old. The control machine keeps no copy.
func (j *job) rotateTickets(ctx context.Context) error {
	hosts, err := readProxyHosts(province.Layout(j.Data))
	if err != nil {
		return err
	}
	keys := map[string][]byte{}
	for _, carrier := range province.Carriers {
		keys[carrier] = make([]byte, ticketKeyBytes)
		rand.Read(keys[carrier])
	}
	write := func(dir, carrier string) error {
		return os.WriteFile(filepath.Join(dir, "ticket.key"), keys[carrier], 0o600)
	}
	return j.sendToProxies(ctx, hosts, write, "qianma apply, and qianma apply --unattended")
}

// sendToProxies runs proxy.sh on one proxy after another, in a folder that write has filled. retry is what
// an operator runs after a failure.
func (j *job) sendToProxies(ctx context.Context, hosts []province.Host, write func(dir, carrier string) error, retry string) error {
	var failed []string
	for _, h := range hosts {
		if output, err := j.sendToProxy(ctx, h, write); err != nil {
			failed = append(failed, h.Name+": "+lastLines(output, err))
		} else {
			j.out.Println("proxy " + h.Name + ": " + lastLine(output))
		}
	}
	if len(failed) == 0 {
		return nil
	}
	return problem.New(Pending, "these proxies were not updated:\n  "+strings.Join(failed, "\n  "), "fix that, then run "+retry)
}

func (j *job) sendToProxy(ctx context.Context, h province.Host, write func(dir, carrier string) error) (output string, err error) {
	dir, err := os.MkdirTemp("", "qianma-proxy-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	script := os.WriteFile(filepath.Join(dir, "install.sh"), installProxy, 0o700)
	if err := errors.Join(script, write(dir, h.Carrier)); err != nil {
		return "", err
	}
	return j.runFolder(ctx, h, dir)
}

// writeProxyFolder writes a folder nginx that is laid out like /etc/nginx.
func writeProxyFolder(dir string, l province.Layout, carrier string) error {
	at := func(name string) string { return filepath.Join(dir, "nginx", name) }
	err := errors.Join(
		os.CopyFS(dir, shipped.Nginx),
		os.Mkdir(at("conf.d"), 0o755),
		os.Rename(at("qianma.conf"), at("conf.d/qianma.conf")),
		os.CopyFS(at("qianma"), os.DirFS(filepath.Join(l.Public(), carrier))),
	)
	for _, kind := range []string{".pem", ".key"} {
		raw, readErr := os.ReadFile(filepath.Join(l.Secrets(), "proxy"+kind))
		if !errors.Is(readErr, fs.ErrNotExist) { // otherwise the proxy keeps its own certificate
			err = errors.Join(err, readErr, os.WriteFile(at("qianma/https"+kind), raw, 0o600))
		}
	}
	return err
}
