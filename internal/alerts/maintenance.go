package alerts

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"time"

	"qianma/cluster/atomicfile"
)

// MaintenanceMetric is the metric by which planned work inhibits the alerts that it causes.
const MaintenanceMetric = "qianma_maintenance_end_timestamp_seconds"

// SilenceLimit is the longest silence, in case an operator forgets to end the work, or its command dies.
const SilenceLimit = 4 * time.Hour

// Maintenance is planned work on a province. It reaches Prometheus through node_exporter's textfile collector.
type Maintenance struct {
	Data          string // the data directory on the control machine
	Carrier, Host string // of a drained host; empty for an upgrade
}

// Begin silences the alerts that the work causes.
func (m Maintenance) Begin() error { return m.endAt(time.Now().Add(SilenceLimit)) }

// End lets those alerts fire again.
func (m Maintenance) End() error { return m.endAt(time.Time{}) }

func (m Maintenance) endAt(end time.Time) error {
	metric := struct{ Name, Help string }{Name: MaintenanceMetric, Help: "Until when a drain of the host, or without a host an upgrade, silences its alerts."}
	text := fmt.Sprintf("# HELP %[1]s %[2]s\n# TYPE %[1]s gauge\n%[1]s{carrier=%[3]q,host=%[4]q} %[5]d\n", metric.Name, metric.Help, m.Carrier, m.Host, max(0, end.Unix()))
	dir := textfileDir(m.Data)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return atomicfile.Replace(filepath.Join(dir, "qianma_maintenance-"+url.PathEscape(m.Host)+".prom"), []byte(text), 0o644)
}

var maintenanceSeries = regexp.MustCompile(`(?m)^` + MaintenanceMetric + `\{carrier="(.*)",host="(.*)"\} (\d+)$`)

// AddMaintenance adds the planned work that a data directory announces to Prometheus.
func (o *Observation) AddMaintenance(data string) {
	files, _ := filepath.Glob(filepath.Join(textfileDir(data), "qianma_maintenance-*.prom"))
	for _, file := range files {
		text, _ := os.ReadFile(file) // an unreadable file silences nothing
		if found := maintenanceSeries.FindStringSubmatch(string(text)); found != nil {
			end, _ := strconv.ParseFloat(found[3], 64)
			o.Add(MaintenanceMetric, Labels{"carrier": found[1], "host": found[2]}, end)
		}
	}
}

// Drained names the hosts whose alerts a drain silences.
func (o *Observation) Drained(now time.Time) (hosts []string) {
	for _, a := range o.activeAlerts(now, Named("QianmaDrain")) {
		hosts = append(hosts, a.Labels["host"])
	}
	return hosts
}

var metricsSetting = regexp.MustCompile(`(?m)^QIANMA_METRICS=["']?([^"'\n]+)`)

// textfileDir is where the systemd timers write their metrics. It reads their backup.env, which an operator's shell has not loaded.
func textfileDir(data string) string {
	dir := filepath.Join(data, "metrics")
	settings, _ := os.ReadFile(filepath.Join(data, "..", "backup.env")) // most provinces have none
	for _, setting := range metricsSetting.FindAllSubmatch(settings, -1) {
		dir = string(setting[1])
	}
	return cmp.Or(os.Getenv("QIANMA_METRICS"), dir)
}
