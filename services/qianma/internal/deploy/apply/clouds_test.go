package apply

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/catalog"
	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/province"
)

func TestEachHostGetsItsAddressesAndItsPackage(t *testing.T) {
	t.Chdir(t.TempDir())
	declineBackups(t, "data")
	const x86, arm = "qianma_0.5_amd64.deb", "qianma-0.5-1.aarch64.rpm"
	file := strings.Replace(twoHosts, "127.9.9.2", "127.9.9.2, listen: 127.9.8.2, arch: arm64", 1)
	for name, text := range map[string]string{x86: "x86", arm: "arm", "province.yaml": file} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	apply := func(files ...string) error {
		c := Command{Source: Source{File: "province.yaml", Data: "data", Package: files}, Folders: true}
		return c.Run(t.Context(), term.New(t.Output(), t.Output()))
	}
	if err := apply(x86); !problem.Is(err, problem.Invalid) {
		t.Errorf("without a package for m1: %v", err)
	}
	for i, files := range [][]string{{arm, x86}, nil} {
		err, dir := apply(files...), []string{"", spareDir}[i]
		for host, want := range map[string]string{"u1": x86, "m1": arm} {
			if got := packages(filepath.Join("data/hosts", host, dir)); err != nil || len(got) != 1 || filepath.Base(got[0]) != want {
				t.Errorf("%s gets %v: %v", host, got, err)
			}
		}
	}
	if checkArch(province.Host{}, x86, "arm64") == nil {
		t.Error("an arm64 host may get the x86 package")
	}

	const process = "data/hosts/m1/parcel/mobile/mobile-nucleic-1/"
	if config, _ := os.ReadFile(process + "config.json"); strings.Count(string(config), "127.9.8.2:") != 4 {
		t.Errorf("its two listeners, NATS and etcd are not all private: %s", config)
	}
	cert, err := pki.Read(process + "tls/mobile-nucleic-1.pem")
	if err != nil || cert.VerifyHostname("127.9.9.2") != nil || cert.VerifyHostname("127.9.8.2") != nil {
		t.Errorf("the certificate is not for both addresses: %v", err)
	}
}

func TestMistakesAboutHostsAreNamed(t *testing.T) {
	const third = "  u2: {carrier: unicom, address: 127.9.9.3, runs: [middlestore], "
	for more, want := range map[string]string{
		third + "listen: eth0}":                   "hosts.u2.listen",
		third + "arch: kunpeng}":                  "hosts.u2.arch",
		"carrier_names: {telecom: 电信}":            "carrier_names.telecom",
		"proxy_ssh: {unicom: [root@127.9.9.5]}":   "no public address",
		"proxy_ssh: {unicom: ['-oUser=x@proxy']}": "nobody can log in",
	} {
		if _, err := inventory.Parse("province.yaml", []byte(twoHosts+more)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", more, err)
		}
	}
}

func TestCodeServersRestartOnlyDisplaysAndBackbones(t *testing.T) {
	f, err := inventory.Parse("province.yaml", []byte(twoHosts))
	if err != nil {
		t.Fatal(err)
	}
	before, _ := place(f, nil)
	f.Include(catalog.CodeServer)
	after, _ := place(f, nil)
	for _, p := range before.Processes {
		restarts := p.Subsystem == catalog.Display || p.Subsystem == catalog.Backbone
		if province.Reloadable(p.Subsystem, before, after) == restarts {
			t.Errorf("%s restarts: %v", p.Name, !restarts)
		}
	}
}

func TestBackupsAreScheduledOnceTheyHaveAFolder(t *testing.T) {
	timers, note := timersOf("/no/gui-zhou/province.yaml", "/no/gui-zhou/data")
	if !slices.Equal(timers, []string{`qianma-renew@no-gui\x2dzhou.timer`, `qianma-probe@no-gui\x2dzhou.timer`}) || !strings.Contains(note, "BACKUP_FOLDER") {
		t.Error(timers, note)
	}
	dir := t.TempDir()
	if err := os.WriteFile(dir+"/backup.env", []byte("BACKUP_FOLDER=/mnt/backup\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if timers, note := timersOf(dir+"/province.yaml", dir+"/data"); len(timers) != 4 || note != "" {
		t.Error(timers, note)
	}
	if timers, note := timersOf(dir+"/trial.yaml", dir+"/data"); timers != nil || note == "" {
		t.Error(timers, note)
	}
}

func TestTheProxiesOfRelease05AreRead(t *testing.T) {
	hosts, err := readProxyHosts("testdata")
	if err != nil || len(hosts) != 1 || login(hosts[0]) != "li@10.188.1.5" || hosts[0].Carrier != "unicom" || !hosts[0].Sudo {
		t.Errorf("%+v, %v", hosts, err)
	}
}

func TestANewProvinceNeedsADecisionAboutBackups(t *testing.T) {
	dir := t.TempDir()
	c := Command{Source: Source{File: dir + "/province.yaml", Data: dir + "/data"}, Folders: true}
	apply := func(settings string) error {
		if err := errors.Join(os.WriteFile(c.File, []byte(twoHosts), 0o600), os.WriteFile(dir+"/backup.env", []byte(settings), 0o600)); err != nil {
			t.Fatal(err)
		}
		return c.Run(t.Context(), term.New(t.Output(), t.Output()))
	}
	for range 2 { // a refusal leaves nothing that makes the province look old
		if err := apply("# BACKUP_FOLDER=/mnt/backup\nBACKUP_FOLDER=\n"); !problem.Is(err, problem.Invalid) || !strings.Contains(err.Error(), "backups") {
			t.Fatalf("without a decision: %v", err)
		}
	}
	if err := apply(`BACKUP_FOLDER="none"`); err != nil {
		t.Fatal(err)
	}
	if timers, note := timersOf(c.File, c.Data); len(timers) != 2 || note != "" {
		t.Error(timers, note)
	}
	if err := apply(""); err != nil {
		t.Errorf("an existing province: %v", err)
	}
}
