package apply

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Goal: a province that has run is not founded anew on emptied hosts unless somebody says so.
// Method: a script in the place of ssh runs all on this machine, and installs nothing.
func TestEmptiedHostsAreRefused(t *testing.T) {
	for _, c := range []struct{ ran, oneKept, lost, refused bool }{
		{}, {ran: true, refused: true}, {ran: true, oneKept: true}, {ran: true, lost: true},
	} {
		dir := t.TempDir()
		cmd := Command{Source: Source{File: filepath.Join(dir, "province.yaml"), Data: filepath.Join(dir, "data")}, SSH: "sh " + filepath.Join(dir, "login"), Lost: c.lost, Wait: queryTimeout}
		declineBackups(t, cmd.Data)
		file := fmt.Sprintf("province: trial\nssh: me\nhosts:\n  u1: {carrier: unicom, address: 127.9.9.1, folder: %[1]s/u1}\n  m1: {carrier: mobile, address: 127.9.9.2, folder: %[1]s/m1}\n", dir)
		const login = `case "$2" in *install.sh*) echo would install; exit 1;; *date*) exit;; esac; exec sh -c "$2"`
		var said strings.Builder
		first, out := cmd, term.New(&said, t.Output())
		first.Folders = true
		err := errors.Join(os.WriteFile(cmd.File, []byte(file), 0o600), os.WriteFile(filepath.Join(dir, "login"), []byte(login), 0o600), first.Run(t.Context(), out))
		if c.ran {
			err = errors.Join(err, topology.HeldBeside(province.Layout(cmd.Data).Topology()).Note())
		}
		if c.oneKept {
			err = errors.Join(err, os.Mkdir(filepath.Join(dir, "m1"), 0o700), os.WriteFile(province.Layout(filepath.Join(dir, "m1")).Topology(), nil, 0o600))
		}
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Run(t.Context(), out); problem.Is(err, Risk) != c.refused || strings.Contains(fmt.Sprint(err), "would install") == c.refused {
			t.Errorf("%+v: %v", c, err)
		}
		if strings.Contains(said.String(), "shows everybody as green") != c.lost {
			t.Errorf("%+v: %s", c, &said)
		}
	}
}

func TestUnattendedSaysThatItOnlyRenews(t *testing.T) {
	_, err := applied(t, Command{Unattended: true}, t.TempDir(), "")
	if p := problem.From(err); !strings.Contains(p.Message, "only renews") || !strings.Contains(p.Fix, "--yes") {
		t.Errorf("%v", err)
	}
}

func TestFormerHostsOfRelease03AreRead(t *testing.T) {
	f, err := readFormer("testdata")
	if err != nil || len(f.Hosts) != 1 || !f.Agreed || !slices.Contains(f.Voters, "mobile-display-1") {
		t.Fatalf("%+v, %v", f, err)
	}
	if h := f.Hosts[0]; machineOf(h) != (machine{"u3", "10.1.1.13:7100", "/srv/qianma"}) || h.Carrier != "unicom" || h.Address != "10.1.1.13" || !slices.Equal(h.Processes, []string{"unicom-display-3"}) {
		t.Errorf("%+v", h)
	}
}
