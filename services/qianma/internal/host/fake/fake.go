// Package fake is a daemon for tests. It serves /readyz, writes a file to its data directory, and accepts commands
// over HTTP, such as to exit. A test binary becomes this daemon when it is started as `<name> --config FILE`; see
// Main.
package fake

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"

	"qianma/cluster/topology"
)

// OrderFile is the environment variable that names a file to which each daemon appends its name on SIGTERM.
const OrderFile = "QIANMA_FAKE_ORDER"

// ownerVariable is the environment variable with the PID of the test process.
const ownerVariable = "QIANMA_FAKE_OWNER"

// Own makes this process the owner of all fake daemons started from now on. They exit with it, even if it is killed.
func Own() { os.Setenv(ownerVariable, strconv.Itoa(os.Getpid())) }

// Belong makes this process exit when its owner (see Own) exits.
func Belong() {
	pid, err := strconv.Atoi(os.Getenv(ownerVariable))
	if err != nil {
		return
	}
	fd, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		os.Exit(4) // the owner has already exited
	}
	go func() {
		for {
			if n, err := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, -1); n > 0 || err != unix.EINTR {
				os.Exit(4)
			}
		}
	}()
}

// Config is the part of a daemon's configuration that a fake one reads.
type Config struct {
	Topology string `json:"topology,omitempty"`

	Name  string `json:"name"`
	Dir   string `json:"dir"`
	HTTP  string `json:"http"`
	Crash string `json:"crash"` // if set, the daemon fails to start with this message
}

// Main runs a fake daemon and then exits, if the process was started with --config FILE. Otherwise it returns.
func Main() {
	if len(os.Args) != 3 || os.Args[1] != "--config" {
		return
	}
	Belong()
	if err := run(os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(3)
	}
	os.Exit(0)
}

func run(path string) error {
	raw, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var c Config
	if err := json.Unmarshal(raw, &c); err != nil {
		return err
	}
	if c.Crash != "" {
		return errors.New(c.Crash)
	}
	if err := markDirectory(c.Dir); err != nil {
		return err
	}
	l, err := net.Listen("tcp", c.HTTP)
	if err != nil {
		return err
	}
	openOtherPorts(c)
	d := &daemon{c: c, term: make(chan os.Signal, 1)}
	signal.Notify(d.term, syscall.SIGTERM)
	server := &http.Server{Handler: d.handler()}
	go d.exitOnSignal(server)
	fmt.Println(c.Name, "listens")
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// openOtherPorts accepts and closes connections at the process's other ports, which apply checks.
func openOtherPorts(c Config) {
	t, err := topology.Load(c.Topology)
	if err != nil {
		return // the supervisor's own tests have no topology
	}
	p, _ := t.Find(c.Name)
	for _, addr := range []string{p.Node, p.NATS, p.Leaf, p.Cluster, p.Etcd, p.EtcdPeer} {
		if addr == "" {
			continue
		}
		if l, err := net.Listen("tcp", addr); err == nil {
			go hangUp(l)
		}
	}
}

func hangUp(l net.Listener) {
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		c.Close()
	}
}

// markDirectory writes a random ID to an empty data directory, so that tests can detect that it was recreated.
func markDirectory(dir string) error {
	path := filepath.Join(dir, "born")
	if _, err := os.Stat(path); err == nil {
		return nil
	}
	return os.WriteFile(path, []byte(rand.Text()), 0o600)
}

type daemon struct {
	c             Config
	term          chan os.Signal
	unready       atomic.Bool
	ignoreSIGTERM atomic.Bool
}

func (d *daemon) exitOnSignal(server *http.Server) {
	for range d.term {
		if d.ignoreSIGTERM.Load() {
			continue
		}
		if path := os.Getenv(OrderFile); path != "" {
			if f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600); err == nil {
				fmt.Fprintln(f, d.c.Name)
				f.Close()
			}
		}
		_ = server.Shutdown(context.Background())
		return
	}
}

func (d *daemon) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if d.unready.Load() {
			http.Error(w, "[-] leader: none known", http.StatusServiceUnavailable)
			return
		}
		_, _ = io.WriteString(w, "[+] leader ok\n")
	})
	mux.HandleFunc("POST /fake/unready", func(http.ResponseWriter, *http.Request) { d.unready.Store(true) })
	mux.HandleFunc("POST /fake/ready", func(http.ResponseWriter, *http.Request) { d.unready.Store(false) })
	mux.HandleFunc("POST /fake/stubborn", func(http.ResponseWriter, *http.Request) { d.ignoreSIGTERM.Store(true) })
	mux.HandleFunc("POST /fake/exit", func(_ http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(os.Stderr, r.FormValue("words"))
		code, _ := strconv.Atoi(r.FormValue("code"))
		os.Exit(code)
	})
	mux.HandleFunc("POST /fake/say", func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(os.Stdout, r.Body)
	})
	mux.HandleFunc("GET /v1/marks", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"process":%q,"origins":{},"shards":[]}`, d.c.Name)
	})
	return mux
}
