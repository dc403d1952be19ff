//go:build !standalone && !windows

package upload

import (
	"context"

	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
)

// sitesCommand is `qianma upload sites`.
type sitesCommand struct {
	fileCommand
	Datum string `help:"What the coordinates are: gcj02 (Amap, Tencent), bd09 (Baidu) or wgs84. Rows with coordinates and no datum are rejected." placeholder:"NAME"`
	Seats string `help:"How many people may book a half hour, for rows that do not say it; default: none." placeholder:"N"`
}

func (c *sitesCommand) Run(ctx context.Context, out *term.Output) error {
	c.kind, c.shared = sheet.Sites, map[string]string{"datum": c.Datum, "seats": c.Seats}
	return c.fileCommand.Run(ctx, out)
}
