package code

import (
	"context"
	"net/http"
	"strconv"
	"sync/atomic"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/signedin"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/jsonout"
	"qianma/display/rules"
	"qianma/internal/contract/urgency"
	"qianma/internal/domain/identity"
)

// Authenticator knows which devices are signed in.
type Authenticator interface {
	// Authenticate checks that a device's credential allows showing p's code, and returns the device's
	// identity. It reads this process's own data, and checks no signature. The Ref is zero unless p's session
	// was found in memory.
	Authenticate(ctx context.Context, credential string, p identity.Person) (access.Caller, signedin.Ref, error)
	// Knows reports whether Authenticate would succeed at once, without asking another process.
	Knows(credential string, p identity.Person) bool
}

// OpeningConfig holds the dependencies of GET /v1/opening.
type OpeningConfig struct {
	Devices      Authenticator
	PagesVersion func() string
	DoorsVersion func() string
}

// AnswerVersions tells a phone whether its saved pages, endpoints (Doors) and appeals are out of date.
type AnswerVersions struct {
	Pages   string `json:"pages"`
	Doors   string `json:"doors"`
	Appeals string `json:"appeals"`
}

// openings answers GET /v1/opening: all that a phone needs to show a code, in one request.
type openings struct {
	codes  *Handler
	config OpeningConfig
	site   atomic.Pointer[siteVersions]
}

// siteVersions caches, for one second, the versions that are the same for everybody.
type siteVersions struct {
	second       int64
	pages, doors string
}

var errOpeningParameter = problem.New(problem.UnknownField, "the query names a parameter this endpoint does not have",
	"use person, lang, holder, seen, offline and urgent")

// OpeningPart returns the route GET /v1/opening.
func (h *Handler) OpeningPart(config OpeningConfig) core.Part {
	o := &openings{codes: h, config: config}
	rule := core.ForPerson
	rule.Devices = true
	return core.Part{PhoneRoutes: []web.Route{
		urgency.Route("GET /v1/opening", rule, o.show),
	}}
}

func (o *openings) show(w http.ResponseWriter, r *http.Request) error {
	q, err := parseQueryOf(o, r.URL.RawQuery)
	if err != nil {
		return err
	}
	q.seen.marks = o.codes.Source.Current(q.seen.marks)
	if err := o.admitAndAuthorize(r, &q); err != nil {
		return err
	}
	return o.codes.answer(w, r, &q)
}

// admitAndAuthorize sheds a device's request before it reads the session, which would be most of a
// refusal's cost. Admission prefers restricted people. A stranger must not learn who those are, so
// only a person's own device gets that preference.
func (o *openings) admitAndAuthorize(r *http.Request, q *query) error {
	credential, isDevice := access.DeviceCredential(r.Header["Authorization"])
	if !isDevice {
		if err := o.authorize(r, q); err != nil {
			return err
		}
		return o.codes.admit(r, q)
	}
	urgent := func() bool {
		return o.codes.Urgent(q.person, q.seen.facts) && o.config.Devices.Knows(credential, q.person)
	}
	if err := q.admit(r, urgent); err != nil {
		return err
	}
	return o.authorize(r, q)
}

// authorize checks that the request's device credential, or else its access token, allows showing the code.
func (o *openings) authorize(r *http.Request, q *query) error {
	visit, p := web.Visit(r), q.person
	if credential, ok := access.DeviceCredential(r.Header["Authorization"]); ok {
		caller, session, err := o.config.Devices.Authenticate(r.Context(), credential, p)
		if err != nil {
			return err
		}
		q.session = session
		if bad := visit.Authenticated(&caller); bad != nil {
			return bad
		}
	}
	if bad := o.codes.ActFor(visit, p); bad != nil {
		return bad
	}
	return nil
}

// appendMembers appends the JSON members that only an opening has, each preceded by a comma.
func (o *openings) appendMembers(b []byte, c *Evaluation, now int64) []byte {
	if c.offline.text != "" {
		b = append(c.offlineTag.append(append(b, `,"offline_tag":"`...)), '"')
	}
	site := o.site.Load()
	if site == nil || site.second != now/1000 {
		site = &siteVersions{second: now / 1000, pages: o.config.PagesVersion(), doors: o.config.DoorsVersion()}
		o.site.Store(site)
	}
	b = jsonout.String(append(b, `,"versions":{"pages":`...), site.pages)
	b = jsonout.String(append(b, `,"doors":`...), site.doors)
	b = append(b, `,"appeals":"`...)
	// Most people have never had anything to appeal against, and cost no scan.
	if c.state.Facts > 0 || c.Verdict.Level != colour.Green {
		b = o.appendAppealsVersion(b, c)
	}
	return append(b, `"}`...)
}

// appendAppealsVersion appends the number of appeals and answers under all of a person's
// documents, unless there are none.
func (o *openings) appendAppealsVersion(b []byte, c *Evaluation) []byte {
	facts := 0
	for document := range c.States() {
		// A failed read gives another version, which costs the phone one request.
		_ = o.codes.ReadLocal(o.codes.ShardOf(document), func(r machine.Reader) {
			rules.EachAppeal(r, displaypb.Person(document), func(a *rules.Appeal) bool {
				facts += 1 + len(a.Answers)
				return true
			})
		})
	}
	if facts == 0 {
		return b
	}
	return strconv.AppendInt(b, int64(facts), 10)
}
