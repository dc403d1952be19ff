package access

import (
	"context"
	"path/filepath"

	"qianma/cluster/access"
	"qianma/cluster/atomicfile"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
	"qianma/services/qianma/internal/upload/enrolment"
)

type enrolCommand struct {
	connectionFlags
	Code string `arg:"" help:"The one-time code that 'qianma access grant' printed."`
	Out  string `required:"" help:"Directory for the key and the access token." type:"path" placeholder:"DIR"`
}

func (c *enrolCommand) Run(ctx context.Context, out *term.Output, conn *connection) error {
	pass, err := enrolment.Redeem(ctx, conn.client(""), c.Code, c.Out)
	if err != nil {
		return err
	}
	return savePass(out, c.Out, pass)
}

func savePass(out *term.Output, dir, pass string) error {
	path := filepath.Join(dir, enrolment.PassFile)
	if err := atomicfile.Replace(path, []byte(pass), 0o600); err != nil {
		return err
	}
	ends, err := access.PassEnds(pass)
	if err != nil {
		return err
	}
	out.Println(path + "  good until " + term.Time(ends) + "; send it with --pass, or QIANMA_PASS")
	return nil
}

type passCommand struct {
	province.Flags
	Dir string `arg:"" help:"Directory that 'qianma access enrol' wrote." type:"existingdir"`
}

func (c *passCommand) Run(ctx context.Context, out *term.Output) error {
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	pass, err := p.API("", requestTimeout).Renew(ctx, c.Dir)
	if err != nil {
		return err
	}
	return savePass(out, c.Dir, pass)
}
