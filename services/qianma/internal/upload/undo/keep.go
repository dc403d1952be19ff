package undo

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/internal/sheet"
	"qianma/nucleic/nucleicpb"
	"qianma/services/qianma/internal/province"
	"qianma/services/qianma/internal/upload/enrolment"
	"qianma/vaccine/schedule"
	"qianma/vaccine/vaccinepb"
)

// The province does not store duplicates, so only the fixed file (--keep) shows which rows of the wrong upload
// were correct. A stored row stays if the fixed file has a row with the same key. The functions below compute
// the keys.

// siteSuffix matches the end of a nucleicpb.SiteTube in a key.
var siteSuffix = regexp.MustCompile(`-[A-Z2-7]{8}"`)

func swabKey(m *nucleicpb.Registered) string {
	return fmt.Sprintf("%q %x %d %q %d", m.Tube, m.Person, m.Pool, m.Site, m.SampledAt)
}

func resultKey(m *nucleicpb.Resulted) string {
	return fmt.Sprintf("%q %q %d %d %d %d %d", m.Tube, m.Lab, m.Outcome, m.Status, m.ReceivedAt, m.TestedAt, m.ReportedAt)
}

// resultKeys returns every key that a stored result may have in a file. There are several, because the
// province fills in the missing times of a withdrawal, and the reception time of an amended rerun.
func resultKeys(m nucleicpb.Resulted) (all []string) {
	if bare := m; m.Status != nucleicpb.StatusFinal && m.ReceivedAt != 0 {
		bare.ReceivedAt = 0
		all = resultKeys(bare)
	}
	if m.Status != nucleicpb.StatusWithdrawn {
		return append(all, resultKey(&m))
	}
	for _, times := range [][2]int64{{m.TestedAt, m.ReportedAt}, {m.TestedAt, 0}, {0, m.ReportedAt}, {0, 0}} {
		m.TestedAt, m.ReportedAt = times[0], times[1]
		all = append(all, resultKey(&m))
	}
	return all
}

// heldKey returns the key of a rejected positive. The province stores little more than its specimen number. It
// therefore stays, and keeps its task, if the file has any positive or inconclusive result with that number.
func heldKey(prefix string) string { return "held " + prefix }

// doseKey uses exactly the fields that make a dose a duplicate.
func doseKey(m *vaccinepb.DoseGiven, vaccine, day string) string {
	if vaccine != schedule.Covid {
		m = &vaccinepb.DoseGiven{Person: m.Person, Batch: m.Batch, Site: m.Site}
	}
	return fmt.Sprintf("%x %q %q %q %d %q %s", m.Person[:], vaccine, m.Product, identity.MaskNumbers(m.Batch), m.Dose, m.Site, day)
}

func dayOf(m *vaccinepb.DoseGiven) string {
	return time.Unix(0, 0).UTC().AddDate(0, 0, int(m.Day)).Format(time.DateOnly)
}

// fileRow is a row of any kind, as an upload sends it.
type fileRow struct {
	Person, Tube, Site, Lab, Outcome, Status, Product, Vaccine, Batch, Day, Disease, Test, Value, Action string

	Document   *identity.Document
	Pool       json.RawMessage
	Dose       uint32
	SampledAt  web.Time `json:"sampled_at"`
	ReceivedAt web.Time `json:"received_at"`
	TestedAt   web.Time `json:"tested_at"`
	ReportedAt web.Time `json:"reported_at"`
}

// readKept returns the keys of the rows in the files of --keep, and the number of unreadable rows.
func (c *Command) readKept(published func() *sheet.Published) (kept map[string]bool, unread int, err error) {
	if len(c.Keep) == 0 {
		return nil, 0, nil
	}
	kind, _ := sheet.KindNamed(c.Kind) // the flag parser has validated Kind
	options, err := c.Reading.Options(nil, kind)
	if err != nil {
		return nil, 0, err
	}
	options.Published, options.Vaccines = published, c.products
	hasher, err := identity.LoadHasher(filepath.Join(province.Layout(c.Data).Secrets(), "person.key"))
	if err != nil {
		return nil, 0, problem.Wrap(err, problem.NotFound, "without the province's person.key the rows of --keep cannot be recognized; nothing was retracted", "run the command where the data directory has its secrets")
	}
	kept = map[string]bool{}
	home, err := enrolment.FindHome(c.Pass, c.Data, c.Endpoints)
	if err != nil {
		return nil, 0, err
	}
	c.Store.Within(home)
	for _, path := range c.Keep {
		options, err := c.Store.Apply(path, kind, options)
		if err != nil {
			return nil, 0, err
		}
		options.TakesUnconfirmed = true
		f, err := sheet.Open(path, kind, options)
		if err != nil {
			return nil, 0, err
		}
		c.keptUnconfirmed = c.keptUnconfirmed || options.Profile == nil || len(options.Columns) > 0
		n, err := c.addKeptRows(f, hasher, kept)
		if err != nil {
			return nil, 0, err
		}
		unread += n
	}
	return kept, unread, nil
}

