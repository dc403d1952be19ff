//go:build system

package systemtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// release is an earlier build: its commit, the Go that builds it, and the variable that may
// name a directory with its programs.
type release struct {
	name, commit, toolchain, variable string
}

var (
	release01 = release{"release 0.1", "c990a14", "go1.26.8", "QIANMA_RELEASE_01"}
	release02 = release{"release 0.2", "186629e", "go1.27.3", "QIANMA_RELEASE_02"}
	release03 = release{"release 0.3", "61cf561c", "go1.27.3", "QIANMA_RELEASE_03"}
	release04 = release{"release 0.4", "3866c856", "go1.27.3", "QIANMA_RELEASE_04"}
	release05 = release{"release 0.5", "068f4a32", "go1.27.3", "QIANMA_RELEASE_05"}
	release06 = release{"release 0.6", "44ee895f", "go1.27.5", "QIANMA_RELEASE_06"}
)

func TestUpgradeFromRelease01(t *testing.T) { stopAndUpgradeFrom(t, release01) }
func TestUpgradeFromRelease02(t *testing.T) { stopAndUpgradeFrom(t, release02) }
func TestUpgradeFromRelease03(t *testing.T) { stopAndUpgradeFrom(t, release03) }
func TestUpgradeFromRelease04(t *testing.T) { stopAndUpgradeFrom(t, release04) }
func TestUpgradeFromRelease05(t *testing.T) { stopAndUpgradeFrom(t, release05) }
func TestUpgradeFromRelease06(t *testing.T) { rollFrom(t, release06) }

// A deployment of release 0.5 has twelve shards, and keeps them. Its backup restores into this build.
func TestUpgradeFromRelease05WithTwelveShards(t *testing.T) {
	older := olderBuild(t, release05)
	f := newFleet(t, older, "--shards", "nucleic=12")
	f.under(func() { f.arrive(release05.name) })
	backedUp := slices.Clone(f.people)
	f.mustWith(older, "backup", f.backups())
	f.restartFinished()
	if shards, _ := filepath.Glob(filepath.Join(f.data, "unicom", "unicom-nucleic-1", "replica", "shard-*")); len(shards) != 12 {
		t.Errorf("a replica of nucleic has %d shards after the upgrade", len(shards))
	}
	f.equal()
	f.halted()
	f.must("down", "--wait", patience.String())

	restored := &fleet{world: newWorld(t), people: backedUp}
	restore := []string{"restore", f.backups(), "--key", filepath.Join(f.data, "ca", "backup.key"), "--wait", patience.String()}
	restored.must(restore...) // the secrets
	restored.up()
	restored.must(restore...) // the facts
	restored.arrive("the restore")
	restored.equal()
	restored.halted()
}

// stopAndUpgradeFrom stops a province that a release made, and starts it with this build. All that it stored must open.
func stopAndUpgradeFrom(t *testing.T, r release) {
	f := newFleet(t, olderBuild(t, r))
	f.under(func() { f.arrive(r.name) })
	f.restartFinished()
	f.startWithCodeServers()
}

// restartFinished stops the older release, starts this build, and finishes the upgrade under load.
func (f *fleet) restartFinished() {
	f.t.Helper()
	f.mustWith(f.programs, "down", "--wait", patience.String())
	f.up()
	f.arrive("this build, not finished")
	f.under(func() {
		f.must("upgrade", "--finish")
		f.arrive("this build, finished")
	})
}

// rollFrom takes a province that a release made to this build while
// tests are uploaded and codes are shown: process by process, back again, over for
// good, and then `qianma upgrade --finish`.
//
// Nothing that was acknowledged may be lost, no replica may halt, and nobody may be
// shown a wrong colour by any display of either build. Afterwards a replica whose
// rules differ follows the others, and leads by its own.
func rollFrom(t *testing.T, r release) {
	older := olderBuild(t, r)
	f := newFleet(t, older, "--access", "observe")
	f.arrive(r.name)
	f.under(func() {
		f.roll(bin, 1, 2, 3)
		f.arrive("both builds, all processes new")
		f.roll(older, 3, 1)
		f.arrive("both builds, some processes old")
		f.roll(older, 2)
		f.arrive("back at " + r.name)
		f.roll(bin, 2, 1, 3)
	})
	f.says("every group is at the newest format", "upgrade")
	f.under(func() {
		out := f.must("upgrade", "--finish")
		t.Log(strings.TrimSpace(out))
		f.arrive("this build, finished")
		f.odd()
	})
	f.startWithCodeServers()
}

