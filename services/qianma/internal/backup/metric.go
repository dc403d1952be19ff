package backup

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"

	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
)

// metric is a Prometheus gauge for the last success. The command exits before it could be scraped, so it writes a file
// for node_exporter's textfile collector.
type metric struct{ name, help string }

var (
	takenMetric    = metric{"qianma_backup_taken_timestamp_seconds", "When the last backup that succeeded began."}
	verifiedMetric = metric{"qianma_backup_verified_timestamp_seconds", "When the backup began that was last read through."}
)

// report writes the backup's time as a metric to the data directory, where `qianma status` reads it, and to the
// directory of --metrics. Only the second must be writable, because backups are also verified away from the province.
func (c *Command) report(m metric, b *Backup) error {
	_ = m.write(filepath.Join(c.Data, "metrics"), b)
	if c.Metrics == "" {
		return nil
	}
	if err := m.write(c.Metrics, b); err != nil {
		return problem.Wrap(err, problem.Unavailable, "the backup is good, but its metric cannot be written: "+err.Error(), "let this user write "+c.Metrics)
	}
	return nil
}

func (m metric) write(dir string, b *Backup) error {
	if err := os.Mkdir(dir, 0o755); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	text := fmt.Sprintf("# HELP %[1]s %[2]s\n# TYPE %[1]s gauge\n%[1]s{province=%[3]q} %[4]d\n", m.name, m.help, b.Province, b.Taken.Unix())
	return atomicfile.Replace(filepath.Join(dir, m.name+"-"+url.PathEscape(b.Province)+".prom"), []byte(text), 0o644)
}
