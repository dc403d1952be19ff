package code

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/internal/healthcode/signedin"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// query is a parsed request for a code.
type query struct {
	olderTests bool // the caller reads the tests, and not only the verdict

	person  identity.Person
	offline bool
	qr      bool
	lang    colour.Lang
	place   string // division where the code is shown; "": the province
	holder  string // the result of SealHolder, or ""
	seenRaw string
	seen    seen
	viewer  viewer
	session signedin.Ref // the request's session; zero unless it is in memory

	opening         *openings  // nil unless the request is GET /v1/opening
	saved           offlineTag // identifies the offline token that the phone holds
	declinesOffline bool       // the client wants no offline token

	admitted   *http.Request // set by admission control; if nil, the request is never shed
	overloaded bool          // the process was overloaded when it admitted the request
}

// isDefault reports whether the query has no options. Most queries have none, and only their responses are
// cached.
func (q *query) isDefault() bool {
	extras := q.offline || q.qr || q.opening != nil
	return !extras && q.lang == colour.ZH && q.place == ""
}

// seen describes the newest data that a client has been shown: the middle store's watermarks, the
// number of display's facts about the person, and how many of the person's lists were decided.
type seen struct {
	marks pb.Marks
	facts int
	lists int // an approval is a fact about the list, so facts does not count it
}

// maxSeen limits the length of the parameter seen.
const maxSeen = 4096

// appendSeen encodes the parameter seen: the watermarks, a dot, a 0 for each decided list, and the number of facts
// in base 36. Releases before 0.7 read the zeros as part of that number.
func appendSeen(dst []byte, s seen) []byte {
	dst = append(s.marks.AppendString(dst), '.')
	for range s.lists {
		dst = append(dst, '0')
	}
	return strconv.AppendInt(dst, int64(s.facts), 36)
}

func parseSeen(s string) (out seen, ok bool) {
	marks, facts, found := strings.Cut(s, ".")
	if !found || len(s) > maxSeen {
		return seen{}, false
	}
	n, err := strconv.ParseUint(facts, 36, 31)
	if err != nil {
		return seen{}, false
	}
	out.facts, out.lists = int(n), len(facts)-max(1, len(strings.TrimLeft(facts, "0")))
	if out.marks, err = pb.ParseMarks(marks); err != nil {
		return seen{}, false
	}
	return out, true
}

// parseQuery parses a query string. It runs for every code, so it avoids the allocations of url.ParseQuery.
func parseQuery(raw string) (query, error) { return parseQueryOf(nil, raw) }

// parseQueryOf is parseQuery, with the parameters of an opening unless opening is nil.
func parseQueryOf(opening *openings, raw string) (q query, err error) {
	q.opening = opening
	hasPerson := false
	for len(raw) > 0 {
		var pair string
		pair, raw, _ = strings.Cut(raw, "&")
		name, value, _ := strings.Cut(pair, "=")
		if strings.ContainsAny(value, "%+") {
			if value, err = url.QueryUnescape(value); err != nil {
				return q, rest.Invalid("the query cannot be read", "escape it as a URL's query")
			}
		}
		switch name {
		case "":
		case "person":
			if q.person, err = identity.ParsePerson(value); err != nil {
				return q, err
			}
			hasPerson = true
		default:
			if err := q.set(name, value); err != nil {
				return q, err
			}
		}
	}
	if !hasPerson {
		return q, rest.Invalid("the query names no person", "ask with ?person=p_…; POST /v1/persons/resolve finds it from a document")
	}
	return q, nil
}

// readQuery reads a query, and checks that the caller may look at the person or act for them.
func (h *Handler) readQuery(r *http.Request) (query, error) {
	q, err := parseQuery(r.URL.RawQuery)
	q.seen.marks = h.Source.Current(q.seen.marks)
	if err != nil {
		return q, err
	}
	if bad := h.ActFor(web.Visit(r), q.person); bad != nil {
		return q, bad
	}
	return q, nil
}

// PersonOf parses a query like that of GET /v1/code, and returns its person. It returns an error unless the
// caller may see that person.
func PersonOf(r *http.Request) (identity.Person, error) {
	q, err := parseQuery(r.URL.RawQuery)
	if err != nil {
		return q.person, err
	}
	if bad := web.Visit(r).Person(q.person); bad != nil {
		return q.person, bad
	}
	return q.person, nil
}

// set validates and stores a parameter other than person.
func (q *query) set(name, value string) error {
	if q.opening != nil {
		switch name {
		case "offline":
			q.saved, q.declinesOffline = parseOfflineTag(value), value == "none"
			return nil
		case "urgent": // package urgency reads it
			return nil
		case "seen", "lang", "holder":
		default:
			return errOpeningParameter
		}
	}
	ok := true
	switch name {
	case "seen":
		if value == "" {
			return nil
		}
		q.seenRaw = value
		q.seen, ok = parseSeen(value)
	case "lang":
		q.lang = colour.ZH
		if value == "en" {
			q.lang = colour.EN
		}
		ok = value == "en" || value == "zh"
	case "holder":
		q.holder, ok = value, len(value) <= maxHolder
	case "place":
		q.place, ok = value, rules.IsDivision(value)
	case "include":
		for part := range strings.SplitSeq(value, ",") {
			q.offline = q.offline || part == "offline"
			q.qr = q.qr || part == "qr"
			ok = ok && (part == "offline" || part == "qr")
		}
	default:
		return problem.New(problem.UnknownField, "the query names a parameter this endpoint does not have", "use person, include, lang, place, holder and seen")
	}
	if !ok {
		return rest.Invalid("the parameter "+name+" is not one this endpoint reads", "see /openapi.yaml for its values; leave seen out to begin anew")
	}
	return nil
}

// maxHolder bounds a sealed document: a key's name, a dot, and a number of 96 bytes.
const maxHolder = 512
