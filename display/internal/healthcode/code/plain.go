package code

import (
	"context"
	_ "embed"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	province "qianma/internal/domain/moment"
)

// plainText is the template of /plain, which shows a code without scripts, for browsers that cannot run the
// main page.
//
//go:embed plain.html
var plainText string

var plainPage = template.Must(template.New("plain").Parse(plainText))

// PlainPage says what /plain shows.
type PlainPage struct {
	Status int
	Notice string
	Person identity.Person // the person whose code is shown; if zero, the page is a form
	SignIn bool            // the form signs in, and does not look a code up
	Family int             // how many people are signed in on the browser
	Shown  int             // the position of Person among them, from 1
	Caller *access.Caller  // nil if anonymous
}

// PlainBadDocument is the notice for a malformed document number.
const PlainBadDocument = "证件号码有误，请核对后再试。The number does not fit this kind of document: check it and try again."

// plainDoubtful is shown above the code if the number has an impossible check digit or date of birth.
const plainDoubtful = "这个号码像是有误，请与证件核对。The number looks mistyped: compare it with the document."

// plainView is what the template shows.
type plainView struct {
	PlainPage
	Members []int // 1 to Family
	Asked   bool  // the page shows a code
	Why     bool  // the page has all reasons, and no QR code
	Private bool  // reasons of another disease were omitted, so that a gate does not see them
	Colour  string
	Word    string
	Known   bool
	Who     string
	Reasons []string
	Picture template.URL
	At      string
	AsOf    string
	Ends    string

	HasPrivacyNotice bool
}

// ReadPlainForm reads a form of /plain, and the document in it.
func ReadPlainForm(r *http.Request) (url.Values, *identity.Document, error) {
	raw, err := web.Body(r)
	if err != nil {
		return nil, nil, err
	}
	form, err := url.ParseQuery(string(raw))
	if err != nil {
		return nil, nil, problem.New(problem.Malformed, "the form cannot be read", "open /plain and fill it in again")
	}
	return form, &identity.Document{Kind: identity.Kind(form.Get("kind")), Number: form.Get("number"), Country: form.Get("country")}, nil
}

// showPlainCode is POST /plain: the number comes in the body, because a path is
// kept in a browser's history.
func (h *Handler) showPlainCode(w http.ResponseWriter, r *http.Request) error {
	_, document, err := ReadPlainForm(r)
	if err != nil {
		return err
	}
	person, _, bad := h.Identify(&rest.Who{Document: document})
	if bad != nil {
		return h.WritePlain(w, r, PlainPage{Status: http.StatusUnprocessableEntity, Notice: PlainBadDocument})
	}
	if bad := web.Visit(r).Person(person); bad != nil {
		return bad
	}
	page := PlainPage{Status: http.StatusOK, Person: person, Caller: web.Visit(r).Caller}
	if rest.Doubtful(document) {
		page.Notice = plainDoubtful
	}
	return h.WritePlain(w, r, page)
}

// WritePlain renders the page. It does not check that the caller may see the person.
func (h *Handler) WritePlain(w http.ResponseWriter, r *http.Request, page PlainPage) error {
	v := plainView{PlainPage: page, Why: r.URL.Query().Has("why")}
	for i := range page.Family {
		v.Members = append(v.Members, i+1)
	}
	if page.Person != (identity.Person{}) {
		if err := h.fillPlain(r.Context(), &v, viewer{page.Caller, web.Visit(r).Enforced()}); err != nil {
			return err
		}
		h.countShown(r, page.Person)
	}
	v.HasPrivacyNotice = h.HasPrivacyNotice
	header := w.Header()
	rest.GuardPage(w, "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'self'; frame-ancestors 'none'")
	header.Set("Referrer-Policy", "same-origin") // with no-referrer an old browser's form has the Origin null, and is refused
	header.Set("Content-Type", "text/html; charset=utf-8")
	header.Set("Cache-Control", "no-store")
	w.WriteHeader(page.Status)
	return plainPage.Execute(w, &v)
}

func (h *Handler) fillPlain(ctx context.Context, v *plainView, by viewer) error {
	c := evaluations.Get().(*Evaluation)
	defer evaluations.Put(c)
	now := h.Now()
	q := query{person: v.Person, qr: true, lang: colour.ZH, viewer: by}
	if err := h.render(ctx, c, &q, now); err != nil {
		return err
	}
	v.Asked = true
	v.Known = c.known()
	v.Colour = c.Verdict.Colour.String()
	v.Word = string(c.Rules.AppendWord(nil, &c.Verdict, colour.ZH))
	v.At, v.Ends = civilTime(now), civilTime(1000*c.online.expires)
	if v.Known && !v.Why {
		v.Picture = template.URL(c.picture) // #nosec: this process has generated the PNG
	}
	if c.Verdict.AsOf != 0 {
		v.AsOf = civilTime(c.Verdict.AsOf)
	}
	if !v.Why {
		v.Private = slices.ContainsFunc(c.Verdict.Reasons, func(r colour.Reason) bool { return r.Other != nil })
		c.Verdict.Conceal()
	}
	h.addPlainReasons(v, c)
	return h.ReadLocal(h.ShardOf(v.Person), func(r machine.Reader) {
		if f, _, ok := rules.Citizen(r, displaypb.Person(v.Person)); ok {
			name, _ := h.Vault.Open(v.Person, f.KeyID, f.Sealed) // a code is shown without a name too
			v.Who = name.Masked()
		}
	})
}

// addPlainReasons adds the sentences below the code: the reasons, the next steps, and the contributors' texts.
func (h *Handler) addPlainReasons(v *plainView, c *Evaluation) {
	for i := range c.Verdict.Reasons {
		r := &c.Verdict.Reasons[i]
		text := string(c.Rules.AppendText(nil, r, colour.ZH))
		if o, ok := c.Rules.OfficeFor(r); ok {
			text += " " + o.Name.ZH + " " + o.Telephone
		}
		v.Reasons = append(v.Reasons, text)
	}
	for _, step := range c.steps {
		switch {
		case !step.AppearsAt.IsZero():
		case step.Code == "apply": // this page has no form to apply
		case step.Notice && v.Notice == "":
			v.Notice = step.Text
		default:
			v.Reasons = append(v.Reasons, step.Text)
		}
	}
	for _, part := range h.contributors {
		if part.Plain != nil {
			v.Reasons = append(v.Reasons, part.Plain(c)...)
		}
	}
}

func civilTime(ms int64) string {
	return time.UnixMilli(ms).In(province.Zone).Format("2006-01-02 15:04:05")
}
