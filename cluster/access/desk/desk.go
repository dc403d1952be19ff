package desk

import (
	"context"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/access/signin"
	"qianma/cluster/clock"
	"qianma/cluster/gossip"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
)

// Desk serves the routes under /v1/access. It is safe for concurrent use.
type Desk struct {
	Province string
	Guard    *access.Guard
	Keys     *access.Keys
	Grants   *access.Grants
	Lines    *gossip.Set
	Clock    clock.Clock
	Provider *signin.Provider // of people who sign in
	// KeepDocument gets the document that the provider names for a citizen. It is nil where no documents are stored.
	KeepDocument func(context.Context, identity.Document)
}

// Rules says who may use each route.
var Rules = map[string]access.Rule{
	"GET /v1/access":                access.Anyone,
	"GET /v1/access/grants":         access.Only(access.Operator, access.Auditor).Strict(),
	"POST /v1/access/grants":        access.Only(access.Operator).Within(access.ScopeDivision).Strict(),
	"POST /v1/access/confirmations": access.Only(access.Operator).Within(access.ScopeDivision).Strict(),
	"POST /v1/access/revocations":   access.Only(access.Operator).Within(access.ScopeDivision).Strict(),
	"POST /v1/access/enrolments":    access.Anyone,
	"POST /v1/access/passes":        access.Anyone,
	"GET /v1/access/refusals":       access.Only(access.Operator, access.Auditor, access.SRE),

	"GET /v1/access/sign-in":       access.Anyone,
	"GET /v1/access/sign-in/done":  access.Anyone,
	"POST /v1/access/sign-in":      access.Anyone,
	"POST /v1/access/sign-in/done": access.Anyone,
	"POST /v1/access/emergency":    access.Only(access.Operator).Strict(),
}

// Register adds the routes, and has grants forgotten with their lines.
func (d *Desk) Register(s *web.Server) {
	if d.Lines != nil {
		d.Lines.OnSweep(d.Grants.Forget)
	}
	s.Permit(Rules)
	for pattern, h := range d.signInRoutes() {
		s.HandleClass(web.Operations, pattern, h)
	}
	for pattern, h := range map[string]web.HandlerFunc{
		"GET /v1/access":                d.self,
		"GET /v1/access/grants":         d.list,
		"POST /v1/access/grants":        d.grant,
		"POST /v1/access/confirmations": d.confirm,
		"POST /v1/access/revocations":   d.revoke,
		"POST /v1/access/enrolments":    d.enrol,
		"POST /v1/access/passes":        d.renew,
		"GET /v1/access/refusals":       d.refusals,
	} {
		s.HandleClass(web.Operations, pattern, h)
	}
}

// Self is GET /v1/access: who the caller is, and how access is judged here.
type Self struct {
	Province  string     `json:"province"`
	Mode      string     `json:"mode"`
	Issues    bool       `json:"issues"` // this process signs grants and passes
	Grants    int        `json:"records"`
	Heard     *float64   `json:"heard_s"`  // since another process answered; null: none has
	Provider  bool       `json:"provider"` // people can sign in at one
	Now       time.Time  `json:"now"`      // by which proofs are judged
	Principal string     `json:"principal,omitempty"`
	Roles     []string   `json:"roles,omitempty"`
	Division  string     `json:"division,omitempty"`
	Unit      string     `json:"unit,omitempty"`
	Ends      *time.Time `json:"ends,omitempty"`

	IdleMinutes uint16 `json:"idle_minutes,omitempty"` // see access.StaffPolicy
}

