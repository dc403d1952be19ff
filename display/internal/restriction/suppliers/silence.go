package suppliers

import (
	"cmp"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/jsonout"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

// The kinds of Standing.
const (
	kindSupplier = "supplier"
	kindPeer     = "peer"
)

// Standing says how recent the data of a supplier or peer is, and whether it is overdue.
type Standing struct {
	Kind     string      `json:"kind"`
	ID       string      `json:"id"`
	Name     colour.Text `json:"name"`
	Source   string      `json:"source,omitempty"` // the office that takes a supplier's lists
	DueHours float64     `json:"due_hours"`
	AsOf     kinds.Time  `json:"as_of,omitzero"`
	DueAt    kinds.Time  `json:"due_at"`
	Silent   bool        `json:"silent"`
	Waiting  string      `json:"waiting,omitempty"` // a newer list, which is not approved
}

// statuses holds the Standing of all suppliers and peers at one moment. silent lists the overdue ones.
type statuses struct {
	all, silent []Standing
	peers       peers.List
}

// Watch knows which suppliers and peers are overdue. It is safe for concurrent use.
type Watch struct {
	core     *core.Core
	book     *peers.Book
	declared *outbreaks.Board
	recent   *core.Recent[statuses]
}

// NewWatch returns a Watch, which reads its data on first use.
func NewWatch(c *core.Core, book *peers.Book, declared *outbreaks.Board) *Watch {
	w := &Watch{core: c, book: book, declared: declared}
	w.recent = core.NewRecent(c, w.read)
	return w
}

// Contributor adds the overdue suppliers and peers to the response for a code.
func (w *Watch) Contributor() code.Contributor {
	return code.Contributor{Answer: w.appendSilent, Plain: w.plainLines}
}

// read computes the deadline of each supplier and peer, and whether it has passed.
func (w *Watch) read(r machine.Reader) statuses {
	b, now := statuses{all: []Standing{}, peers: w.book.In(r)}, w.core.Now()
	period := w.declared.In(r).Period // no delivery is due outside the period of an outbreak
	add := func(s Standing, from int64, due time.Duration) {
		s.DueHours, s.DueAt = due.Hours(), kinds.Time(max(from, period.From)+due.Milliseconds())
		s.Silent = now > int64(s.DueAt) && !period.IsOver(now)
		if s.Silent {
			b.silent = append(b.silent, s)
		}
		b.all = append(b.all, s)
	}
	for _, f := range activeSuppliers(r) {
		asOf, waiting := lastDelivery(r, f.Supplier)
		s := Standing{Kind: kindSupplier, ID: f.Supplier, Name: colour.Text{ZH: f.Chinese, EN: f.English}, Source: f.Source, AsOf: kinds.Time(asOf), Waiting: waiting}
		add(s, cmp.Or(asOf, f.At), time.Duration(f.DueHours)*time.Hour)
	}
	for _, p := range b.peers {
		add(Standing{Kind: kindPeer, ID: p.Province, Name: p.Name, AsOf: kinds.Time(p.Reached)}, max(p.Reached, p.Since), p.Due())
	}
	return b
}

// maxSkipped limits how many withdrawn or pending deliveries lastDelivery skips before it gives up.
const maxSkipped = 200

// lastDelivery returns the time of a supplier's newest delivery that counts, or 0. waiting is the id of
// the newest pending list since then, or "".
func lastDelivery(r machine.Reader, supplier string) (asOf int64, waiting string) {
	skipped := 0
	for f := range deliveries(r, deliveriesOf(supplier)) {
		if l := rules.ListOf(r, f.List); l.Withdrawn == nil {
			if f.NothingNew || l.Approved != nil {
				return f.AsOf, waiting
			}
			waiting = cmp.Or(waiting, f.List.String())
		}
		skipped++
		if skipped == maxSkipped {
			break
		}
	}
	return 0, waiting
}

// appendSilent appends the JSON member "silent" to a code's response, if an overdue supplier or peer
// concerns the person.
func (w *Watch) appendSilent(b []byte, c *code.Evaluation, l colour.Lang) []byte {
	current, start := w.recent.Get(c.Input.Now), len(b)
	separator := `,"silent":[`
	for i := range current.silent {
		s := &current.silent[i]
		if !current.concerns(s, c, w.core.Division) {
			continue
		}
		b = append(b, separator...)
		separator = ","
		b = jsonout.String(append(b, `{"kind":`...), s.Kind)
		b = jsonout.String(append(b, `,"id":`...), s.ID)
		b = jsonout.String(append(b, `,"name":`...), s.Name.In(l))
		b = append(jsonout.Time(append(b, `,"as_of":`...), int64(s.AsOf)), '}')
	}
	if len(b) > start {
		b = append(b, ']')
	}
	return b
}

// plainLines returns a sentence for the plain page about each overdue supplier or peer that concerns the
// person.
func (w *Watch) plainLines(c *code.Evaluation) (lines []string) {
	current := w.recent.Get(c.Input.Now)
	for _, s := range current.silent {
		if current.concerns(&s, c, w.core.Division) {
			lines = append(lines, s.Name.ZH+"的数据未按时更新，不影响您的码")
		}
	}
	return lines
}

// concerns reports whether a code should mention an overdue supplier or peer. A supplier concerns
// everybody. A peer concerns only the people about whom it is currently queried.
func (b *statuses) concerns(silent *Standing, c *code.Evaluation, ownProvince string) bool {
	if silent.Kind == kindSupplier {
		return true
	}
	isQueried := func(f travel.Following) bool {
		return f.Peer.Province == silent.ID && (f.Open || f.Follows(c.Input.Now))
	}
	var entries []stored.Entry
	for _, s := range c.States() {
		entries = travel.AppendEntries(entries, s)
	}
	for _, a := range travel.Arrivals(entries, c.Input.Now) {
		if slices.ContainsFunc(a.Followings(entries, b.peers, c.Rules, ownProvince, c.Input.Now), isQueried) {
			return true
		}
	}
	return false
}

var (
	supplierSilent = prometheus.NewDesc("qianma_display_supplier_silent", "1 while a supplier's next delivery is overdue.", []string{"supplier"}, nil)
	peerSilent     = prometheus.NewDesc("qianma_display_peer_silent", "1 while another province or the hub has said nothing for too long.", []string{"province"}, nil)
)

// Describe implements prometheus.Collector.
func (w *Watch) Describe(to chan<- *prometheus.Desc) {
	to <- supplierSilent
	to <- peerSilent
}

// Collect implements prometheus.Collector.
func (w *Watch) Collect(to chan<- prometheus.Metric) {
	for _, s := range w.recent.Get(w.core.Now()).all {
		desc, value := supplierSilent, 0.0
		if s.Kind == kindPeer {
			desc = peerSilent
		}
		if s.Silent {
			value = 1
		}
		to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, s.ID)
	}
}
