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
	Index     int // index of the current row in a batch

	// Offices lists the responsible offices in addition to those that the facts name. The caller and the
	// approver must cover them all.
	Offices []string
	// Delegated is an office that the facts name, but that has delegated the decision. The caller need not cover
	// it.
	Delegated string
	// Doubt is a warning code for a single-row request, or "". It is reported if the row is accepted with
	// no other warning.
	Doubt string
	// Waits, if not nil, tells the caller of a single-row request that the accepted row has no effect until
	// something else, such as its list, is approved.
	Waits *problem.Problem

	who *rest.Who // the person that the current input names; nil if it names none
}

// prepare hides the ID numbers in an input's reference. It returns the warning code for a masked text, or for a document
// number that looks mistyped, or "". Inputs get the method Doubtful by embedding rest.Who. An input with a second
// document defines its own.
func (req *Request) prepare(in any, masked bool) (warning string) {
	if reference := rest.ReferenceIn(in); reference != nil {
		*reference = req.referenceToStore(*reference)
	}
	if masked {
		warning = rest.CodeNumberMasked
	}
	if typed, ok := in.(interface{ Doubtful() bool }); ok && typed.Doubtful() {
		return rest.CodeDoubtful
	}
	return warning
}

// subject is the person whom an input names. The pseudonym is computed lazily, because only the audit of
// a refusal needs it.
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

// setSubject records the person whom an input names, or clears the record if it names nobody. If an
// officer or a rule service is refused, the audit entry names that person.
func (req *Request) setSubject(in any) {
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

// Sign sets the operator and approver of a two-person decision from the caller's access token.
//
// In enforce mode, an approver's name in the body proves nothing, and is overwritten. For a person's
// request, *approver becomes kinds.Awaited, so that the fact must be proposed. For a rule service it
// becomes empty, so that the fact is valid only if it matches a published rule.
func (req *Request) Sign(operator, approver *string) error {
	v := req.Visit
	if v.ByRule() && *operator == "" { // a rule service need not name a member of its staff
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
	} else if principal := strings.TrimLeft(*operator, access.Proven); *approver != "" && principal != *operator && !signer.TwoPeople(principal, *approver) {
		return rules.Table().Explain(rules.CodeTwoPeople) // the authenticated operator has named themselves as approver
	}
	return nil
}

// Write returns the handler of a request whose body is one T. It decodes the body, and opens the snapshot for handle.
func Write[T any](o *Office, handle func(*Request, *T) error) web.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		req, err := newRequest(w, r)
		if err != nil {
			return err
		}
		var in T
		masked, err := web.ReadMasked(r, &in)
		if err != nil {
			return err
		}
		req.Snapshot = o.Open(r.Context())
		defer req.Close()
		req.setSubject(&in)
		defer req.setSubject(nil)
		req.Doubt = req.prepare(&in, masked)
		if err = handle(req, &in); err == nil || problem.Is(err, problem.Unknown) {
			return err
		}
		return cmp.Or(req.Err(), err) // prefer a read error, which may have caused the refusal
	}
}

// Priority says whether a batch is processed immediately, or queues with other bulk work.
type Priority bool

const (
	Interactive Priority = false // processed immediately, because a person is waiting
	Bulk        Priority = true  // rows from a file, which wait for a bulk slot
)

// ReadBatch decodes each element of a batch as a T, and converts it with rowOf. An element that cannot be
// decoded becomes a refused row at the same index. The request's snapshot is closed when ReadBatch
// returns.
func ReadBatch[T any](o *Office, w http.ResponseWriter, r *http.Request, p Priority, rowOf func(*Request, *T) Row) (req *Request, rows []Row, err error) {
	if req, err = newRequest(w, r); err != nil {
		return nil, nil, err
	}
	if p == Bulk {
		release, err := o.AcquireBulkSlot(r.Context())
		if err != nil {
			return nil, nil, err
		}
		defer release() // the slot is not kept during the commit, which waits for other nodes
	}
	req.Snapshot = o.Open(r.Context())
	defer req.Close()
	err = web.EachRow(r, rest.MaxRows, func(i int, raw []byte) error {
		var in T
		masked, err := web.DecodeMasked(raw, &in)
		if err != nil {
			rows = append(rows, Refused(problem.From(err)))
			return nil
		}
		req.Index = i
		req.setSubject(&in)
		warning := req.prepare(&in, masked)
		row := rowOf(req, &in)
		req.setSubject(nil)
		row.Doubt = cmp.Or(row.Doubt, warning)
		rows = append(rows, row)
		return nil
	})
	return req, rows, err
}
