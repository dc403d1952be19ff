package inventory

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
)

// good is a file without a mistake; each case below changes a part of it.
const good = `province: guizhou
division: 520000
ssh: root
hosts:
  u1: {carrier: unicom, address: 10.1.1.11, rack: ua}
  u2: {carrier: unicom, address: 10.1.1.12, rack: ub}
  u3: {carrier: unicom, address: 10.1.1.13, rack: uc}
  m1: {carrier: mobile, address: 10.2.1.11, rack: ma}
  m2: {carrier: mobile, address: 10.2.1.12, rack: mb}
  m3: {carrier: mobile, address: 10.2.1.13, rack: mc, runs: [nucleic, vaccine, display, backbone]}
`

func TestAGoodFile(t *testing.T) {
	f, err := Parse("province.yaml", []byte(good))
	if err != nil {
		t.Fatal(err)
	}
	if f.Division != "520000" || f.Hosts["u1"].Folder != DefaultFolder || f.Hosts["u1"].Port != DefaultPort || f.Hosts["m2"].SSH != "root" {
		t.Errorf("read as %+v, u1 %+v", f, f.Hosts["u1"])
	}
	if got := f.Running("mobile", "middlestore"); !slices.Equal(got, []string{"m1", "m2"}) {
		t.Errorf("middle stores of mobile run on %v", got)
	}
	if notes := f.Notes(); len(notes) != 0 {
		t.Errorf("notes on a good file: %q", notes)
	}
}

func TestTheExampleIsGood(t *testing.T) {
	f, err := Parse("province.yaml", []byte(Example))
	if err != nil || len(f.Notes()) != 0 || len(f.Hosts) != 6 {
		t.Errorf("%v; notes %q", err, f.Notes())
	}
}