// startWithCodeServers has a supervisor of this build find everything that was stored, and add code servers.
func (f *fleet) startWithCodeServers() {
	f.t.Helper()
	f.must("down", "--wait", patience.String())
	f.up("--with", "codeserver")
	f.arrive("this build, started anew")
	for _, p := range f.people {
		f.awaitColour("mobile-codeserver-1", p.person, p.colour)
	}
	f.booksFirst()
	f.equal()
	f.halted()
}

// olderBuild returns a directory with the programs of a release.
func olderBuild(t *testing.T, r release) string {
	t.Helper()
	if dir := os.Getenv(r.variable); dir != "" {
		return dir
	}
	if testing.Short() {
		t.Skip("building " + r.name + " takes minutes: make upgrade")
	}
	if exec.Command("git", "cat-file", "-e", r.commit+"^{commit}").Run() != nil {
		t.Skip("git does not have " + r.name + " here")
	}
	source, programs := filepath.Join(t.TempDir(), "source"), t.TempDir()
	run := func(dir, name string, args ...string) {
		t.Helper()
		c := exec.Command(name, args...)
		c.Dir, c.Env = dir, append(os.Environ(), "GOTOOLCHAIN="+r.toolchain, "GOFLAGS="+os.Getenv("GOFLAGS")+" -buildvcs=false -trimpath", "CGO_ENABLED=0")
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("%s %v: %v\n%s", name, args, err, out)
		}
	}
	run(".", "git", "worktree", "add", "--detach", source, r.commit)
	t.Cleanup(func() { run(".", "git", "worktree", "remove", "--force", source) })
	run(source, "go", append([]string{"build", "-o", programs + "/"}, "./services/...")...)
	return programs
}

// fleet is a province whose programs are exchanged while it runs.
type fleet struct {
	*world
	programs string // where its supervisor finds them
	people   []*watched
	acked    int
	met      atomic.Int64 // codes that were looked at while something went on
}

// watched is somebody whose colour is known.
type watched struct {
	person, since string
	colour        string
	never         []string // colours that would be wrong at any time
}

func newFleet(t *testing.T, from string, flags ...string) *fleet {
	f := &fleet{world: &world{t: t, data: filepath.Join(t.TempDir(), "data")}, programs: t.TempDir()}
	f.install(from, append(daemonsIn(from), "qianma")...)
	t.Cleanup(func() {
		if t.Failed() {
			f.explain()
		}
		if out, err := f.try("down", "--wait", patience.String()); err != nil {
			t.Errorf("down: %v\n%s", err, out)
		}
	})
	f.mustWith(f.programs, append([]string{"up", "--detach", "--wait", patience.String()}, flags...)...)
	return f
}

// mustWith runs a command with the qianma of another build.
func (f *fleet) mustWith(build string, args ...string) {
	f.t.Helper()
	if out, err := exec.Command(filepath.Join(build, "qianma"), append(args, "--data", f.data)...).CombinedOutput(); err != nil {
		f.t.Fatalf("%s: %v\n%s", args[0], err, out)
	}
}

var daemons = []string{"nucleicd", "displayd", "vaccined", "middlestored", "backboned"}

// daemonsIn adds the code server to daemons if a build has it, as builds do from release 0.4 on.
func daemonsIn(build string) []string {
	if _, err := os.Stat(filepath.Join(build, "codeserverd")); err != nil {
		return daemons
	}
	return append([]string{"codeserverd"}, daemons...)
}

