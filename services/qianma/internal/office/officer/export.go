package officer

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"

	"qianma/internal/api/displayapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
)

type personExport struct {
	options
	Who string `arg:"" help:"The person's pseudonym (p_…), or the number of their document."`
	documentFlags
	Out     string   `help:"Write a new file that its owner alone can read, instead of standard output." placeholder:"FILE" type:"path"`
	Slip    []string `help:"For somebody without a phone: a sign-in code, in place of their access token. Repeat it with a code from the province's office, or the copy lacks most records." placeholder:"CODE"`
	Partial bool     `help:"Accept an incomplete copy while a part of the province is unreachable."`
}

func (c *personExport) Run(ctx context.Context, out *term.Output, office *Client) error {
	var body displayapi.ExportPersonRequest
	body.Person, body.Document = c.identify(c.Who)
	if len(c.Slip) > 0 {
		signOut, err := signIn(ctx, office.api, body, c.Slip)
		defer func() {
			if err := signOut(); err != nil {
				fmt.Fprintln(out.Err, "the session was not ended, and nobody has its secret; 'qianma access sessions' ends it:", err)
			}
		}()
		if err != nil {
			return err
		}
	}
	answer, err := office.api.Try(ctx, displayapi.ExportPerson(body).Request())
	if err != nil {
		return err
	}
	var got struct {
		Whole   bool
		Masked  bool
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
	if got.Masked {
		fmt.Fprintln(out.Err, "names, telephones and numbers are masked, and most records are left out; a second sign-in code, from the province's office, shows them")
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

// signIn has api act as the person, on a device that exists only until signOut. Call signOut also after an error.
func signIn(ctx context.Context, api *client.Client, who displayapi.ExportPersonRequest, slips []string) (signOut func() error, err error) {
	signOut = func() error { return nil }
	opening := displayapi.OpenSessionRequest{Person: who.Person, Document: who.Document, Secret: rand.Text()}
	for _, opening.Slip = range slips {
		session, err := displayapi.OpenSession(opening).Try(ctx, api)
		if err != nil {
			return signOut, err
		}
		api.Pass = func(context.Context, *client.Client) (string, error) { return session.Pass, nil }
		signOut = func() error {
			_, err := displayapi.EndSessions(displayapi.EndSessionsRequest{Person: session.Person, Session: "current"}).Try(ctx, api)
			return err
		}
	}
	return signOut, nil
}