// TestMistakesAreNamed changes one thing at a time: the message names the line, the
// field and a way out.
func TestMistakesAreNamed(t *testing.T) {
	for _, c := range []struct {
		name, old, new string
		want           []string
	}{
		{"unknown field", "rack: ua", "shelf: ua", []string{"line 5", "no field shelf", "carrier, address"}},
		{"unknown field of the province", "ssh: root", "user: root", []string{"line 3", "no field user", "hosts"}},
		{"serves what there is not", "rack: ua", "serves: [code]", []string{"line 5", "hosts.u1.serves", "write [codes]"}},
		{"serves no codes", "rack: ua", "serves: [office]", []string{"line 5", "cannot serve [office]"}},
		{"serves without a display", "runs: [nucleic, vaccine, display, backbone]", "runs: [nucleic, vaccine, backbone], serves: [codes]", []string{"m3 runs no display"}},
		{"nobody serves the office", "rack: ua}\n  u2: {carrier: unicom, address: 10.1.1.12, rack: ub}\n  u3: {", "serves: [codes]}\n  u2: {carrier: unicom, address: 10.1.1.12, serves: [codes]}\n  u3: {serves: [codes], ", []string{"no display of unicom serves the office"}},
		{"address twice", "10.1.1.13", "10.1.1.12", []string{"line 7", "hosts.u3.address", "address of u2"}},
		{"address twice, spelt in another way", "10.1.1.13", "'::ffff:10.1.1.12'", []string{"line 7", "address of u2"}},
		{"no address", "10.1.1.13", "10.1.1.300", []string{"line 7", "IP address"}},
		{"an address with a port", "10.1.1.13", "'u3.example:22'", []string{"line 7", "IP address"}},
		{"a folder of the system", "ssh: root", "folder: /var/lib/", []string{"line 3", "cannot hold the data"}},
		{"a way to one", "ssh: root", "folder: /srv/../etc/qianma", []string{"line 3", "cannot hold the data"}},
		{"somebody's home", "ssh: root", "folder: /home/li", []string{"line 3", "cannot hold the data"}},
		{"a folder that a shell would read", "ssh: root", "folder: /srv/r&d", []string{"line 3", "cannot hold the data"}},
		{"a folder that systemd would read", "ssh: root", "folder: /srv/%h", []string{"line 3", "cannot hold the data"}},
		{"a URL among the names", "ssh: root", "names: ['https://code.example']", []string{"line 3", "no host name"}},
		{"NATS at no address", "ssh: root", "nats: {unicom: [not a url]}", []string{"line 3", "no address of a server"}},
		{"etcd by the scheme of NATS", "ssh: root", "etcd: {unicom: ['tls://e:2379']}", []string{"line 3", "https://"}},
		{"servers of another carrier", "ssh: root", "nats: {telecom: ['tls://n:4222']}", []string{`no carrier "telecom"`}},
		{"a port in the login", "ssh: root", "ssh: 'root@gate:2222'", []string{"line 3", "ssh_port"}},
		{"a second document", "backbone]}\n", "backbone]}\n---\naccess: observe\n", []string{"line 11", "another document"}},
		{"a mistake that is merged", "  m1: {carrier: mobile, address: 10.2.1.11, rack: ma}", "  <<: {m1: {carrier: mobile, address: 10.2.1.12}}", []string{"line 9", "address of m1"}},
		{"a mapping that holds itself", "hosts:", "hosts: &all\n  <<: *all", []string{"itself"}},
		{"every address", "10.1.1.13", "0.0.0.0", []string{"line 7", "IP address"}},
		{"two carriers in one rack", "rack: ma", "rack: ua", []string{"line 8", "hosts.m1.rack", "rack of u1"}},
		{"an even number of voters", "runs: [nucleic, vaccine, display, backbone]", "runs: [vaccine, display, backbone]", []string{"line 9", "2 hosts of mobile vote on nucleic", "let 1 or 3"}},
		{"an even number of displays", "rack: ua", "votes: false", []string{"2 hosts of unicom vote on display", "votes: false"}},
		{"no display votes", "carrier: mobile", "votes: false, carrier: mobile", []string{"no display of mobile votes"}},
		{"votes without a display", "display, backbone]", "backbone], votes: false", []string{"line 10", "hosts.m3.votes"}},
		{"an even number of replicas", "ssh: root", "replicas: 2", []string{"line 3", "write 3 or 5"}},
		{"two backbones", "runs: [nucleic, vaccine, display, backbone]", "runs: [nucleic, vaccine, display]", []string{"2 backbones of mobile", "let 1 or 3"}},
		{"nobody", "carrier: mobile", "carrier: unicom", []string{"nobody runs nucleic at mobile"}},
		{"another carrier", "u1: {carrier: unicom", "u1: {carrier: telecom", []string{"line 5", `no carrier "telecom"`, "unicom or mobile"}},
		{"another subsystem", "[nucleic, vaccine", "[nucleic, vaccines", []string{"line 10", "no subsystem vaccines"}},
		{"a subsystem twice", "[nucleic, vaccine", "[nucleic, nucleic, vaccine", []string{"line 10", "nucleic stands twice"}},
		{"a host twice", "u2:", "u1:", []string{"line 6", "u1 stands twice", "line 5"}},
		{"a province without a name", "province: guizhou", "province: ''", []string{"line 1", "province"}},
		{"a division of a city", "520000", "520100", []string{"line 2", "GB/T 2260"}},
		{"a number that is none", "ssh: root", "port: many", []string{"line 3", "whole number"}},
		{"an option for ssh", "ssh: root", "ssh: -oProxyCommand=x", []string{"nobody can log in"}},
		{"a folder that is the root", "ssh: root", "folder: /", []string{"cannot hold the data"}},
		{"ports that are lent", "ssh: root", "port: 40000", []string{"line 3", "ports"}},
		{"traces to no collector", "ssh: root", "traces: 10.188.0.1", []string{"line 3", "traces", "http://10.188.0.1:4318"}},
		{"traces of more than all", "ssh: root", "traces_ratio: 2", []string{"line 3", "traces_ratio", "from 0 to 1"}},
		{"a part of a core", "ssh: root", "proxy: {server_cores: 0.5}", []string{"line 3", "proxy.server_cores", "0.5 is less than one core"}},
		{"an empty limit", "ssh: root", "hourly_limits: {people: }", []string{"line 3", "hourly_limits.people", "is empty"}},
		{"no hosts", good[strings.Index(good, "hosts:"):], "", []string{"hosts: there are none"}},
		{"NATS for one carrier", "ssh: root", "nats: {unicom: ['tls://n:4222']}", []string{"mobile has none"}},
		{"shards of what has none", "ssh: root", "shards: {middlestore: 2}", []string{"line 3", "shards"}},
		{"memory in bytes", "ssh: root", "memory: {nucleic: 4294967296}", []string{"line 3", "not bytes"}},
		{"a broken character", "ssh: root", "ssh: root # \xff", []string{"line 3", "save the file as UTF-8"}},
		{"no YAML", "province: guizhou", "province: [", []string{"line"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !strings.Contains(good, c.old) {
				t.Fatalf("the good file has no %q", c.old)
			}
			_, err := Parse("province.yaml", []byte(strings.ReplaceAll(good, c.old, c.new)))
			var p *problem.Problem
			if !errors.As(err, &p) || p.Code != problem.Invalid {
				t.Fatalf("not refused: %v", err)
			}
			for _, want := range c.want {
				if !strings.Contains(p.Message, want) {
					t.Errorf("the message has no %q:\n%s", want, p.Message)
				}
			}
			if strings.Contains(p.Message, "inventory.") || strings.Contains(p.Message, "unmarshal") {
				t.Errorf("the message is for programmers:\n%s", p.Message)
			}
		})
	}
}

