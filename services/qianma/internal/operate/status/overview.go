package status

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/exercise"
	"qianma/cluster/monitor"
	"qianma/internal/alerts"
	"qianma/internal/api/nodeapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/probe"
	"qianma/services/qianma/internal/province"
)

// Overview extends a Report with what users experience. It is the output of `qianma status -o json`.
type Overview struct {
	Report
	Service  []Service        `json:"service"`
	Problems []Problem        `json:"problems"` // likely causes first
	Alerts   []alerts.Finding `json:"alerts"`
	Machines []Machine        `json:"machines"`
	BackupAt time.Time        `json:"backup_at,omitzero"` // when the last backup was taken from this data directory
	Probe    []probe.Result   `json:"probe,omitempty"`
	Flow     Flow             `json:"flow"`
	// Exercises are the drill and the load run that are under way. They may be the cause of the problems.
	Exercises []exercise.Run `json:"exercises,omitempty"`
	Drained   []string       `json:"drained,omitempty"` // hosts
}

// The outcomes of status's own request for a code at a carrier.
const (
	codesServed    = "served"
	codesSlow      = "slow"
	codesShed      = "partly refused"
	codesOld       = "from old data"
	codesDown      = "not served"
	codesUnchecked = "not checked" // the access token may not ask for a code
)

// Service describes how well one carrier serves codes and uploads.
type Service struct {
	Carrier     string  `json:"carrier"`
	Codes       string  `json:"codes"`
	CodeSeconds float64 `json:"code_seconds"` // how long status waited for its code
	Uploads     bool    `json:"uploads"`      // every shard of nucleic has a quorum
	// Requests counts the requests that the carrier's displays answered in the last minute. Of those, Failed got 429 or
	// 5xx, and Slow took over a second.
	Requests uint64 `json:"requests"`
	Failed   uint64 `json:"failed"`
	Slow     uint64 `json:"slow"`
	// NucleicRequests counts the same for nucleic. Of those, NucleicRefused got 429.
	NucleicRequests uint64 `json:"nucleic_requests"`
	NucleicRefused  uint64 `json:"nucleic_refused"`

	otherAge time.Duration // the age of the other carrier's data in this carrier's codes
}

// Machine is a host or, in a single-machine province, a carrier.
type Machine struct {
	Name      string       `json:"name"`
	Carrier   string       `json:"carrier"`
	Address   string       `json:"address,omitempty"`
	Disk      control.Disk `json:"disk,omitzero"`
	Processes []string     `json:"processes"`
	// IdleCPU is the idle share of the machine's CPUs at the last sample. It is nil if no process reports it.
	IdleCPU *float64 `json:"idle_cpu,omitempty"`
	// QueueSeconds is the longest wait of a request for admission, at the last sample.
	QueueSeconds float64 `json:"queue_seconds"`
}

func (m *Machine) addSaturation(r monitor.Report) {
	if len(r.Traffic) == 0 {
		return
	}
	last := r.Traffic[len(r.Traffic)-1].Metrics
	if total := last["qianma_host_cpu_seconds_total"]; total > 0 {
		m.IdleCPU = new(last["qianma_host_cpu_idle_seconds_total"] / total)
	}
	m.QueueSeconds = max(m.QueueSeconds, last["qianma_http_queue_seconds"])
}

// slowSeconds is the latency above which a request counts in Service.Slow.
const slowSeconds = 1

// codeMax bounds the check of one carrier's codes, over all its displays.
const codeMax = 3 * requestTimeout

// Survey extends a report to an Overview. It asks each carrier for the code of a synthetic person.
func Survey(ctx context.Context, p *province.Province, r Report) Overview {
	o := Overview{Report: r, Service: make([]Service, len(p.Names()))}
	var monitors []monitor.Report
	var wg sync.WaitGroup
	wg.Go(func() { monitors = askMonitors(ctx, p, r.Processes) })
	wg.Go(func() { o.Machines = machines(ctx, p, r) })
	for i, carrier := range p.Names() {
		wg.Go(func() { o.Service[i] = checkService(ctx, p, r, carrier) })
	}
	wg.Wait()
	for i := range o.Service {
		for k, process := range r.Processes {
			switch {
			case process.Carrier != o.Service[i].Carrier:
			case process.Subsystem == catalog.Nucleic:
				o.Service[i].addNucleicTraffic(monitors[k])
			case catalog.Of(process.Subsystem).SignsTokens:
				o.Service[i].addTraffic(process.Subsystem, monitors[k])
			}
		}
	}
	if p.Data != "" {
		o.BackupAt, o.Probe = lastBackup(p), probe.Last(p.Data)
	}
	for i := range o.Machines {
		for k, process := range r.Processes {
			if slices.Contains(o.Machines[i].Processes, process.Name) {
				o.Machines[i].addSaturation(monitors[k])
			}
		}
	}
	o.Flow, o.Exercises = flowOf(monitors), exercisesOf(r.Processes)
	o.diagnose(monitors)
	return o
}

