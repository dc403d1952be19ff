package upload

import (
	"context"

	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
)

// residentsCommand is `qianma upload residents`.
type residentsCommand struct {
	fileCommand
	Division string `help:"The county or township of rows that name none; default: the office in the access token." placeholder:"CODE"`
}

func (c *residentsCommand) Run(ctx context.Context, out *term.Output) error {
	c.kind, c.shared = sheet.Residents, map[string]string{"division": c.Division}
	return c.fileCommand.Run(ctx, out)
}
