// Package traffic sends a drill's requests while faults are active: the load generator's streams with their ledger, and
// probes that record each of their operations for the checks.
//
// Every attempt of every operation is recorded with its destination, times and outcome. An attempt that may have taken
// effect is recorded as unknown, never as failed. The package only sends and records; it checks nothing.
package traffic

import (
	"context"
	"fmt"
	"time"

	"qianma/chaos/model"
	"qianma/loadtest"
	"qianma/loadtest/client"
	"qianma/loadtest/drive"
	"qianma/loadtest/ledger"
	"qianma/loadtest/population"
	"qianma/loadtest/profiles"
	"qianma/loadtest/province"
	"qianma/loadtest/report"
)

// Shape describes the load that a drill file asks for.
type Shape struct {
	Tests    float64 `yaml:"tests" json:"tests"`          // a second, over both carriers
	Displays float64 `yaml:"displays" json:"displays"`    // a second
	Batch    int     `yaml:"batch" json:"batch,omitzero"` // rows in a request; 0: one swab, as a booth sends it
	Ack      string  `yaml:"ack" json:"ack,omitempty"`
	People   uint32  `yaml:"people" json:"people,omitzero"`
	Listed   int     `yaml:"listed" json:"listed,omitzero"`     // people who are put on a list before the first step
	Tested   int     `yaml:"tested" json:"tested,omitzero"`     // tests that everybody has had before the traffic begins
	Seats    int     `yaml:"seats" json:"seats,omitzero"`       // seats in each slot of a bookable site; 0: no bookings
	Areas    bool    `yaml:"areas" json:"areas,omitzero"`       // offices declare, regrade and lift risk areas
	Vehicles bool    `yaml:"vehicles" json:"vehicles,omitzero"` // offices issue and revoke vehicle passes
	Visits   int     `yaml:"visits" json:"visits,omitzero"`     // posters scanned a second; the province needs places

	// CodeServers has phones of people whose colours are known ask every code server.
	CodeServers bool `yaml:"code_servers" json:"code_servers,omitzero"`

	// Booths, if set, replaces Tests. No drill file can set it.
	Booths *Booths `yaml:"-" json:"-"`
}

// Booths is a mass test as the booth page sends it. A booth keeps each tube until it is acknowledged.
type Booths struct {
	Rate   float64        // tests a second
	Ease   <-chan float64 // as in loadtest.Options
	Phones uint32         // how many people keep their code open
}

// Try is one attempt of one operation of the load.
type Try struct {
	Start   time.Duration `json:"start"` // on the history's clock
	End     time.Duration `json:"end"`
	Write   bool          `json:"write"`
	Home    int           `json:"home"`    // the client's home carrier
	Carrier int           `json:"carrier"` // the carrier that the attempt went to
	Outcome string        `json:"outcome"`
	Code    string        `json:"code,omitempty"`
	Surge   bool          `json:"surge,omitempty"`
	Took    time.Duration `json:"took"`            // since the operation should have begun
	Again   bool          `json:"again,omitempty"` // another try of the same operation followed
	// NoRetryAfter is true for a refusal without a Retry-After header.
	NoRetryAfter bool `json:"no_retry_after,omitempty"`
	// Untested is true for a code that showed no test and was not marked as old.
	Untested bool `json:"untested,omitempty"`

	Due     time.Duration `json:"due"`               // when the operation should have begun, on the history's clock
	Swabs   int           `json:"swabs,omitempty"`   // number of swabs that it registers
	Phone   bool          `json:"phone,omitempty"`   // a phone asked for its code
	Old     bool          `json:"old,omitempty"`     // the code stated the age of its data
	Retried bool          `json:"retried,omitempty"` // it was not the operation's first try
}

// OK reports whether the attempt succeeded.
func (t *Try) OK() bool { return t.Outcome == drive.OK.String() }

// Load is a finished load.
type Load struct {
	Result *report.Result
	Ledger *ledger.Ledger
	Tries  []Try
}

// absentMax is how long the read-back waits for a carrier that does not answer. A process that the drill broke may
// return late: each query may take a minute, and missing tests are looked for during another minute.
const absentMax = 5 * time.Minute

// boothConnections is how many connections booths keep to each node, as in `qianma load booth`.
const boothConnections = 128

// Options configures a load.
type Options struct {
	Data     string
	Shape    Shape
	Duration time.Duration
	Seed     uint64
	Out      string // directory for the ledger and the load's own report; empty: none
	History  *model.History
	Surge    bool                  // extra load on top of the drill's; nothing is read back
	Morning  bool                  // for a surge: only code requests, spread evenly over all people
	Settle   time.Duration         // how long the read-back looks for missing tests
	Rest     func(context.Context) // called when all was sent, before anything is read back; may be nil

	// These are as in loadtest.Options, and may be nil.
	Begun    func(start time.Time)
	Until    <-chan struct{}
	Live     func(loadtest.View)
	Progress func(share float64)

	preload bool
}