// addKeptRows adds the keys of a file's rows to kept, and its findings to c.keptFindings.
func (c *Command) addKeptRows(f *sheet.File, hasher *identity.Hasher, kept map[string]bool) (unread int, err error) {
	err = f.Each(func(row sheet.Row) error {
		var in fileRow
		if row.Reject != nil && row.Reject.Omitted {
			return nil
		}
		if row.Reject != nil && row.Reject.Code == "tests_unknown" {
			return problem.New(problem.Unavailable, "without the published tests the findings of --keep cannot be recognized; nothing was retracted", "run the command again when nucleic answers")
		}
		if number, isPositive := positiveNumber(&row); isPositive {
			kept[heldKey(nucleicpb.SiteTubePrefix(number))] = true
		}
		if row.Reject != nil || json.Unmarshal(row.JSON, &in) != nil {
			unread++
			return nil
		}
		for _, tube := range []string{in.Tube, nucleicpb.SiteTubePrefix(in.Tube)} {
			in.Tube = tube
			kept[in.key(c.Kind, hasher)] = true
			if in.Test != "" {
				c.keptFindings = append(c.keptFindings, in.asFinding())
			}
		}
		return nil
	})
	return unread, err
}

// positiveNumber returns the number under which the province would hold a row, and whether the row is a positive or
// inconclusive result.
func positiveNumber(row *sheet.Row) (number string, isPositive bool) {
	raw := row.JSON
	if row.Held != nil {
		raw = row.Held
	}
	var in struct{ Tube, Outcome string }
	if json.Unmarshal(raw, &in) != nil {
		return "", false
	}
	outcome, _ := nucleicpb.ParseOutcome(in.Outcome)
	isFound := outcome == nucleicpb.OutcomePositive || outcome == nucleicpb.OutcomeInconclusive
	return nucleicpb.HeldNumber([]byte(in.Tube)), isFound || row.Held != nil
}

// asFinding converts a row of results to a finding. For COVID-19, only Result is set.
func (in *fileRow) asFinding() *nucleicpb.Found {
	outcome, _ := nucleicpb.ParseOutcome(in.Outcome)
	status, _ := nucleicpb.ParseStatus(in.Status)
	return &nucleicpb.Found{Disease: []byte(in.Disease), Test: []byte(in.Test), Value: []byte(in.Value), Result: nucleicpb.Resulted{
		Tube: []byte(in.Tube), Lab: []byte(in.Lab), Outcome: outcome, Status: status,
		ReceivedAt: millis(in.ReceivedAt), TestedAt: millis(in.TestedAt), ReportedAt: millis(in.ReportedAt),
	}}
}

// key returns the row's key. Parse errors are ignored, because the key of an invalid row matches no fact.
func (in *fileRow) key(kind string, hasher *identity.Hasher) string {
	if kind == "results" {
		if in.Test != "" {
			return findingKey(in.asFinding())
		}
		return resultKey(&in.asFinding().Result)
	}
	person, _ := identity.ParsePerson(in.Person)
	if in.Document != nil {
		if doc, _, err := in.Document.Normalize(); err == nil {
			person = hasher.Person(doc)
		}
	}
	if kind == residentsKind {
		return residentKey(person, in.Action != "")
	}
	if kind == "doses" {
		return doseKey(&vaccinepb.DoseGiven{Person: vaccinepb.Person(person), Product: in.Product, Batch: in.Batch, Dose: in.Dose, Site: in.Site}, cmp.Or(in.Vaccine, schedule.Covid), in.Day)
	}
	pool, _ := nucleicpb.ParsePool(strings.Trim(string(in.Pool), `"`))
	return swabKey(&nucleicpb.Registered{Tube: []byte(in.Tube), Person: person[:], Pool: pool, Site: []byte(in.Site), SampledAt: millis(in.SampledAt)})
}

func millis(t web.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}
