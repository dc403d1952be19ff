package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/topology"
	"qianma/internal/proxyconf"
	"qianma/loadtest/internal/crowd"
	"qianma/loadtest/province"
)

// nginxPath is where nginx is installed; "": nowhere. An ordinary user's PATH may lack /usr/sbin.
func nginxPath() string {
	for _, name := range []string{"nginx", "/usr/sbin/nginx"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	return ""
}

// withProxies runs f while all load goes through an nginx for each carrier.
func (r *stepRun) withProxies(ctx context.Context, f func() error) error {
	return r.withSizedProxies(ctx, proxySize{}, func([]*proxy) error { return f() })
}

// proxySize fits a proxy's configuration to slowed processes. The zero value keeps the defaults.
type proxySize struct {
	serverCores int     // as in province.yaml
	share       float64 // of a core that nginx gets; its listen queues shrink alike, so they hold the same time
}

func (r *stepRun) withSizedProxies(ctx context.Context, size proxySize, f func([]*proxy) error) error {
	direct, err := province.LoadEndpoints(r.data())
	if err != nil {
		return err
	}
	public := province.Endpoints{Province: direct.Province, Data: r.data(), Carriers: map[string]map[string][]string{}}
	file := filepath.Join(r.data(), "proxied.json")
	r.route = []any{"--endpoints", file}
	defer func() { r.route = nil }()
	carriers, _ := direct.Pick(nil) // all of them: no error
	var proxies []*proxy
	for _, carrier := range carriers {
		p := &proxy{dir: filepath.Join(r.data(), "nginx-"+carrier), carrier: carrier, share: size.share}
		p.settings.ServerCores = size.serverCores
		if err := p.configure(r.nginxConf, r.data(), direct.Carriers); err != nil {
			return err
		}
		if err := p.start(ctx); err != nil {
			return err
		}
		defer p.stop()
		proxies = append(proxies, p)
		public.Carriers[carrier] = p.endpoints
		public.Authority += p.certificate
		r.route = append(r.route, "--proxy-pid", p.cmd.Process.Pid)
	}
	raw, err := json.Marshal(public)
	if err := errors.Join(err, os.WriteFile(file, raw, 0o600)); err != nil {
		return err
	}
	return f(proxies)
}

// proxy is one carrier's nginx, on loopback ports and with all its files in dir.
type proxy struct {
	dir      string
	carrier  string
	settings proxyconf.Settings
	share    float64 // see proxySize

	address     string // of the shared name
	reserved    string // of the carrier's own name
	certificate string
	endpoints   map[string][]string // by subsystem
	cmd         *exec.Cmd
}

// mainConf needs no privileges. nginx ignores its user unless root starts it.
const mainConf = `user root; daemon off; pid nginx.pid; error_log stderr;
worker_processes 1; worker_rlimit_nofile 16384;
events { worker_connections 8192; }
http {
    client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
    access_log off;
    include qianma.conf;
}
`

// configure writes the shipped configuration with other ports and folders, and the includes that qianma
// apply would write. carriers has the processes' URLs by carrier and subsystem.
func (p *proxy) configure(shippedFile, data string, carriers map[string]map[string][]string) (err error) {
	if p.certificate, err = writeCertificate(filepath.Join(p.dir, "qianma")); err != nil {
		return err
	}
	shipped, errShipped := os.ReadFile(shippedFile)
	authority, errAuthority := os.ReadFile(filepath.Join(data, "ca", "ca.pem"))
	if err := errors.Join(errShipped, errAuthority, p.choosePorts()); err != nil {
		return err
	}
	p.settings.Reserved = map[string][]string{p.carrier: {p.reserved}}
	local := strings.NewReplacer("listen 443", "listen "+p.address, "/var/log/nginx/", "", "/var/lib/nginx/qianma", "cache")
	files := map[string]string{"nginx.conf": mainConf, "qianma.conf": local.Replace(string(shipped)), "qianma/ca.pem": string(authority)}
	generated := proxyconf.Proxy{Topology: p.topology(carriers), Carrier: p.carrier, SharedNames: []string{"localhost"}, Settings: p.settings}
	for name, text := range generated.Files() {
		files["qianma/"+name] = text
	}
	for name, text := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(p.dir, name), []byte(p.scaleBacklogs(text)), 0o600))
	}
	return err
}