func (d *Desk) self(w http.ResponseWriter, r *http.Request) error {
	out := Self{Province: d.Province, Mode: string(d.Guard.Mode()), Issues: d.Keys.Issues(), Grants: d.Lines.Lines()}
	out.Provider, out.Now = d.Provider.Named(), d.Clock.Now().UTC()
	out.IdleMinutes = d.Provider.StaffPolicy().IdleMinutes
	if ago, ok := d.Lines.Heard(); ok {
		s := ago.Seconds()
		out.Heard = &s
	}
	if c := web.Visit(r).Caller; c != nil {
		out.Principal, out.Roles, out.Division, out.Unit, out.Ends = c.Principal, c.Roles.Names(), c.Division, c.Unit, &c.Ends
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// Shared is the response to every change. It says which processes have the record so far.
type Shared struct {
	Grant   string   `json:"grant,omitempty"`
	Code    string   `json:"code,omitempty"`  // to enrol with, once, within a day
	Waits   bool     `json:"waits,omitempty"` // for a second operator; the code counts from then
	Pass    string   `json:"pass,omitempty"`
	With    int      `json:"with"`              // other processes that hold it
	Missing []string `json:"missing,omitempty"` // processes that lack it, and will fetch it themselves
}

func (d *Desk) share(r *http.Request, line string, out *Shared) error {
	return d.shareBy(r.Context(), d.Lines.Add, line, out)
}

func (d *Desk) shareBy(ctx context.Context, add func(context.Context, string) ([]string, error), line string, out *Shared) error {
	with, err := add(ctx, line)
	if err != nil {
		return err
	}
	out.With = len(with)
	for _, peer := range d.Lines.Peers() {
		if !slices.Contains(with, peer) {
			out.Missing = append(out.Missing, peer)
		}
	}
	return nil
}

func (d *Desk) enrol(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Code string `json:"code"`
		Key  string `json:"key"` // Ed25519, its public half; or the SHA-256 of a browser's
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	key, err := base64.StdEncoding.DecodeString(in.Key)
	if err != nil {
		return problem.New(problem.Malformed, "the key is not base64", "send the 32 bytes of the public key in base64")
	}
	line, id, err := d.Grants.Enrol(access.FullCode(in.Code), key, d.Clock.Now())
	if err != nil {
		return err
	}
	if err := d.Grants.CheckEnrolledKey(d.Provider.StaffPolicy(), id); err != nil {
		return err
	}
	out := Shared{Grant: id}
	if err := d.share(r, line, &out); err != nil {
		return err
	}
	if out.Pass, err = d.Grants.Pass(id, d.Clock.Now()); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

func (d *Desk) renew(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Grant     string `json:"grant"`
		At        string `json:"at"`
		Signature string `json:"signature"` // of access.ProofOf
		Key       []byte `json:"key"`       // of a browser, as Binding
		Binding   string `json:"binding"`
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	at, err := time.Parse(time.RFC3339, strings.ToUpper(in.At)) // RFC 3339 allows t and z
	if err != nil {
		return problem.New(problem.Malformed, "at is not an RFC 3339 time", "send the current time, such as 2026-03-12T04:00:00Z")
	}
	signature, err := base64.StdEncoding.DecodeString(in.Signature)
	if err != nil {
		return problem.New(problem.Malformed, "the signature is not base64", "send its 64 bytes in base64")
	}
	var pass string
	if in.Key == nil {
		pass, err = d.Grants.RenewDevice(access.DeviceProof{Grant: in.Grant, At: at, AtText: in.At, Signature: signature}, d.Clock.Now())
	} else {
		pass, err = d.Grants.RenewBrowser(access.BrowserProof{Grant: in.Grant, At: at, Key: in.Key, Signature: signature, Binding: in.Binding}, d.Clock.Now())
	}
	if err != nil {
		return err
	}
	if signedInAtProvider := in.Key != nil && in.Binding != ""; signedInAtProvider {
		err = d.Grants.CheckShift(d.Provider.StaffPolicy(), in.Grant, in.Binding, d.Clock.Now())
	} else {
		err = d.Grants.CheckEnrolledKey(d.Provider.StaffPolicy(), in.Grant)
	}
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &Shared{Grant: in.Grant, Pass: pass})
}

func (d *Desk) refusals(w http.ResponseWriter, _ *http.Request) error {
	return web.WriteJSON(w, http.StatusOK, struct {
		Mode     string            `json:"mode"`
		Refusals []access.Refusals `json:"refusals"`
	}{string(d.Guard.Mode()), d.Guard.Refused()})
}
