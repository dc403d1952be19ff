package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"qianma/loadtest/province"
)

// openingAnswerBytes is the body of a day's first opening, with its offline token. `make bench-sizes` logs a real one.
const openingAnswerBytes = 2200

// BenchmarkConnection reports what an opening over TLS 1.3 and HTTP/2 costs besides CPU: its bytes on the wire,
// and the memory of its connection while nginx keeps that open.
func BenchmarkConnection(b *testing.B) {
	const phones = 2000
	if nginxPath() == "" {
		b.Skip("nginx is not installed")
	}
	for _, kind := range []string{"full", "resumed"} {
		b.Run(kind, func(b *testing.B) {
			p := startProxyOfImitation(b)
			worker, err := p.worker(b.Context())
			if err != nil {
				b.Fatal(err)
			}
			trust := trustIn(p)
			var sessions tls.ClientSessionCache
			if kind == "resumed" {
				sessions = tls.NewLRUClientSessionCache(1)
			}
			newPhone := func() *http.Client { return browser(b, trust, tls.VersionTLS13, sessions, true) }
			openAsPhone(b, p, newPhone()) // it fills the page's cache, and connects nginx to the servers
			before := residentBytes(b, worker)
			var in, out float64
			for range phones {
				conn, resumed := openAsPhone(b, p, newPhone())
				if resumed != (kind == "resumed") {
					b.Fatalf("resumed: %v", resumed)
				}
				sent, received := wireBytes(b, conn)
				in, out = in+sent, out+received
			}
			if files, _ := os.ReadDir(fmt.Sprintf("/proc/%d/fd", worker)); len(files) < phones {
				b.Fatalf("nginx has kept only %d connections", len(files))
			}
			b.ReportMetric((residentBytes(b, worker)-before)/phones, "worker-B/op")
			b.ReportMetric(kernelSocketBytes(), "kernel-B/op")
			b.ReportMetric(in/phones, "in-B/op")
			b.ReportMetric(out/phones, "out-B/op")
			b.ReportMetric(0, "ns/op")
		})
	}
}

const pageTag = `"4be6553be0dc654c98e2"`

// imitateServer answers with the headers and the sizes of a real page and a real opening.
func imitateServer(w http.ResponseWriter, r *http.Request) {
	const policyBytes = 330
	h := w.Header()
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("X-Request-Id", randomText(12))
	h.Set("X-Served-By", "unicom-codeserver-1")
	if r.URL.Path == "/" {
		h.Set("Cache-Control", "no-cache")
		h.Set("Content-Security-Policy", randomText(policyBytes))
		h.Set("Etag", pageTag)
		h.Set("Permissions-Policy", "camera=(self), geolocation=(), microphone=()")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Vary", "Accept-Encoding")
		return
	}
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Length", fmt.Sprint(openingAnswerBytes))
	h.Set("Content-Type", "application/json")
	fmt.Fprint(w, randomText(openingAnswerBytes))
}

// startProxyOfImitation runs the shipped configuration in front of imitateServer. Idle connections last an hour,
// so that a slow machine measures the same.
func startProxyOfImitation(b *testing.B) *proxy {
	data, processes := mockCarrier(b, nil)
	pair, err := tls.LoadX509KeyPair(filepath.Join(data, "ca", certificateFile), filepath.Join(data, "ca", keyFile))
	if err != nil {
		b.Fatal(err)
	}
	s := httptest.NewUnstartedServer(http.HandlerFunc(imitateServer))
	s.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	s.StartTLS()
	b.Cleanup(s.Close)
	processes["display"], processes[province.CodeServer] = []string{s.URL}, []string{s.URL}
	p := &proxy{dir: b.TempDir(), carrier: "unicom"}
	shipped, err := os.ReadFile("../../../services/package/nginx/qianma.conf")
	edited := filepath.Join(p.dir, "edited.conf")
	err = errors.Join(err, os.WriteFile(edited, bytes.Replace(shipped, []byte(" 65s;"), []byte(" 1h;"), 1), 0o600))
	if err := errors.Join(err, p.configure(edited, data, map[string]map[string][]string{p.carrier: processes})); err != nil {
		b.Fatal(err)
	}
	if err := p.start(b.Context()); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(p.stop)
	return p
}

// openAsPhone revalidates the page and asks for a code, on a new connection that stays open.
func openAsPhone(b *testing.B, p *proxy, client *http.Client) (conn *net.TCPConn, resumed bool) {
	client.Transport.(*http.Transport).DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := new(net.Dialer).DialContext(ctx, network, address)
		conn, _ = c.(*net.TCPConn)
		return c, err
	}
	get := func(path, header, value string, status int) {
		res, body := send(b, client, "GET", "https://"+p.address+path, http.Header{
			"User-Agent": {"Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Mobile Safari/537.36"},
			"Accept":     {"*/*"}, "Accept-Encoding": {"gzip, deflate, br"}, "Accept-Language": {"zh-CN,zh;q=0.9"},
			"Sec-Fetch-Dest": {"empty"}, "Sec-Fetch-Mode": {"cors"}, "Sec-Fetch-Site": {"same-origin"}, header: {value},
		})
		if res.StatusCode != status {
			b.Fatalf("%s: %d %s", path, res.StatusCode, body)
		}
		resumed = res.TLS.DidResume
	}
	get("/", "If-None-Match", pageTag, http.StatusNotModified)
	person := "p_" + randomText(26)
	query := fmt.Sprintf("person=%s&lang=zh&holder=%s&seen=%s&offline=%s", person, randomText(120), randomText(60), randomText(18))
	get("/v1/opening?"+query, "Authorization", "Device "+person+"."+randomText(32), http.StatusOK)
	return conn, resumed
}

func randomText(n int) string {
	var text string
	for len(text) < n {
		text += rand.Text()
	}
	return text[:n]
}

// wireBytes adds the headers of Ethernet, IP and TCP, for packets of 1,500 bytes, and the packets that close a connection.
func wireBytes(b *testing.B, conn *net.TCPConn) (sent, received float64) {
	const headerBytes, payloadBytes, closingPackets = 66, 1448, 3
	var info *unix.TCPInfo
	raw, err := conn.SyscallConn()
	if err == nil {
		_ = raw.Control(func(fd uintptr) { info, err = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO) })
	}
	if info == nil || err != nil {
		b.Fatalf("the connection has no statistics: %v", err)
	}
	total := func(bytes uint64, segments uint32) float64 {
		return float64(bytes + (uint64(segments)+bytes/payloadBytes+closingPackets)*headerBytes)
	}
	return total(info.Bytes_sent, info.Segs_out), total(info.Bytes_received, info.Segs_in)
}

func residentBytes(b *testing.B, pid int) float64 {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, value, _ := strings.Cut(string(status), "VmRSS:")
	var kiB float64
	if _, err := fmt.Sscan(value, &kiB); err != nil {
		b.Fatal(err)
	}
	return kiB * 1024
}

// kernelSocketBytes is the size of the kernel's objects for an idle socket in an epoll set. It is 0 unless root asks.
func kernelSocketBytes() (sum float64) {
	slabs, _ := os.ReadFile("/proc/slabinfo")
	for line := range strings.Lines(string(slabs)) {
		var name string
		var active, objects, size float64
		_, _ = fmt.Sscan(line, &name, &active, &objects, &size) // the heading has no numbers
		switch name {
		case "TCP", "sock_inode_cache", "dentry", "filp", "eventpoll_epi", "eventpoll_pwq", "ep_head":
			sum += size
		}
	}
	return sum
}
