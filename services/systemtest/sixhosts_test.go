//go:build system

package systemtest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

// realm is the province of the example, on machines of a lab.
type realm struct {
	*lab
	hosts    map[string]*machine
	pack     string           // the package, where the operator has it
	programs string           // the same as a .tar.gz
	acked    []map[string]int // rows by kind, of each day that was uploaded
	people   []shown
	loads    []string // that went on while something was changed
	gaps     []string // the longest time without an upload in each

}

// newRealm has the operator's machine hold the package, and nothing else be there yet.
func newRealm(t *testing.T) *realm {
	t.Helper()
	pack := os.Getenv("QIANMA_PACKAGE")
	if pack == "" {
		t.Skip("QIANMA_PACKAGE names no package to install: make six-hosts")
	}
	r := &realm{lab: newLab(t), hosts: map[string]*machine{}, pack: filepath.Base(pack)}
	archives, err := filepath.Glob(filepath.Join(filepath.Dir(pack), "*.tar.gz"))
	if err != nil || len(archives) != 1 {
		t.Fatalf("the package %s has no .tar.gz beside it: %v", pack, err)
	}
	r.programs = filepath.Base(archives[0])
	for _, path := range []string{pack, archives[0]} {
		r.copy(path, filepath.Base(path))
	}
	return r
}

// copy gives the operator a file of this machine.
func (r *realm) copy(path, name string) {
	r.t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		r.t.Fatal(err)
	}
	r.file(r.desk, filepath.Join("root", name), string(raw))
}

// TestSixHosts goes the way of docs/operate/deploy.md: from a package and six machines that
// have nothing but sshd to a province that shows codes at both carriers. Then it changes all
// that can be changed, while tests are uploaded and codes are shown.
func TestSixHosts(t *testing.T) {
	r := newRealm(t)
	defer r.explain() // while the machines are on
	r.step("deploy", func() { r.deploy(); r.serve() })
	r.busy("replace", r.replace)
	r.busy("rotate", r.rotate)
	r.busy("upgrade", r.upgrade)
	r.step("undo", r.undo)
	r.busy("backup", r.backup)
	r.step("drills", r.drills)
	r.step("carrier", func() { r.rebuild("m1", "m2", "m3") })
	r.step("majority", func() { r.rebuild("u1", "u3") })
	r.step("restore", r.restore)
	r.told()
}

// told says what the changes cost those who upload.
func (r *realm) told() {
	r.t.Logf("longest time without an upload at %s tests/s: %s", rate, strings.Join(r.gaps, ", "))
}

// healthy waits until the province is well: breakers close a moment after what they saw fail.
func (r *realm) healthy() {
	r.t.Helper()
	eventually(r.t, "the province is healthy", func() bool { _, err := r.desk.try("qianma status --check"); return err == nil })
}

// explain prints what an operator would look at first when something has failed.
func (r *realm) explain() {
	if !r.t.Failed() {
		return
	}
	out, err := r.desk.try("qianma status")
	r.t.Logf("status: %v\n%s", err, out)
	for name, m := range r.hosts {
		raw, _ := os.ReadFile(filepath.Join(m.disk, "var/lib/qianma/logs/supervisor.log"))
		words, _ := os.ReadFile(m.words.Name())
		r.t.Logf("%s: its sshd said:\n%s\nits supervisor.log ends:\n%s", name, tail(words, 1000), tail(raw, 2000))
	}
}

// aHost is a line of province.yaml.
var aHost = regexp.MustCompile(`(?m)^  (\w+): \{carrier: \w+, address: ([\d.]+)`)

// deploy does what the page says under "First deployment".
func (r *realm) deploy() {
	r.t.Helper()
	begun := time.Now()
	r.types("dpkg -i " + r.pack)
	example := r.types("qianma plan --example | tee province.yaml")
	for _, h := range aHost.FindAllStringSubmatch(example, -1) {
		r.hosts[h[1]] = r.machine(h[1], h[2])
	}
	if len(r.hosts) != 6 {
		r.t.Fatalf("the example has %d hosts", len(r.hosts))
	}
	r.types("echo BACKUP_FOLDER=none >backup.env")
	r.types("qianma plan")
	r.types("qianma apply --package " + r.pack)
	r.healthy()
	r.t.Logf("deployed in %s", time.Since(begun).Round(time.Second))
}

// somebody is the person of the README; the test of somebodyElse is positive.
const (
	somebody     = "11010519491231002X"
	somebodyElse = "110105194912310038"
)

// serve uploads the tests of two people and a day of others, and wants the codes at both
// carriers.
func (r *realm) serve() {
	r.t.Helper()
	r.known(somebody, "negative", "green")
	r.known(somebodyElse, "positive", "red")
	r.green("data")
	r.upload(false)
}

