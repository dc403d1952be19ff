package backbone

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/broker"
	"qianma/cluster/pki"
	"qianma/cluster/topology"
	"qianma/cluster/web"
)

// openHTTP opens the listener of health, metrics and status.
func (b *Backbone) openHTTP(ctx context.Context) error {
	if b.cfg.HTTP == "" {
		return nil
	}
	c := web.Config{Addr: b.cfg.HTTP, Name: b.cfg.Name, Version: Version, Logger: b.log, Clock: b.cfg.common, Metrics: b.reg, Connections: 256, Operations: web.Socket(b.cfg.Dir)}
	c.Hosts = slices.Concat(b.cfg.Names, b.cfg.Province.PublicNames())
	err := b.guard(ctx, &c)
	if err != nil {
		return fmt.Errorf("backbone: access: %w", err)
	}
	if !b.cfg.Insecure {
		if c.TLS, err = pki.Public(b.cfg.files(), nil); err != nil {
			return fmt.Errorf("backbone: https: %w", err)
		}
	}
	w, err := web.New(c)
	if err != nil {
		return fmt.Errorf("backbone: http: %w", err)
	}
	w.Trust(b.cfg.Province.URLs())
	for _, c := range b.checks() {
		w.Check(c.name, c.fn)
	}
	if !b.cfg.Insecure {
		w.Ends("certificate", func() (time.Time, error) { return pki.Expiry(b.cfg.files()) })
		w.Ends("authority", func() (time.Time, error) { return pki.AuthorityExpiry(b.cfg.files()) })
	}
	w.Permit(map[string]access.Rule{"GET /v1/status": access.Only(access.SRE)})
	w.Handle("GET /v1/status", func(out http.ResponseWriter, r *http.Request) error {
		return web.WriteJSON(out, http.StatusOK, b.Status(r.Context()))
	})
	b.web = w
	b.wg.Go(func() { _ = w.Serve() }) // ends with Close
	b.wg.Go(func() { b.every(ctx, b.cfg.KeepEvery, b.keepOrigins) })
	return nil
}

// keepOrigins lets the pages of processes that were added since the start ask here.
func (b *Backbone) keepOrigins(context.Context) error {
	if t, err := topology.Load(b.cfg.Topology); err == nil { // without a valid file, the values from the start stay
		b.web.TrustOnly(t.URLs())
	}
	return nil
}

// guard has the listener ask for passes, where access is enforced.
func (b *Backbone) guard(ctx context.Context, c *web.Config) error {
	mode, err := access.ParseMode(b.cfg.Access)
	if err != nil || mode != access.Enforce {
		return err
	}
	if c.Proxies, err = web.ParseProxies(b.cfg.Proxies); err != nil {
		return err
	}
	keys, err := access.OpenKeys(b.cfg.Secrets, "")
	if err != nil {
		return err
	}
	guard, err := access.NewGuard(access.Config{Province: b.cfg.Province.Province, Mode: mode, Keys: keys, Clock: b.cfg.common, Metrics: b.reg})
	if err != nil {
		return err
	}
	c.Guard = guard
	b.wg.Go(func() { guard.Watch(ctx, b.log) })
	return nil
}

// check is one named condition of readiness.
type check struct {
	name string
	fn   func(context.Context) error
}

// checks returns the readiness checks of the parts that this backbone's own carrier needs. The link
// to the other carrier is not among them: its absence is no fault of ours.
func (b *Backbone) checks() []check {
	var all []check
	if b.nats != nil {
		all = append(all, check{"nats", b.natsReady})
	}
	if b.etcd != nil {
		all = append(all, check{"etcd", func(context.Context) error { return b.etcd.ready() }})
	}
	return all
}

func (b *Backbone) natsReady(ctx context.Context) error {
	if s := b.nats.server(); s == nil || !s.Running() {
		return errNATSDown
	}
	// A cluster without a leader does not answer at all.
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	_, err := b.broker.Streams(ctx)
	return err
}

// Status is how a backbone is doing.
type Status struct {
	Process string            `json:"process"`
	Carrier string            `json:"carrier"`
	Version string            `json:"version"`
	NATS    *NATSStatus       `json:"nats,omitempty"`
	Etcd    *EtcdStatus       `json:"etcd,omitempty"`
	Links   []LinkStatus      `json:"links"`
	Faults  map[string]string `json:"faults"`         // by part: its keeper's last error
	Ends    []web.End         `json:"ends,omitempty"` // expiries of certificates that must be renewed
}

// NATSStatus is how the NATS server is doing.
type NATSStatus struct {
	Running     bool            `json:"running"`
	Connections int             `json:"connections"`
	Restarts    int             `json:"restarts"`
	Streams     []broker.Stream `json:"streams"`
}

// EtcdStatus is how the etcd member is doing.
type EtcdStatus struct {
	Ready    bool   `json:"ready"`
	Leader   bool   `json:"leader"`
	Restarts int    `json:"restarts"`
	Fault    string `json:"fault,omitempty"`
	// Alarms are etcd's active alarms. With nospace it accepts no writes.
	Alarms []string `json:"alarms,omitempty"`
	Bytes  int64    `json:"bytes"` // of its store
	Used   int64    `json:"used"`  // bytes of the store that are in use
	Quota  int64    `json:"quota"`
}

