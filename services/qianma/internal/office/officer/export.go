package officer

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"

	"qianma/services/qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
)

type personExport struct {
	options
	Who string `arg:"" help:"The person's pseudonym (p_…), or the number of their document."`
	documentFlags
	Out     string `help:"Write a new file that its owner alone can read, instead of standard output." placeholder:"FILE" type:"path"`
	Partial bool   `help:"Accept an incomplete copy while a part of the province is unreachable."`
}

func (c *personExport) Run(ctx context.Context, out *term.Output) error {
	client, err := c.client(ctx)
	if err != nil {
		return err
	}
	var body displayapi.ExportPersonRequest
	body.Person, body.Document = c.identify(c.Who)
	answer, err := client.api.Try(ctx, displayapi.ExportPerson(body).Request())
	if err != nil {
		return err
	}
	var got struct {
		Whole   bool
		Missing []string
	}
	var text bytes.Buffer
	if err := errors.Join(answer.Decode(&got), json.Indent(&text, bytes.TrimSpace(answer.Body), "", "  ")); err != nil {
		return err
	}
	if !got.Whole {
		lack := "the copy is not whole: it may lack some of " + strings.Join(got.Missing, ", ")
		if !c.Partial {
			return errors.New(lack + ", and nothing was written; try again later, or take it with --partial")
		}
		fmt.Fprintln(out.Err, lack)
	}
	if c.Out == "" {
		out.Println(text.String())
		return nil
	}
	f, err := os.OpenFile(c.Out, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fmt.Errorf("%w; name a new file with --out", err)
	}
	_, err = fmt.Fprintln(f, &text)
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(c.Out))
	}
	return nil
}