func (p *proxy) choosePorts() error {
	for _, address := range []*string{&p.address, &p.reserved} {
		free, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return err
		}
		defer free.Close()
		*address = free.Addr().String()
	}
	return nil
}

var backlogOption = regexp.MustCompile(`backlog=\d+`)

func (p *proxy) scaleBacklogs(conf string) string {
	return backlogOption.ReplaceAllStringFunc(conf, func(option string) string {
		length, _ := strconv.ParseFloat(strings.TrimPrefix(option, "backlog="), 64) // it has only digits
		return fmt.Sprintf("backlog=%.0f", math.Ceil(length*cmp.Or(p.share, 1)))
	})
}

// topology gives the processes the public URLs that a province on one machine lacks. It sets p.endpoints.
func (p *proxy) topology(carriers map[string]map[string][]string) *topology.Topology {
	t := new(topology.Topology)
	p.endpoints = map[string][]string{}
	for carrier, subsystems := range carriers {
		for subsystem, urls := range subsystems {
			for i, url := range urls {
				process := topology.Process{Name: fmt.Sprintf("%s-%s-%d", carrier, subsystem, i+1), Carrier: carrier, Subsystem: subsystem}
				_, process.HTTP, _ = strings.Cut(url, "://")
				if carrier == p.carrier {
					process.Public = "https://" + p.reserved + "/" + process.Name
					p.endpoints[subsystem] = append(p.endpoints[subsystem], process.Public)
				}
				t.Processes = append(t.Processes, process)
			}
		}
	}
	return t
}

// start returns when nginx listens.
func (p *proxy) start(ctx context.Context) error {
	path := nginxPath()
	if path == "" {
		return errors.New("nginx is not installed")
	}
	var stderr strings.Builder
	p.cmd = exec.Command(path, "-p", p.dir, "-c", filepath.Join(p.dir, "nginx.conf"))
	p.cmd.Stderr, p.cmd.SysProcAttr = &stderr, &syscall.SysProcAttr{Setpgid: true}
	if err := p.cmd.Start(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	for clock.Wait(ctx, clock.Real, 50*time.Millisecond) {
		if conn, err := net.Dial("tcp", p.address); err == nil {
			_ = conn.Close()
			return nil
		}
	}
	p.stop()
	return fmt.Errorf("nginx did not start: %s", stderr.String())
}

func (p *proxy) stop() {
	_ = p.cmd.Process.Signal(syscall.SIGTERM)
	_ = p.cmd.Wait()
}

// worker waits for nginx's only worker, and returns its process id.
func (p *proxy) worker(ctx context.Context) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	for clock.Wait(ctx, clock.Real, 50*time.Millisecond) {
		titles, _ := filepath.Glob("/proc/[0-9]*/cmdline") // the pattern is valid
		for _, file := range titles {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			if group, _ := syscall.Getpgid(pid); group != p.cmd.Process.Pid {
				continue
			}
			if title, _ := os.ReadFile(file); strings.HasPrefix(string(title), "nginx: worker") {
				return pid, nil
			}
		}
	}
	return 0, errors.New("nginx started no worker")
}

func (p *proxy) origins() crowd.Proxy {
	return crowd.Proxy{Shared: "https://" + p.address, Reserved: "https://" + p.reserved}
}

func trustIn(proxies ...*proxy) *tls.Config {
	var e province.Endpoints
	for _, p := range proxies {
		e.Authority += p.certificate
	}
	return e.TLS()
}
