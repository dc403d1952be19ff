// Package renew is `qianma renew`. It renews certificates and keys, as a running `qianma up` does
// automatically. Operators use it when another supervisor runs the processes, or when a key is compromised.
package renew

import (
	"context"
	"time"

	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/display/token"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma renew`.
type Command struct {
	province.Flags
	All       bool   `help:"Reissue every certificate, even if it is not due."`
	TokenKeys bool   `help:"Have every carrier sign tokens with a new key from now on. What the old one signed counts on."`
	Authority string `help:"Replace the CA: 'trust' makes the next one and trusts it beside the present one, 'issue' has it issue from now on, 'retire' trusts no other any more. Leave time between the steps, and renew --all before the last." enum:",trust,issue,retire" default:"" placeholder:"STEP"`
}

// Run renews what is due, and what was asked for.
func (c *Command) Run(ctx context.Context, out *term.Output) error {
	k, t, err := province.OpenKeeper(c.Data)
	if err != nil {
		return err
	}
	hosts, err := fleet.Current(ctx, k.Layout)
	if err != nil {
		return err
	}
	k.All = c.All
	if err := c.rotateRequested(out, k); err != nil {
		return err
	}
	done, err := k.Renew(t)
	for _, what := range done {
		out.Println(what)
	}
	if len(done) == 0 && err == nil {
		out.Println("nothing else is due; qianma status says what ends when")
	}
	if hosts != nil && (len(done) > 0 || c.TokenKeys || c.Authority != "") {
		out.Println("hosts go on with what they have until: qianma apply")
	}
	return err
}

// rotateRequested applies --token-keys and --authority.
func (c *Command) rotateRequested(out *term.Output, k province.Keeper) error {
	if c.TokenKeys {
		for _, carrier := range province.Carriers {
			if err := k.Locked(func() error { return token.Replace(k.Secrets(), carrier, time.Now()) }); err != nil {
				return err
			}
			out.Println(carrier + " signs tokens with a new key")
		}
	}
	if c.Authority == "" {
		return nil
	}
	if k.Insecure {
		return problem.New(problem.Unsupported, "this province has no CA: its links are plain text", "leave --authority out")
	}
	return k.Locked(func() error { return c.rotateAuthority(k) })
}

// rotateAuthority performs the step of --authority. The caller must hold k's lock.
func (c *Command) rotateAuthority(k province.Keeper) error {
	a, err := pki.LoadAuthority(k.CA())
	if err != nil {
		return err
	}
	switch c.Authority {
	case "trust":
		return a.Announce()
	case "issue":
		if err := a.TakeOver(); err != nil {
			return problem.Wrap(err, problem.Conflict, "there is no next CA that could issue", "make it with --authority trust, and give everybody the time to know it")
		}
		return nil
	}
	return a.Retire()
}