// install puts programs in the place of those that run; a process takes its own with
// its next start.
func (f *fleet) install(from string, programs ...string) {
	f.t.Helper()
	for _, name := range programs {
		raw, err := os.ReadFile(filepath.Join(from, name))
		if err == nil {
			err = os.WriteFile(filepath.Join(f.programs, "."+name), raw, 0o700)
		}
		if err == nil {
			err = os.Rename(filepath.Join(f.programs, "."+name), filepath.Join(f.programs, name))
		}
		if err != nil {
			f.t.Fatal(err)
		}
	}
}

// roll restarts one process of each group after the other with the programs of a
// build, and waits for each to be ready.
func (f *fleet) roll(build string, ordinals ...int) {
	f.t.Helper()
	f.install(build, daemonsIn(build)...)
	for _, ordinal := range ordinals {
		var names []string
		for _, name := range append(f.processes(), "unicom-backbone-1", "mobile-backbone-1") {
			if strings.HasSuffix(name, fmt.Sprint("-", ordinal)) {
				names = append(names, name)
			}
		}
		f.must(append([]string{"restart"}, names...)...)
		eventually(f.t, "the province is well again", func() bool { _, err := f.try("status", "--check"); return err == nil })
	}
}

// under has tests uploaded and codes shown while something is done. What was
// acknowledged is read back, and no code may be wrong at any moment.
func (f *fleet) under(do func()) {
	f.t.Helper()
	var over atomic.Bool
	var wg sync.WaitGroup
	people := slices.Clone(f.people)
	wg.Go(func() {
		for !over.Load() {
			for _, p := range people {
				f.look(p)
			}
		}
	})
	wg.Go(func() {
		for seed := 1; !over.Load(); seed++ {
			r, _ := f.tally("batch")
			f.acked += r.Acked
			if r.broken() || r.Unknown > 0 || r.Acked == 0 || r.Ledger == nil || r.Ledger.Visible != r.Acked {
				f.t.Errorf("tests under way: %+v, %+v", r, r.Ledger)
			}
		}
	})
	do()
	over.Store(true)
	wg.Wait()
	f.t.Logf("%d tests acknowledged and read back, %d codes looked at", f.acked, f.met.Load())
}

// look asks every display for somebody's colour, and returns whether all said what is
// right. One that lacks data shows less, and is no lie; red for green is.
func (f *fleet) look(p *watched) (right bool) {
	right = true
	for _, carrier := range []string{"unicom", "mobile"} {
		for ordinal := 1; ordinal <= 3; ordinal++ {
			display := fmt.Sprintf("%s-display-%d", carrier, ordinal)
			res, err := client.Get(f.url(display) + "/v1/code?person=" + p.person)
			if err != nil {
				right = false
				continue
			}
			raw, err := io.ReadAll(io.LimitReader(res.Body, 1<<20))
			res.Body.Close()
			var a answer
			if err != nil || res.StatusCode != http.StatusOK || json.Unmarshal(raw, &a) != nil {
				right = false
				continue
			}
			f.met.Add(1)
			right = right && a.Colour == p.colour
			if slices.Contains(p.never, a.Colour) {
				f.t.Errorf("%s shows %s to somebody who is %s since %s: %s", display, a.Colour, p.colour, p.since, raw)
			}
		}
	}
	return right
}

