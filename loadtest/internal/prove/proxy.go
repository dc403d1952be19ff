package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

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
	direct, err := province.LoadEndpoints(r.data())
	if err != nil {
		return err
	}
	public := province.Endpoints{Province: direct.Province, Data: r.data(), Carriers: map[string]map[string][]string{}}
	file := filepath.Join(r.data(), "proxied.json")
	r.route = []any{"--endpoints", file}
	defer func() { r.route = nil }()
	for carrier, processes := range direct.Carriers {
		p := &proxy{dir: filepath.Join(r.data(), "nginx-"+carrier)}
		if err := p.configure(r.nginxConf, r.data(), processes); err != nil {
			return err
		}
		if err := p.start(ctx); err != nil {
			return err
		}
		defer p.stop()
		public.Carriers[carrier] = p.endpoints
		public.Authority += p.certificate
		r.route = append(r.route, "--proxy-pid", p.cmd.Process.Pid)
	}
	raw, err := json.Marshal(public)
	if err := errors.Join(err, os.WriteFile(file, raw, 0o600)); err != nil {
		return err
	}
	return f()
}

// proxy is one carrier's nginx, on a loopback port and with all its files in dir.
type proxy struct {
	dir         string
	address     string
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

// configure writes the shipped configuration with another port and other folders.
func (p *proxy) configure(shippedFile, data string, processes map[string][]string) (err error) {
	if p.certificate, err = writeCertificate(filepath.Join(p.dir, "qianma")); err != nil {
		return err
	}
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	p.address = free.Addr().String()
	shipped, errShipped := os.ReadFile(shippedFile)
	authority, errAuthority := os.ReadFile(filepath.Join(data, "ca", "ca.pem"))
	err = errors.Join(free.Close(), errShipped, errAuthority)
	local := strings.NewReplacer("listen 443", "listen "+p.address, "/var/log/nginx/", "", "/var/lib/nginx/qianma", "cache")
	upstreams, locations := p.routes(processes)
	for name, text := range map[string]string{
		"nginx.conf": mainConf, "qianma.conf": local.Replace(string(shipped)),
		"qianma/ca.pem": string(authority), "qianma/upstreams.conf": upstreams, "qianma/locations.conf": locations,
	} {
		err = errors.Join(err, os.WriteFile(filepath.Join(p.dir, name), []byte(text), 0o600))
	}
	return err
}

// routes are the includes that qianma apply writes for hosts, and qianma up does not. It sets p.endpoints.
func (p *proxy) routes(processes map[string][]string) (upstreams, locations string) {
	upstream := func(name string, urls ...string) {
		upstreams += "upstream " + name + " {"
		for _, url := range urls {
			_, address, _ := strings.Cut(url, "://")
			upstreams += " server " + address + ";"
		}
		upstreams += " zone qianma_upstreams 8m; keepalive 512; keepalive_requests 1000000; }\n"
	}
	p.endpoints = map[string][]string{}
	for subsystem, urls := range processes {
		for i, url := range urls {
			name := fmt.Sprintf("%s-%d", subsystem, i+1)
			upstream(name, url)
			locations += fmt.Sprintf("location /%[1]s/ { proxy_pass https://%[1]s/; }\n", name)
			p.endpoints[subsystem] = append(p.endpoints[subsystem], "https://"+p.address+"/"+name)
		}
	}
	upstream("qianma-displays", processes["display"]...)
	upstream("qianma-pages", processes[province.CodeSubsystem(processes)]...)
	upstream("qianma-codes", processes[province.CodeSubsystem(processes)]...)
	return upstreams, locations + "location / { proxy_pass https://qianma-displays; }\n"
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
	for pause(ctx, 50*time.Millisecond) {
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
