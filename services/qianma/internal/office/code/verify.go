package code

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/display/token"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/textfile"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

type verifyCommand struct {
	verifyKeys
	Token []string `arg:"" help:"The text of the code, in quotation marks, because it may hold spaces: 'QM1:…'. - reads it from standard input."`
}

// verifyKeys are the flags that locate the published keys.
type verifyKeys struct {
	province.Flags
	Keys string `help:"File of public keys, as GET /v1/keys serves them; default: those of the data directory or the named endpoints." type:"path" placeholder:"FILE"`
}

// maxToken bounds what is read from standard input.
const maxToken = 4 << 10

// text returns the token. It rejoins a token that the shell split at single spaces.
func (c *verifyCommand) text() (string, error) {
	if len(c.Token) == 1 && c.Token[0] == "-" {
		raw, err := io.ReadAll(io.LimitReader(os.Stdin, maxToken))
		return strings.Trim(string(raw), "\r\n\t"), err
	}
	return strings.Join(c.Token, " "), nil
}

// keys parses the published keys. It uses the network only if endpoints are given and --keys is not.
func (c *verifyKeys) keys(ctx context.Context) (*token.KeySet, token.Neighbours, error) {
	raw, err := c.published(ctx)
	if err != nil {
		return nil, nil, err
	}
	own, err := token.ParseKeySet(raw)
	if err != nil {
		return nil, nil, fmt.Errorf(keysUnread, err)
	}
	neighbours, err := token.ParseNeighbours(raw)
	return own, neighbours, err
}

const keysUnread = "the published keys cannot be read; fetch them from /v1/keys of any display node: %w"

func (c *verifyKeys) published(ctx context.Context) ([]byte, error) {
	path := c.Keys
	switch {
	case path != "":
	case c.Endpoints == "" && len(c.Endpoint) == 0:
		path = filepath.Join(c.Data, "secrets", "keys.json")
	default:
		return c.fetch(ctx)
	}
	set, err := textfile.Read(path)
	if err != nil {
		return nil, fmt.Errorf(keysUnread, err)
	}
	return set, nil
}

func (c *verifyKeys) fetch(ctx context.Context) ([]byte, error) {
	p, err := c.Find(ctx)
	if err != nil {
		return nil, err
	}
	if len(p.URLs("", "display")) == 0 {
		return nil, problem.New(problem.NotFound, "no display node is known", "name one with --endpoint, or a file with --keys")
	}
	var keys json.RawMessage
	if err := displayapi.ShowKeys().TryInto(ctx, p.API("", requestTimeout), &keys); err != nil {
		return nil, err
	}
	return keys, nil
}

// Run prints the token's claims, or why it is refused.
func (c *verifyCommand) Run(ctx context.Context, out *term.Output) error {
	set, neighbours, err := c.keys(ctx)
	if err != nil {
		return err
	}
	text, err := c.text()
	if err != nil {
		return err
	}
	claims, neighbour, err := neighbours.Verify(set, text, time.Now())
	var refused *token.Refusal
	if errors.As(err, &refused) {
		if len(c.Token) > 1 {
			return fmt.Errorf("refused (%s): %s; the shell cut it at its spaces: put it in quotation marks, or pipe it to -", refused.Reason, refused.Message)
		}
		return fmt.Errorf("refused (%s): %s", refused.Reason, refused.Message)
	}
	if err != nil {
		return err
	}
	formatTime := func(unix int64) string { return term.Time(time.Unix(unix, 0)) }
	shown := strings.ToUpper(claims.Colour.String())
	if neighbour != nil {
		if claims.Colour != token.Green {
			return fmt.Errorf("undecided (other_province): a code of %s (%s), whose colour may not hold here; go by the person's document", neighbour.Name.EN, neighbour.Province)
		}
		shown += fmt.Sprintf(" IN ANOTHER PROVINCE, %s (%s)", neighbour.Name.EN, neighbour.Province)
	}
	out.Printf("valid: %s, an %s code of %s, issued %s, counts until %s\n",
		shown, claims.Kind, claims.Issuer, formatTime(claims.Issued), formatTime(claims.Expires))
	if claims.Kind == token.Offline {
		age := time.Since(time.Unix(claims.Issued, 0)).Round(time.Minute)
		out.Printf("it says what was so %d h %d min ago, and may be a screenshot: check the person's document, or send it to POST /v1/verify\n", int(age.Hours()), int(age.Minutes())%60)
	}
	if claims.Flags&token.Stale != 0 {
		out.Printf("the data behind it was stale: %s\n", describeAsOf(claims.AsOf))
	}
	return nil
}

// describeAsOf describes a token's AsOf, which is 0 if no data has ever arrived from one of the carriers.
func describeAsOf(asOf int64) string {
	if asOf == 0 {
		return "how far it reached is not known"
	}
	return "it reached " + term.Time(time.Unix(asOf, 0))
}
