package debug

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/cluster/topology"
	"qianma/cluster/web"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// named are invented numbers of each kind, as a careless log line would hold them.
var named = []string{"11010519491231002X", "520102199003071234", "110105491231002", "13800138000", "H12345678", "C1234567", "EA1234567", "p_abcdefghijklmnopqrstuvwxyz"}

// oneProcess makes the directory of a province with one process, which does not run.
func oneProcess(t *testing.T) (province.Layout, topology.Process) {
	dir, err := os.MkdirTemp("", "") // short enough for a socket's path
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	l := province.Layout(dir)
	p := topology.Process{Name: "unicom-nucleic-1", Carrier: "unicom", Subsystem: "nucleic", HTTP: "127.0.0.1:1"}
	if err := (&topology.Topology{Province: "x", Carriers: province.Carriers, Processes: []topology.Process{p}}).Save(l.Topology()); err != nil {
		t.Fatal(err)
	}
	endpoints := `{"province":"x","data":"` + string(l) + `","carriers":{}}`
	if err := errors.Join(os.MkdirAll(l.Logs(), 0o755), os.MkdirAll(l.Process(p), 0o755), os.WriteFile(l.Endpoints(), []byte(endpoints), 0o600)); err != nil {
		t.Fatal(err)
	}
	return l, p
}

// gather runs the command, and returns all files of its bundle.
func gather(t *testing.T, l province.Layout) string {
	c := &Command{Flags: province.Flags{Data: string(l)}, Out: filepath.Join(t.TempDir(), "x.tar.gz")}
	if err := c.Run(t.Context(), term.New(t.Output(), t.Output())); err != nil {
		t.Fatal(err)
	}
	return read(t, c.Out)
}

// Goal: a profile arrives byte for byte, although redaction would change it.
func TestTheFileHasACPUProfile(t *testing.T) {
	const profile = "\x1f\x8b 13800138000 \xff"
	l, p := oneProcess(t)
	socket, err := net.Listen("unix", web.Socket(l.Process(p)))
	if err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /debug/pprof/profile", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, profile) })
	process := &httptest.Server{Listener: socket, Config: &http.Server{Handler: mux}}
	process.Start()
	defer process.Close()
	if !strings.Contains(gather(t, l), profile) {
		t.Error("the profile is missing or changed")
	}
}

// TestNoPersonIsInTheFile writes numbers into every log and looks for them in what the
// command gathers.
func TestNoPersonIsInTheFile(t *testing.T) {
	l, p := oneProcess(t)
	words := "a line that stays\nperson " + strings.Join(named, " and document=") + "\n"
	for _, path := range []string{l.Log(p), l.SupervisorLog()} {
		if err := os.WriteFile(path, []byte(words), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	all := gather(t, l)
	if strings.Count(all, "a line that stays") != 2 {
		t.Error("the logs are not in the file")
	}
	for _, number := range named {
		if strings.Contains(all, number) {
			t.Errorf("the file holds %s", number)
		}
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	z, err := gzip.NewReader(bytes.NewReader(raw))
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	for r := tar.NewReader(z); ; {
		_, err := r.Next()
		if errors.Is(err, io.EOF) {
			return b.String()
		}
		if err == nil {
			_, err = io.Copy(&b, r)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestNumbersOfMachinesStay(t *testing.T) {
	for _, s := range []string{"seq 1234567", "time 1766168400123456789", "origin unicom/nucleic/0/18f2bbd64fd8fc73", "bytes 536870912", "port 7110"} {
		if Clean(s) != s {
			t.Errorf("%q became %q", s, Clean(s))
		}
	}
}

func TestCleanLeavesMeasures(t *testing.T) {
	const measures = "a_bucket{le=\"2.147483648000001\"} 0.147483648000001\nb_sum 1.13800138000e+09\n"
	for text, want := range map[string]string{
		measures:                     measures,
		"a{who=\"13800138000\"} 0.5": "a{who=\"(taken out)\"} 0.5",
		"see No.13800138000":         "see No.(taken out)",
		"tls://li:secret@n:4222":     "tls://xxxxx@n:4222",
	} {
		if got := Clean(text); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
