package access

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"qianma/cluster/access"
	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/api/nodeapi"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// device is the content of a device's key file. The key never leaves the device.
type device struct {
	Grant string `json:"grant"`
	Seed  []byte `json:"seed"`
}

// Files of a device.
const (
	deviceFile = "device.key"
	passFile   = "pass"
)

type enrolCommand struct {
	province.Flags
	Code string `arg:"" help:"The one-time code that 'qianma access grant' printed."`
	Out  string `required:"" help:"Directory for the key and the access token." type:"path" placeholder:"DIR"`
}

// Run saves the key before it redeems the one-time code. If the response is lost, the next run continues with
// the same key.
func (c *enrolCommand) Run(ctx context.Context, out *term.Output) error {
	h, err := open(ctx, c.Flags)
	if err != nil {
		return err
	}
	c.Code = access.FullCode(c.Code)
	key, reused, err := deviceKey(c.Out, c.Code[:min(len(c.Code), 16)])
	if err != nil {
		return err
	}
	if reused && (&passCommand{c.Flags, c.Out}).Run(ctx, out) == nil {
		return nil
	}
	body := nodeapi.EnrolRequest{Code: c.Code, Key: access.KeyText(key.Public().(ed25519.PublicKey))}
	response, err := nodeapi.Enrol(body).Try(ctx, h.client(""))
	if err != nil {
		if !reused && problem.From(err).Side() == problem.Client {
			_ = os.Remove(filepath.Join(c.Out, deviceFile)) // the code was refused, so nothing is bound to the key
		}
		return err
	}
	return savePass(out, c.Out, response.Pass)
}

// deviceKey creates a key for a grant, or reuses the key of an earlier run that got no access token.
func deviceKey(dir, grant string) (key ed25519.PrivateKey, reused bool, err error) {
	path := filepath.Join(dir, deviceFile)
	if raw, err := os.ReadFile(path); !errors.Is(err, os.ErrNotExist) {
		var saved device
		_, statErr := os.Stat(filepath.Join(dir, passFile))
		enrolled := statErr == nil
		sameGrant := json.Unmarshal(raw, &saved) == nil && saved.Grant == grant && len(saved.Seed) == ed25519.SeedSize
		if enrolled || !sameGrant {
			return nil, false, problem.New(problem.Conflict, "this directory has the key of a device already", "name another with --out")
		}
		return ed25519.NewKeyFromSeed(saved.Seed), true, nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, false, err
	}
	if _, key, err = ed25519.GenerateKey(rand.Reader); err != nil {
		return nil, false, err
	}
	raw, err := json.Marshal(device{grant, key.Seed()})
	if err != nil {
		return nil, false, err
	}
	return key, false, os.WriteFile(path, raw, 0o600)
}

func savePass(out *term.Output, dir, pass string) error {
	path := filepath.Join(dir, passFile)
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
	pass, err := p.API("", askMax).Renew(ctx, c.Dir)
	if err != nil {
		return err
	}
	return savePass(out, c.Dir, pass)
}
