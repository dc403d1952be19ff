package office

import (
	"cmp"
	"net/http"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/signer"
	"qianma/display/rules"
)

// Request is a write that is being handled.
type Request struct {
	*Snapshot // taken when the body is read
	Writer    http.ResponseWriter
	HTTP      *http.Request
	Visit     *access.Visit
	Options   web.Options
	Index     int // of the row that is being read, in a batch

	// Offices have a say in the request's rows beside those that the facts name.
	Offices []string
	// Delegated is an office that has handed the matter down to Offices, and has no say.
	Delegated string
	// Doubt is the remark on a request of one row that is taken and has no other; "": none.
	Doubt string
	// Waits says of a request of one row that it is taken, and does nothing until something else is approved; nil: it is in force.
	Waits *problem.Problem

	who *rest.Who // the person that the current input names; nil if it names none
}

// doubtOf is the remark on an input with a number that cannot be right. One that embeds rest.Who has the
// method; one with a second document has its own.
func doubtOf(in any) string {
	if typed, ok := in.(interface{ Doubtful() bool }); ok && typed.Doubtful() {
		return rest.CodeDoubtful
	}
	return ""
}

// subject is whom an input names. It is identified only for a refusal.
type subject struct {
	office *Office
	who    *rest.Who
}

func (s subject) String() string {
	p, _, bad := s.office.Identify(s.who)
	if bad != nil {
		return ""
	}
	return p.String()
}

// about notes the person that an input names, if any. A refusal of an officer or a rule service is
// audited with that person.
func (req *Request) about(in any) {
	req.who = nil
	if named, ok := in.(interface{ Whom() *rest.Who }); ok {
		req.who = named.Whom()
	}
	v := req.Visit
	if v.Caller == nil || v.Caller.Roles&access.RolesOf(access.Officer, access.RuleService) == 0 {
		return
	}
	v.About = nil
	if req.who != nil {
		v.About = subject{req.Office, req.who}
	}
}

func newRequest(w http.ResponseWriter, r *http.Request) (*Request, error) {
	options, err := web.WriteOptions(r)
	return &Request{Writer: w, HTTP: r, Visit: web.Visit(r), Options: options}, err
}

// Sign puts whom the passes prove into what two people answer for. Under enforce an approver
// who is only named proves nothing: the fact gets kinds.Awaited and has to be proposed, and
// that of a rule service is what the rule says, or nothing.
func (req *Request) Sign(operator, approver *string) error {
	v := req.Visit
	if v.ByRule() && *operator == "" { // a service may name its staff, and need not
		*operator = v.Caller.Principal
	}
	if err := v.Named(operator); err != nil {
		return err
	}
	*approver = strings.TrimLeft(*approver, access.Proven)
	if v.Waits() {
		*approver = kinds.Awaited
	} else if v.ByRule() {
		*approver = ""
	} else if own := strings.TrimLeft(*operator, access.Proven); *approver != "" && own != *operator && !signer.TwoPeople(own, *approver) {
		return rules.Table().Explain(rules.CodeTwoPeople) // the pass has one name, and the claim is the same
	}
	return nil
}

// Write is the handler of a write whose body is one T.
func Write[T any](o *Office, handle func(*Request, *T) error) web.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		req, err := newRequest(w, r)
		if err != nil {
			return err
		}
		var in T
		if err := web.ReadJSON(r, &in); err != nil {
			return err
		}
		req.Snapshot, req.Doubt = o.Open(r.Context()), doubtOf(&in)
		defer req.Close()
		req.about(&in)
		defer req.about(nil)
		if err = handle(req, &in); err == nil || problem.Is(err, problem.Unknown) {
			return err
		}
		return cmp.Or(req.Err(), err) // a refusal may rest on what could not be read
	}
}

// Priority says whether the rows of a batch are read at once.
type Priority bool

// The priorities.
const (
	Interactive Priority = false // somebody waits for them
	Bulk        Priority = true  // they are of a file, and wait for a bulk slot
)

// ReadBatch turns each T of a batch into a row. One that cannot be decoded is refused in its
// place. The request's snapshot is closed when it returns.
func ReadBatch[T any](o *Office, w http.ResponseWriter, r *http.Request, p Priority, rowOf func(*Request, *T) Row) (req *Request, rows []Row, err error) {
	if req, err = newRequest(w, r); err != nil {
		return nil, nil, err
	}
	if p == Bulk {
		release, err := o.AcquireBulkSlot(r.Context())
		if err != nil {
			return nil, nil, err
		}
		defer release() // before the commit, which waits for others
	}
	req.Snapshot = o.Open(r.Context())
	defer req.Close()
	err = web.EachRow(r, rest.MaxRows, func(i int, raw []byte) error {
		var in T
		if err := web.Decode(raw, &in); err != nil {
			rows = append(rows, Refused(problem.From(err)))
			return nil
		}
		req.Index = i
		req.about(&in)
		row := rowOf(req, &in)
		req.about(nil)
		if row.Doubt == "" {
			row.Doubt = doubtOf(&in)
		}
		rows = append(rows, row)
		return nil
	})
	return req, rows, err
}
