package lists

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/listindex"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

type openListInput struct {
	Source    string   `json:"source"`
	Reference string   `json:"reference"`
	Reason    string   `json:"reason"`
	Title     string   `json:"title"`
	Sender    string   `json:"sender"`
	Territory string   `json:"territory"`
	Operator  string   `json:"operator"`
	At        web.Time `json:"at"`
	// Upload names what is sent, such as the digest of a file. "NAME after LIST" sends it again, on a new edition.
	Upload string `json:"upload"`
	// Adds lets a named upload continue the sender's pending list, as an unnamed upload does.
	Adds bool `json:"adds"`
}

// uploadKind separates the hashes of upload names from the hashes of documents. Upload names get the same
// keyed hash, because the plain digest of a short file would let somebody guess its people. The value
// must never change.
const uploadKind identity.Kind = "upload"

// opening returns the row that opens a new list, or repeats the opening of the list to continue. The
// row's Location has the list's id.
func (h *Handler) opening(req *office.Request, in *openListInput) (row office.Row, err error) {
	cause, ok := displaypb.ParseCause(in.Reason)
	if !ok {
		return row, rest.Explain(rules.CodeCause)
	}
	if err := req.Visit.Named(&in.Operator); err != nil {
		return row, err
	}
	if bad := req.Imposer(&in.Source); bad != nil {
		return row, bad
	}
	f := &displaypb.ListOpened{
		Source: in.Source, Reference: in.Reference, Cause: cause, Title: in.Title, Sender: in.Sender, Territory: in.Territory, Operator: in.Operator, At: rest.TimeOr(in.At, req.At), Adds: in.Adds,
	}
	hash := func(name string) displaypb.ID {
		return displaypb.ID(h.Hasher.Person(identity.Document{Kind: uploadKind, Number: name}))
	}
	if in.Upload != "" {
		f.Upload = hash(in.Upload)
	}
	if file, _, isResend := strings.Cut(in.Upload, " after f_"); isResend {
		f.File = hash(file)
	}
	if f, err = h.resume(req, f, !in.At.IsZero()); err != nil {
		return row, err
	}
	row = h.RowIn(rules.ListShard, f)
	row.Location = "/v1/lists/" + displaypb.FactID(row.Command).String()
	req.Writer.Header().Add("Access-Control-Expose-Headers", "Location") // a page from the other carrier has no other way to learn the id
	req.Writer.Header().Add("Access-Control-Expose-Headers", "Earlier-List")
	return row, nil
}

// openHandler returns the handler for POST /v1/lists or /v1/lists/check. submit commits the opening, or only
// validates it.
func openHandler(h *Handler, submit func(*office.Request, office.Row) error) web.HandlerFunc {
	return office.Write(h.Office, func(req *office.Request, in *openListInput) error {
		row, err := h.opening(req, in)
		if err != nil {
			return err
		}
		return submit(req, row)
	})
}

// resume returns the opening of the existing list that f continues, or f itself if a new list is needed.
//
//   - A named upload continues its own list, unless that list is withdrawn or lapsed, or a later edition
//     is in force.
//   - An upload that is unnamed, or only adds rows, continues its sender's newest list while that list is
//     pending. If all rows on that list are unchanged, only an upload that adds rows continues it, and
//     only if the list can still be approved.
//
// For a new list, resume moves f.At after all earlier editions, unless statesTime says that the sender
// chose the time.
func (h *Handler) resume(req *office.Request, f *displaypb.ListOpened, statesTime bool) (*displaypb.ListOpened, error) {
	similar, err := h.selectLists(req.Context, func(l *displaypb.ListOpened) bool { return editions.Alike(l, f) })
	earlier, misspelt := editions.SpeltAs(similar, f, req.Visit.Enforced())
	if err := cmp.Or(err, misspelt); err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(earlier, func(l rules.List) bool { return editions.OneFile(&l, &rules.List{Opened: f}) }); i >= 0 {
		req.Writer.Header().Set("Earlier-List", earlier[i].ID.String()) // for the preview of a list that is not opened yet
	}
	for _, l := range earlier {
		named := f.Upload != displaypb.ID{} && (!f.Adds || f.Upload == l.Opened.Upload)
		same := repeatsOpening(f, &l, named)
		switch {
		case l.Withdrawn != nil, Lapsed(req, &l):
			continue
		case same && named:
			return l.Opened, nil
		case same && l.Approved == nil:
			c, err := h.recentCensus(req.Context, &l)
			if err != nil || c.changed > 0 || c.unchanged == 0 {
				return l.Opened, err
			}
			if renews, err := (listApprovals{h}).renews(req.Context, &l, c); err != nil || renews && f.Adds {
				return l.Opened, err
			}
		case l.Approved == nil, named && l.Opened.Adds: // a list of corrected rows is not a later edition
			continue
		}
		break
	}
	if len(earlier) > 0 && !statesTime { // editions are ordered by time
		f.At = max(f.At, earlier[0].Opened.At+1)
	}
	return f, nil
}

