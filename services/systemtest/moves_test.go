//go:build system

package systemtest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// estate is a province on folders and loopback addresses of this machine. Unicom gains and loses
// hosts, in three racks; mobile has one.
type estate struct {
	*world
	root   string
	shards int
	kills  int
}

func newEstate(t *testing.T, shards, hosts int) *estate {
	e := emptyEstate(t)
	e.shards = shards
	writeFile(t, filepath.Join(e.root, "login"), "#!/bin/sh\nshift\nexec sh -c \"$1\"\n")
	e.must(e.apply(hosts)...)
	return e
}

// emptyEstate has no hosts yet. It switches off those that the test adds.
func emptyEstate(t *testing.T) *estate {
	e := &estate{root: t.TempDir()}
	e.world = &world{t: t, data: filepath.Join(e.root, "data"), enforced: true}
	t.Cleanup(func() {
		if t.Failed() {
			e.explain()
		}
		folders, _ := filepath.Glob(filepath.Join(e.root, "[um][0-9]"))
		for _, folder := range folders {
			e.switchOff(filepath.Base(folder))
		}
	})
	return e
}

func (e *estate) switchOff(host string) {
	if out, err := (&world{t: e.t, data: filepath.Join(e.root, host)}).try("down", "--wait", patience.String()); err != nil {
		e.t.Errorf("down of %s: %v\n%s", host, err, out)
	}
}

// file writes province.yaml with so many hosts of unicom.
func (e *estate) file(hosts int) string {
	host := func(name, carrier string, n int, more string) string {
		return fmt.Sprintf("  %s: {carrier: %s, address: 127.45.%d.%d, folder: %s, %s}\n", name, carrier, os.Getpid()%250, n, filepath.Join(e.root, name), more)
	}
	text := fmt.Sprintf("province: guizhou\nssh: me\nshards: {nucleic: %d}\nhosts:\n", e.shards) + host("m1", "mobile", 100, "rack: m")
	for i, runs := range []string{"[]", "[nucleic]", "[nucleic]", "[nucleic, display, middlestore], votes: false", "[nucleic]", "[nucleic]"}[:hosts] {
		text += host(fmt.Sprint("u", i+1), "unicom", i+1, fmt.Sprintf("rack: r%d, runs: %s", i%3, runs))
	}
	return writeFile(e.t.(*testing.T), filepath.Join(e.root, "province.yaml"), text)
}

// apply is the command that takes unicom to so many hosts.
func (e *estate) apply(hosts int) []string {
	return []string{"apply", e.file(hosts), "--yes", "--ssh", filepath.Join(e.root, "login"), "--wait", patience.String()}
}

type shardMap struct {
	Version int
	Holders [][]string
}

// placement is that of unicom's nucleic, the only one, as its first host has it.
func (e *estate) placement() shardMap {
	var topology struct{ Placements [1]shardMap }
	readJSON(e.t.(*testing.T), filepath.Join(e.root, "u1", "topology.json"), &topology)
	return topology.Placements[0]
}

type keptProcess struct {
	Name   string
	PID    int
	Ready  bool
	Shards []struct{ Role string }
}

func (e *estate) look() map[string]keptProcess {
	var r struct{ Processes []keptProcess }
	if err := json.Unmarshal([]byte(e.must("status", "-o", "json")), &r); err != nil {
		e.t.Fatal(err)
	}
	all := map[string]keptProcess{}
	for _, p := range r.Processes {
		all[p.Name] = p
	}
	return all
}

// even waits until so many processes each hold and lead their share.
func (e *estate) even(hosts int) {
	e.t.Helper()
	eventually(e.t, "shards and leaders are spread", func() bool {
		all := e.look()
		for i := range hosts {
			shards := all[fmt.Sprint("unicom-nucleic-", i+1)].Shards
			if len(shards) != 3*e.shards/hosts || len(slices.DeleteFunc(shards, func(s struct{ Role string }) bool { return s.Role != "leader" })) < e.shards/hosts {
				return false
			}
		}
		return true
	})
	e.must("plan", e.file(hosts), "--exit-code")
}

func (e *estate) refuses(want string, args ...string) {
	e.t.Helper()
	if out, err := e.try(args...); err == nil || !strings.Contains(out+err.Error(), want) {
		e.t.Errorf("qianma %s does not fail with %q: %v\n%s", args[0], want, err, out)
	}
}

// resize applies another number of hosts. At each move it kills, in turn, the holder that comes,
// the one that goes, the shard's leader, and apply, which is then repeated.
func (e *estate) resize(hosts int) {
	was, run := e.placement(), e.background(e.apply(hosts)...)
	defer func() { _ = run.cmd.Process.Kill() }()
	for {
		var now shardMap
		eventually(e.t, "the next move, or the end", func() bool {
			now = e.placement()
			select {
			case <-run.done:
				return true
			default:
				return now.Version > was.Version
			}
		})
		if now.Version == was.Version {
			e.t.Log(run.finish())
			return
		}
		for shard, to := range now.Holders {
			from := was.Holders[shard]
			comes := slices.IndexFunc(to, func(name string) bool { return !slices.Contains(from, name) })
			goes := slices.IndexFunc(from, func(name string) bool { return !slices.Contains(to, name) })
			if comes < 0 {
				continue
			}
			if victim := []string{to[comes], from[goes], from[0], ""}[e.kills%4]; victim != "" {
				e.kill(victim, run)
			} else {
				_ = run.cmd.Process.Kill()
				<-run.done
				e.t.Logf("killed apply after\n%s", run.text())
				run = e.background(e.apply(hosts)...)
			}
			e.kills++
		}
		was = now
	}
}

