//go:build !standalone && !windows

package upload

import (
	"context"

	"qianma/cluster/catalog"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
)

// staysCommand is `qianma upload stays`.
type staysCommand struct {
	fileCommand
	Source string `help:"The company, as cards name it; default: the unit in the access token." placeholder:"NAME"`
}

func (c *staysCommand) Run(ctx context.Context, out *term.Output) error {
	return c.toPlaces(ctx, out, sheet.Stays, map[string]string{"source": c.Source})
}

// passengersCommand is `qianma upload passengers`.
type passengersCommand struct {
	staysCommand
	Means string `help:"rail or air, for rows that do not say it." placeholder:"KIND"`
}

func (c *passengersCommand) Run(ctx context.Context, out *term.Output) error {
	return c.toPlaces(ctx, out, sheet.Passengers, map[string]string{"source": c.Source, "means": c.Means})
}

// venuesCommand is `qianma upload venues`.
type venuesCommand struct {
	fileCommand
	Until string `help:"The last day of the posters, for rows that do not say it." placeholder:"DATE"`
}

func (c *venuesCommand) Run(ctx context.Context, out *term.Output) error {
	return c.toPlaces(ctx, out, sheet.Venues, map[string]string{"until": c.Until})
}

func (c *fileCommand) toPlaces(ctx context.Context, out *term.Output, kind sheet.Kind, shared map[string]string) error {
	if _, err := c.FindWith(ctx, catalog.Places); err != nil {
		return err
	}
	c.kind, c.shared = kind, shared
	return c.Run(ctx, out)
}
