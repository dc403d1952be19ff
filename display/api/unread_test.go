package api_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/cluster/seal"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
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
	g, card, passport := NewEnforced(t), identity.Person{7, 7, 7}, identity.Person{8, 8, 8}
	school, worker := Caller("school-1", "520103", access.Group), Caller("chen", "520103", access.Community, access.Approver)
	for _, to := range []string{`"group":"school-1"`, `"community":"chen"`} {
		g.Told(PhoneOf(card), "/v1/consents", Taken, `{"person":%q,%s}`, card, to)
	}
	g.Join(card, passport)
	id := g.Propose("/v1/restrictions", ContactJSON(passport, ""))
	list := g.Sent("d1", "", card)
	g = g.Peer(func(c *api.Config) { c.Proposer = failingReplica{g.Proposer, passport} })
	const refused = `"code":"unavailable"`
	for _, p := range []identity.Person{card, passport} {
		g.Told(school, "/v1/groups/check", refused, `{"rows":[{"person":%q}]}`, p)
		g.Told(worker, "/v1/declarations", refused, `{"person":%q,"contact":true}`, p)
		g.Told(PhoneOf(p), "/v1/consents/end", refused, `{"person":%q,"community":"chen"}`, p)
		g.Told(PhoneOf(p), "/v1/appeals", refused, `{"person":%q,"text":"not me"}`, p)
		g.Told(PhoneOf(p), "/v1/consents?person="+p.String(), refused, "")
		g.Told(Maker, "/v1/record?person="+p.String(), refused, "")
	}
	g.Told(Maker, RowsPath, refused, "%s", RowsJSON(list, "", card))
	g.Told(First, "/v1/lists/"+list+"/approval", refused, `{"rows":1}`)
	g.Told(Maker, "/v1/joins?person="+passport.String(), refused, "")
	g.Told(worker, "/v1/approvals", refused, `{"proposal":%q}`, id)
}

// Goal: who filed an appeal does not approve its acceptance at a display that lacks the appeal's key.
func TestAnAppealThatDoesNotOpenIsNotApproved(t *testing.T) {
	g, p, chen := NewEnforced(t), Somebody(1), Caller("chen", "520103", access.Officer, access.Approver)
	g.Restrict(p, "")
	g.Told(chen, "/v1/appeals", Taken, `{"person":%q,"text":"from paper"}`, p)
	appeal, file := g.AppealsOf(p)[0], filepath.Join(g.Secrets, vault.KeyFile)
	if err := errors.Join(seal.Rotate(file), os.Remove(seal.OldKeys(file))); err != nil {
		t.Fatal(err)
	}
	newer, err := vault.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	g = g.Peer(func(c *api.Config) { c.Vault = newer })
	id := g.ProposeAcceptance(appeal)
	g.Told(chen, "/v1/approvals", id, "")
	g.Told(chen, "/v1/approvals", "who filed the appeal", `{"proposal":%q}`, id)
}

// peekless is a replica whose views work, and that fails to peek at one person's rows.
type peekless struct{ failingReplica }

func (u peekless) Peek(shard int, key []byte) ([]byte, bool, error) {
	if key[0] == retention.Table { // a view asks whether the person is erased
		return u.Proposer.Peek(shard, key)
	}
	return u.failingReplica.Peek(shard, key)
}

func (u peekless) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	return u.Proposer.View(ctx, shard, linearizable)
}

// Goal: no county takes somebody over because what restricts them cannot be read.
func TestAnUnreadRestrictionMovesNobody(t *testing.T) {
	g := NewEnforced(t)
	p, document := g.Resident()
	g.Restrict(p, "")
	g = g.Peer(func(c *api.Config) { c.Proposer = peekless{failingReplica{g.Proposer, p}} })
	const refused, application = `"code":"unavailable"`, `{"document":%s,"name":"王","division":"520102"%s}`
	g.Told(Caller("zhou", "520102", access.Officer), "/v1/citizens", refused, application, document, "")
	g.Told(PhoneOf(p), "/v1/citizens", refused, application, document, `,"at":"2022-02-01T00:00:00Z"`)
}

// Goal: nobody is left out of a county's people because the document that says where they live cannot be read.
func TestAnUnreadHomeIsNotTheOfficeThatRestricts(t *testing.T) {
	for _, indexed := range []bool{false, true} {
		g, card, passport := NewEnforced(t), identity.Person{7, 7, 7}, identity.Person{8, 8, 8}
		g.Join(card, passport)
		g.Restrict(card, "")
		g = g.Peer(func(c *api.Config) { c.Proposer = peekless{failingReplica{g.Proposer, passport}} })
		if indexed {
			g.MustPass("roster")
		}
		g.Told(Maker, "/v1/releases/matching", `"code":"unavailable"`, "%s", `{"match":{"division":"520103"}}`)
	}
}
