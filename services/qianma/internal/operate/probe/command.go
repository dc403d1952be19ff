package probe

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma probe`.
type Command struct {
	Data    string        `help:"Data directory of the province." default:"./data" placeholder:"DIR" type:"path" env:"QIANMA_DATA"`
	Direct  bool          `help:"Ask the processes directly, not through the public addresses."`
	Timeout time.Duration `help:"Longest time for the whole probe." default:"30s"`
	Metrics string        `help:"Directory of node_exporter's textfile collector. Default: metrics in the data directory." placeholder:"DIR" type:"path" env:"QIANMA_METRICS"`
	Output  string        `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

func (c *Command) Run(ctx context.Context, out *term.Output) error {
	p, err := c.find(ctx)
	if err != nil {
		return err
	}
	bounded, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	results := make([]Result, len(p.Names()))
	var wg sync.WaitGroup
	for i, carrier := range p.Names() {
		wg.Go(func() {
			expires, refused := certificateExpiry(bounded, p, carrier), refusedShare(bounded, p, carrier)
			results[i] = run(bounded, p, carrier)
			results[i].CertificateExpires, results[i].RefusedShare = expires, refused
		})
	}
	wg.Wait()
	if ctx.Err() != nil {
		return ctx.Err() // an interrupted probe says nothing about the province
	}
	if c.Output == "json" {
		err = out.JSON(results)
	} else {
		for _, r := range results {
			out.Println(r.String())
			if r.Overloaded() {
				out.Println(r.Refusals())
			}
			if warning := r.CertificateWarning(); warning != "" {
				out.Println(warning)
			}
		}
	}
	if err := errors.Join(err, c.save(p.Name, results)); err != nil {
		return err
	}
	if slices.ContainsFunc(results, func(r Result) bool { return r.Failed != "" }) {
		return problem.New(problem.Unavailable, "the probe failed", "run qianma status, and again in a minute to see an overload that has just begun; if it is healthy and qianma probe --direct passes, check the proxy, its certificate and DNS")
	}
	if slices.ContainsFunc(results, Result.Partitioned) {
		return problem.New(problem.Unavailable, "both carriers serve, but a result did not cross between them", "run qianma doctor, and follow incidents/partition.md of the manual")
	}
	return nil
}

// find returns the province with its public addresses, if it has any and --direct is not set.
func (c *Command) find(ctx context.Context) (*province.Province, error) {
	p, err := province.Flags{Data: c.Data}.Find(ctx)
	if err != nil || c.Direct {
		return p, err
	}
	public, err := province.Find(province.Layout(c.Data).Public())
	if problem.Is(err, problem.NotFound) {
		return p, nil
	}
	if err == nil {
		p.Carriers = public.Carriers
	}
	return p, err
}

func (r Result) String() string {
	if r.Failed != "" {
		return fmt.Sprintf("%s: %s failed: %s", r.Carrier, r.Failed, term.Line(r.Error))
	}
	if r.CodeOnly() {
		return fmt.Sprintf("%s: code in %.0f ms; no swab was sent, because COVID-19 has no outbreak", r.Carrier, r.CodeSeconds*1000)
	}
	text := fmt.Sprintf("%s: code in %.0f ms, result on the code after %.1f s", r.Carrier, r.CodeSeconds*1000, r.DeliverySeconds)
	if r.Partitioned() {
		return text + fmt.Sprintf(", NOT at %s after %.0f s", r.Replication.Carrier, r.Replication.Seconds)
	}
	if r.Replication != nil {
		text += fmt.Sprintf(", at %s after %.1f s", r.Replication.Carrier, r.Replication.Seconds)
	}
	return text
}

// Refusals describes RefusedShare.
func (r Result) Refusals() string {
	return fmt.Sprintf("the proxy of %s refuses about %.0f%% of phones with a saved code", r.Carrier, 100*r.RefusedShare)
}

func lastFile(data string) string { return filepath.Join(data, "metrics", "probe.json") }

// Last returns the results of the last probe, or nil if there are none or they cannot be read.
func Last(data string) (results []Result) {
	if raw, err := os.ReadFile(lastFile(data)); err != nil || json.Unmarshal(raw, &results) != nil {
		return nil
	}
	return results
}

// save writes the results for `qianma status` and Prometheus. It skips a direct probe, which could hide a broken proxy.
func (c *Command) save(name string, results []Result) error {
	if c.Direct {
		return nil
	}
	raw, err := json.Marshal(results)
	if err != nil {
		return err
	}
	own := filepath.Dir(lastFile(c.Data))
	textfile := filepath.Join(cmp.Or(c.Metrics, own), "qianma_probe-"+url.PathEscape(name)+".prom")
	return errors.Join(os.MkdirAll(own, 0o755), atomicfile.Replace(lastFile(c.Data), raw, 0o644), atomicfile.Replace(textfile, []byte(metrics(name, results)), 0o644))
}

// Gauge is one metric of a result.
type Gauge struct {
	Name, Help string
	Value      float64
}

// Gauges returns the metrics that Prometheus and `qianma status` evaluate.
func (r Result) Gauges() (all []Gauge) {
	gauge := func(name, help string, value float64) { all = append(all, Gauge{name, help, value}) }
	number := map[bool]float64{true: 1}
	gauge("qianma_probe_timestamp_seconds", "When the last probe began.", float64(r.At.Unix()))
	gauge("qianma_probe_success", "1 if the probe passed.", number[r.Failed == ""])
	gauge("qianma_probe_code_success", "1 if the probe got a code from current data.", number[r.Failed != StepCode])
	gauge("qianma_probe_code_seconds", "How long the probe waited for a code; 0 if it got none.", r.CodeSeconds)
	gauge("qianma_probe_delivery_seconds", "Time from the probe's result to its code; 0 if the probe failed or sent no swab.", r.DeliverySeconds)
	gauge("qianma_probe_refused_ratio", "Share of ten requests through the proxy, as from phones with a saved code, that were refused for overload.", r.RefusedShare)
	if !r.CertificateExpires.IsZero() {
		gauge("qianma_probe_certificate_expiry_timestamp_seconds", "When the certificate at the carrier's public address expires; absent without a proxy or a handshake.", float64(r.CertificateExpires.Unix()))
	}
	if r.Replication != nil {
		gauge("qianma_probe_replication_success", "1 if the probe's result reached the other carrier's code; absent if that carrier serves no codes.", number[r.Replication.Arrived])
		gauge("qianma_probe_replication_seconds", "Time from the probe's result to the other carrier's code, or until the probe gave up.", r.Replication.Seconds)
	}
	return all
}

func metrics(province string, results []Result) string {
	families := map[string]string{}
	for _, r := range results {
		for _, g := range r.Gauges() {
			header := fmt.Sprintf("# HELP %[1]s %[2]s\n# TYPE %[1]s gauge\n", g.Name, g.Help)
			families[g.Name] = cmp.Or(families[g.Name], header) + fmt.Sprintf("%s{province=%q,carrier=%q} %.3f\n", g.Name, province, r.Carrier, g.Value)
		}
	}
	return strings.Join(slices.Sorted(maps.Values(families)), "")
}