func checkService(ctx context.Context, p *province.Province, r Report, carrier string) Service {
	ctx, cancel := context.WithTimeout(ctx, codeMax)
	defer cancel()
	s := Service{Carrier: carrier}

	// Like a phone that has already failed over, ask the processes that answer first.
	urls := probe.CodeURLs(p, carrier)
	var silent []string
	for _, process := range r.Processes {
		if !process.Answers {
			silent = append(silent, process.URL)
		}
	}
	answering := without(urls, silent)
	phone := probe.Phone(p, carrier, append(answering, without(urls, answering)...))
	began := time.Now()
	code, err := probe.AskCode(ctx, phone, probe.NewPerson())
	refusal, _ := errors.AsType[*client.Error](err)
	switch {
	case refusal != nil && refusal.Status == http.StatusTooManyRequests:
		s.Codes = codesShed
	case refusal != nil && refusal.Status/100 == 4:
		s.Codes = codesUnchecked
	case errors.Is(err, context.DeadlineExceeded) && len(answering) > 0:
		s.Codes = codesSlow
	case err != nil:
		s.Codes = codesDown
	case !code.IsCurrent():
		s.Codes = codesOld
	default:
		s.Codes, s.CodeSeconds = codesServed, time.Since(began).Seconds()
	}
	for name, data := range code.Data.Carriers {
		if name != carrier && s.Codes == codesServed {
			s.otherAge = time.Duration(data.Age) * time.Second
		}
	}
	return s
}

func (s *Service) addTraffic(subsystem string, m monitor.Report) {
	for _, point := range m.Traffic {
		if subsystem == catalog.CodeServer { // a display takes over after a 503, and counts the request
			point.Requests, point.Failed = point.Requests-point.Failed, 0
		}
		s.Requests += point.Requests
		s.Failed += point.Failed + point.Refused
		for i, n := range point.Latency {
			if i >= len(m.Bounds) || m.Bounds[i] > slowSeconds {
				s.Slow += n
			}
		}
	}
}

func (s *Service) addNucleicTraffic(m monitor.Report) {
	for _, point := range m.Traffic {
		s.NucleicRequests += point.Requests
		s.NucleicRefused += point.Refused
	}
}

// askMonitors fetches each process's traffic and alerts of the last minute. A process that gives none gets an empty
// report.
func askMonitors(ctx context.Context, p *province.Province, processes []Process) []monitor.Report {
	hc := p.Client(&http.Transport{DisableKeepAlives: true})
	hc.Timeout = 2 * requestTimeout
	reports := make([]monitor.Report, len(processes))
	var wg sync.WaitGroup
	for i, process := range processes {
		if process.Answers {
			after := time.Now().Add(process.clockOffset - time.Minute).UTC().Format(time.RFC3339)
			wg.Go(func() {
				_ = client.Call(ctx, hc, process.URL, nodeapi.ShowMonitor(nodeapi.ShowMonitorParams{After: after}).Request(), &reports[i])
			})
		}
	}
	wg.Wait()
	return reports
}

func machines(ctx context.Context, p *province.Province, r Report) (out []Machine) {
	if hosts, _ := fleet.Open(province.Layout(p.Data)); r.Hosts > 0 && hosts != nil {
		ctx, cancel := context.WithTimeout(ctx, 2*requestTimeout)
		defer cancel()
		answers, _ := hosts.Look(ctx)
		for _, h := range hosts.Hosts {
			out = append(out, Machine{Name: h.Name, Carrier: h.Carrier, Address: h.Address, Disk: answers[h.Name].Disk, Processes: h.Processes})
		}
		return out
	}
	for _, carrier := range p.Names() {
		m := Machine{Name: carrier, Carrier: carrier, Disk: carrierDisk(p.Data, carrier)}
		for _, process := range r.Processes {
			if process.Carrier == carrier {
				m.Processes = append(m.Processes, process.Name)
			}
		}
		out = append(out, m)
	}
	return out
}

// carrierDisk measures a carrier's folder, which may be a file system of its own.
func carrierDisk(data, carrier string) control.Disk {
	if data == "" {
		return control.Disk{}
	}
	return control.DiskOf(filepath.Join(data, carrier))
}

// lastBackup returns the time in the metric that `qianma backup` writes, or the zero time.
func lastBackup(p *province.Province) time.Time {
	raw, _ := os.ReadFile(filepath.Join(p.Data, "metrics", "qianma_backup_taken_timestamp_seconds-"+url.PathEscape(p.Name)+".prom"))
	_, value, _ := strings.Cut(string(raw), `"} `)
	seconds, err := strconv.ParseInt(strings.TrimSpace(value), 10, 64)
	if err != nil {
		return time.Time{}
	}
	return time.Unix(seconds, 0)
}