// repeatsOpening reports whether f describes the list l. A named upload may come from another operator,
// and any other upload may have another name.
func repeatsOpening(f *displaypb.ListOpened, l *rules.List, named bool) bool {
	// Copy the fields that may differ from l into same, so that == compares the rest.
	same := *f
	same.At, same.File, same.Adds = l.Opened.At, l.Opened.File, l.Opened.Adds
	if named {
		same.Operator = l.Opened.Operator
	} else {
		same.Upload = l.Opened.Upload
	}
	if displaypb.SameText(same.Title, l.Opened.Title) {
		same.Title, same.Former = l.Opened.Title, l.Opened.Former
	}
	return same == *l.Opened
}

// editions returns the lists with the given source and reference, newest first.
func (h *Handler) editions(ctx context.Context, source, reference string) ([]rules.List, error) {
	return h.selectLists(ctx, func(l *displaypb.ListOpened) bool { return editions.Of(l, source, reference) })
}

// selectLists returns the lists that satisfy matches, newest first. The read is linearizable.
func (h *Handler) selectLists(ctx context.Context, matches func(*displaypb.ListOpened) bool) (out []rules.List, err error) {
	err = h.ReadNewest(ctx, rules.ListShard, func(v machine.View) {
		out = h.Lists.Select(v, func(l listindex.Head) bool { return matches(l.ListOpened) })
	})
	return out, err
}

// errBehind replaces "unknown list" while the replica is catching up, so that clients try another display.
var errBehind = problem.New(problem.Unavailable, "this display is catching up and does not hold the list yet; nothing was done", "try again, or ask another display")

// Find parses name as a list's id, and reads that list linearizably.
func (h *Handler) Find(snap *office.Snapshot, name string) (rules.List, *problem.Problem) {
	id, err := displaypb.ParseID(name)
	if err != nil {
		return rules.List{}, rest.Explain(rules.CodeListUnknown)
	}
	l, err := snap.List(id)
	switch {
	case err != nil:
		return l, problem.From(err)
	case l.Opened != nil:
		return l, nil
	case h.IsUnknown(rules.ListShard):
		return l, errBehind
	}
	return l, rest.Explain(rules.CodeListUnknown)
}

// listInPath returns the list named in the request's path.
func (h *Handler) listInPath(snap *office.Snapshot, r *http.Request) (rules.List, error) {
	if _, err := displaypb.ParseID(r.PathValue("list")); err != nil {
		return rules.List{}, rest.Explain(rest.CodeInvalidFact)
	}
	l, bad := h.Find(snap, r.PathValue("list"))
	switch {
	case bad == nil:
		return l, nil
	case bad.Code == rules.CodeListUnknown:
		return l, problem.New(problem.NotFound, "no such list is known here", "GET /v1/lists shows those there are; one that was opened at the other carrier a moment ago is on its way")
	}
	return l, bad
}

// ownListInPath is like listInPath, but refuses a caller whose territory does not cover the list's office.
func (h *Handler) ownListInPath(snap *office.Snapshot, r *http.Request) (rules.List, error) {
	l, err := h.listInPath(snap, r)
	if err != nil {
		return l, err
	}
	if bad := web.Visit(r).Over(l.Opened.Source); bad != nil {
		return l, bad
	}
	return l, nil
}

func isPending(l *rules.List) bool { return l.Approved == nil && l.Withdrawn == nil }

// Lapsed reports whether a list has waited too long to be approved. Lists lapse only in enforce mode.
func Lapsed(req *office.Request, l *rules.List) bool { return hasLapsed(req.Visit, l, req.At) }