// Preload uploads shape.Tested tests for every person.
func Preload(ctx context.Context, data string, shape Shape, seed uint64) error {
	for range shape.Tested {
		l, err := Run(ctx, Options{Data: data, Shape: shape, Duration: time.Hour, Seed: seed, History: model.NewHistory(), preload: true})
		if err != nil {
			return err
		}
		if got, want := l.Result.Acked, int64(shape.people()); got < want {
			return fmt.Errorf("only %d of %d people could be tested before the drill", got, want)
		}
	}
	return nil
}

func (s Shape) people() uint32 { return max(s.People, 20_000) }

// Run sends the load, and then reads back every acknowledged test. It returns when both are done.
func Run(ctx context.Context, o Options) (*Load, error) {
	e, err := province.LoadEndpoints(o.Data)
	if err != nil {
		return nil, err
	}
	people := population.New(o.Seed, o.Shape.people())
	ack := o.Shape.Ack
	if ack == "" {
		ack = string(model.Committed)
	}
	cfg := province.Config{People: people, Ack: ack, Format: province.Binary, Passes: e.Passes(), CodeServers: true}
	cfg.Client.TLS = e.TLS() // a deployed province's endpoints are HTTPS
	if o.Shape.Booths != nil {
		cfg.Pages, cfg.Format, cfg.Scheme = true, province.NDJSON, "https"
		cfg.Client = client.Config{TLS: e.TLS(), PerNode: boothConnections, Gather: 500 * time.Microsecond}
	}
	system, err := loadtest.Province(e, nil, cfg)
	if err != nil {
		return nil, err
	}
	t := &recorder{h: o.History, surge: o.Surge, began: map[*drive.Op]time.Duration{}, last: map[*drive.Op]int{}}
	settings := o.settings(system, people)
	settings.Wrap = func(target drive.Target) drive.Target {
		t.Target = target
		return t
	}
	result, acked, err := loadtest.Run(ctx, settings)
	return &Load{result, acked, t.tries}, err
}

func (o *Options) settings(system loadtest.System, people *population.People) loadtest.Options {
	s := profiles.Settings{
		Profile: "day", Rate: o.Shape.Tests, Displays: o.Shape.Displays, Duration: o.Duration, Seed: o.Seed, Draw: o.Seed,
		People: people, Positive: .001, Cold: .1, Watches: 5, Batch: o.Shape.Batch,
	}
	if s.Batch > 0 {
		s.Profile = "batch"
	}
	out := loadtest.Options{Settings: s, System: system, Out: o.Out, Settle: o.Settle, Rest: o.Rest,
		Shared: true, // the drill makes other writes beside its load
		Absent: absentMax, Begun: o.Begun, Until: o.Until, Live: o.Live, Progress: o.Progress}
	if b := o.Shape.Booths; b != nil {
		out.Profile, out.Rate, out.Ease, out.Askers, out.Cold, out.Watches = "booth", b.Rate, b.Ease, b.Phones, 1, -1
		out.Drive.Tries, out.Drive.Patience, out.Drive.Open = 100, time.Minute, 1_000_000
	}
	if o.Surge || o.preload {
		out.ReadBack, out.Watches, out.Unmetered, out.Out = -1, -1, true, ""
	}
	if o.Surge {
		out.Drive.Tries = 1 // a refused request is not retried
	}
	switch {
	case o.preload: // no positives, because they would change the colours of their tubes' members
		out.Profile, out.Batch, out.Positive, out.Drive.Closed = "preload", 500, 0, 16
	case o.Morning:
		out.Profile, out.Rate, out.Cold = "display", o.Shape.Displays, 1
	}
	return out
}

// recorder wraps a target and records every attempt. Like any target, it is used only by the driver's goroutine.
type recorder struct {
	drive.Target
	h     *model.History
	surge bool
	start time.Duration // of the load, on the history's clock
	began map[*drive.Op]time.Duration
	tries []Try
	last  map[*drive.Op]int // index of an operation's last try
}

func (t *recorder) Begin(start time.Time) {
	t.start = start.Sub(t.h.Start)
	t.Target.Begin(start)
}

func (t *recorder) Start(op *drive.Op) {
	t.began[op] = t.h.Now()
	if i, ok := t.last[op]; ok && op.Tries > 1 {
		t.tries[i].Again = true
	}
	t.Target.Start(op)
}

func (t *recorder) Poll(wait time.Duration, done func(*drive.Op)) error {
	return t.Target.Poll(wait, func(op *drive.Op) {
		t.last[op] = len(t.tries)
		t.tries = append(t.tries, Try{
			Start: t.began[op], End: t.h.Now(), Write: op.Kind.Write(), Home: op.Home, Carrier: op.Carrier,
			Outcome: op.Outcome.String(), Code: op.Code, Surge: t.surge, Took: op.Ended - op.Intended,
			NoRetryAfter: op.Outcome == drive.Refused && op.RetryAfter < 0,
			Untested:     op.Kind == drive.Display && op.Outcome == drive.OK && !op.View.Found && !op.View.Stale,
			Due:          t.start + op.Intended, Swabs: len(op.Samples), Phone: op.Phone, Old: op.View.Stale, Retried: op.Tries > 1,
		})
		delete(t.began, op)
		done(op)
	})
}
