package sessions

import (
	"cmp"
	"net/http"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// admit checks that the caller may list and end a person's sessions. It returns the caller's device, or
// the zero device for another caller, such as an officer. A device whose session has ended is refused,
// even if its pass has not expired.
func (h *Handler) admit(r *http.Request, p identity.Person) (device, error) {
	v := web.Visit(r)
	if bad := v.Person(p); bad != nil {
		return device{}, bad
	}
	d, ok := deviceIn(v.Caller)
	if !ok {
		return device{}, nil
	}
	read := h.newest(r.Context())
	return d, cmp.Or(h.checkSignedIn(read, d, d.owner), h.checkSignedIn(read, d, p))
}

// listedSession is a session as its person sees it.
type listedSession struct {
	Session  string `json:"session"`
	Current  bool   `json:"current"` // the session is on the caller's device
	Platform string `json:"platform"`
	Proof    string `json:"proof"`
	Issuer   string `json:"issuer,omitempty"` // of the slip
	At       string `json:"at"`
	Until    string `json:"until"`
}

// sessionList is the response of GET /v1/sessions.
type sessionList struct {
	Sessions    []listedSession `json:"sessions"`
	More        int             `json:"more,omitzero"`        // the number of older sessions that are omitted
	Unconfirmed bool            `json:"unconfirmed,omitzero"` // the other carrier may have more sessions
}

// maxListed limits the sessions in a response. Ending all sessions also ends the unlisted sessions.
const maxListed = 100

// list is GET /v1/sessions.
func (h *Handler) list(w http.ResponseWriter, r *http.Request) error {
	p, err := identity.ParsePerson(r.URL.Query().Get("person"))
	if err != nil {
		return err
	}
	d, err := h.admit(r, p)
	if err != nil {
		return err
	}
	if h.IsUnknown(h.ShardOf(p)) {
		return errBehind
	}
	out := sessionList{Sessions: []listedSession{}, Unconfirmed: !h.Alone() && !h.Linked()}
	err = h.ReadNewest(r.Context(), h.ShardOf(p), func(v machine.View) { h.addSessions(&out, v, p, d) })
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// addSessions adds the person's newest sessions to out. d is the caller's device.
func (h *Handler) addSessions(out *sessionList, v machine.View, p identity.Person, d device) {
	all := liveSessions(v, displaypb.Person(p), nil, h.Now())
	slices.SortStableFunc(all, func(a, b session) int { return cmp.Compare(b.At, a.At) })
	out.More = max(0, len(all)-maxListed)
	for _, s := range all[:min(len(all), maxListed)] {
		entry := listedSession{Session: s.id.String(), Current: s.Device == d.id, Platform: s.Platform, Proof: s.Proof, At: rest.FormatTime(s.At), Until: rest.FormatTime(s.Until)}
		if slip := slipOf(v, s.Person, s.Slip); slip != nil {
			entry.Issuer = slip.Issuer
		}
		out.Sessions = append(out.Sessions, entry)
	}
}

// signOut is POST /v1/sessions/endings.
func (h *Handler) signOut(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		rest.Who
		Session string `json:"session"` // an id, "current" or "others"
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	p, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	d, err := h.admit(r, p)
	if err != nil {
		return err
	}
	result, err := h.endNamed(r, p, d, in.Session)
	if err != nil {
		return err
	}
	result.Doubtful = in.Doubtful()
	return web.WriteJSON(w, http.StatusOK, &result)
}

// endNamed ends the sessions that name selects: "current", "others" or a session's id. d is the caller's device.
func (h *Handler) endNamed(r *http.Request, p identity.Person, d device, name string) (signOutResult, error) {
	switch name {
	case "current":
		return h.end(r, p, d.hasSession)
	case "others":
		return h.endOnOtherDevices(r, p, d.isOtherDevice)
	}
	id, err := displaypb.ParseID(name)
	if err != nil {
		return signOutResult{}, problem.New(problem.Invalid, "it is not said which session ends", "send an id from GET /v1/sessions, or current, or others")
	}
	return h.endOnOtherDevices(r, p, func(s session) bool { return s.id == id })
}

func (d device) hasSession(s session) bool    { return s.Device == d.id }
func (d device) isOtherDevice(s session) bool { return s.Device != d.id }

// signOutResult is the response to a request to end sessions.
type signOutResult struct {
	Ended int `json:"ended"`
	// Unconfirmed warns that the other carrier may still honour the sessions, or have further sessions.
	Unconfirmed bool `json:"unconfirmed,omitempty"`
	// Doubtful warns that the document's number cannot be right.
	Doubtful bool `json:"doubtful,omitzero"`
}

// endOnOtherDevices is like end, for the sessions of other devices. If the replica is catching up, it ends the
// known sessions and then returns errBehind, because there may be more.
func (h *Handler) endOnOtherDevices(r *http.Request, p identity.Person, match func(session) bool) (signOutResult, error) {
	slip, err := h.lastSlip(r.Context(), web.Visit(r).Caller, p)
	if err != nil {
		return signOutResult{}, err
	}
	if slip.VerifiedElsewhere {
		return signOutResult{}, core.ErrVerifiedElsewhere
	}
	behind := h.IsUnknown(h.ShardOf(p))
	result, err := h.end(r, p, match)
	if err == nil && behind {
		err = errBehind
	}
	return result, err
}

// end ends the person's sessions for which selected is true, in the caller's name.
func (h *Handler) end(r *http.Request, p identity.Person, selected func(session) bool) (result signOutResult, err error) {
	var all []session
	if err := h.ReadNewest(r.Context(), h.ShardOf(p), func(v machine.View) { all = liveSessions(v, displaypb.Person(p), nil, h.Now()) }); err != nil {
		return result, err
	}
	v := web.Visit(r)
	_, hasOtherCarrier := h.Others(h.ShardOf(p))
	result.Unconfirmed = hasOtherCarrier && !h.Linked()
	for _, s := range all {
		if !selected(s) {
			continue
		}
		replicated, err := h.commit(r.Context(), &displaypb.SessionEnded{Person: s.Person, Session: s.id, By: v.Caller.Principal, At: h.Now()})
		if err != nil {
			return result, err
		}
		v.Did("ended session "+s.id.String(), p)
		result.Ended++
		if hasOtherCarrier && !replicated {
			result.Unconfirmed = true
		}
	}
	return result, nil
}
