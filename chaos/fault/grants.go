package fault

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/internal/api/nodeapi"
	"qianma/services/client"
)

func init() {
	register(Fault{Name: "revoke", Says: "a pass is revoked at one process; in the end every process of both carriers refuses it", plan: revoke})
	register(Fault{Name: "lose-grants", Says: "processes end and have lost all that was granted and revoked; they take it from others", plan: loseGrants})
}

func revoke(p *Plan, _ Spec, t Targets) error {
	if err := t.needProcesses(); err != nil {
		return err
	}
	p.inject(Action{Do: "revoke", On: t.Names()[0], Path: p.ID})
	p.verify(Action{Do: "revoked", Path: p.ID})
	return nil
}

func loseGrants(p *Plan, _ Spec, t Targets) error {
	for _, name := range t.Names() {
		p.inject(Action{Do: "hold", On: name, For: p.expiry()}, Action{Do: "kill", On: name}, Action{Do: "wipe", On: name, Path: "access.records"})
	}
	p.markDown(t)
	return t.needProcesses()
}

// deviceToken returns an access token for a made-up device. It is dated an hour ago, because a revocation only invalidates
// tokens issued before it.
func deviceToken(w *admin.World, principal string) (string, error) {
	keys, err := access.OpenKeys(filepath.Join(w.Data, "secrets"), w.Topology.Carriers[0])
	if err != nil {
		return "", err
	}
	return keys.Issue(w.Topology.Province, access.Caller{Principal: principal, Roles: access.RolesOf(access.Gate)}, time.Now().Add(-time.Hour), 0)
}

// revokePass checks that a process accepts a device's access token, and then revokes the token there.
func revokePass(ctx context.Context, w *admin.World, a Action) error {
	p, ok := w.Topology.Find(a.On)
	pass, err := deviceToken(w, a.Path)
	if err != nil || !ok {
		return errors.Join(err, fmt.Errorf("%s cannot be asked", a.On))
	}
	if who, err := principalOf(ctx, w, p, pass); err != nil || who != a.Path {
		return errors.Join(err, fmt.Errorf("%s does not know a good pass", a.On))
	}
	revoke := nodeapi.Revoke(nodeapi.RevokeRequest{What: a.Path, Reason: "a drill", NoGrant: true}).Request()
	return w.Post(ctx, a.On, revoke.Path, revoke.Body)
}

// checkRevoked checks that every process refuses the revoked access token.
func checkRevoked(ctx context.Context, w *admin.World, a Action) error {
	pass, err := deviceToken(w, a.Path)
	if err != nil {
		return err
	}
	for _, p := range w.Topology.Processes {
		if p.Subsystem == "backbone" {
			continue
		}
		who, failed := principalOf(ctx, w, p, pass)
		if failed != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", p.Name, failed))
		} else if who != "" {
			err = errors.Join(err, fmt.Errorf("%s lets a revoked pass in", p.Name))
		}
	}
	return err
}

// principalOf asks a process for the principal of an access token. It returns "" if the process does not accept the token.
func principalOf(ctx context.Context, w *admin.World, p topology.Process, pass string) (string, error) {
	api := &client.Client{
		Endpoints: client.Endpoints{p.Carrier: {p.Subsystem: {p.Base()}}}, HTTP: w.HTTP(),
		Pass: func(context.Context, *client.Client) (string, error) { return pass, nil },
	}
	answer, err := nodeapi.ShowAccess().At(p.Subsystem).Try(ctx, api)
	if err != nil && !problem.Is(err, problem.PassRevoked) {
		return "", err
	}
	return answer.Principal, nil
}