// LinkStatus is how the link to another carrier is doing.
type LinkStatus struct {
	Other     string         `json:"other"`
	Connected bool           `json:"connected"`
	QuietMS   int64          `json:"quiet_ms"` // since the last heartbeat from there
	Remedies  map[remedy]int `json:"remedies"`
}

// Status reports how the backbone is doing.
func (b *Backbone) Status(ctx context.Context) Status {
	s := Status{Process: b.cfg.Name, Carrier: b.cfg.Carrier, Version: Version, Faults: b.faultsNow(), Links: []LinkStatus{}}
	if b.nats != nil {
		s.NATS = b.natsStatus(ctx)
		for _, other := range b.layout.otherCarriers() {
			_, done := b.links[other].report()
			s.Links = append(s.Links, LinkStatus{
				Other: other, Connected: len(b.leafIDs(other)) > 0, Remedies: done,
				QuietMS: b.links[other].quiet(time.Now()).Milliseconds(),
			})
		}
	}
	if b.etcd != nil {
		s.Etcd = b.etcd.status()
	}
	if b.web != nil {
		s.Ends = b.web.EndsNow()
	}
	return s
}

func (b *Backbone) natsStatus(ctx context.Context) *NATSStatus {
	h := b.nats
	h.mu.Lock()
	st := &NATSStatus{Restarts: h.restarts}
	h.mu.Unlock()
	if s := h.server(); s != nil {
		st.Running, st.Connections = s.Running(), s.NumClients()
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	st.Streams, _ = b.broker.Streams(ctx)
	return st
}

func (h *etcdHost) status() *EtcdStatus {
	st := new(EtcdStatus)
	if err := h.ready(); err != nil {
		st.Fault = err.Error()
	} else {
		st.Ready = true
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	st.Restarts, st.Quota = h.restarts, h.quota()
	if h.e != nil {
		st.Alarms, st.Bytes, st.Used = alarms(h.e), h.e.Server.Backend().Size(), h.e.Server.Backend().SizeInUse()
		st.Leader = h.e.Server.Leader() == h.e.Server.MemberID()
	}
	return st
}

// collector shows the state on /metrics.
type collector struct{ b *Backbone }

var (
	readyDesc    = prometheus.NewDesc("qianma_backbone_ready", "1 while the part serves.", []string{"part"}, nil)
	restartsDesc = prometheus.NewDesc("qianma_backbone_restarts_total", "Times the part was restarted by its keeper.", []string{"part"}, nil)
	quietDesc    = prometheus.NewDesc("qianma_backbone_link_quiet_seconds", "Since the last heartbeat from the other carrier.", []string{"other"}, nil)
	alarmDesc    = prometheus.NewDesc("qianma_backbone_etcd_alarm", "1 while etcd has raised this alarm; with nospace it takes no writes.", []string{"alarm"}, nil)
	bytesDesc    = prometheus.NewDesc("qianma_backbone_etcd_bytes", "Size of etcd's store: its file, what is in use of it, and the quota.", []string{"what"}, nil)
	remedyDesc   = prometheus.NewDesc("qianma_backbone_link_remedies_total", "Remedies applied to a stale link.", []string{"other", "remedy"}, nil)
)

func (c *collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{readyDesc, restartsDesc, quietDesc, remedyDesc, alarmDesc, bytesDesc} {
		ch <- d
	}
}

func (c *collector) Collect(ch chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	for _, one := range c.b.checks() {
		ch <- prometheus.MustNewConstMetric(readyDesc, prometheus.GaugeValue, boolToFloat(one.fn(ctx) == nil), one.name)
	}
	s := c.b.Status(ctx)
	if s.NATS != nil {
		ch <- prometheus.MustNewConstMetric(restartsDesc, prometheus.CounterValue, float64(s.NATS.Restarts), "nats")
	}
	if s.Etcd != nil {
		ch <- prometheus.MustNewConstMetric(restartsDesc, prometheus.CounterValue, float64(s.Etcd.Restarts), "etcd")
		for _, name := range []string{"nospace", "corrupt"} {
			ch <- prometheus.MustNewConstMetric(alarmDesc, prometheus.GaugeValue, boolToFloat(slices.Contains(s.Etcd.Alarms, name)), name)
		}
		for what, n := range map[string]int64{"file": s.Etcd.Bytes, "used": s.Etcd.Used, "quota": s.Etcd.Quota} {
			ch <- prometheus.MustNewConstMetric(bytesDesc, prometheus.GaugeValue, float64(n), what)
		}
	}
	for _, l := range s.Links {
		ch <- prometheus.MustNewConstMetric(quietDesc, prometheus.GaugeValue, float64(l.QuietMS)/1000, l.Other)
		for _, r := range slices.Sorted(maps.Keys(l.Remedies)) {
			ch <- prometheus.MustNewConstMetric(remedyDesc, prometheus.CounterValue, float64(l.Remedies[r]), l.Other, string(r))
		}
	}
}

func boolToFloat(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
