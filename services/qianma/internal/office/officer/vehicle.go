package officer

import (
	"context"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/moment"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
)

// Vehicle is `qianma vehicle`.
type Vehicle struct {
	Apply   applyVehicle   `cmd:"" help:"Apply for a vehicle pass. Each crew member then agrees."`
	List    listVehicles   `cmd:"" help:"Show the passes that a territory decides."`
	Agree   agreeVehicle   `cmd:"" help:"Enter the agreement of a member of the crew who is at the office."`
	Approve approveVehicle `cmd:"" help:"Approve a pass that all of its crew have agreed to."`
	Revoke  revokeVehicle  `cmd:"" help:"Refuse an application or end a pass, for good."`
}

type vehicleDesk struct {
	options
	Operator string `help:"Who does it; taken from the access token where access is enforced." placeholder:"NAME"`
}

type applyVehicle struct {
	vehicleDesk
	documentFlags
	Plate       string   `arg:"" help:"That of the lorry or the tractor."`
	Driver      string   `arg:"" help:"The number of the driver's document."`
	Mates       []string `arg:"" optional:"" help:"The resident's numbers of up to two more."`
	Origin      string   `required:"" help:"A county by name or code; in another province by code." placeholder:"COUNTY"`
	Destination string   `required:"" help:"As --origin." placeholder:"COUNTY"`
	From        string   `required:"" help:"The first day." placeholder:"DATE"`
	Until       string   `required:"" help:"The last day." placeholder:"DATE"`
	Via         string   `help:"The roads or places between." placeholder:"TEXT"`
	Cargo       string   `help:"What is carried." placeholder:"TEXT"`
}

func (c *applyVehicle) Run(ctx context.Context, out *term.Output) (err error) {
	body := displayapi.VehicleApplication{
		Plate: c.Plate, Origin: c.Origin, Destination: c.Destination, From: c.From, Until: c.Until, Via: c.Via, Cargo: c.Cargo, Operator: c.Operator,
	}
	body.Person, body.Document = c.identify(c.Driver)
	seats := []*displayapi.VehicleMate{&body.Mate, &body.SecondMate}
	if len(c.Mates) > len(seats) {
		return problem.New(problem.Invalid, "the crew has more than three people", "name the driver and up to two more")
	}
	for i, number := range c.Mates {
		seats[i].Kind, seats[i].Number = "resident", number
	}
	for field, text := range map[string]*string{"origin": &body.Origin, "destination": &body.Destination, "from": &body.From, "until": &body.Until} {
		if *text, err = sheet.Vehicles.Cell(field, *text, moment.Zone); err != nil {
			return problem.New(problem.Invalid, "--"+field+": "+problem.From(err).Message, problem.From(err).Fix)
		}
	}
	return c.write(ctx, out, displayapi.ApplyForVehicle(body), "the application is held; qianma vehicle list shows what it waits for")
}

type vehicleAct struct {
	vehicleDesk
	ID string `arg:"" help:"The pass, as 'qianma vehicle list' shows it."`
}

type agreeVehicle struct {
	vehicleAct
	documentFlags
	Who string `arg:"" help:"The number of the member's document."`
}

func (c *agreeVehicle) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.VehicleMember{Operator: c.Operator}
	body.Person, body.Document = c.identify(c.Who)
	return c.write(ctx, out, displayapi.AgreeToVehicle(c.ID, body), "the agreement is entered")
}

type approveVehicle struct{ vehicleAct }

func (c *approveVehicle) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.VehicleApproval{Operator: c.Operator}
	return c.write(ctx, out, displayapi.ApproveVehicle(c.ID, body), "the pass is approved; its sheet is on the crew's phones and in /office")
}

type revokeVehicle struct {
	vehicleAct
	Reason string `required:"" help:"Why. The whole crew reads it." placeholder:"TEXT"`
}

func (c *revokeVehicle) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.VehicleRevocation{Reason: c.Reason, Operator: c.Operator}
	return c.write(ctx, out, displayapi.RevokeVehicle(c.ID, body), "the pass is revoked; a checkpoint without a network cannot know that")
}

type listVehicles struct {
	options
	Division string `help:"Of this division. Default: the officer's territory." placeholder:"CODE"`
}

func vehicleCells(p displayapi.VehiclePass) []string {
	var crew []string
	for _, m := range p.Crew {
		if !m.Agreed {
			m.Number += " (not agreed)"
		}
		crew = append(crew, m.Number)
	}
	return []string{p.Pass, p.State, p.Plate, p.Origin, p.Destination, p.From, p.Until, strings.Join(crew, ", "), p.Via, p.Cargo}
}

func (c *listVehicles) Run(ctx context.Context, out *term.Output, display *Client) error {
	var rows [][]string
	for after, more := "", true; more; more = after != "" {
		page, err := displayapi.VehiclesOfOffice(displayapi.VehiclesOfOfficeParams{Division: c.Division, After: after}).Try(ctx, display.api)
		if err != nil {
			return err
		}
		for _, p := range page.Passes {
			rows = append(rows, vehicleCells(p))
		}
		after = page.Next
	}
	out.Table([]string{"PASS", "STATE", "PLATE", "ORIGIN", "DESTINATION", "FROM", "UNTIL", "CREW", "VIA", "CARGO"}, rows)
	return nil
}
