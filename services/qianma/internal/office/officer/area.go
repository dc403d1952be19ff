package officer

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/geo"
	"qianma/internal/domain/moment"
	"qianma/internal/domain/textfile"
	"qianma/internal/sheet"
	"qianma/internal/sheet/areafile"
	"qianma/services/qianma/internal/cli/term"
)

// Area is `qianma area`.
type Area struct {
	Declare declareArea `cmd:"" help:"Declare a building, an estate or a village a risk area. It colours nobody."`
	Regrade regradeArea `cmd:"" help:"Change the grade or the end of an area."`
	Lift    liftArea    `cmd:"" help:"End an area now, for good."`
	List    listAreas   `cmd:"" help:"Show the areas of a division, and what the national version has there."`
	Cities  listCities  `cmd:"" help:"Show the cities of the nation that have an area."`
}

// areaTerms are the flags that correspond to the columns of a table of areas.
type areaTerms struct {
	Division string `help:"The county by name or code, or the township by code. Default: the office that decides." placeholder:"CODE"`
	Grade    string `help:"high or medium." placeholder:"GRADE"`
	From     string `help:"When it begins (\"2022-09-05 18:00\")." placeholder:"TIME"`
	Until    string `help:"When it ends; a day counts whole." placeholder:"TIME"`
	Datum    string `help:"Of shapes: gcj02, bd09 or wgs84." placeholder:"NAME"`
}

func (t areaTerms) cells() map[string]string {
	return map[string]string{"division": t.Division, "grade": t.Grade, "from": t.From, "until": t.Until}
}

// parse converts the flags to the API's spelling. Empty flags stay empty.
func (t areaTerms) parse() (areaTerms, error) {
	for field, flag := range map[string]*string{"division": &t.Division, "grade": &t.Grade, "from": &t.From, "until": &t.Until} {
		if *flag == "" {
			continue
		}
		value, err := sheet.RiskAreas.Cell(field, *flag, moment.Zone)
		if err != nil {
			return t, problem.New(problem.Invalid, "--"+field+": "+problem.From(err).Message, problem.From(err).Fix)
		}
		*flag = value
	}
	return t, nil
}

type declareArea struct {
	twoPersonFlags
	Words string `arg:"" help:"The place, as its residents know it. It is public: name no person."`
	areaTerms
	Shape string `type:"existingfile" help:"Its outline, as GeoJSON." placeholder:"FILE"`
}

func (c *declareArea) Run(ctx context.Context, out *term.Output) error {
	terms, err := c.areaTerms.parse()
	if err != nil {
		return err
	}
	body := displayapi.AreaDeclaration{Words: c.Words, Division: terms.Division, Grade: terms.Grade, From: terms.From, Until: terms.Until, Signers: c.signers()}
	if c.Shape != "" {
		text, err := textfile.Read(c.Shape)
		if err != nil {
			return err
		}
		if body.Shape, err = areafile.Shape(text, geo.Datum(c.Datum)); err != nil {
			return err
		}
	}
	return c.write(ctx, out, displayapi.DeclareArea(body), "the area is declared; qianma area list gives its id")
}

type areaChange struct {
	twoPersonFlags
	Area   string `arg:"" help:"The area, as 'qianma area list' shows it."`
	Reason string `required:"" help:"Why. Name no person in it." placeholder:"TEXT"`
}

type regradeArea struct {
	areaChange
	Grade string `help:"high or medium. Default: as it is." placeholder:"GRADE"`
	Until string `help:"When it ends; a day counts whole. Default: as it is." placeholder:"TIME"`
}

func (c *regradeArea) Run(ctx context.Context, out *term.Output) error {
	if c.Grade+c.Until == "" {
		return problem.New(problem.Invalid, "nothing is to be changed", "give --grade, --until or both")
	}
	terms, err := areaTerms{Grade: c.Grade, Until: c.Until}.parse()
	if err != nil {
		return err
	}
	body := displayapi.AreaRegrade{Reason: c.Reason, Grade: terms.Grade, Until: terms.Until, Signers: c.signers()}
	return c.write(ctx, out, displayapi.RegradeArea(c.Area, body), "the area is regraded")
}

type liftArea struct{ areaChange }

func (c *liftArea) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.AreaLift{Reason: c.Reason, Signers: c.signers()}
	return c.write(ctx, out, displayapi.LiftArea(c.Area, body), "the area is lifted; residents who are on a list stay on it until they are released")
}

// printAreaBasis prints the national version in use, and a warning if the display is stale.
func printAreaBasis(out *term.Output, edition displayapi.HeldEdition, stale bool) {
	if edition.Published != "" {
		out.Printf("the national edition of %s is %s\n", term.Timestamp(edition.Published), edition.State)
	} else {
		out.Println("there is no national edition: nothing is known of other provinces")
	}
	if stale {
		out.Println("this display is behind: newer decisions may be missing")
	}
}

type listAreas struct {
	options
	Division string `help:"Of this division, or of another province. Default: the whole province." placeholder:"CODE"`
	Ended    bool   `help:"Also those that ended in the last 14 days."`
}

func (c *listAreas) Run(ctx context.Context, out *term.Output, display *Client) (err error) {
	var page displayapi.Areas
	var own, national [][]string
	for more := true; more; more = page.Next != "" {
		page, err = displayapi.ShowAreas(displayapi.ShowAreasParams{Division: c.Division, Ended: c.Ended, After: page.Next}).Try(ctx, display.api)
		if err != nil {
			return err
		}
		for _, a := range page.Areas {
			own = append(own, []string{a.Area, a.Division, a.Grade, a.State, term.Timestamp(a.From), term.Timestamp(a.Until), a.Words})
		}
		for _, p := range page.National {
			national = append(national, []string{"-", cmp.Or(p.Division, p.Province), p.Grade, "national", "-", "-", fmt.Sprintf("%s %s (%d) %s", p.City, p.County, p.Count, strings.Join(p.Words, "; "))})
		}
	}
	out.Table([]string{"AREA", "DIVISION", "GRADE", "STATE", "FROM", "UNTIL", "WORDS"}, append(own, national...))
	printAreaBasis(out, page.Edition, page.Stale)
	return nil
}

type listCities struct{ options }

func (c *listCities) Run(ctx context.Context, out *term.Output, display *Client) error {
	page, err := displayapi.ShowAreaCities().Try(ctx, display.api)
	if err != nil {
		return err
	}
	var rows [][]string
	for _, city := range page.Cities {
		rows = append(rows, []string{city.Province, fmt.Sprint(city.High), fmt.Sprint(city.Medium), city.Name})
	}
	out.Table([]string{"PROVINCE", "HIGH", "MEDIUM", "CITY"}, rows)
	printAreaBasis(out, page.Edition, page.Stale)
	return nil
}
