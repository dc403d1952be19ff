package vaccines

import (
	"context"
	"fmt"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/moment"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
	"qianma/vaccine/schedule"
)

// queryFlags are the flags of a query about one person.
type queryFlags struct {
	AsOf      string   `help:"The day to evaluate; default: today." placeholder:"DAY"`
	Condition []string `help:"A code of the person's history that the schedule names, such as a contraindication. Repeatable." placeholder:"CODE"`
	JSON      bool     `help:"Print the answer as JSON."`
}

type show struct {
	options
	queryFlags
	Who      string `arg:"" name:"number" help:"The number of a document, or a person: p_…"`
	Kind     string `help:"The kind of the document." default:"resident"`
	Country  string `help:"Of a passport, three letters."`
	Born     string `help:"The birth date, where the number has none. It is not kept." placeholder:"DAY"`
	Schedule string `help:"The id of a schedule in force." default:"cn" placeholder:"ID"`
}

func (c *show) Run(ctx context.Context, out *term.Output) error {
	api, err := c.client(ctx)
	if err != nil {
		return err
	}
	body := displayapi.LookUpImmunisationsRequest{Born: c.Born, Schedule: c.Schedule, AsOf: c.AsOf, Conditions: c.Condition}
	if strings.HasPrefix(c.Who, "p_") {
		body.Person = c.Who
	} else {
		body.Document = client.Document{Kind: c.Kind, Number: c.Who, Country: c.Country}
	}
	var r schedule.Report
	if err := displayapi.LookUpImmunisations(body).TryInto(ctx, api, &r); err != nil {
		return err
	}
	return c.print(out, &r)
}

// judge evaluates the doses on the command line, without a province.
type judge struct {
	queryFlags
	Doses    []string `arg:"" optional:"" name:"dose" help:"DAY=PRODUCT, such as 2021-06-14=03 or 2021-06-14=麻腮风." sep:"none"`
	Born     string   `help:"The birth date." required:"" placeholder:"DAY"`
	Schedule string   `help:"A file; default: the national schedule that ships." type:"existingfile" placeholder:"FILE"`
}

func (c *judge) Run(out *term.Output) (err error) {
	catalogue, f := schedule.Shipped(), schedule.Shipped().File(schedule.National)
	if c.Schedule != "" {
		if f, err = readFile(c.Schedule, catalogue); err != nil {
			return err
		}
		catalogue = catalogue.With(f)
	}
	q, err := c.question(catalogue, f)
	if err != nil {
		return err
	}
	e := catalogue.Evaluate(f, q)
	r := schedule.Report{Schedule: fmt.Sprint(f.ID, "@", f.Version), AsOf: q.AsOf, Remarks: []string{}, Doses: []schedule.ReportedDose{}, Courses: e.Courses}
	for i, d := range q.Doses {
		_, product, _ := strings.Cut(c.Doses[i], "=")
		r.Doses = append(r.Doses, schedule.ReportedDose{Day: d.Day, Vaccine: d.Product, Name: catalogue.NameOf(d.Product), Product: product, Verdict: e.Doses[i]})
	}
	return c.print(out, &r)
}

func (c *judge) question(catalogue *schedule.Catalogue, f *schedule.File) (q schedule.Question, err error) {
	q = schedule.Question{AsOf: schedule.DayOf(time.Now().In(moment.Zone)), Conditions: c.Condition}
	if q.Born, err = dayOf("--born", c.Born); err == nil && c.AsOf != "" {
		q.AsOf, err = dayOf("--as-of", c.AsOf)
	}
	switch {
	case err != nil:
		return q, err
	case q.Born > q.AsOf:
		return q, problem.New(problem.Invalid, "the birth date is after the day that is asked about", "check --born and --as-of")
	case !f.Knows(c.Condition):
		return q, problem.New(problem.Invalid, "the schedule knows no such condition", "its courses name their codes")
	}
	for i, text := range c.Doses {
		which := fmt.Sprint("dose ", i+1)
		when, name, _ := strings.Cut(text, "=")
		day, err := dayOf(which, when)
		if err != nil {
			return q, err
		}
		p, err := catalogue.Identify(name)
		if err != nil {
			return q, problem.New("unknown_vaccine", which+": "+err.Error(), "write DAY=PRODUCT, with the id, code or name of one product")
		}
		if day < q.Born {
			return q, problem.New("before_birth", which+": its day is before the birth date", "check both")
		}
		q.Doses = append(q.Doses, schedule.Dose{Product: p.ID, Day: day})
	}
	return q, nil
}

func dayOf(what, text string) (schedule.Day, error) {
	t, err := moment.ParseDay(text, moment.Zone)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", what, err)
	}
	return schedule.DayOf(t), nil
}

func spaced(s schedule.Status) string { return strings.ReplaceAll(string(s), "_", " ") }

func (c *queryFlags) print(out *term.Output, r *schedule.Report) error {
	if c.JSON {
		return out.JSON(r)
	}
	out.Printf("schedule %s, as of %s\n", r.Schedule, r.AsOf)
	for _, code := range r.Remarks {
		out.Println(remarks[code].EN)
	}
	doses, courses := doseRows(r), courseRows(r)
	if len(doses) > 0 {
		out.Println()
		out.Table([]string{"DAY", "VACCINE", "NAME", "DOSE IS", "BECAUSE", "FACT"}, doses)
	}
	if len(courses) > 0 {
		out.Println()
		out.Table([]string{"COURSE", "NAME", "STATE", ">NEXT DOSE", "EARLIEST", "RECOMMENDED", "LATEST"}, courses)
	}
	return nil
}

func doseRows(r *schedule.Report) (doses [][]string) {
	for _, d := range r.Doses {
		why := []string{strings.ReplaceAll(d.Reason, "_", " ")}
		for _, x := range d.Diseases {
			if x.Status != d.Status {
				why = append(why, x.Disease+": "+spaced(x.Status))
			}
		}
		doses = append(doses, []string{d.Day.String(), d.Vaccine, term.Line(d.Name.ZH), spaced(d.Status), strings.Trim(strings.Join(why, "; "), "; "), d.Fact})
	}
	return doses
}

func courseRows(r *schedule.Report) (courses [][]string) {
	for _, s := range r.Courses {
		state := spaced(s.Status)
		if s.NeedsClinic() {
			state += "; a clinic decides"
		}
		var dose, earliest, recommended, latest string
		if n := s.Next; n != nil {
			dose, earliest, recommended = fmt.Sprint(n.Dose), n.Earliest.String(), n.Recommended.String()
			if n.Latest != nil {
				latest = n.Latest.String()
			}
		}
		courses = append(courses, []string{s.Course, term.Line(s.Name.ZH), state, dose, earliest, recommended, latest})
	}
	return courses
}