// green wants both carriers to show a green code.
func (r *realm) green(data string) {
	r.t.Helper()
	eventually(r.t, "a green code at both carriers", func() bool {
		out, err := r.desk.try("qianma code show --data " + data + " " + somebody)
		return err == nil && strings.Contains(out, "unicom: GREEN") && strings.Contains(out, "mobile: GREEN")
	})
}

// dayFiles are the files of a day.
var dayFiles = []string{"registrations", "results", "doses"}

// decided are the counts of an upload's last line.
var decided = regexp.MustCompile(`accepted (\d+) \+ duplicate (\d+) \+ conflict (\d+) \+ rejected (\d+)`)

// upload sends another day and remembers how many rows were acknowledged. While a carrier is
// away rows are left in the spool, which the command says with its exit code.
func (r *realm) upload(away bool) {
	r.t.Helper()
	dir := fmt.Sprintf("day%d", len(r.acked)+1)
	r.types(fmt.Sprintf("qianma sample-day --people 1000 --seed %d --out %s", len(r.acked)+1, dir))
	acked := map[string]int{}
	for _, kind := range dayFiles {
		line := "qianma upload " + kind + " " + dir + "/" + kind + ".csv"
		if away {
			line += " --settle 1s || true"
		}
		n := r.counts(line)
		if acked[kind] = n[0]; n[0] == 0 {
			r.t.Fatalf("none of the %s was accepted", kind)
		}
	}
	r.acked = append(r.acked, acked)
}

// counts uploads, and returns how many rows were accepted, duplicates, in conflict and
// rejected.
func (r *realm) counts(line string) (n [4]int) {
	r.t.Helper()
	found := decided.FindStringSubmatch(r.types(line))
	if found == nil {
		r.t.Fatal("the upload did not say what became of its rows")
	}
	for i := range n {
		n[i], _ = strconv.Atoi(found[i+1]) // digits
	}
	return n
}

// holds wants everything that was acknowledged to be there, at all replicas alike. Files
// that differ by a byte are sent anew: the province knows each row or it does not.
func (r *realm) holds(data string) {
	r.t.Helper()
	r.types("qianma verify --wait 3m --data " + data)
	for i, acked := range r.acked {
		for _, kind := range dayFiles {
			file := fmt.Sprintf("day%d/%s.csv", i+1, kind)
			r.types("echo >>" + file)
			if n := r.counts("qianma upload " + kind + " " + file + " --data " + data); n[0] != 0 || n[1] != acked[kind] {
				r.t.Errorf("%s: of %d rows that were acknowledged %d are there, and %d were unknown", file, acked[kind], n[1], n[0])
			}
		}
	}
	r.green(data)
}

// replace destroys a host, and gives its place to a new machine at another address.
func (r *realm) replace() {
	r.t.Helper()
	r.burn(r.hosts["u2"])
	r.upload(false)
	r.hosts["u2"] = r.machine("u2", "10.188.1.22")
	r.types("qianma replace u2 10.188.1.22")
	r.healthy()
	r.holds("data")
}

// rotate replaces the authority and every certificate. Whoever had not taken up the new
// ones would be alone after the last step.
func (r *realm) rotate() {
	r.t.Helper()
	for _, step := range []string{"--authority trust", "--authority issue --all", "--authority retire"} {
		r.types("qianma renew " + step + " && qianma apply --unattended") // as the timer does
	}
	r.healthy()
	r.holds("data")
}

// upgrade has every process run another build. Two others go back by themselves: one whose
// displays do not start, and one whose middle stores come to other digests.
func (r *realm) upgrade() {
	r.t.Helper()
	r.unpack()
	if out := r.types("qianma upgrade next.tar.gz"); !strings.Contains(out, "all processes run qianma-next") {
		r.t.Error("the upgrade did not end well")
	}
	const marks = "node.Marks(s.store.Marks(), a.Origins)"
	odd := altered(r.t, "middlestored", "middle-store/service.go", marks, marks+`
		for o, m := range a.Origins {
			m.Digest = m.Digest[1:] + m.Digest[:1]
			a.Origins[o] = m
		}`)
	r.copy(filepath.Join(odd, "middlestored"), "odd")
	r.file(r.desk, "root/broken", "#!/bin/sh\n[ \"$1\" = --version ] && exit 0\necho no such luck\nexit 7\n")
	for _, bad := range []struct{ name, program, why string }{
		{"broken", "displayd", "display-"}, {"odd", "middlestored", "the replicas differ"},
	} {
		r.types(fmt.Sprintf("cp -al next/qianma-next next/qianma-%[1]s && install -m 755 %[1]s next/qianma-%[1]s/lib/qianma/%[2]s && %[3]s", bad.name, bad.program, packed(bad.name)))
		out, err := r.desk.try("qianma upgrade " + bad.name + ".tar.gz --wait 20s")
		r.t.Logf("%s: %s", bad.name, tail([]byte(out), 1000))
		if err == nil || !strings.Contains(out, "the upgrade was undone") || !strings.Contains(out, bad.why) {
			r.t.Errorf("a build that is %s was not taken back with the reason: %v", bad.name, err)
		}
		r.healthy()
	}
	r.holds("data")
}

