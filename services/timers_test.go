package services_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Goal: the timers run the command wherever it is installed: the .tar.gz has it below /usr/local.
// Method: each ExecStart runs with stand-ins for runuser, setpriv and qianma on the path.
func TestTimersFindTheCommand(t *testing.T) {
	dir := t.TempDir()
	const switchUser = `while [ "$1" != -- ]; do shift; done; shift; [ "$1" = qianma ] && exec "$@"`
	for name, text := range map[string]string{"runuser": switchUser, "setpriv": switchUser, "qianma": "echo found", "data": ""} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+text+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, unit := range []string{"backup", "backup-verify", "renew", "probe", "drill", "trial-restore"} {
		raw, err := os.ReadFile("package/qianma-" + unit + "@.service")
		starts := regexp.MustCompile(`(?m)^ExecStart=(.*)`).FindAllStringSubmatch(string(raw), -1)
		if len(starts) == 0 {
			t.Fatalf("%s starts nothing: %v", unit, err)
		}
		for _, start := range starts {
			cmd := exec.Command("sh", "-c", strings.NewReplacer("$$", "$", "%%", "%").Replace(start[1]))
			cmd.Dir, cmd.Env = dir, []string{"PATH=" + dir + ":" + os.Getenv("PATH"), "BACKUP_FOLDER=backups", "DRILL=disk-slow"}
			if out, err := cmd.CombinedOutput(); string(out) != "found\n" {
				t.Errorf("%s: %v\n%s", start[1], err, out)
			}
		}
	}
}
