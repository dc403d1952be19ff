//go:build system

package systemtest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// TestHostsUpgradeFromRelease06 follows the checklist of docs/operate/upgrade.md on the example's six hosts, which are
// folders and loopback addresses here. The command and the supervisors are those of 0.6 until the checklist's step 5.
func TestHostsUpgradeFromRelease06(t *testing.T) {
	older := olderBuild(t, release06)
	e := emptyEstate(t)
	e.build = older
	oldPackage, newPackage := e.pack(older), e.pack(bin)
	file, login := e.sixHosts(), e.loginWithOwnPrefix()
	apply := func(pack string) {
		t.Log(e.must("apply", file, "--package", pack, "--yes", "--ssh", login, "--wait", patience.String()))
	}
	apply(oldPackage)
	e.report(somebody, "T0001", "negative", "GREEN")
	e.report(somebodyElse, "T0002", "positive", "RED")

	var ledgers []string
	underLoad := func(step func()) {
		ledgers = append(ledgers, e.loaded(len(ledgers)+1, func() { e.watchingColours(step) }))
		eventually(t, "the province is healthy", func() bool { _, err := e.try("status", "--check"); return err == nil })
	}
	for _, pack := range []string{newPackage, oldPackage, newPackage} {
		underLoad(func() {
			e.says("all processes run "+strings.TrimSuffix(filepath.Base(pack), ".tar.gz"), "upgrade", pack)
		})
	}

	e.build = bin
	t.Log(e.must("plan", file))
	underLoad(func() {
		apply(newPackage)
		e.must("upgrade", "--finish")
	})
	e.must("plan", file, "--exit-code")
	e.says("equal in depth", "verify", "--deep", "--wait", patience.String())
	for _, ledger := range ledgers {
		t.Log(e.must("load", "check", ledger))
	}
	e.awaitShown(somebody, "GREEN")
	e.awaitShown(somebodyElse, "RED")
}

// sixHosts writes province.yaml.
func (e *estate) sixHosts() string {
	text := "province: guizhou\ndivision: 520000\nssh: me\nhosts:\n"
	for i, name := range []string{"u1", "u2", "u3", "m1", "m2", "m3"} {
		carrier, runs := []string{"unicom", "mobile"}[i/3], ""
		if i%3 == 2 {
			runs = ", runs: [nucleic, vaccine, display, backbone]"
		}
		text += fmt.Sprintf("  %s: {carrier: %s, address: 127.45.%d.%d, rack: %[1]s, folder: %[5]s%[6]s}\n",
			name, carrier, os.Getpid()%250, i+1, filepath.Join(e.root, name), runs)
	}
	return writeFile(e.t, filepath.Join(e.root, "province.yaml"), text)
}

// loginWithOwnPrefix returns a stand-in for ssh. Each host installs its package below a folder of its own, because the
// hosts share this machine's /usr/local.
func (e *estate) loginWithOwnPrefix() string {
	tar, err := exec.LookPath("tar")
	if err != nil {
		e.t.Fatal(err)
	}
	tools := e.t.TempDir()
	writeFile(e.t, filepath.Join(tools, "tar"), `#!/bin/sh
for word; do
	shift
	[ "$word" = /usr/local ] && word=$PREFIX
	set -- "$@" "$word"
done
exec `+tar+` "$@"
`)
	return writeFile(e.t, filepath.Join(tools, "login"), fmt.Sprintf(`#!/bin/sh
export PREFIX=%s/prefix-$1 PATH=%s:$PATH
export QIANMA=$PREFIX/bin/qianma
mkdir -p "$PREFIX"
exec sh -c "$2"
`, e.root, tools))
}

// pack writes a build's programs in the layout of the .tar.gz of `make package`.
func (e *estate) pack(build string) string {
	const script = `set -e
name=qianma-$("$1/qianma" --version)
mkdir -p "$name/bin" "$name/lib/qianma"
cp "$1/qianma" "$1"/*d "$name/lib/qianma/"
ln -s ../lib/qianma/qianma "$name/bin/qianma"
tar -c "$name" | gzip -1 >"$name.tar.gz"
printf %s "$PWD/$name.tar.gz"`
	c := exec.Command("sh", "-c", script, "pack", build)
	c.Dir = e.t.TempDir()
	out, err := c.CombinedOutput()
	if err != nil {
		e.t.Fatalf("packing %s: %v\n%s", build, err, out)
	}
	return string(out)
}

// report uploads a resident's test, and waits until both carriers show its colour.
func (e *estate) report(number, tube, outcome, colour string) {
	now := time.Now().UTC().Format(time.RFC3339)
	e.must("upload", "registrations", writeFile(e.t, filepath.Join(e.root, tube+"-swab.json"),
		fmt.Sprintf(`{"tube":%q,"pool":1,"site":"gy-001","sampled_at":%q,"document":{"kind":"resident","number":%q}}`, tube, now, number)))
	e.must("upload", "results", writeFile(e.t, filepath.Join(e.root, tube+"-result.json"),
		fmt.Sprintf(`{"tube":%q,"lab":"lab-1","outcome":%q,"tested_at":%q,"reported_at":%[3]q}`, tube, outcome, now)))
	e.awaitShown(number, colour)
}

func bothShow(out, colour string) bool {
	return strings.Contains(out, "unicom: "+colour) && strings.Contains(out, "mobile: "+colour)
}

func (e *estate) awaitShown(number, colour string) {
	e.t.Helper()
	eventually(e.t, "both carriers show "+colour, func() bool {
		out, err := e.try("code", "show", number)
		return err == nil && bothShow(out, colour)
	})
}

// watchingColours asks for the two known codes throughout a step. Both carriers must answer with the right colour.
func (e *estate) watchingColours(step func()) {
	ctx, stop := context.WithCancel(e.t.Context())
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer stop()
	watcher.Go(func() {
		for ticks := time.Tick(time.Second); ctx.Err() == nil; <-ticks {
			for number, colour := range map[string]string{somebody: "GREEN", somebodyElse: "RED"} {
				if out, err := e.try("code", "show", number); err != nil || !bothShow(out, colour) {
					e.t.Errorf("%s: want %s at both carriers: %v\n%s", time.Now().Format(time.TimeOnly), colour, err, out)
				}
			}
		}
	})
	step()
}
