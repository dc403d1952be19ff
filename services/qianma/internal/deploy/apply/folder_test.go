package apply

import (
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/province"
)

var rewrite = flag.Bool("rewrite", false, "write testdata anew: read the difference before keeping it")

// TestTheFolderOfAHost writes the folders of the example and compares two with what
// stands in testdata: every file with its mode, and the contents of those that are the
// same each time. Keys and certificates are named alone.
func TestTheFolderOfAHost(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "province.yaml")
	if err := os.WriteFile(file, []byte(inventory.Example), 0o600); err != nil {
		t.Fatal(err)
	}
	data := filepath.Join(dir, "data")
	declineBackups(t, data)
	c := &Command{Source: Source{File: file, Data: data}, Folders: true}
	for range 2 { // the second changes nothing
		if err := c.Run(t.Context(), term.New(t.Output(), t.Output())); err != nil {
			t.Fatal(err)
		}
	}
	for _, host := range []string{"u1", "m3"} {
		got := show(t, province.Layout(data).HostFolder(host))
		golden := filepath.Join("testdata", host+".txt")
		if *rewrite {
			if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(golden)
		if err != nil {
			t.Fatal(err)
		}
		if got != string(want) {
			t.Errorf("the folder of %s is not as in %s; look at the difference with go test -rewrite and git diff", host, golden)
		}
	}
	if _, err := os.Stat(filepath.Join(data, "hosts", "u1", "parcel", "ca", "ca.key")); err == nil {
		t.Error("a host is given the key of the authority")
	}
}

// TestANewMachineGetsThePackage that was named for the others, and a host that has one keeps
// what it has.
func TestANewMachineGetsThePackage(t *testing.T) {
	dir := t.TempDir()
	file, pack, data := filepath.Join(dir, "province.yaml"), filepath.Join(dir, "qianma_1.deb"), filepath.Join(dir, "data")
	for path, text := range map[string]string{file: inventory.Example, pack: "a package"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	folder := province.Layout(data).HostFolder("u1")
	declineBackups(t, data)
	for _, c := range []struct{ named, there, gone string }{
		{pack, "qianma_1.deb", "spare/qianma_1.deb"},
		{"", "spare/qianma_1.deb", "qianma_1.deb"},
		{"", "spare/qianma_1.deb", "qianma_1.deb"},
	} {
		apply := &Command{Source: Source{File: file, Data: data, Package: strings.Fields(c.named)}, Folders: true}
		if err := apply.Run(t.Context(), term.New(t.Output(), t.Output())); err != nil {
			t.Fatal(err)
		}
		if raw, err := os.ReadFile(filepath.Join(folder, c.there)); string(raw) != "a package" {
			t.Errorf("with %q named, %s is not in the folder: %v", c.named, c.there, err)
		}
		if _, err := os.Stat(filepath.Join(folder, c.gone)); err == nil {
			t.Errorf("with %q named, %s is in the folder", c.named, c.gone)
		}
	}
}

// TestATimerAppliesNoChangeOfTheFile that somebody is at work on.
func TestATimerAppliesNoChangeOfTheFile(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "province.yaml")
	apply := func(text string, unattended bool) error {
		t.Helper()
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		c := &Command{Source: Source{File: file, Data: filepath.Join(dir, "data")}, Folders: true, Unattended: unattended}
		declineBackups(t, c.Data)
		return c.Run(t.Context(), term.New(t.Output(), t.Output()))
	}
	if err := apply(inventory.Example, false); err != nil {
		t.Fatal(err)
	}
	if err := apply(inventory.Example, true); err != nil {
		t.Errorf("the file is as it was: %v", err)
	}
	if err := apply(strings.Replace(inventory.Example, "10.188.1.12", "10.188.1.22", 1), true); !problem.Is(err, problem.Conflict) {
		t.Errorf("a host has another address: %v", err)
	}
	for _, line := range []string{"grants: one-operator", "drills: true", "log_level: debug", "memory: {vaccine: 999}", "names: [code.example]", "sudo: true", "public: {unicom: 'https://a.example', mobile: 'https://b.example'}"} {
		if err := apply(inventory.Example+line, true); !problem.Is(err, problem.Conflict) {
			t.Errorf("with %s: %v", line, err)
		}
	}
}

