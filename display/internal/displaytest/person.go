package displaytest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/api"
	"qianma/display/internal/report/record"
	"qianma/display/internal/restriction/appeals"
	"qianma/internal/domain/identity"
)

func ApplicationJSON(number, division string) string {
	return fmt.Sprintf(`{"document":%s,"name":"张三","division":%q}`, Resident(number), division)
}

func JoinJSON(a, b identity.Person) string {
	return fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"renewed"}`, a, b)
}

// EnterGuardian has an officer enter a consent to a guardian, and the province approve it.
func (g *Enforced) EnterGuardian(officer access.Caller, body string) {
	g.T.Helper()
	g.Told(Caller("qian", "", access.Approver), "/v1/approvals", `"rejected":0`, `{"proposal":%q}`, g.ProposeAs(officer, "/v1/consents", body))
}

// Family is a resident and their mother.
type Family struct {
	*Enforced
	Child, Mother  identity.Person
	Document, Pair string
}

func NewFamily(t *testing.T) *Family {
	f := &Family{Enforced: NewEnforced(t), Mother: Somebody(2)}
	f.Child, f.Document = f.Resident()
	f.Pair = fmt.Sprintf(`"person":%q,"guardian":%s`, f.Child, PersonJSON(f.Mother))
	return f
}

func (f *Family) MotherSees(want string) {
	f.T.Helper()
	f.Told(PhoneOf(f.Mother), "/v1/code?person="+f.Child.String(), want, "")
}

func (f *Family) Bindings() []record.Binding {
	var shown struct{ Documents []record.Document }
	f.GetAs(Maker, "/v1/record?person="+f.Child.String(), &shown)
	return shown.Documents[0].Guardians
}

func (f *Family) Unbind() {
	f.Told(Maker, "/v1/corrections", Taken, `{"person":%q,"fact":%q,"reason":"another adult"}`, f.Child, f.Bindings()[0].ID)
	f.Later(time.Second)
}

func (f *Family) Applies(division string, guardian identity.Person, want string) {
	f.T.Helper()
	f.Later(time.Second)
	f.Told(Maker, "/v1/citizens", want, `{"document":%s,"name":"Li","division":%q,"guardian":%s}`, f.Document, division, PersonJSON(guardian))
}

func (g *Enforced) Decides(path string, a, b identity.Person) {
	g.T.Helper()
	g.Later(time.Minute)
	g.MustDecide(First, g.Propose(path, JoinJSON(a, b)), false)
}

// PhoneOf returns the caller that a person's own phone signs in as.
func PhoneOf(p identity.Person) access.Caller {
	return access.Caller{Principal: p.String(), Roles: access.RolesOf(access.Citizen), Persons: []string{p.String()}}
}

// Told sends a GET, or a POST if body is not empty. body is a format for args. The response must contain want.
func (g *Enforced) Told(c access.Caller, path, want, body string, args ...any) string {
	g.T.Helper()
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	status, said, _ := g.As(c, method, path, fmt.Sprintf(body, args...))
	if !strings.Contains(said, want) {
		g.T.Fatalf("%s, %s: %d %s; want %s", c.Principal, path, status, said, want)
	}
	return said
}

const (
	Taken     = `"accepted":1`
	Forbidden = `_forbidden"`
)

// Later lets time pass, with test data that stays fresh.
func (h *Display) Later(d time.Duration) {
	h.Clock.Advance(d)
	h.Stores.FreshTo(h.Clock.Now())
}

// Imposed puts a restriction in force by two names, as where access is observed.
func (h *Display) Imposed(p identity.Person, source, reason, more string) {
	h.T.Helper()
	h.Later(time.Second)
	h.Accept("/v1/restrictions", fmt.Sprintf(`{"person":%q,"reason":%q,"evidence":"case 7","source":%q,"operator":"n17","approver":"n18"%s}`, p, reason, source, more))
}

// Appealed has a person appeal, and returns all their appeals.
func (g *Enforced) Appealed(p identity.Person, more string) []appeals.Answer {
	g.T.Helper()
	g.Later(time.Second)
	g.Told(PhoneOf(p), "/v1/appeals", Taken, `{"person":%q,"text":"not me"%s}`, p, more)
	return g.AppealsOf(p)
}

func (g *Enforced) AppealsOf(p identity.Person) []appeals.Answer {
	g.T.Helper()
	var got struct{ Appeals []appeals.Answer }
	g.Read(g.Get("/v1/appeals?person="+p.String()), &got)
	return got.Appeals
}

func AnswerPath(a appeals.Answer) string { return "/v1/appeals/" + a.Appeal + "/answer" }

func (g *Enforced) ProposeAcceptance(a appeals.Answer) string {
	g.T.Helper()
	g.Later(time.Second)
	return g.Propose(AnswerPath(a), fmt.Sprintf(`{"person":%q,"outcome":"accepted","reason":"seen"}`, a.Person))
}

func (g *Enforced) Accepted(a appeals.Answer) {
	g.T.Helper()
	g.MustDecide(First, g.ProposeAcceptance(a), false)
	g.Later(time.Second)
}