// arrive has people of each kind arrive, and waits until all displays show them, and
// everybody who came before, rightly.
func (f *fleet) arrive(when string) {
	f.t.Helper()
	n := len(f.people)
	now := time.Now().UTC()
	for i, kind := range []struct{ outcome, colour, never string }{
		{"negative", "green", "red"}, {"positive", "red", "green"}, {"restricted", "red", "green"}, {"released", "green", ""},
	} {
		document := map[string]string{"kind": "passport", "number": fmt.Sprintf("E%08d", n+i), "country": "DEU"}
		var person struct{ Person string }
		f.send(doors("display", i), "/v1/persons/resolve", map[string]any{"document": document}, &person)
		tube := fmt.Sprintf("U%07d", n+i)
		var done struct{ Accepted, Conflict, Duplicate int }
		f.send(doors("nucleic", i), "/v1/registrations?ack=replicated&wait=30s", map[string]any{"tube": tube, "pool": 1, "site": "gy-001", "sampled_at": now.Add(-time.Hour), "document": document}, &done)
		outcome := kind.outcome
		if outcome != "positive" {
			outcome = "negative"
		}
		f.send(doors("nucleic", i+1), "/v1/results?ack=replicated&wait=30s", map[string]any{"tube": tube, "lab": "lab-1", "outcome": outcome, "tested_at": now, "reported_at": now}, &done)
		if kind.outcome == "restricted" || kind.outcome == "released" {
			f.restrict(person.Person, i, kind.outcome == "released")
		}
		f.people = append(f.people, &watched{person: person.Person, since: when, colour: kind.colour, never: strings.Fields(kind.never)})
	}
	for _, p := range f.people {
		eventually(f.t, when+": every display shows "+p.colour+" to who is so since "+p.since, func() bool { return f.look(p) })
	}
}

func (f *fleet) restrict(person string, i int, release bool) {
	f.t.Helper()
	now := time.Now().UTC() // said, so that what is sent twice is one fact
	by := map[string]any{"person": person, "at": now, "evidence": "seat beside a case", "source": "520100", "operator": "a-1", "approver": "b-2"}
	with := func(more map[string]any) map[string]any {
		for k, v := range by {
			more[k] = v
		}
		return more
	}
	var done any
	f.send(doors("display", i), "/v1/restrictions?ack=replicated&wait=30s", with(map[string]any{"reason": "close_contact", "from": now, "until": now.Add(7 * 24 * time.Hour)}), &done)
	if !release {
		return
	}
	var held struct{ Restrictions []struct{ ID string } }
	try := 0
	eventually(f.t, "the restriction can be looked at", func() bool {
		try++
		res, err := client.Get(f.url(doors("display", try)[0]) + "/v1/restrictions?person=" + person)
		if err != nil {
			return false
		}
		defer res.Body.Close()
		held.Restrictions = nil
		return json.NewDecoder(res.Body).Decode(&held) == nil && len(held.Restrictions) == 1
	})
	f.send(doors("display", i), "/v1/releases?ack=replicated&wait=30s", with(map[string]any{"restrictions": []string{held.Restrictions[0].ID}, "reason": "no contact after all"}), &done)
}

// odd has one replica run rules that nobody else has: they refuse the site gy-odd. It
// takes what others judged, and refuses the site once it leads.
func (f *fleet) odd() {
	f.t.Helper()
	const name = "unicom-nucleic-2"
	built := oddBuild(f.t)
	for leads := true; leads; leads = f.leader("unicom", "nucleic") == name {
		f.install(built, "nucleicd")
		f.must("restart", name)
		f.install(bin, "nucleicd") // for everybody who is restarted from now on
	}
	register := func(tube, site string) (status int, answer []byte) {
		document := map[string]string{"kind": "passport", "number": "E" + tube[1:] + "0", "country": "DEU"}
		return f.post([]string{name}, "/v1/registrations?ack=replicated&wait=30s", map[string]any{"tube": tube, "pool": 1, "site": site, "sampled_at": time.Now().Add(-time.Hour), "document": document})
	}
	if status, answer := register("V0000001", "gy-odd"); status != http.StatusOK {
		f.t.Errorf("a leader with the usual rules: %d %s", status, answer)
	}
	f.lead(name)
	if status, answer := register("V0000002", "gy-odd"); status != http.StatusBadRequest {
		f.t.Errorf("a leader with rules of its own: %d %s", status, answer)
	}
	if status, answer := register("V0000003", "gy-001"); status != http.StatusOK {
		f.t.Errorf("a leader with rules of its own, on what they allow: %d %s", status, answer)
	}
	f.must("restart", name)
}

