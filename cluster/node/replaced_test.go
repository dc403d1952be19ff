package node

import (
	"path/filepath"
	"testing"

	"qianma/cluster/pki"
	"qianma/cluster/topology"
)

// Goal: a process is admitted only with a certificate for the address that the topology gives its name.
func TestAReplacedHostCannotClaimItsSuccessorsName(t *testing.T) {
	const name = "unicom-words-2"
	ca, err := pki.NewAuthority(filepath.Join(t.TempDir(), "ca"))
	if err != nil {
		t.Fatal(err)
	}
	b := &Base{Config: Config{Carrier: "unicom", Subsystem: "words"}, Topology: &topology.Topology{
		Carriers:  []string{"unicom"},
		Processes: []topology.Process{{Name: name, Carrier: "unicom", Subsystem: "words", HTTP: "192.0.2.22:7110"}},
	}}
	for address, want := range map[string]bool{"192.0.2.22": true, "192.0.2.12": false} {
		files, err := ca.Issue(t.TempDir(), name, address, "127.0.0.1", "localhost")
		if err != nil {
			t.Fatal(err)
		}
		cert, err := pki.Read(files.Cert)
		if err != nil {
			t.Fatal(err)
		}
		for _, group := range []string{"", "words/0"} {
			if got := b.admits(cert, group); got != want {
				t.Errorf("from %s to %q: admitted is %t", address, group, got)
			}
		}
	}
}