// kill holds apply back until the process serves again, so that no two are down at once.
func (e *estate) kill(name string, apply *background) {
	_ = apply.cmd.Process.Signal(syscall.SIGSTOP)
	eventually(e.t, name+" is killed", func() bool { _, err := e.try("kill", name); return err == nil }) // its supervisor may be taking up the map
	e.t.Log("killed " + name)
	eventually(e.t, name+" is back", func() bool {
		res, err := client.Get(fmt.Sprintf("http://127.45.%d.%s:7110/readyz", os.Getpid()%250, strings.TrimPrefix(name, "unicom-nucleic-")))
		return err == nil && res.Body.Close() == nil && res.StatusCode == 200
	})
	_ = apply.cmd.Process.Signal(syscall.SIGCONT)
}

// loaded uploads meanwhile at unicom alone, so that the other carrier hides no pause. It returns
// the ledger of what was acknowledged.
func (e *estate) loaded(seed int, do func()) string {
	dir := filepath.Join(e.root, fmt.Sprint("load-", seed))
	load := e.background("load", "scan", "--carriers", "unicom", "--spread", "--rate", rate, "--people", "100000", "--seed", fmt.Sprint(seed), "--duration", "1h",
		"--patience", patience.String(), "--tries", "100", "--watch=-1", "--read-back=-1", "--shared", "--quiet", "--out", dir)
	defer func() { _ = load.cmd.Process.Kill() }()
	do()
	_ = load.cmd.Process.Signal(syscall.SIGTERM)
	<-load.done
	var result struct {
		Streams []struct {
			Units    struct{ Acked, Failed, Unknown, Dropped int }
			Response struct{ P99, Max float64 } `json:"response_ms"`
		}
		Gaps []struct{ MS float64 } `json:"write_gaps"`
	}
	raw, _ := os.ReadFile(filepath.Join(dir, "result.json"))
	if json.Unmarshal(raw, &result) != nil || len(result.Streams) == 0 || len(result.Gaps) == 0 {
		e.t.Fatalf("the load has no result: %s", load.text())
	}
	s := result.Streams[0]
	e.t.Logf("%d tests; the longest pause of all uploads was %.0f ms; the slowest took %.0f ms, and 99%% under %.0f ms", s.Units.Acked, result.Gaps[0].MS, s.Response.Max, s.Response.P99)
	if u := s.Units; u.Acked == 0 || u.Failed+u.Unknown+u.Dropped > 0 {
		e.t.Errorf("not all were served: %+v\n%s", u, load.text())
	}
	return dir
}

// TestMovesUnderLoad goes from three hosts to six and back, with a kill at each move. Nothing that
// was acknowledged is lost, all replicas are equal, and nobody else is restarted.
func TestMovesUnderLoad(t *testing.T) {
	if testing.Short() {
		t.Skip("make moves runs it")
	}
	e := newEstate(t, 12, 3)
	e.even(3)
	before := e.look()
	var ledgers []string
	for _, hosts := range []int{6, 3} {
		ledgers = append(ledgers, e.loaded(hosts, func() { e.resize(hosts) }))
		e.even(hosts)
		e.says("equal in depth", "verify", "--deep", "--wait", patience.String())
	}
	for _, ledger := range ledgers {
		t.Log(e.must("load", "check", ledger))
	}
	for name, p := range e.look() {
		if p.PID != before[name].PID && !strings.HasPrefix(name, "unicom-nucleic") {
			t.Errorf("%s was restarted", name)
		}
	}
	if t.Logf("%d kills", e.kills); e.kills < 12 {
		t.Error("fewer moves were seen than half of the replicas need, there and back")
	}
}

// TestMovesAndCommandsGoByShard grows to two shards on six hosts, which share none. Commands have
// to tell the holders of one from those of the other. In the end a dead host is taken out.
func TestMovesAndCommandsGoByShard(t *testing.T) {
	e := newEstate(t, 2, 3)
	e.must("upload", "registrations", filepath.Join(e.day(300, 1), "registrations.csv"))
	if out := e.must(e.apply(6)...); strings.Contains(out, "restarts") || strings.Contains(out, "anew") || !strings.Contains(out, "moves from") {
		t.Errorf("hosts were added:\n%s", out)
	}
	e.even(6)
	e.says("equal in depth", "verify", "--deep", "--wait", patience.String())
	backups := filepath.Join(e.root, "backups")
	e.says(" 300 of them new", "backup", backups)

	holders := e.placement().Holders
	shard := slices.IndexFunc(holders, func(names []string) bool { return slices.Contains(names, "unicom-nucleic-6") })
	mates, others := slices.Sorted(slices.Values(holders[shard]))[:2], slices.Sorted(slices.Values(holders[1-shard]))
	host := func(process string) string { return strings.Replace(process, "unicom-nucleic-", "u", 1) }
	named := fmt.Sprintf("shard %d of nucleic", shard)
	e.switchOff("u6")
	e.refuses(named+" at unicom would have", "drain", host(mates[1]))
	e.must("drain", host(others[2]))
	e.refuses("are placed", "member", "remove", mates[0])
	e.says(named+" at unicom has no majority", "stop", mates[0], mates[1])
	e.refuses(named+" at unicom has no majority", "status", "--check", "--detail")
	e.refuses(named+" at unicom has no majority", "doctor")
	e.refuses(named+" at unicom cannot move", "plan", e.file(5))
	e.says("no holder of "+named+" at unicom", "backup", backups)
	e.must("stop", "mobile-nucleic-1")
	e.refuses("no holder of "+named+" answers", "backup", backups)

	e.must("start", mates[0], mates[1])
	e.says("equal: 300 facts", e.apply(5)...)
	e.must("plan", e.file(5), "--exit-code")
}