// lead has a process lead its group: other leaders are restarted until it does.
func (f *fleet) lead(name string) {
	f.t.Helper()
	carrier, rest, _ := strings.Cut(name, "-")
	subsystem, _, _ := strings.Cut(rest, "-")
	for range 30 {
		leader := f.leader(carrier, subsystem)
		if leader == name {
			return
		}
		f.must("restart", leader)
	}
	f.t.Fatalf("%s never came to lead", name)
}

// oddBuild is this build with another rule.
func oddBuild(t testing.TB) string {
	t.Helper()
	const check = "if code := Check(f, at); code != \"\" {"
	return altered(t, "nucleicd", "nucleic/rules/rules.go", check, `if f.Kind == nucleicpb.KindRegistered && string(f.Registered.Site) == "gy-odd" {
		return rejected(Malformed)
	}
	`+check)
}

// altered builds a program with another text in one of its files, and returns its directory.
// The sources stay as they are.
func altered(t testing.TB, program, file, is, becomes string) string {
	t.Helper()
	dir := t.TempDir()
	source, err := filepath.Abs("../../" + file)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := os.ReadFile(source)
	if err != nil {
		t.Fatal(err)
	}
	odd := strings.Replace(string(raw), is, becomes, 1)
	if odd == string(raw) {
		t.Fatalf("%s has no place for another text", file)
	}
	overlay, err := json.Marshal(map[string]any{"Replace": map[string]string{source: filepath.Join(dir, "odd.go")}})
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "odd.go"), []byte(odd), 0o600)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "overlay.json"), overlay, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	build := exec.Command("go", "build", "-overlay", filepath.Join(dir, "overlay.json"), "-o", dir+"/", "qianma/services/"+program)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building another %s: %v\n%s", program, err, out)
	}
	return dir
}

// doors are the processes of a subsystem, from the nth on.
func doors(subsystem string, n int) (names []string) {
	for i := range 6 {
		names = append(names, fmt.Sprintf("%s-%s-%d", []string{"unicom", "mobile"}[(n+i)%2], subsystem, 1+(n+i/2)%3))
	}
	return names
}

// send has somebody do what has to be done.
func (f *fleet) send(doors []string, path string, body, into any) {
	f.t.Helper()
	status, answer := f.post(doors, path, body)
	if status != http.StatusOK || json.Unmarshal(answer, into) != nil {
		f.t.Fatalf("%s %v: %d %s", path, body, status, answer)
	}
}

// post asks processes in turn, as callers do, until one has done it or refused it: the
// same content is one fact however often it is sent.
func (f *fleet) post(doors []string, path string, body any) (status int, answer []byte) {
	f.t.Helper()
	raw, err := json.Marshal(body)
	if err != nil {
		f.t.Fatal(err)
	}
	last, try := "", 0
	defer func() {
		if f.t.Failed() {
			f.t.Logf("%s %s: %s", path, raw, last)
		}
	}()
	eventually(f.t, "somebody does "+path, func() bool {
		res, err := client.Post(f.url(doors[try%len(doors)])+path, "application/json", bytes.NewReader(raw))
		if try++; err != nil {
			last = err.Error()
			return false
		}
		defer res.Body.Close()
		answer, err = io.ReadAll(io.LimitReader(res.Body, 1<<20))
		last, status = string(answer), res.StatusCode
		return err == nil && (status == http.StatusOK || status == http.StatusBadRequest)
	})
	return status, answer
}

// halted wants no replica to have stopped because of what it read or judged.
func (f *fleet) halted() {
	f.t.Helper()
	logs, err := filepath.Glob(filepath.Join(f.data, "logs", "*.log"))
	if err != nil || len(logs) == 0 {
		f.t.Fatal("no logs", err)
	}
	for _, log := range logs {
		raw, err := os.ReadFile(log)
		if err != nil {
			f.t.Fatal(err)
		}
		for line := range bytes.Lines(raw) {
			if bytes.Contains(line, []byte("this process must stop")) || bytes.Contains(line, []byte("a fact was set aside")) {
				f.t.Errorf("%s: %s", filepath.Base(log), line)
			}
		}
	}
}
