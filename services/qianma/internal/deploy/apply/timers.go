package apply

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	units "github.com/coreos/go-systemd/v22/unit"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

var backupFolderSetting = regexp.MustCompile(`(?m)^\s*BACKUP_FOLDER=["']?([^"'\s]+)`)

// noBackups is the BACKUP_FOLDER of a province that wants no scheduled backups.
const noBackups = "none"

func backupSettings(data string) string { return filepath.Join(filepath.Dir(data), "backup.env") }

// backupChoice reads the backup.env beside a control directory. A file that only root can read counts as
// wanting backups.
func backupChoice(data string) (wanted, decided bool) {
	raw, err := os.ReadFile(backupSettings(data))
	settings := backupFolderSetting.FindAllSubmatch(raw, -1)
	if len(settings) == 0 {
		return os.IsPermission(err), os.IsPermission(err)
	}
	return string(settings[len(settings)-1][1]) != noBackups, true // as in systemd, the last line counts
}

// requireBackupChoice refuses to create a province until its operator has decided about backups. Restores are exempt.
func (j *job) requireBackupChoice() error {
	isNew := j.before == nil && !province.Layout(j.Data).Restoring()
	if _, decided := backupChoice(j.Data); decided || !isNew {
		return nil
	}
	return problem.New(problem.Invalid, "a new province needs a decision about backups; nothing was changed",
		"write BACKUP_FOLDER=/mnt/backup/qianma into "+backupSettings(j.Data)+", or BACKUP_FOLDER=none to schedule no backups")
}

// timersOf returns the systemd timers for a control directory, and a note if some timers cannot be enabled.
func timersOf(file, data string) (timers []string, note string) {
	dir := filepath.Dir(data)
	if filepath.Base(data) != "data" || file != filepath.Join(dir, "province.yaml") {
		return nil, "no timers were enabled: they need province.yaml and data in one folder, under these names"
	}
	jobs := []string{"renew", "probe"}
	if wanted, decided := backupChoice(data); wanted {
		jobs = append(jobs, "backup", "backup-verify")
	} else if !decided {
		note = "no backups are scheduled: set BACKUP_FOLDER in " + backupSettings(data) + ", then apply again"
	}
	for _, job := range jobs {
		timers = append(timers, "qianma-"+job+"@"+units.UnitNamePathEscape(dir)+".timer")
	}
	return timers, note
}

// enableTimers starts the control machine's timers. The province runs without them, so a failure is only noted.
func (j *job) enableTimers(ctx context.Context) {
	_, systemdErr := os.Stat("/run/systemd/system")
	isTrial := os.Getenv("QIANMA") != "" // as in install.sh
	declined := j.file.Timers != nil && !*j.file.Timers
	if systemdErr != nil || isTrial || declined || province.Layout(j.Data).Restoring() {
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
		if output, err := exec.CommandContext(ctx, "systemctl", "--no-ask-password", "enable", "--now", timer).CombinedOutput(); err != nil {
			j.note(strings.TrimSpace(string(output)) + " Run as root: systemctl enable --now " + shellQuote(timer))
		} else {
			j.out.Println("enabled " + timer)
		}
	}
}
