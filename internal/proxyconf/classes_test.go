package proxyconf

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"qianma/internal/contract/urgency"
)

const classifierConf = `user root; daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
http {
    client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
    access_log off;
    MAPS
    server { listen unix:SOCKET; return 200 $qianma_class; }
}`

// startClassifier runs nginx with the generated maps, and returns a function that asks it for a URI's class.
func startClassifier(t *testing.T) (classOf func(uri string) string) {
	path, err := exec.LookPath("/usr/sbin/nginx")
	if err != nil {
		t.Skip("nginx is not installed")
	}
	dir := t.TempDir()
	socket, conf := filepath.Join(dir, "s"), filepath.Join(dir, "nginx.conf")
	if err := os.WriteFile(conf, []byte(strings.NewReplacer("MAPS", classes(), "SOCKET", socket).Replace(classifierConf)), 0o600); err != nil {
		t.Fatal(err)
	}
	nginx := exec.CommandContext(t.Context(), path, "-p", dir, "-c", conf)
	nginx.Stderr, nginx.Cancel = t.Output(), func() error { return nginx.Process.Signal(syscall.SIGTERM) }
	if err := nginx.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() { _ = nginx.Wait(); close(ended) }()
	t.Cleanup(func() { <-ended })
	client := &http.Client{Transport: &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
		for {
			if conn, err := net.Dial("unix", socket); err == nil {
				return conn, nil
			}
			select {
			case <-ended:
				return nil, os.ErrProcessDone
			case <-time.After(5 * time.Millisecond):
			}
		}
	}}}
	return func(uri string) string {
		res, err := client.Get("http://localhost" + uri)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		class, _ := io.ReadAll(res.Body)
		return string(class)
	}
}

// Goal: nginx calls a request urgent exactly if a server does. Method: both judge every route with every
// pair of parameters that are hints, or nearly so.
func TestNginxAgreesWithServers(t *testing.T) {
	classOf := startClassifier(t)
	parameters := []string{"", "person=p", "urgent=true", "urgent=false", "urgent=truer", "urgent=%74rue", "unurgent=true",
		"seen=a.0", "seen=", "seen", "unseen=a.0", "holder=seen=a", "current=true", "current=true1"}
	for _, rule := range urgency.Codes {
		_, path, _ := strings.Cut(rule.Pattern, " ")
		for _, first := range parameters {
			for _, second := range parameters {
				query, zone := first+"&"+second, "can_wait."
				if rule.IsUrgent(query) {
					zone = "urgent."
				}
				for _, process := range []string{"", "/unicom-codeserver-1"} {
					if class := classOf(process + path + "?" + query); !strings.HasPrefix(class, zone) {
						t.Fatalf("%s%s?%s is in the class %q, want %s*", process, path, query, class, zone)
					}
				}
			}
		}
	}
}

func TestLanes(t *testing.T) {
	classOf := startClassifier(t)
	const nucleic = "/unicom-nucleic-1"
	for uri, want := range map[string]string{
		"/v1/opening?person=p":              "urgent.no_code",
		"/v1/opening?seen=a.0&urgent=true":  "urgent.phones",
		"/v1/code?seen=a.0":                 "can_wait.phones",
		"/v1/verify?ack=replicated":         "urgent.gates",
		"/v1/verify?current=true":           "can_wait.gates",
		"/v1/doors":                         "can_wait.extras",
		"/livez?urgent=true":                "",
		nucleic + "/v1/registrations/batch": "uploads.booths",
		nucleic + "/v1/tubes/T1/seal":       "uploads.booths",
		nucleic + "/v1/tubes/T1":            "uploads.nucleic",
		nucleic + "/v1/registrations/file":  "uploads.nucleic",
		nucleic + "/v1/status":              "",

		nucleic + "/v1/results/batch?wait=2s&ack=replicated": "uploads.labs.replicated",
	} {
		if got := classOf(uri); got != want {
			t.Errorf("%s is in the class %q, want %q", uri, got, want)
		}
	}
}
