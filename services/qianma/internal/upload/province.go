//go:build !standalone && !windows

package upload

import (
	"context"
	"os"

	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/office/officer"
	"qianma/services/qianma/internal/province"
	"qianma/services/qianma/internal/upload/undo"
)

// Flags select the province.
type Flags = province.Flags

// Command is `qianma upload`.
type Command struct {
	SenderCommands
	Restrictions listCommand         `cmd:"" help:"Upload a list of people who are restricted together, once a second person approves it."`
	Sites        sitesCommand        `cmd:"" help:"Publish testing sites with their positions, hours and seats."`
	Areas        officer.UploadAreas `cmd:"" help:"Declare the risk areas of a table or GeoJSON, or import the national list."`
	Stays        staysCommand        `cmd:"" help:"Upload in which cities a telephone company's customers were, for their trip cards."`
	Passengers   passengersCommand   `cmd:"" help:"Upload journeys by rail or air, for the passengers' trip cards."`
	Venues       venuesCommand       `cmd:"" help:"Register venues, which then have posters."`
	Vehicles     fileCommand         `cmd:"" help:"Apply for the vehicle passes of a haulier's table. Each crew member then agrees."`
	Undo         undo.Command        `cmd:"" help:"Retract a wrong upload. Sends a correction for each row that a source uploaded in a period."`
}

// BeforeApply sets the kind of each subcommand that uses fileCommand directly. Scripts read this command's
// reports, so it speaks Chinese only in a terminal, or if QIANMA_LANG says so.
func (c *Command) BeforeApply() error {
	c.SetKinds()
	c.Vehicles.kind = sheet.Vehicles
	mayTranslate := term.IsTerminal(os.Stdout) || os.Getenv("QIANMA_LANG") != ""
	locale.SetChinese(mayTranslate && locale.SystemIsChinese())
	return nil
}

func locate(ctx context.Context, f Flags) (*destination, error) {
	p, err := f.Find(ctx)
	if err != nil {
		return nil, err
	}
	return &destination{Carriers: p.Carriers, Authority: p.Authority, ID: p.ID, order: p.Names(), passes: p.Passes}, nil
}