// unpack makes a package with another build's name of the one that there is.
func (r *realm) unpack() {
	r.t.Helper()
	r.types("mkdir next && tar -xzf " + r.programs + " -C next && mv next/* next/qianma-next && " + packed("next"))
}

// packed writes next/qianma-NAME as a package.
func packed(name string) string {
	return fmt.Sprintf("tar -I 'gzip -1' -cf %s.tar.gz -C next qianma-%[1]s", name)
}

// rebuild loses several hosts at once, so that groups have no majority, and gives their places
// to machines at other addresses.
func (r *realm) rebuild(names ...string) {
	r.t.Helper()
	for _, name := range names {
		r.burn(r.hosts[name])
	}
	r.upload(true)
	for _, name := range names {
		old := r.hosts[name].address
		address := old[:len(old)-2] + "3" + old[len(old)-1:]
		r.hosts[name] = r.machine(name, address)
		r.types("sed -i 's/" + old + "/" + address + "/' province.yaml")
	}
	if out, err := r.desk.try("qianma apply --yes"); err == nil || !strings.Contains(out, "add --lost") {
		r.t.Errorf("nobody said that the machines are lost: %v\n%s", err, out)
	}
	r.types("qianma apply --yes --lost")
	r.types("qianma upload resume")
	r.healthy()
	r.holds("data")
}

// undo has a lab and a site send what is wrong for many people, somebody among them, and
// takes it back.
func (r *realm) undo() {
	r.t.Helper()
	const wrong = 300
	begun := time.Now()
	now := begun.UTC().Format(time.RFC3339)
	result := func(tube string, revision int) string {
		return fmt.Sprintf(`{"tube":%q,"lab":"lab-9","revision":%d,"outcome":"positive","tested_at":%q,"reported_at":%q}`+"\n", tube, revision, now, now)
	}
	var swabs strings.Builder
	results := result("T0001", 2)
	for i := range wrong {
		tube := fmt.Sprintf("W%04d", i)
		fmt.Fprintf(&swabs, `{"tube":%q,"pool":1,"site":"gy-009","sampled_at":%q,"document":{"kind":"resident","number":%q}}`+"\n", tube, now, newResident().number)
		results += result(tube, 1)
	}
	r.file(r.desk, "root/wrong-swabs.json", swabs.String())
	r.file(r.desk, "root/wrong-results.json", results)
	r.types("qianma upload registrations wrong-swabs.json")
	r.types("qianma upload results wrong-results.json")
	eventually(r.t, "the wrong result is seen", func() bool {
		out, err := r.desk.try("qianma code show " + somebody)
		return err == nil && !strings.Contains(out, "GREEN")
	})
	line := `qianma upload undo %s --from "` + begun.Add(-time.Second).UTC().Format(time.RFC3339) + `" --why "sent by mistake" --yes`
	for _, step := range [][2]string{
		{"results --lab lab-9 --pass data/secrets/passes/lab.pass --by lab-9", " of 301 results"},
		{"registrations --site gy-009", "300 of 300 registrations"},
	} {
		source := step[0]
		out := r.types(fmt.Sprintf(line, source))
		if !strings.Contains(out, step[1]+" are retracted") {
			r.t.Errorf("not all %s were taken back", source)
		}
		for said := range strings.Lines(out) { // somebody's tube is another lab's
			if said = strings.TrimSpace(said); strings.HasPrefix(said, "qianma access approve") {
				r.types(said)
			}
		}
		if out := r.types(fmt.Sprintf(line, source)); !strings.Contains(out, "no other") {
			r.t.Errorf("%s are taken back a second time", source)
		}
	}
	r.green("data")
}

// drills loses a process, a host and the line between the carriers. A drill that ends with 1
// took too long, which a machine that carries six may.
func (r *realm) drills() {
	r.t.Helper()
	for _, name := range []string{"kill-one-nucleic-node", "host-lost", "line-between-carriers"} {
		r.types("qianma drill run " + name + " || [ $? = 1 ]")
	}
	r.types("qianma drill recover --verify")
}

// backup copies a province that is at work.
func (r *realm) backup() {
	r.t.Helper()
	r.types("qianma backup /srv/backup")
	r.types("qianma backup /srv/backup --verify")
}

// restore loses all six hosts, and has the backup begin the province elsewhere: on the
// operator's machine alone.
func (r *realm) restore() {
	r.t.Helper()
	r.types("qianma backup /srv/backup") // what is new
	r.types("qianma backup /srv/backup --verify")
	for _, m := range r.hosts {
		r.burn(m)
	}
	again := "qianma restore /srv/backup --data new --key data/ca/backup.key"
	r.types(again)
	r.types("qianma up -d --data new")
	r.types(again)
	r.holds("new")
	for _, load := range r.loads {
		r.types("qianma load check load/" + load + " --data new")
	}
}
