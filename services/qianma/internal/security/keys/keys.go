// Package keys is `qianma keys`. It lists a province's keys, and rotates those that sign access tokens and encrypt names.
package keys

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/access/desk"
	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/cluster/seal"
	"qianma/display/token"
	"qianma/internal/api/nodeapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/apply"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/province"
	"qianma/services/qianma/internal/upload"
)

// Command is `qianma keys`.
type Command struct {
	List   listCommand   `cmd:"" help:"List the province's keys, without revealing them."`
	Rotate rotateCommand `cmd:"" help:"Have carriers sign access tokens, or displays encrypt names, with a new key."`
}

type listCommand struct{ province.Flags }

func (c *listCommand) Run(out *term.Output) error {
	k, _, err := province.OpenKeeper(c.Data)
	if err != nil {
		return err
	}
	known, err := access.OpenKeys(k.Secrets(), province.Carriers[0])
	if err != nil {
		return err
	}
	for _, i := range known.List() {
		state := "signs access tokens"
		switch {
		case i.Distrusted:
			state = "distrusted: nothing it signed counts"
		case i.Retired != nil:
			state = "retired " + term.Time(*i.Retired) + ": what it signed before counts on"
		}
		out.Println(fmt.Sprintf("%s  %-8s since %s  %s", i.ID, i.Carrier, term.Time(i.Since), state))
	}
	return errors.Join(printRings(out, k.Secrets()), printQRKeys(out, k.Layout), printAuthorities(out, k.Layout), printPermanentKeys(out, k.Layout))
}

func printQRKeys(out *term.Output, l province.Layout) error {
	raw, err := os.ReadFile(filepath.Join(l.Secrets(), token.KeySetFile))
	if err != nil {
		return err
	}
	set, err := token.ParseKeySet(raw)
	if err != nil {
		return err
	}
	fingerprints, err := l.Fingerprints()
	for _, key := range set.Keys() {
		id, state := hex.EncodeToString(key.ID), "verifies QR tokens"
		if fingerprints.Signers[token.PrivateFile(key.Carrier)] == id {
			state = "signs QR tokens"
		}
		out.Printf("%s  %-8s since %s  %s, until %s\n", id, key.Carrier, term.Time(key.NotBefore), state, term.Time(key.NotAfter))
	}
	return err
}

func printAuthorities(out *term.Output, l province.Layout) error {
	rest, err := os.ReadFile(filepath.Join(l.CA(), "ca.pem"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil // an --insecure province has none
	}
	for block, rest := pem.Decode(rest); block != nil; block, rest = pem.Decode(rest) {
		ca, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return err
		}
		out.Printf("%x  is a trusted CA, until %s\n", ca.SubjectKeyId, term.Time(ca.NotAfter))
	}
	return err
}

// printPermanentKeys lists the keys that are never rotated.
func printPermanentKeys(out *term.Output, l province.Layout) error {
	fingerprints, err := l.Fingerprints()
	out.Println(fingerprints.Person + "  turns ID numbers into pseudonyms")
	if _, statErr := os.Stat(filepath.Join(l.CA(), "backup.key")); statErr == nil {
		out.Println("ca/backup.key  decrypts backups")
	}
	return err
}

// printRings lists the encryption keys.
func printRings(out *term.Output, secrets string) error {
	for _, r := range rings {
		ring, err := seal.Load(filepath.Join(secrets, r.file))
		if errors.Is(err, fs.ErrNotExist) {
			continue // nothing was sealed yet
		}
		if err != nil {
			return err
		}
		for n, id := range ring.Keys() {
			state := "seals " + r.what
			if n > 0 {
				state = "opens " + r.what + " that it sealed"
			}
			out.Println(id + "  " + state)
		}
	}
	return nil
}

// rings are the files of encryption keys. Each holds the current key and the older keys.
var rings = []struct{ file, what string }{{"contact.key", "names"}, {upload.KeyFile, "rows that wait in the spool"}}

type rotateCommand struct {
	province.Flags
	Carrier  string `help:"Only this carrier's key." placeholder:"NAME"`
	Distrust bool   `help:"The old key has become known: no access token or grant that it signed counts any more."`
	Yes      bool   `help:"With --distrust, do not ask before grants are ended."`
	Names    bool   `help:"Instead, encrypt names, and rows that wait in the spool, with a new key. Older keys still decrypt what they encrypted."`
}

func (c *rotateCommand) Run(ctx context.Context, out *term.Output) error {
	if c.Carrier != "" && !slices.Contains(province.Carriers, c.Carrier) {
		return problem.New(problem.Invalid, "there is no carrier "+c.Carrier, "the carriers are "+strings.Join(province.Carriers, " and "))
	}
	if c.Names && (c.Carrier != "" || c.Distrust) {
		return problem.New(problem.Invalid, "--names goes with neither --carrier nor --distrust", "the keys that seal are the whole province's, and what they sealed has to be opened")
	}
	k, _, err := province.OpenKeeper(c.Data)
	if err != nil {
		return err
	}
	hosts, err := fleet.Current(ctx, k.Layout)
	if err != nil {
		return err
	}
	if c.Names {
		return k.Locked(func() error { return rotateRings(k.Secrets(), hosts != nil, out) })
	}
	if c.Distrust {
		if err := c.confirmDistrust(ctx, out); err != nil {
			return err
		}
	}
	return c.rotateIssuers(ctx, k, out)
}

