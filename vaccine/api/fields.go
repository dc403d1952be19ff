package api

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	"qianma/vaccine/schedule"
	"qianma/vaccine/vaccinepb"
)

// dose is the JSON form of a dose in a request.
type dose struct {
	Document *identity.Document `json:"document"`
	Person   string             `json:"person"`
	Product  string             `json:"product"`
	Vaccine  string             `json:"vaccine"`
	Born     string             `json:"born"`
	Batch    string             `json:"batch"`
	Dose     uint32             `json:"dose"`
	Site     string             `json:"site"`
	Day      string             `json:"day"`
	Operator string             `json:"operator"`
	Revision uint32             `json:"revision"`
}

// correction is the JSON form of a correction in a request.
type correction struct {
	Document    *identity.Document `json:"document"`
	Person      string             `json:"person"`
	Fact        string             `json:"fact"`
	Operator    string             `json:"operator"`
	Reason      string             `json:"reason"`
	CorrectedAt web.Time           `json:"corrected_at"`
}

func refused(err error) row { return row{Problem: problem.From(err)} }

// rowOf returns a row that sends a command to the person's shard.
func (a *API) rowOf(person vaccinepb.Person, command []byte) row {
	return row{Shard: machine.ShardOfKey(person[:], a.proposer.Shards()), Command: command}
}

// checkSiteAndOperator checks that a dose belongs to the site of the caller's access token. It also keeps an unauthenticated
// operator's name from looking authenticated.
func checkSiteAndOperator(v *access.Visit, site string, operator *string) error {
	if bad := v.Place(site, ""); bad != nil {
		return bad
	}
	return v.Named(operator)
}

func (a *API) doseRow(ctx context.Context, v *access.Visit, in *dose) row {
	if err := checkSiteAndOperator(v, in.Site, &in.Operator); err != nil {
		return refused(err)
	}
	person, flags, err := a.person(in.Document, in.Person)
	if err != nil {
		return refused(err)
	}
	day, err := parseDay(in.Day)
	if err != nil {
		return refused(err)
	}
	d := vaccinepb.DoseGiven{Person: person, Product: in.Product, Batch: in.Batch, Dose: in.Dose, Site: in.Site, Day: day, Operator: in.Operator}
	vaccine, err := a.vaccineOf(ctx, &d, in.Vaccine)
	if err == nil {
		err = cmp.Or(checkGiven(&d, vaccine), checkBirth(in, vaccine, day))
	}
	if err != nil {
		return refused(err)
	}
	if in.Revision > 1 { // revision 1 is always encoded as 0, or one dose would have two fact IDs
		d.Revision = in.Revision
	}
	if err := a.useStoredBatch(ctx, &d); err != nil {
		return refused(err)
	}
	out := a.rowOf(person, factOf(&d, vaccine))
	if out.Doubt = flags.Doubt(); out.Doubt == "" && in.Vaccine == "" {
		out.Doubt = a.warningFor(ctx, in.Product, vaccine)
	}
	return out
}

func (a *API) correctionRow(in *correction) row {
	person, _, err := a.person(in.Document, in.Person)
	if err != nil {
		return refused(err)
	}
	target, err := vaccinepb.ParseID(in.Fact)
	if err != nil {
		return refused(problem.New(problem.Invalid, "that is not the id of a fact", `ids are "f_" and 26 letters and digits, as GET /v1/persons/{person}/doses shows them`))
	}
	at := in.CorrectedAt.Time
	if at.IsZero() {
		at = a.clock.Now()
	}
	c := vaccinepb.Corrected{Person: person, Target: target, Operator: in.Operator, Reason: identity.MaskText(in.Reason), At: at.UnixMilli()}
	return a.rowOf(person, c.AppendFact(nil))
}

