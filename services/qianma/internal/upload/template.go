package upload

import (
	"cmp"
	"errors"
	"os"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
)

// templateCommand is `qianma upload template`.
type templateCommand struct {
	Kind string `arg:"" help:"What the file is to hold, such as registrations, results, doses or pupils."`
	Out  string `help:"The workbook to write; default: KIND.xlsx." type:"path" placeholder:"FILE"`
}

// Run writes the workbook. It replaces no file.
func (c *templateCommand) Run(out *term.Output) error {
	workbook, err := sheet.Template(c.Kind)
	if err != nil {
		return err
	}
	path := cmp.Or(c.Out, c.Kind+".xlsx")
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return problem.Wrap(err, problem.Invalid, "the template cannot be written: "+err.Error(), "name a new file with --out")
	}
	_, err = f.Write(workbook)
	if err = errors.Join(err, f.Close()); err == nil {
		out.Println(path)
	}
	return err
}
