package apply

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	units "github.com/coreos/go-systemd/v22/unit"

	"qianma/services/qianma/internal/province"
)

var backupFolderSetting = regexp.MustCompile(`(?m)^\s*BACKUP_FOLDER=\S`)

// timersOf returns the timers for a control directory, and a note on those that cannot run there.
func timersOf(file, data string) (timers []string, note string) {
	dir := filepath.Dir(data)
	if filepath.Base(data) != "data" || file != filepath.Join(dir, "province.yaml") {
		return nil, "no timers were enabled: they need province.yaml and data in one folder, under these names"
	}
	jobs := []string{"renew", "probe"}
	settings := filepath.Join(dir, "backup.env")
	if raw, err := os.ReadFile(settings); backupFolderSetting.Match(raw) || os.IsPermission(err) {
		jobs = append(jobs, "backup", "backup-verify")
	} else {
		note = "no backups are scheduled: set BACKUP_FOLDER in " + settings + ", then apply again"
	}
	for _, job := range jobs {
		timers = append(timers, "qianma-"+job+"@"+units.UnitNamePathEscape(dir)+".timer")
	}
	return timers, note
}

// enableTimers starts the control machine's timers. The province runs without them, so a failure is only noted.
func (j *job) enableTimers(ctx context.Context) {
	_, noSystemd := os.Stat("/run/systemd/system")
	isTrial := os.Getenv("QIANMA") != "" // as in install.sh
	declined := j.file.Timers != nil && !*j.file.Timers
	if noSystemd != nil || isTrial || declined || province.Layout(j.Data).Restoring() {
		return
	}
	timers, note := timersOf(j.File, j.Data)
	if note != "" {
		j.note(note)
	}
	for _, timer := range timers {
		if exec.CommandContext(ctx, "systemctl", "is-enabled", "--quiet", timer).Run() == nil {
			continue
		}
		if said, err := exec.CommandContext(ctx, "systemctl", "--no-ask-password", "enable", "--now", timer).CombinedOutput(); err != nil {
			j.note(strings.TrimSpace(string(said)) + " Run as root: systemctl enable --now " + quoted(timer))
		} else {
			j.out.Println("enabled " + timer)
		}
	}
}
