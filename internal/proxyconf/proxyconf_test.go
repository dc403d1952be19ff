package proxyconf

import (
	"strings"
	"testing"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
)

func TestAdmissionFollowsHostsAndSettings(t *testing.T) {
	province := new(topology.Topology)
	for range 3 {
		for _, subsystem := range catalog.Names() {
			province.Processes = append(province.Processes, topology.Process{Carrier: "unicom", Subsystem: subsystem})
		}
	}
	reserved := map[string][]string{"unicom": {"10.0.0.6", "10.0.0.6:443", "2001:db8::6", "8443"}, "mobile": {"10.0.1.6"}}
	p := Proxy{Topology: province, Carrier: "unicom", Settings: Settings{ServerCores: 10, IPv6: true, Reserved: reserved}}
	const want = `listen 10.0.0.6:443;
listen 8443;
listen [2001:db8::6]:443;
listen [::]:443;
listen [::]:8443;
limit_conn qianma_can_wait 1008;
limit_conn qianma_urgent 3168;
limit_conn qianma_process_can_wait 336;
limit_conn qianma_process_urgent 1056;
limit_conn qianma_uploads 480;
`
	if got := strings.ReplaceAll(p.admission(), " "+listenOptions, ""); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	if faults := p.Settings.Validate([]string{"unicom", "mobile"}); faults != nil {
		t.Error(faults)
	}
}

func TestOneSlowAnswerRemovesNoServer(t *testing.T) {
	processes := []topology.Process{{Carrier: "unicom", HTTP: "10.0.0.1:1"}, {Carrier: "mobile", HTTP: "10.0.1.1:1"}}
	for name, backupFails := range map[string]string{"codes": "10", "displays": "0"} {
		want := "server 10.0.0.1:1 fail_timeout=3s max_fails=10;\n    server 10.0.1.1:1 fail_timeout=3s max_fails=" + backupFails + " backup;\n"
		if got := upstream(name, "unicom", processes); !strings.Contains(got, want) {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	}
}

func TestEveryMistakeIsReported(t *testing.T) {
	s := Settings{
		ServerCores: -1,
		Reserved:    map[string][]string{"unicom": {"443", "0.0.0.0", "a.example", "fe80::1%a;b", "70000"}, "telecom": nil},
		WAF:         []string{"0.0.0.0/0", "waf.example"},
		WAFHeader:   "X-Real-IP;",
	}
	if faults := s.Validate([]string{"unicom"}); len(faults) != 10 {
		t.Errorf("%d faults, want 10: %v", len(faults), faults)
	}
}