// factRow reads a fact in binary form. The encoding must be canonical, because a fact's bytes determine its ID.
func (a *API) factRow(ctx context.Context, v *access.Visit, raw []byte) row {
	f, err := vaccinepb.Decode(raw)
	if errors.Is(err, vaccinepb.ErrUnknown) {
		return refused(problem.New(problem.Unsupported, "a kind of fact that this build does not know", "send it when this subsystem has been upgraded"))
	}
	if err != nil || string(f.Append(nil)) != string(raw) {
		return refused(problem.New(problem.Malformed, "not a fact of vaccine.proto in canonical form", "write fields in the order of their numbers, each once, and leave out what is empty"))
	}
	if c := f.Correction(); c != nil {
		c.Operator, c.Reason = identity.MaskNumbers(c.Operator), identity.MaskText(c.Reason)
		if err := v.Named(&c.Operator); err != nil {
			return refused(err)
		}
		return a.rowOf(c.Person, c.AppendFact(nil)) // the rules choose Corrected or Retracted by the target
	}
	d := f.Given()
	d.Product, d.Batch, d.Operator = identity.MaskNumbers(d.Product), identity.MaskNumbers(d.Batch), identity.MaskNumbers(d.Operator)
	if err := checkSiteAndOperator(v, d.Site, &d.Operator); err != nil {
		return refused(err)
	}
	if !f.IsCovid() && (f.Immunised.Vaccine == "" || f.Immunised.Vaccine == schedule.Covid) {
		return refused(problem.New(codeUnknownVaccine, "an Immunised names another vaccine than COVID-19's", "send a DoseGiven for COVID-19"))
	}
	vaccine, err := a.vaccineOf(ctx, d, f.Immunised.Vaccine)
	if err == nil {
		err = checkGiven(d, vaccine)
	}
	if err != nil {
		return refused(err)
	}
	if err := a.useStoredBatch(ctx, d); err != nil {
		return refused(err)
	}
	return a.rowOf(d.Person, factOf(d, vaccine))
}

// useStoredBatch replaces a masked batch with the stored batch of the same dose, if an earlier release stored
// it with an unmasked ID number. Otherwise the dose would conflict with itself when it is sent again.
func (a *API) useStoredBatch(ctx context.Context, d *vaccinepb.DoseGiven) error {
	if !strings.Contains(d.Batch, "***") {
		return nil
	}
	h, err := a.history(ctx, machine.ShardOfKey(d.Person[:], a.proposer.Shards()), d.Person)
	if err != nil {
		return problem.Wrap(err, problem.Unavailable, "this process cannot read whether a dose is already stored; nothing was stored", "send the request again, or to another process")
	}
	for i := range h.Doses {
		if stored := &h.Doses[i]; stored.State != vaccinepb.Withdrawn && stored.Day == d.Day && identity.MaskNumbers(stored.Batch) == d.Batch {
			d.Batch = stored.Batch
		}
	}
	return nil
}

// person resolves the person of a row, from either a document or a pseudonym.
func (a *API) person(doc *identity.Document, name string) (vaccinepb.Person, identity.Flags, error) {
	switch {
	case (doc == nil) == (name == ""):
		return vaccinepb.Person{}, 0, problem.New(problem.Invalid, "a row needs a document or a person, and not both", `send "document" as it was read, or "person" as this system named it`)
	case doc == nil:
		p, err := identity.ParsePerson(name)
		return vaccinepb.Person(p), 0, err
	}
	normal, flags, err := doc.Normalize()
	if err != nil {
		return vaccinepb.Person{}, 0, err
	}
	return vaccinepb.Person(a.hasher.Person(normal)), flags, nil
}

// Days are those of the sites' calendar, counted from 1970-01-01.

const secondsOfDay = 24 * 60 * 60

func parseDay(s string) (int32, error) {
	t, err := moment.ParseDay(s, moment.Zone)
	if err != nil {
		return 0, err
	}
	year, month, day := t.Date()
	if year < 1970 {
		return 0, problem.New(problem.Invalid, "the day is before 1970", "check its year")
	}
	return int32(time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Unix() / secondsOfDay), nil
}

func formatDay(day int32) string {
	return time.Unix(int64(day)*secondsOfDay, 0).UTC().Format(time.DateOnly)
}
