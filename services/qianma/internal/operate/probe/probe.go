// Package probe checks a province as its users do: it registers a swab, reports the result, and
// asks for the code until it shows that result at both carriers. Everything it writes
// is in the synthetic range.
package probe

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/internal/api/displayapi"
	"qianma/internal/api/nucleicapi"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
	"qianma/services/client"
	"qianma/services/qianma/internal/province"
)

const (
	requestMax = 5 * time.Second
	pollEvery  = 200 * time.Millisecond
)

// The steps of a probe, in order.
const (
	StepCode     = "code"
	StepSwab     = "swab"
	StepResult   = "result"
	StepDelivery = "delivery"
)

// Result is one probe of one carrier.
type Result struct {
	Carrier         string    `json:"carrier"`
	At              time.Time `json:"at"`
	Failed          string    `json:"failed,omitempty"` // the step that failed
	Error           string    `json:"error,omitempty"`
	CodeSeconds     float64   `json:"code_seconds"`
	DeliverySeconds float64   `json:"delivery_seconds"`       // from sending the result until the code shows it
	RefusedShare    float64   `json:"refused_share,omitzero"` // the share of phones with a saved code that are refused, from 0 to 1

	CertificateExpires time.Time `json:"certificate_expires,omitzero"` // the proxy's certificate; zero if none was seen

	// Replication is DeliverySeconds for the other carrier's code. It is nil if that carrier serves no codes.
	Replication *Replication `json:"replication,omitempty"`
}

// Replication describes whether and when a result reached the other carrier's code.
type Replication struct {
	Carrier string  `json:"carrier"`
	Arrived bool    `json:"arrived"`
	Seconds float64 `json:"seconds"` // from sending the result until it arrived, or the probe gave up
}

// Partitioned reports whether the other carrier serves codes without the result.
func (r Result) Partitioned() bool { return r.Replication != nil && !r.Replication.Arrived }

// Overloaded reports whether more phones are refused than a short burst would explain.
func (r Result) Overloaded() bool { return r.RefusedShare > 0.1 } // the threshold of QianmaOverloaded

// CodeOnly reports whether the probe passed without sending a swab, because COVID-19 has no outbreak.
func (r Result) CodeOnly() bool { return r.Failed == "" && r.DeliverySeconds == 0 }

// Code has the fields of GET /v1/code that operators need.
type Code struct {
	Nucleic struct{ Status string }
	Reasons []struct{ Code string }
	Data    struct {
		Source   string
		Carriers map[string]struct {
			Age float64 `json:"age_s"`
		}
	}
}

// IsCurrent reports whether a middle store supplied the code's tests.
func (c Code) IsCurrent() bool { return c.Data.Source != "none" && c.Data.Source != "last_known" }

// inOutbreak reports whether an outbreak of COVID-19 covers a new person. Any such outbreak does.
func (c Code) inOutbreak() bool {
	for _, reason := range c.Reasons {
		if reason.Code == "nothing_applies" {
			return false
		}
	}
	return true
}

// NewPerson returns a random reserved pseudonym.
func NewPerson() identity.Person { return synthetic.Person(rand.Uint64()) }

// CodeURLs returns the URLs at which a carrier serves codes, in the order that phones try them: displays last.
func CodeURLs(p *province.Province, carrier string) (urls []string) {
	for _, s := range catalog.All {
		if s.SignsTokens && s.Name != catalog.Display {
			urls = append(urls, p.URLs(carrier, s.Name)...)
		}
	}
	return append(urls, p.URLs(carrier, catalog.Display)...)
}

// Phone returns a client for AskCode that tries some URLs in turn.
func Phone(p *province.Province, carrier string, urls []string) *client.Client {
	return &client.Client{Endpoints: client.Endpoints{carrier: {catalog.Display: urls}}, HTTP: p.Client(nil, access.Citizen), Timeout: requestMax}
}

// AskCode asks for a person's code.
func AskCode(ctx context.Context, phone *client.Client, person identity.Person) (code Code, err error) {
	err = displayapi.ShowCode(displayapi.ShowCodeParams{Person: person.String()}).TryInto(ctx, phone, &code)
	return code, err
}

// run probes one carrier, without failing over to the other.
func run(ctx context.Context, p *province.Province, carrier string) Result {
	r := Result{Carrier: carrier, At: time.Now()}
	fail := func(step string, err error) Result {
		r.Failed, r.Error = step, err.Error()
		if ctx.Err() != nil {
			lastTry, _, _ := strings.Cut(r.Error, "\n") // the client joins the context's error to it
			r.Error = "timed out (" + lastTry + "); the carrier may be overloaded, or down"
		}
		return r
	}
	phone := Phone(p, carrier, CodeURLs(p, carrier))
	booth, lab := p.API(carrier, requestMax, access.Booth), p.API(carrier, requestMax, access.Lab)
	person, tube := NewPerson(), fmt.Sprintf("%sP%015X", synthetic.LabelPrefix, rand.Uint64N(1<<60))

	// Fetch the code first, so that a display caches a token that the result must then replace.
	code, err := AskCode(ctx, phone, person)
	if err == nil && !code.IsCurrent() {
		err = errors.New("the code says that its data is missing")
	}
	if err != nil {
		return fail(StepCode, err)
	}
	r.CodeSeconds = time.Since(r.At).Seconds()
	if !code.inOutbreak() {
		return r // nucleic would add the result to the official counts, and send it to no code
	}

	ago := func(d time.Duration) string { return r.At.Add(-d).Format(time.RFC3339) }
	swab := nucleicapi.Registration{Tube: tube, Pool: "1", Site: synthetic.County + "-probe", Person: person.String(), SampledAt: ago(time.Hour), Operator: "qianma-probe"}
	if _, err := booth.Do(ctx, nucleicapi.Register(swab).Request()); err != nil {
		return fail(StepSwab, err)
	}
	reported := time.Now()
	result := nucleicapi.Result{Tube: tube, Lab: "lab-" + synthetic.Prefecture, Outcome: "negative", TestedAt: ago(time.Minute), ReportedAt: ago(time.Minute), Operator: "qianma-probe"}
	if _, err := lab.Do(ctx, nucleicapi.Report(result).Request()); err != nil {
		return fail(StepResult, err)
	}
	for {
		if code, _ := AskCode(ctx, phone, person); code.Nucleic.Status == "negative" {
			r.DeliverySeconds = time.Since(reported).Seconds()
			for _, other := range p.Names() {
				if other != carrier {
					r.Replication = awaitReplication(ctx, p, other, person, reported)
				}
			}
			return r
		}
		if !clock.Wait(ctx, clock.Real, pollEvery) {
			return fail(StepDelivery, errors.New("the code did not show the result of tube "+tube))
		}
	}
}

// awaitReplication asks the other carrier for the code until it shows the result. It returns nil if
// the first request fails: that carrier's own probe reports its outage.
func awaitReplication(ctx context.Context, p *province.Province, other string, person identity.Person, reported time.Time) *Replication {
	phone := Phone(p, other, CodeURLs(p, other))
	code, err := AskCode(ctx, phone, person)
	if err != nil {
		return nil
	}
	for code.Nucleic.Status != "negative" && ctx.Err() == nil {
		select {
		case <-time.After(pollEvery):
			code, _ = AskCode(ctx, phone, person)
		case <-ctx.Done():
		}
	}
	return &Replication{Carrier: other, Arrived: code.Nucleic.Status == "negative", Seconds: time.Since(reported).Seconds()}
}
