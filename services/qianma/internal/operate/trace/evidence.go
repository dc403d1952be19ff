package trace

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/api/nucleicapi"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
	"qianma/services/client"
	"qianma/services/qianma/internal/operate/probe"
)

const pending = "pending"

// evidence is the data that the carriers hold about one swab.
type evidence struct {
	person, barcode string
	carriers        []*carrier
	namesakes       []string // the codes of other sites' tubes with the same printed number
}

// carrier holds one carrier's responses. A field is nil if its subsystem did not respond.
type carrier struct {
	name   string
	api    *client.Client
	tube   *tube
	record *record
	code   *code
}

// tube is the response to GET /v1/tubes/{tube}. It is empty if the barcode is unknown.
type tube struct {
	Tube, Outcome string
	Members       []member
	Boxes         []struct{ Box string }
	Receptions    []labEvent
	Results       []labEvent
	Uses          []struct { // only if the barcode was used more than once
		Outcome string
		Members []string
		Results []labEvent
	}
}

type member struct {
	Person, Site, Disease string
	Live                  bool
	SampledAt             time.Time `json:"sampled_at"`
}

type labEvent struct {
	Lab        string
	ReceivedAt time.Time `json:"received_at"`
	ReportedAt time.Time `json:"reported_at"`
}

// record is the response to GET /v1/record, which display reads from the middle store.
type record struct {
	Whole   bool
	Entries []entry // the newest first
}

type entry struct {
	At     time.Time
	Person string // the pseudonym under which the entry is stored
	Test   *struct{ Tube, Outcome, Province string }
}

// code is the response to GET /v1/code.
type code struct {
	probe.Code
	Colour  string
	Reasons []struct{ Text string }
}

func resolve(ctx context.Context, api *client.Client, document client.Document) (string, error) {
	if _, err := identity.ParsePerson(document.Number); err == nil {
		return document.Number, nil
	}
	answer, err := displayapi.ResolvePerson(displayapi.ResolvePersonRequest{Document: document}).Try(ctx, api)
	return answer.Person, err
}

// collect finds the person's tube, or a person in the tube, and reads both from each carrier.
func (e *evidence) collect(ctx context.Context) error {
	if e.person == "" {
		if err := e.findTube(ctx); err != nil {
			return err
		}
		if err := e.readTube(ctx); err != nil {
			return err
		}
		if m, _ := e.registration(); m != nil {
			e.person = m.Person
		}
		return e.readPerson(ctx)
	}
	if err := e.readPerson(ctx); err != nil {
		return err
	}
	var newest *entry
	for _, c := range e.carriers {
		if swab := c.record.swab(e.barcode); swab != nil && (newest == nil || swab.At.After(newest.At)) {
			newest = swab
		}
	}
	if newest != nil {
		e.barcode, e.person = newest.Test.Tube, newest.Person // it may be under a linked document
	}
	return e.readTube(ctx)
}

// findTube replaces a printed number with the code of its tube. A site that numbers its own specimens adds a suffix.
func (e *evidence) findTube(ctx context.Context) error {
	var mu sync.Mutex
	sites := map[string]string{} // by code
	err := e.atEachCarrier(func(c *carrier) error {
		var found *struct{ Tubes []struct{ Tube, Site string } }
		if err := get(ctx, c.api, nucleicapi.FindTubes(nucleicapi.FindTubesParams{Printed: e.barcode}).Request(), &found); err != nil || found == nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		for _, t := range found.Tubes {
			sites[t.Tube] = t.Site
		}
		return nil
	})
	codes := slices.Sorted(maps.Keys(sites))
	if _, isExact := sites[e.barcode]; err != nil || len(codes) == 0 || isExact {
		e.namesakes = slices.DeleteFunc(codes, func(code string) bool { return code == e.barcode })
		return err
	}
	if len(codes) == 1 {
		e.barcode = codes[0]
		return nil
	}
	for i, code := range codes {
		codes[i] = code + " at site " + sites[code]
	}
	return problem.New(problem.Invalid, "several tubes have this number: "+strings.Join(codes, "; "), "give --tube one of these codes")
}

func (e *evidence) readTube(ctx context.Context) error {
	if e.barcode == "" {
		return nil
	}
	err := e.atEachCarrier(func(c *carrier) error {
		return get(ctx, c.api, nucleicapi.ShowTube(e.barcode).Request(), &c.tube)
	})
	for _, c := range e.carriers {
		if c.tube != nil && c.tube.Tube != "" {
			e.barcode = c.tube.Tube // use the stored spelling
		}
	}
	return err
}

func (e *evidence) readPerson(ctx context.Context) error {
	if e.person == "" {
		return nil
	}
	showRecord := displayapi.ShowRecord(displayapi.ShowRecordParams{Person: e.person, Lang: "en"}).Request()
	showCode := displayapi.ShowCode(displayapi.ShowCodeParams{Person: e.person, Lang: "en"}).Request()
	return e.atEachCarrier(func(c *carrier) error {
		return errors.Join(get(ctx, c.api, showRecord, &c.record), get(ctx, c.api, showCode, &c.code))
	})
}

func (e *evidence) atEachCarrier(do func(*carrier) error) error {
	errs := make([]error, len(e.carriers))
	var wg sync.WaitGroup
	for i, c := range e.carriers {
		wg.Go(func() { errs[i] = do(c) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// get decodes a response into *into. It sets an empty value if the server knows no such record, and
// leaves nil if no server answers; the trace reports both. Any other refusal is an error.
func get[T any](ctx context.Context, api *client.Client, request client.Request, into **T) error {
	response, err := api.Try(ctx, request)
	if err == nil {
		err = response.Decode(into)
	}
	refusal, ok := errors.AsType[*client.Error](err)
	switch {
	case !ok:
		return err
	case refusal.Status == http.StatusNotFound && refusal.Carrier != "":
		*into = new(T)
	case !refusal.Temporary():
		return err
	}
	return nil
}

// swab returns the newest swab of this province in a tube, or in any tube if barcode is empty.
func (r *record) swab(barcode string) *entry {
	if r == nil {
		return nil
	}
	for i, e := range r.Entries {
		if e.Test != nil && e.Test.Province == "" && (barcode == "" || hasNumber(e.Test.Tube, barcode)) {
			return &r.Entries[i]
		}
	}
	return nil
}

// registration returns the newest live registration of the person, or of anybody if no person
// is named. voided reports whether there is a voided one.
func (e *evidence) registration() (newest *member, voided bool) {
	for _, t := range e.tubes() {
		for i, m := range t.Members {
			switch {
			case m.Person == "", e.person != "" && m.Person != e.person:
			case !m.Live:
				voided = true
			case newest == nil || m.SampledAt.After(newest.SampledAt):
				newest = &t.Members[i]
			}
		}
	}
	return newest, voided
}

func (e *evidence) tubes() (answered []*tube) {
	for _, c := range e.carriers {
		if c.tube != nil {
			answered = append(answered, c.tube)
		}
	}
	return answered
}

// resultFor returns the outcome and the lab's reports for the sampling that a person was part of.
func (t *tube) resultFor(person string) (outcome string, reports []labEvent) {
	for _, use := range slices.Backward(t.Uses) {
		if slices.Contains(use.Members, person) {
			return use.Outcome, use.Results
		}
	}
	if t.Outcome == "" {
		return pending, nil
	}
	return t.Outcome, t.Results
}

// hasNumber reports whether a tube's code is a printed number, with or without a site's suffix.
func hasNumber(code, number string) bool {
	prefix, _ := nucleicpb.CutSiteTube(code)
	return code == number || prefix == nucleicpb.SiteTubePrefix(number)
}