func TestAFileFromChineseWindows(t *testing.T) {
	f, err := Parse("province.yaml", []byte(good+"carrier_names: {unicom: \xb5\xe7\xd0\xc5}\n"))
	if err != nil || f.CarrierNames["unicom"] != "电信" {
		t.Errorf("%+v, %v", f, err)
	}
}

func TestAllMistakesAtOnce(t *testing.T) {
	bad := strings.NewReplacer("10.1.1.13", "10.1.1.12", "520000", "5", "rack: ma", "rack: ua", "ssh:", "user:").Replace(good)
	_, err := Parse("province.yaml", []byte(bad))
	if err == nil || !strings.Contains(err.Error(), "4 mistakes") {
		t.Errorf("four mistakes: %v", err)
	}
}

func TestNotes(t *testing.T) {
	groups := len(slices.DeleteFunc(catalog.With(), func(s catalog.Subsystem) bool { return s.Kind != catalog.Raft }))
	f, err := Parse("x", []byte("province: x\nhosts:\n  u: {carrier: unicom, address: 10.0.0.1}\n  m: {carrier: mobile, address: 10.0.0.2}\n"))
	if err != nil {
		t.Fatal(err)
	}
	if notes := f.Notes(); len(notes) != 2*groups || !strings.Contains(notes[0], "one replica") {
		t.Errorf("notes: %q", notes)
	}
	f, err = Parse("x", []byte(strings.Replace(good, "rack: ub", "rack: ua", 1)))
	if err != nil {
		t.Fatal(err)
	}
	if notes := f.Notes(); len(notes) != groups || !strings.Contains(notes[0], "2 of 3 replicas") {
		t.Errorf("notes: %q", notes)
	}
}

func TestAFileThatIsNotThere(t *testing.T) {
	if _, err := Load(t.TempDir() + "/none.yaml"); !problem.Is(err, problem.NotFound) || !errors.Is(err, os.ErrNotExist) {
		t.Errorf("%v", err)
	}
}

func TestAnotherAddress(t *testing.T) {
	text := "province: x # 10.1.1.12\nhosts:\n  贵: {carrier: unicom, address: 10.1.1.1}\n  u2: {rack: 10.1.1.12, address: \"10.1.1.12\", carrier: unicom} # kept\n"
	got, err := Readdress([]byte(text), "u2", "10.9.9.9")
	if want := strings.Replace(text, `"10.1.1.12"`, `"10.9.9.9"`, 1); err != nil || string(got) != want {
		t.Errorf("%v\n%s", err, got)
	}
	if _, err := Readdress([]byte(text), "u3", "10.9.9.9"); !problem.Is(err, problem.NotFound) {
		t.Errorf("a host that there is not: %v", err)
	}
}

func TestPlacesRunsWhereItIsAskedFor(t *testing.T) {
	for line, want := range map[string]int{"": 0, "with: [places]\n": 3, "with: [vaccine]\n": -1, "shards: {places: 2}\n": -1} {
		f, err := Parse("x", []byte(line+Example))
		if (err != nil) != (want < 0) || err == nil && len(f.Running("mobile", catalog.Places)) != want {
			t.Errorf("%q: %v", line, err)
		}
	}
}