// show lists a tree, with the contents of what is no secret and no certificate.
func show(t *testing.T, dir string) string {
	t.Helper()
	var b strings.Builder
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		rel, _ := filepath.Rel(dir, path)
		fmt.Fprintf(&b, "== %s %o\n", rel, info.Mode().Perm())
		// The list of processes is the same for all hosts, and long.
		if kind := filepath.Ext(path); kind == ".pem" || kind == ".key" || strings.HasPrefix(rel, "parcel/secrets/") || strings.HasSuffix(rel, "topology.json") && !strings.Contains(dir, "u1") {
			return nil
		}
		raw, err := os.ReadFile(path)
		b.Write(raw)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// TestServesReachesOneDisplay: that of the host that says it, and no other process.
func TestServesReachesOneDisplay(t *testing.T) {
	dir := t.TempDir()
	source := Source{File: filepath.Join(dir, "province.yaml"), Data: filepath.Join(dir, "data")}
	if err := os.WriteFile(source.File, []byte(strings.Replace(inventory.Example, "u1: {", "u1: {serves: [codes], ", 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	declineBackups(t, source.Data)
	if err := (&Command{Source: source, Folders: true}).Run(t.Context(), term.New(t.Output(), t.Output())); err != nil {
		t.Fatal(err)
	}
	configs, _ := filepath.Glob(filepath.Join(source.Data, "hosts", "*", "parcel", "*", "*", "config.json"))
	var told []string
	for _, file := range configs {
		var c struct {
			Name   string
			Serves []string
		}
		raw, err := os.ReadFile(file)
		if err != nil || json.Unmarshal(raw, &c) != nil {
			t.Fatal(file, err)
		}
		for _, what := range c.Serves {
			told = append(told, c.Name+" "+what)
		}
	}
	if got := strings.Join(told, ", "); got != "unicom-display-1 codes" {
		t.Errorf("of %d processes were told: %q", len(configs), got)
	}
}

// Goal: nginx sends a display for codes alone what phones and gates ask, and nothing of the office.
func TestTheOfficePassesADisplayForCodesAlone(t *testing.T) {
	dir := t.TempDir()
	const more = "  u2: {carrier: unicom, address: 127.9.9.3, serves: [codes]}\n  u3: {carrier: unicom, address: 127.9.9.4}\n" +
		"public: {unicom: 'https://a.example', mobile: 'https://b.example'}\n"
	if _, err := applied(t, Command{Folders: true}, dir, more); err != nil {
		t.Fatal(err)
	}
	for _, carrier := range []string{"unicom", "mobile"} {
		read := func(name, pattern string) string {
			raw, err := os.ReadFile(filepath.Join(dir, "data", "public", carrier, name))
			found := regexp.MustCompile(pattern).FindSubmatch(raw)
			if found == nil {
				t.Fatalf("no %s in\n%s%v", pattern, raw, err)
			}
			return string(found[1])
		}
		servers := func(location string) string {
			return read("upstreams.conf", `upstream `+read("locations.conf", `location `+location+` \{ proxy_pass https://(\S+);`)+` \{([^}]*)`)
		}
		for location, want := range map[string]bool{"/": true, `~ \S+`: true, "/v1/": false} {
			if got := servers(location); strings.Contains(got, "127.9.9.3:") != want || !strings.Contains(got, "127.9.9.1:") || !strings.Contains(got, "127.9.9.2:") {
				t.Errorf("%s, location %s: %s", carrier, location, got)
			}
		}
		phones := regexp.MustCompile(read("locations.conf", `location ~ (\S+)`))
		for path, want := range map[string]bool{"opening": true, "code": true, "verify": true, "sessions/passes": true, "restrictions": false, "persons/names": false, "lists/1": false, "approvals": false} {
			if phones.MatchString("/v1/"+path) != want {
				t.Errorf("/v1/%s may go to it: %t", path, !want)
			}
		}
	}
}
