package alerts

import (
	"bytes"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/monitor"
	"qianma/cluster/topology"
	"qianma/docs"
)

// Diagnosis is the answer of POST /v1/diagnosis.
type Diagnosis struct {
	Findings []Finding `json:"findings"`
	Runbook  []Entry   `json:"runbook,omitempty"`
}

// Entry is an alert's part of the runbook. For each language it has the title, the effect and the advice without
// links, the steps of the alert's incident page, and the effect on each subsystem.
type Entry struct {
	Name    string            `json:"name"`
	ByDrill bool              `json:"by_drill"` // a drill silences the alert
	En      map[string]string `json:"en"`
	Zh      map[string]string `json:"zh"`
}

// texts returns an Entry's texts in one language. folder is that language's folder under docs/.
func (c *Condition) texts(t Text, folder string) map[string]string {
	t = t.withoutLinks()
	texts := map[string]string{"title": t.Title, "effect": t.Effect, "advice": t.Advice}
	maps.Copy(texts, t.EffectOf)
	page, _ := docs.Incidents.ReadFile(folder + strings.TrimPrefix(c.Runbook(), "docs/")) // most alerts have no incident page
	if steps := page[max(0, bytes.Index(page, []byte("\n## "))):]; len(steps) > 0 {       // without the introduction
		texts["steps"] = plainText(string(steps))
	}
	return texts
}

var (
	markup   = regexp.MustCompile("(?m)^##+ |\\*\\*|^ *```.*\n|^.*\n *\\|-.*\n") // the last is a table's head
	tableRow = regexp.MustCompile(`(?m)^( *)\| (.*) \|$`)
)

// plainText strips an incident page of its Markdown, except the backticks around code. A table becomes a list.
func plainText(page string) string {
	page = tableRow.ReplaceAllStringFunc(markup.ReplaceAllString(page, ""), func(row string) string {
		return strings.ReplaceAll(tableRow.ReplaceAllString(row, "$1• $2"), " | ", " → ")
	})
	return link.ReplaceAllString(strings.TrimSpace(page), "$1 ($2)")
}

// overrunCarriers finds the carriers at which several subsystems time out on hosts that answer. Those
// processes cannot report their overload themselves.
var overrunCarriers = mustCompile(`count by (carrier) (count by (carrier, subsystem) (scrape_duration_seconds > 5 and on (carrier, host) up == 1)) > 1`)

// Judge diagnoses what /ops has seen, and lists drained hosts last. It ignores the processes that the topology lacks.
func Judge(now time.Time, t *topology.Topology, look monitor.Look) Diagnosis {
	var o Observation
	expected, held, readyHolder := map[string]uint64{}, map[string]uint64{}, map[string]bool{}
	for _, p := range t.Processes {
		s, seen := look.Processes[p.Name]
		if !seen {
			continue
		}
		placed, _ := t.Placement(p.Carrier, p.Subsystem)
		labels := Labels{"carrier": p.Carrier, "subsystem": p.Subsystem, "process": p.Name, "host": hostOf(t, p)}
		o.addSighting(labels, s, len(placed.Holders))
		o.Add(MaintenanceMetric, labels, float64(look.DrainEnds[labels["host"]].Unix()))
		keepMax(expected, s.Expected)
		keepMax(held, s.Held)
		for _, subsystem := range catalog.Of(p.Subsystem).Holds() {
			readyHolder[subsystem] = readyHolder[subsystem] || s.Ready && s.Held != nil
		}
	}
	for _, subsystem := range Lacking(expected, held) {
		o.AddBool(MissingMetric, Labels{"subsystem": subsystem}, readyHolder[subsystem])
	}
	for _, s := range overrunCarriers(metrics{value: func(name string) []series { return o.metrics[name] }}) {
		o.Suspect("QianmaOverloaded", s.Labels)
	}
	d := Diagnosis{Findings: o.Diagnose(now)}
	d.Findings = append(d.Findings, o.merge(o.activeAlerts(now, Named("QianmaDrain")))...)
	if look.Runbook {
		for _, c := range Conditions() {
			_, byDrill := c.CausedBy["QianmaDrill"]
			d.Runbook = append(d.Runbook, Entry{c.Name, byDrill, c.texts(c.En, ""), c.texts(c.Zh, "zh/")})
		}
	}
	return d
}

func (o *Observation) addSighting(labels Labels, s monitor.Sighting, placedShards int) {
	o.AddProcess(labels, s.Answers, time.Unix(int64(s.Metrics[monitor.StartGauge]), 0), s.Alerts)
	o.Add("scrape_duration_seconds", labels, s.Metrics["scrape_duration_seconds"]) // the page sets it if its request times out
	if size := s.Metrics["qianma_disk_size_bytes"]; size > 0 {
		free := s.Metrics["qianma_disk_free_bytes"]
		if slices.ContainsFunc(s.Alerts, func(a monitor.Alert) bool { return a.Name == "QianmaDiskFull" }) {
			free = 0 // the process's alert covers 45 seconds, and a restart frees a little space
		}
		o.Add("qianma_disk_free_bytes", labels, free)
		o.Add("qianma_disk_size_bytes", labels, size)
	}
	if age, known := s.Metrics[OtherCarrierAgeMetric]; known && s.Answers {
		o.Add(OtherCarrierAgeMetric, Labels{"carrier": labels["carrier"], "origin": "other/nucleic/0"}, age)
	}
	group := func(shard int) Labels {
		return Labels{"carrier": labels["carrier"], "subsystem": labels["subsystem"], "shard": fmt.Sprint(shard)}
	}
	for shard, leader := range s.Leaders {
		o.AddBool(leaderMetric, group(shard), leader != "")
	}
	if s.Leaders != nil {
		for shard := range placedShards { // all holders of a shard may be down
			o.Add("qianma_replica_voters_wanted", group(shard), 1)
		}
	}
}

// hostOf returns the host of a process's address, or "" if one machine runs all processes.
func hostOf(t *topology.Topology, p topology.Process) string {
	address := func(p topology.Process) string {
		host, _, _ := net.SplitHostPort(p.HTTP)
		return host
	}
	if !slices.ContainsFunc(t.Processes, func(other topology.Process) bool { return address(other) != address(p) }) {
		return ""
	}
	return address(p)
}

func keepMax(most, by map[string]uint64) {
	for origin, facts := range by {
		most[origin] = max(most[origin], facts)
	}
}