// confirmDistrust says how many grants will end, and asks unless there are none.
func (c *rotateCommand) confirmDistrust(ctx context.Context, out *term.Output) error {
	count, err := c.countGrants(ctx)
	switch {
	case err != nil:
		out.Println("this ends the grants that the old keys signed, which cannot be counted now: " + problem.From(err).Message)
	case count == 0:
		out.Println("no grant is in force")
		return nil
	case c.Carrier != "":
		out.Printf("this ends those of the %d grants in force that %s signed; each of their devices then needs a new code\n", count, c.Carrier)
	default:
		out.Printf("this ends all %d grants in force; each of their devices then needs a new code\n", count)
	}
	if c.Yes || out.Confirm("distrust the old keys?") {
		return nil
	}
	return problem.New(problem.Invalid, "no key was rotated", "qianma access list shows the grants; to end them, add --yes")
}

func (c *rotateCommand) countGrants(ctx context.Context) (count int, err error) {
	p, err := c.Find(ctx)
	if err != nil {
		return 0, err
	}
	for params := (nodeapi.ShowGrantsParams{Limit: desk.MaxPage}); ; {
		page, err := nodeapi.ShowGrants(params).Try(ctx, p.API("", awaitMax))
		if err != nil {
			return 0, err
		}
		for _, grant := range page.Grants {
			if grant.State == access.Granted || grant.State == access.Enrolled {
				count++
			}
		}
		params.After = page.Next
		if page.Next == "" {
			return count, nil
		}
	}
}

// rotateIssuers replaces the keys that sign access tokens, and delivers the new keys to the hosts.
func (c *rotateCommand) rotateIssuers(ctx context.Context, k province.Keeper, out *term.Output) error {
	for _, carrier := range province.Carriers {
		if c.Carrier == "" || c.Carrier == carrier {
			if err := k.RotateIssuer(carrier, c.Distrust); err != nil {
				return err
			}
			out.Println(carrier + " signs passes with a new key")
		}
	}
	if c.Distrust {
		out.Println("grants of the old keys have to be given again: qianma access list --state distrusted")
	}
	switch err := apply.DeliverIssuers(ctx, c.Data); {
	case err == nil:
		return c.await(ctx, k, out)
	case c.Distrust:
		return err
	default: // the old key is still trusted, so late delivery is harmless
		out.Println("note: " + problem.From(err).Message + "\n" + problem.From(err).Fix)
		return nil
	}
}

// awaitMax is how long to wait for running processes to read the new keys. They check for new keys every second.
const awaitMax = 10 * time.Second

// await returns when every reachable process accepts an access token signed with the newest key.
func (c *rotateCommand) await(ctx context.Context, k province.Keeper, out *term.Output) error {
	p, err := province.Find(c.Data)
	if err != nil {
		return nil // the province has never run
	}
	keys, err := access.OpenKeys(k.Secrets(), cmp.Or(c.Carrier, province.Carriers[len(province.Carriers)-1]))
	if err != nil {
		return err
	}
	pass, err := keys.Issue(p.Name, access.Caller{Principal: access.LocalPrincipal(access.SRE), Roles: access.RolesOf(access.SRE)}, time.Now(), time.Minute)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, awaitMax)
	defer cancel()
	for carrier, subsystems := range p.Carriers {
		for subsystem, urls := range subsystems {
			for _, url := range urls {
				api := &client.Client{
					Endpoints: client.Endpoints{carrier: {subsystem: {url}}}, HTTP: p.Client(nil), Timeout: time.Second,
					Pass: func(context.Context, *client.Client) (string, error) { return pass, nil },
				}
				if err := awaitProcess(ctx, api, subsystem, url); err != nil {
					return err
				}
			}
		}
	}
	out.Println("every process that answers has the new keys")
	return nil
}

// awaitProcess polls the process at url until it accepts api's access token.
func awaitProcess(ctx context.Context, api *client.Client, subsystem, url string) error {
	for !accepts(ctx, api, subsystem) {
		if !clock.Wait(ctx, clock.Real, 100*time.Millisecond) {
			return problem.New(problem.Unavailable, "the keys are rotated, but "+url+" has not read them", "see its log, and restart it")
		}
	}
	return nil
}

// accepts reports whether a process accepts the access token. An unreachable process counts as accepting.
func accepts(ctx context.Context, api *client.Client, subsystem string) bool {
	self, err := nodeapi.ShowAccess().At(subsystem).Try(ctx, api)
	unreachable := err != nil && !problem.Is(err, problem.PassIssuer)
	return ctx.Err() == nil && (self.Principal != "" || unreachable)
}

func rotateRings(secrets string, onHosts bool, out *term.Output) error {
	for _, r := range rings {
		err := seal.Rotate(filepath.Join(secrets, r.file))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return err
		}
		if onHosts && r.file != upload.KeyFile {
			out.Println("there is a new key for " + r.what + ", and hosts seal with the old one until they get it: run qianma apply")
			continue
		}
		out.Println(r.what + " are sealed with a new key; older keys open what they sealed")
	}
	return nil
}
