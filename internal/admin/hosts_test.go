package admin

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/netfault/link"
)

// TestCutOnHosts cuts the line between two carriers of three machines, one way, and mends it.
// ssh runs its line here, and ip only writes down what it was told.
func TestCutOnHosts(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{ // each host has a folder of its own for its cuts
		"ssh": "#!/bin/sh\nfor line; do :; done\nexport AT=\"$5\"\nexec sh -c \"$(echo \"$line\" | sed \"s,/cuts,/cuts-$5,g\")\"\n",
		"ip":  "#!/bin/sh\necho \"$AT: $*\" >>" + dir + "/told\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	defer func(was string) { cutDir = was }(cutDir)
	cutDir = filepath.Join(dir, "cuts")
	w := &World{Hosts: []*Host{{Name: "u1", Carrier: "unicom", Address: "10.0.0.1", SSH: "root"}, {Name: "m1", Carrier: "mobile", Address: "10.0.0.2"}, {Name: "m2", Carrier: "mobile", Address: "10.0.0.3"}}}
	for _, h := range w.Hosts[1:] {
		h.SSH = "ops@" + h.Name
	}
	whole := link.Rule{ID: "drill-1", From: link.Selector{Carrier: "unicom"}, To: link.Selector{Carrier: "mobile"}, Cut: true}
	for _, other := range []link.Rule{{ID: "x", Cut: true}, {ID: "x", From: whole.From, To: whole.To, Delay: 1}, {ID: "x", From: link.Selector{Name: "unicom-nucleic-1"}, To: whole.To, Cut: true}} {
		if err := w.SetRule(t.Context(), other, time.Minute); !problem.Is(err, problem.Unsupported) {
			t.Errorf("%+v: %v", other, err)
		}
	}
	in, err := w.Rules(t.Context())
	if err = errors.Join(err, w.SetRule(t.Context(), whole, time.Second)); err != nil || len(in) != 0 {
		t.Fatal(in, err)
	}
	if in, err = w.Rules(t.Context()); err != nil || len(in) != 1 || in[0].ID != "drill-1" {
		t.Errorf("in force: %v, %v", in, err)
	}
	if err := w.RemoveRule(t.Context(), "drill-1"); err != nil {
		t.Fatal(err)
	}
	if in, err = w.Rules(t.Context()); err != nil || len(in) != 0 {
		t.Errorf("in force when it is over: %v, %v", in, err)
	}
	told, _ := os.ReadFile(filepath.Join(dir, "told"))
	want := "root@10.0.0.1: route replace blackhole 10.0.0.2\nroot@10.0.0.1: route replace blackhole 10.0.0.3\n"
	if !strings.HasPrefix(string(told), want) || strings.Count(string(told), "root@10.0.0.1: route del blackhole 10.0.0.3") != 1 {
		t.Errorf("the hosts were told:\n%s", told)
	}
}

// Every drill first looks for cuts. That needs no host that was installed by hand, and goes by ssh_port.
func TestDrillsLogInAsTheFileSays(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "ssh"), []byte("#!/bin/sh\n[ \"$5 $6\" = '-p 2222' ]\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	w := &World{Hosts: []*Host{{Name: "u1", SSH: "root@u1", SSHPort: 2222}, {Name: "m1"}}}
	if _, err := w.Rules(t.Context()); err != nil {
		t.Error(err)
	}
	whole := link.Rule{ID: "drill-1", From: link.Selector{Carrier: "unicom"}, To: link.Selector{Carrier: "mobile"}, Cut: true}
	if err := w.SetRule(t.Context(), whole, time.Second); !problem.Is(err, problem.Unsupported) {
		t.Errorf("a cut without a login: %v", err)
	}
}
