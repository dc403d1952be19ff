package doctor

import (
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

func of(all []control.Finding, check string) (out []control.Finding) {
	for _, f := range all {
		if f.Check == check {
			out = append(out, f)
		}
	}
	return out
}

func TestAClockThatIsApart(t *testing.T) {
	for off, want := range map[time.Duration]string{time.Second: "", -20 * time.Second: control.Note, 5 * time.Minute: control.Bad, -5 * time.Minute: control.Bad} {
		got := checkClockOffset(off)
		if want == "" && got != nil || want != "" && (len(got) != 1 || got[0].Level != want || strings.Contains(got[0].What, "-")) {
			t.Errorf("%s off: %+v", off, got)
		}
	}
}

func TestAShardWithoutAMajorityIsNotSaidToHaveNoReplica(t *testing.T) {
	g := status.Group{Carrier: "unicom", Subsystem: "nucleic", Shard: 1, Placed: true, Voters: []string{"a", "b", "c"}}
	got := checkShards(status.Report{Groups: []status.Group{g}})
	if len(got) != 1 || got[0].Level != control.Bad || !strings.Contains(got[0].What, "shard 1 of nucleic at unicom has no majority among a, b, c") {
		t.Errorf("found %+v", got)
	}
}

// TestAStrangerOnAPort has another program listen where a process should.
func TestAStrangerOnAPort(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			c.Close()
		}
	}()
	here := topology.Process{Name: "unicom-nucleic-1", Carrier: "unicom", HTTP: l.Addr().String()}
	elsewhere := topology.Process{Name: "unicom-nucleic-2", Carrier: "unicom", HTTP: "192.0.2.1:7110"} // for documentation: nobody's
	dir := province.Layout(t.TempDir())
	if err := os.Mkdir(dir.Secrets(), 0o755); err != nil {
		t.Fatal(err)
	}
	all := Look(dir, []topology.Process{here, elsewhere})
	var bad []string
	for _, f := range of(all, "ports") {
		if f.Level == control.Bad {
			bad = append(bad, f.What)
		}
	}
	if len(bad) != 2 || !strings.Contains(bad[0], "taken by another program") || !strings.Contains(bad[1], "no address of this machine") {
		t.Errorf("found %q", bad)
	}
	if got := of(all, "secrets"); got[0].Level != control.Bad {
		t.Errorf("secrets that all may read: %+v", got)
	}
}
