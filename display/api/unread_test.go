package api

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/seal"
	"qianma/display/vault"
)

// failingReplica is a replica that fails to read the keys of one person.
type failingReplica struct {
	*machinetest.Proposer
	person identity.Person
}

type failingView struct {
	machine.View
	person identity.Person
	err    error
}

func (u failingReplica) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	v, err := u.Proposer.View(ctx, shard, linearizable)
	return &failingView{View: v, person: u.person}, err
}

func (u failingReplica) Peek(shard int, key []byte) ([]byte, bool, error) {
	if bytes.Contains(key, u.person[:]) {
		return nil, false, errors.New("input/output error")
	}
	return u.Proposer.Peek(shard, key)
}

func (u *failingView) Get(key []byte) ([]byte, bool) {
	if bytes.Contains(key, u.person[:]) {
		u.err = errors.New("input/output error")
		return nil, false
	}
	return u.View.Get(key)
}

func (u *failingView) Err() error   { return u.err }
func (u *failingView) Close() error { return errors.Join(u.err, u.View.Close()) }

// Goal: a read that fails is not taken for nothing being there.
// Method: a display cannot read the passport that is joined to a card.
func TestWhatCannotBeReadIsNotNothing(t *testing.T) {
	g, card, passport := newGate(t), identity.Person{7, 7, 7}, identity.Person{8, 8, 8}
	school, worker := caller("school-1", "520103", access.Group), caller("chen", "520103", access.Community, access.Approver)
	for _, to := range []string{`"group":"school-1"`, `"community":"chen"`} {
		g.told(phoneOf(card), "/v1/consents", taken, `{"person":%q,%s}`, card, to)
	}
	g.join(card, passport)
	id := g.propose("/v1/restrictions", contactJSON(passport, ""))
	list := g.sent("d1", "", card)
	g = g.peer(func(c *Config) { c.Proposer = failingReplica{g.proposer, passport} })
	const refused = `"code":"unavailable"`
	for _, p := range []identity.Person{card, passport} {
		g.told(school, "/v1/groups/check", refused, `{"rows":[{"person":%q}]}`, p)
		g.told(worker, "/v1/declarations", refused, `{"person":%q,"contact":true}`, p)
		g.told(phoneOf(p), "/v1/consents/end", refused, `{"person":%q,"community":"chen"}`, p)
		g.told(phoneOf(p), "/v1/appeals", refused, `{"person":%q,"text":"not me"}`, p)
		g.told(phoneOf(p), "/v1/consents?person="+p.String(), refused, "")
		g.told(maker, "/v1/record?person="+p.String(), refused, "")
	}
	g.told(maker, rowsPath, refused, "%s", rowsJSON(list, "", card))
	g.told(first, "/v1/lists/"+list+"/approval", refused, `{"rows":1}`)
	g.told(maker, "/v1/joins?person="+passport.String(), refused, "")
	g.told(worker, "/v1/approvals", refused, `{"proposal":%q}`, id)
}

// Goal: who filed an appeal does not approve its acceptance at a display that lacks the appeal's key.
func TestAnAppealThatDoesNotOpenIsNotApproved(t *testing.T) {
	g, p, chen := newGate(t), somebody(1), caller("chen", "520103", access.Officer, access.Approver)
	g.restrict(p, "")
	g.told(chen, "/v1/appeals", taken, `{"person":%q,"text":"from paper"}`, p)
	appeal, file := g.appealsOf(p)[0], filepath.Join(g.secrets, vault.KeyFile)
	if err := errors.Join(seal.Rotate(file), os.Remove(seal.OldKeys(file))); err != nil {
		t.Fatal(err)
	}
	newer, err := vault.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	g = g.peer(func(c *Config) { c.Vault = newer })
	id := g.proposeAcceptance(appeal)
	g.told(chen, "/v1/approvals", id, "")
	g.told(chen, "/v1/approvals", "who filed the appeal", `{"proposal":%q}`, id)
}

// peekless is a replica whose views work, and that fails to peek at one person.
type peekless struct{ failingReplica }

func (u peekless) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	return u.Proposer.View(ctx, shard, linearizable)
}

// Goal: no county takes somebody over because what restricts them cannot be read.
func TestAnUnreadRestrictionMovesNobody(t *testing.T) {
	g := newGate(t)
	p, document := g.resident()
	g.restrict(p, "")
	g = g.peer(func(c *Config) { c.Proposer = peekless{failingReplica{g.proposer, p}} })
	const refused, application = `"code":"unavailable"`, `{"document":%s,"name":"王","division":"520102"%s}`
	g.told(caller("zhou", "520102", access.Officer), "/v1/citizens", refused, application, document, "")
	g.told(phoneOf(p), "/v1/citizens", refused, application, document, `,"at":"2022-02-01T00:00:00Z"`)
}

// Goal: nobody is left out of a county's people because the document that says where they live cannot be read.
func TestAnUnreadHomeIsNotTheOfficeThatRestricts(t *testing.T) {
	for _, indexed := range []bool{false, true} {
		g, card, passport := newGate(t), identity.Person{7, 7, 7}, identity.Person{8, 8, 8}
		g.join(card, passport)
		g.restrict(card, "")
		g = g.peer(func(c *Config) { c.Proposer = peekless{failingReplica{g.proposer, passport}} })
		if indexed {
			g.mustPass("roster")
		}
		g.told(maker, "/v1/releases/matching", `"code":"unavailable"`, "%s", `{"match":{"division":"520103"}}`)
	}
}