// Resident applies for a code in county 520103, and returns the applicant's pseudonym and document.
func (h *Display) Resident() (p identity.Person, document string) {
	h.T.Helper()
	document = `{"kind":"resident","number":"11010519491231002X"}`
	h.Accept("/v1/citizens", `{"document":`+document+`,"name":"测试员","phone":"13800000000","division":"520103001"}`)
	p, err := identity.ParsePerson(h.Resolve(document))
	if err != nil {
		h.T.Fatal(err)
	}
	return p, document
}

const (
	MotherID = "11010519491231002X"
	FatherID = "110101199003070855"
)

// SignIns is a display that enforces access and issues the passes of sessions.
type SignIns struct {
	*Enforced
	Notes []access.Note
}

func NewSignIns(t *testing.T, options ...func(*api.Config)) *SignIns {
	s := &SignIns{Enforced: NewEnforced(t)}
	c := s.API.Config
	c.IssuePass = func(c access.Caller, life time.Duration) (string, error) {
		return s.Keys.Issue("guizhou", c, s.Clock.Now(), life)
	}
	for _, change := range options {
		change(&c)
	}
	s.Guard.Listen(func(n access.Note) { s.Notes = append(s.Notes, n) })
	server, err := web.New(web.Config{Addr: "127.0.0.1:0", Guard: s.Guard, Hosts: []string{"example.com"}, Clock: s.Clock})
	if err != nil {
		t.Fatal(err)
	}
	api.New(c).Register(server)
	first := s.Server
	s.Server = server
	t.Cleanup(func() { _ = first.Close(t.Context()) })
	return s
}

// signedIn has the fields of all responses about sessions.
type signedIn struct {
	Code, Slip, Owner, Person, Pass string
	Ended, More                     int
	Unconfirmed                     bool
	Sessions                        []struct {
		Session, Issuer string
		Current         bool
	}
}

// Call sends a request, and checks that it fails with the error code want, or succeeds if want is "".
func (s *SignIns) Call(want, pass, method, path, body string) (out signedIn) {
	s.T.Helper()
	text := s.Text(pass, method, path, body)
	if err := json.Unmarshal([]byte(text), &out); err != nil || out.Code != want {
		s.T.Fatalf("%s %s: want %q, got %s", method, path, want, text)
	}
	return out
}

// Text sends a request with a pass, if there is one, and returns the response's body.
func (s *SignIns) Text(pass, method, path, body string) string {
	r, w := httptest.NewRequest(method, path, strings.NewReader(body)), httptest.NewRecorder()
	if pass != "" {
		r.Header.Set("Authorization", "Bearer "+pass)
	}
	s.Server.ServeHTTP(w, r)
	return w.Body.String()
}

func (s *SignIns) Pass(c access.Caller) string {
	pass, err := s.Keys.Issue("guizhou", c, s.Clock.Now(), 0)
	if err != nil {
		s.T.Fatal(err)
	}
	return pass
}

func ResidentCard(number string) string {
	return fmt.Sprintf(`"document":{"kind":"resident","number":%q}`, number)
}

func (s *SignIns) Slip(number string) string {
	s.T.Helper()
	return s.Call("", s.Pass(Caller("gy-001", "", access.Booth)), "POST", "/v1/slips", "{"+ResidentCard(number)+"}").Slip
}

// Phone is a device's secret and, once somebody has signed in on it, its owner.
type Phone struct{ Secret, Owner string }

func NewPhone(letter string) *Phone { return &Phone{Secret: strings.Repeat(letter, 26)} }

func (s *SignIns) Open(want string, p *Phone, who, slip, pass string) signedIn {
	s.T.Helper()
	out := s.Call(want, pass, "POST", "/v1/sessions", fmt.Sprintf(`{%s,"slip":%q,"owner":%q,"secret":%q}`, who, slip, p.Owner, p.Secret))
	if want == "" {
		p.Owner = out.Owner
	}
	return out
}

func (s *SignIns) Renew(want string, p *Phone, person string) string {
	s.T.Helper()
	return s.Call(want, "", "POST", "/v1/sessions/passes", fmt.Sprintf(`{"owner":%q,"secret":%q,"person":%q}`, p.Owner, p.Secret, person)).Pass
}

// UsedBy has an officer issue a sign-in code and use it themselves a minute later. It returns the device's access token.
func (s *SignIns) UsedBy(officer, number string) string {
	s.T.Helper()
	s.Later(time.Minute)
	slip := s.Call("", s.Pass(Caller(officer, "", access.Officer)), "POST", "/v1/slips", "{"+ResidentCard(number)+"}").Slip
	return s.Open("", NewPhone("z"), ResidentCard(number), slip, "").Pass
}

func (s *SignIns) AtLevel(want string, p identity.Person) {
	s.T.Helper()
	s.Wait()
	if a := s.Show(p, ""); a.Level != want {
		s.T.Errorf("%s because %s, want %s", a.Level, ReasonsOf(a), want)
	}
}

// AcceptedByNoneOf checks that none of the named approvers may accept a person's appeal, and that another approver can.
func (s *SignIns) AcceptedByNoneOf(p identity.Person, names ...string) {
	s.T.Helper()
	id := s.ProposeAcceptance(s.AppealsOf(p)[0])
	for _, name := range names {
		s.Told(Caller(name, "", access.Approver), "/v1/approvals", "own_proposal", `{"proposal":%q}`, id)
	}
	s.AtLevel("red", p)
	s.MustDecide(Caller("qian", "", access.Approver), id, false)
	s.AtLevel("green", p)
}
