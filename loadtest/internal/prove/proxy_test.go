package main

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"qianma/internal/proxyconf"
)

// startMockProxy runs the shipped configuration in front of a mockCarrier, whose display is listed twice.
// edits are pairs of old and new text for that configuration.
func startMockProxy(t testing.TB, before func(string, *http.Request), edits ...string) (*proxy, *http.Client) {
	if nginxPath() == "" {
		t.Skip("nginx is not installed")
	}
	data, processes := mockCarrier(t, before)
	processes["display"] = append(processes["display"], processes["display"]...)
	p := &proxy{dir: t.TempDir(), carrier: "unicom", settings: proxyconf.Settings{ServerCores: 1, WAF: []string{"127.0.0.1"}}}
	shipped, err := os.ReadFile("../../../services/package/nginx/qianma.conf")
	edited := p.dir + "/edited.conf"
	err = cmp.Or(err, os.WriteFile(edited, []byte(strings.NewReplacer(edits...).Replace(string(shipped))), 0o600))
	if err := cmp.Or(err, p.configure(edited, data, map[string]map[string][]string{p.carrier: processes})); err != nil {
		t.Fatal(err)
	}
	if err := p.start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.stop)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: trustIn(p)}}
	t.Cleanup(client.CloseIdleConnections)
	return p, client
}

// withoutTimeouts lets a test hold requests at the processes for as long as it needs.
var withoutTimeouts = []string{" 2s;", " 10m;", "timeout 1s;", "timeout 1m;"}

// send returns a response with its body. After a failure the status is 0.
func send(t testing.TB, client *http.Client, method, url string, header http.Header) (*http.Response, []byte) {
	req, _ := http.NewRequestWithContext(t.Context(), method, url, nil)
	req.Header = header
	res, err := client.Do(req)
	if err != nil {
		return new(http.Response), []byte(err.Error())
	}
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	return res, body
}

// Goal: each class has a limit of its own. The processes hold every request, and one class after
// another is filled until the proxy refuses.
func TestAFullClassIsRefusedAndLeavesRoomForTheOthers(t *testing.T) {
	arrived, release := make(chan struct{}), make(chan struct{})
	p, client := startMockProxy(t, func(string, *http.Request) {
		select {
		case arrived <- struct{}{}:
			<-release
		case <-release:
		}
	}, withoutTimeouts...)
	var clients sync.WaitGroup
	defer clients.Wait()
	defer close(release)
	isAdmitted := func(url string) bool {
		answered := make(chan struct{})
		clients.Go(func() {
			send(t, client, "GET", url, nil)
			close(answered)
		})
		select {
		case <-arrived:
			return true
		case <-answered:
			return false
		}
	}
	for _, class := range []struct {
		path  string
		limit int
	}{
		{"/v1/opening?person=p&seen=a.0", 24},
		{"/v1/code?seen=a.0", 0},
		{"/v1/verify?neighbours=true&current=true", 24},
		{"/v1/code.png", 24},
		{"/v1/opening?seen=a.0&urgent=true", 96},
		{"/v1/opening?person=p", 96},
		{"/v1/code?person=p", 0},
		{"/v1/verify", 96},
		{"/unicom-display-1/v1/opening?seen=a.0", 24},
		{"/unicom-display-2/v1/opening?seen=a.0", 24},
		{"/unicom-nucleic-1/v1/registrations/batch?ack=replicated", 48},
		{"/unicom-nucleic-1/v1/registrations/batch", 48},
		{"/unicom-nucleic-1/v1/sites", 48},
		{"/unicom-nucleic-1/v1/results", 48},
	} {
		url, admitted := "https://"+p.reserved+class.path, 0
		for admitted <= class.limit && isAdmitted(url) {
			admitted++
		}
		if admitted != class.limit {
			t.Fatalf("%s: %d requests were admitted, want %d", class.path, admitted, class.limit)
		}
		checkRefusal(t, client, url)
	}
	if !isAdmitted("https://" + p.address + "/livez") {
		t.Error("an overloaded proxy fails its health check, so the crowd would move to the other carrier")
	}
}

func checkRefusal(t *testing.T, client *http.Client, url string) {
	const origin, allowOrigin = "https://localhost", "Access-Control-Allow-Origin"
	res, body := send(t, client, "POST", url, http.Header{"Origin": {origin}})
	var refusal struct{ Code string }
	if err := json.Unmarshal(body, &refusal); err != nil || res.StatusCode != 429 || refusal.Code != "overloaded" {
		t.Errorf("%s: %d %s", url, res.StatusCode, body)
	}
	for name, want := range map[string]string{"Retry-After": "1", "Content-Type": "application/json", allowOrigin: origin} {
		if got := res.Header.Get(name); got != want {
			t.Errorf("%s: %s is %q, want %q", url, name, got, want)
		}
	}
	for from, want := range map[string]string{origin: origin, origin + ".example": ""} {
		res, _ := send(t, client, "OPTIONS", url, http.Header{"Origin": {from}})
		if res.StatusCode != 204 || res.Header.Get(allowOrigin) != want {
			t.Errorf("%s: a preflight from %s got %d %v", url, from, res.StatusCode, res.Header)
		}
	}
}

func TestTheFallbackLeavesASilentDisplay(t *testing.T) {
	var asked atomic.Int32
	p, client := startMockProxy(t, func(process string, r *http.Request) {
		if process == "display" && asked.Add(1) == 1 {
			<-r.Context().Done()
		}
	})
	if res, body := send(t, client, "POST", "https://"+p.address+"/v1/verify?codeserver=503", nil); res.StatusCode != 200 {
		t.Errorf("%d %s", res.StatusCode, body)
	}
}

func TestTheProxyWorksBehindAWAF(t *testing.T) {
	var forwarded atomic.Value
	p, client := startMockProxy(t, func(_ string, r *http.Request) { forwarded.Store(r.Header.Get("X-Forwarded-For")) }, withoutTimeouts...)
	send(t, client, "GET", "https://"+p.address+"/v1/keys", http.Header{"X-Forwarded-For": {"192.0.2.1, 2001:db8::7"}})
	if got := forwarded.Load(); got != "2001:db8::7" {
		t.Errorf("the client is %q, want the address that the WAF appended", got)
	}

	conn, err := tls.Dial("tcp", p.address, trustIn(p))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_, _ = io.WriteString(conn, "GET /livez HTTP/1.0\r\n\r\n")
	if answer, _ := io.ReadAll(conn); !strings.HasPrefix(string(answer), "HTTP/1.1 200") {
		t.Errorf("a health check without Host got %s", answer)
	}
}
