package sessions

import (
	"crypto/rand"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

const (
	cookieName = "qianma-session"
	maxFamily  = 5
)

// cookie holds the sessions of a browser without scripts. It is encoded as "SECRET.OWNER.PERSON…".
type cookie struct {
	secret string
	people []identity.Person // the owner first; empty if nobody is signed in
}

// readCookie returns the request's cookie and its device. Both are zero if the cookie is missing or
// invalid. Before the first sign-in, the cookie has only a secret, and the device is zero.
func readCookie(r *http.Request) (c cookie, d device) {
	raw, err := r.Cookie(cookieName)
	if err != nil {
		return cookie{}, d
	}
	fields := strings.SplitN(raw.Value, ".", maxFamily+1)
	for _, text := range fields[1:] {
		p, err := identity.ParsePerson(text)
		if err != nil {
			return cookie{}, d
		}
		c.people = append(c.people, p)
	}
	c.secret = fields[0]
	if len(c.people) == 0 {
		return c, d
	}
	if d, err = deviceOf(c.people[0], c.secret); err != nil {
		return cookie{}, d
	}
	return c, d
}

// write sets the cookie, or deletes an empty one.
func (c cookie) write(w http.ResponseWriter, r *http.Request) {
	httpCookie := &http.Cookie{Name: cookieName, Path: "/plain", MaxAge: -1, HttpOnly: true, Secure: web.Secure(r), SameSite: http.SameSiteLaxMode}
	if c.secret != "" {
		httpCookie.Value, httpCookie.MaxAge = c.secret, int(sessionLife.Seconds())
	}
	for _, p := range c.people {
		httpCookie.Value += "." + p.String()
	}
	http.SetCookie(w, httpCookie)
}

// nextSecret returns the device secret for a new owner of the browser. It is derived from the slip and
// the cookie, so submitting the form twice gives the same device, and a second tap or a lost response
// does not waste the slip.
func (c cookie) nextSecret(slip string) string {
	if len(c.secret) < minSecret {
		return rand.Text()
	}
	return slipDigest(identity.Person{}, slip+c.secret).String()
}

// redirect writes the cookie, and redirects to the code of c.people[index].
func (c cookie) redirect(w http.ResponseWriter, r *http.Request, index int) error {
	c.write(w, r)
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Location", "/plain?n="+strconv.Itoa(index+1))
	w.WriteHeader(http.StatusSeeOther)
	return nil
}

// The error messages of the page.
var (
	faultEnded = "本机的登录已结束，请凭新的登录条再次登录。This phone is no longer signed in: sign in with a new slip."
	faultFull  = "本机最多保存五人。This phone keeps five people."
	faultOther = "暂时无法办理，不是您的问题，请稍后再试。That cannot be done now, through no fault of yours: try again later."
	faults     = map[problem.Code]string{
		errEnded.Code:            faultEnded,
		errProof.Code:            "请带证件到采样点或防疫部门领取登录条。Take the document to a testing site or an office for a slip.",
		codeSlip:                 "登录条无效：输错、不是此证件的、已用过或已过期。The slip is mistyped, for another document, used or too old.",
		rest.CodeInvalidDocument: code.PlainBadDocument,
	}
)

const noteUnconfirmed = "另一运营商尚未确认，丢失的手机可能仍能亮码，请稍后再查看。The other carrier has not confirmed it: a lost phone may still show codes. Look again later."

// refuse shows the form again, with the reason.
func (h *Handler) refuse(w http.ResponseWriter, r *http.Request, c cookie, err error) error {
	p := problem.From(err)
	page := code.PlainPage{Status: p.Status(), Notice: faults[p.Code], SignIn: true, Family: len(c.people)}
	if page.Notice == "" {
		page.Notice = faultOther
	}
	return h.codes.WritePlain(w, r, page)
}

// showPlain is GET /plain: the code of the cookie's nth person, or else a form.
func (h *Handler) showPlain(w http.ResponseWriter, r *http.Request) error {
	c, d := readCookie(r)
	page := code.PlainPage{Status: http.StatusOK, SignIn: len(c.people) > 0 || web.Visit(r).Enforced(), Family: len(c.people)}
	if page.SignIn && c.secret == "" {
		cookie{secret: rand.Text()}.write(w, r)
	}
	if len(c.people) == 0 || r.URL.Query().Has("add") {
		return h.codes.WritePlain(w, r, page)
	}
	n, _ := strconv.Atoi(r.URL.Query().Get("n"))
	page.Shown = min(max(n, 1), len(c.people))
	page.Person = c.people[page.Shown-1]
	permitted, err := h.permit(h.ReadLocal, d, page.Person)
	if err != nil { // this replica may not have a session of a moment ago
		permitted, err = h.permit(h.newest(r.Context()), d, page.Person)
	}
	if err != nil {
		return h.refuse(w, r, c, err)
	}
	page.Caller = &permitted
	if v := web.Visit(r); !slices.Contains(permitted.Persons, page.Person.String()) {
		v.Caller = &permitted // proved by the cookie
		if bad := h.ActFor(v, page.Person); bad != nil {
			return h.refuse(w, r, c, bad)
		}
	}
	return h.codes.WritePlain(w, r, page)
}

// signInPlain is POST /plain/sign-in.
func (h *Handler) signInPlain(w http.ResponseWriter, r *http.Request) error {
	form, document, err := code.ReadPlainForm(r)
	if err != nil {
		return err
	}
	c, d := readCookie(r)
	if len(c.people) > 0 && errors.Is(h.checkSignedIn(h.newest(r.Context()), d, d.owner), errEnded) {
		c.people = nil
	}
	in := signInInput{Who: rest.Who{Document: document}, Slip: form.Get("slip"), Secret: c.nextSecret(form.Get("slip"))}
	if len(c.people) > 0 {
		in.Owner, in.Secret = d.owner.String(), c.secret
	}
	if p, _, _ := h.Identify(&in.Who); len(c.people) == maxFamily && !slices.Contains(c.people, p) {
		return h.codes.WritePlain(w, r, code.PlainPage{Status: http.StatusUnprocessableEntity, Notice: faultFull, SignIn: true, Family: maxFamily})
	}
	d, p, err := h.open(r, &in)
	if err != nil {
		return h.refuse(w, r, c, err)
	}
	c.secret = in.Secret
	if !slices.Contains(c.people, p) {
		c.people = append(c.people, p)
	}
	return c.redirect(w, r, slices.Index(c.people, p))
}

// signOutPlain is POST /plain/sign-out. It ends everybody's sessions on this browser. If the form has the
// field "others", it instead ends the owner's sessions on all other devices.
func (h *Handler) signOutPlain(w http.ResponseWriter, r *http.Request) error {
	form, _, err := code.ReadPlainForm(r)
	if err != nil {
		return err
	}
	c, d := readCookie(r)
	if len(c.people) == 0 {
		return c.redirect(w, r, 0)
	}
	if err := h.checkSignedIn(h.newest(r.Context()), d, d.owner); errors.Is(err, errEnded) {
		return cookie{}.redirect(w, r, 0)
	} else if err != nil {
		return h.refuse(w, r, c, err)
	}
	caller := d.caller(d.owner)
	web.Visit(r).Caller = &caller // proved by the cookie
	if form.Has("others") {
		result, err := h.endOnOtherDevices(r, d.owner, d.isOtherDevice)
		if err != nil {
			return h.refuse(w, r, c, err)
		}
		count := strconv.Itoa(result.Ended)
		notice := "已退出其他设备 " + count + " 台。Other devices shut out: " + count + "."
		if result.Unconfirmed {
			notice += " " + noteUnconfirmed
		}
		return h.codes.WritePlain(w, r, code.PlainPage{Status: http.StatusOK, Person: d.owner, SignIn: true, Family: len(c.people), Shown: 1, Notice: notice})
	}
	for _, p := range slices.Backward(c.people) {
		if _, err := h.end(r, p, d.hasSession); err != nil {
			return h.refuse(w, r, c, err)
		}
	}
	return cookie{}.redirect(w, r, 0)
}
