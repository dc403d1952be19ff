package code

import (
	"context"
	"net/http"
	"time"

	"qianma/cluster/web"
	"qianma/display/internal/service/rest"
	"qianma/display/token"
	"qianma/internal/domain/identity"
)

const (
	// answerTTL is how long a cached response is reused. New facts show within this time, and many
	// simultaneous requests about one person cost one lookup.
	answerTTL = 300 // milliseconds
	// resaveInterval is how often unchanged tests are saved to the last-known copy again, so that the copy stays
	// recent enough to use.
	resaveInterval = 10 * 60 * 1000 // milliseconds
)

// render loads, evaluates and signs one code, and leaves the response in c.body. It fails only if the
// request is cancelled or shed, or the client should ask another display.
func (h *Handler) render(ctx context.Context, c *Evaluation, q *query, now int64) error {
	h.find(ctx, c, q, now)
	if err := h.evaluateAndSign(ctx, c, q, now); err != nil {
		return err
	}
	c.picture = ""
	if q.qr {
		c.picture = h.picture(ctx, c.online.text)
	}
	c.seen = c.appendSeen(c.seen[:0], q.seen)
	c.body = h.appendAnswer(c.body[:0], c, q, now)
	upToDate := !c.Input.Behind && !c.Verdict.Blind
	if q.isDefault() && upToDate && !c.hasReminders {
		h.cacheAnswer(c, q.person, now)
	}
	if h.traces != nil {
		h.trace(c, now)
	}
	return nil
}

// trace records the last step in the trace of each traced tube of the person: a code that reflects the tube
// was shown.
func (h *Handler) trace(c *Evaluation, requestedAt int64) {
	if c.Person == nil {
		return
	}
	for i := range c.Person.Tubes {
		t := &c.Person.Tubes[i]
		h.traces.Shown(t.Tube, "code", time.UnixMilli(max(t.SampledAt, t.ReportedAt)), time.UnixMilli(requestedAt), h.Clock.Now())
	}
}

// evaluateAndSign computes the verdict, signs the tokens, and updates the token cache and the last-known copy.
// That is most of a code's cost, so it first waits for a slot, and does nothing if the request is cancelled
// meanwhile.
func (h *Handler) evaluateAndSign(ctx context.Context, c *Evaluation, q *query, now int64) error {
	select {
	case h.slots <- struct{}{}:
		defer func() { <-h.slots }()
	case <-ctx.Done():
		return ctx.Err()
	}
	c.judgeShown(now, h.Division, "") // a token names no place, and is shown at any gate
	if err := shedIfDataMissing(c, q); err != nil {
		return err
	}
	if err := h.refuseWithoutData(c, q); err != nil {
		return err
	}
	cached, _ := h.cache.tokens.Get(q.person)
	h.signOnline(c, q.person, &cached, now)
	h.saveLastKnown(c, q.person, &cached, now)
	h.checkApplication(c, &cached, now)
	h.cache.tokens.Put(q.person, cached, len(cached.text))
	h.signOfflineIfWanted(c, q, now)
	if q.place != "" {
		c.judgeShown(now, h.Division, q.place)
	}
	return nil
}

// signOfflineIfWanted sets c.offline if the query asks for an offline token, or the phone's saved token is outdated.
func (h *Handler) signOfflineIfWanted(c *Evaluation, q *query, now int64) {
	c.offline = signed{}
	wanted := q.offline
	if q.opening != nil && !q.declinesOffline {
		c.offlineTag = c.tagOffline(q.holder)
		wanted = c.offlineTag.replaces(q.saved)
	}
	if wanted && !c.lacksData() { // without data the phone keeps the token that it has
		c.offline = h.sign(token.Offline, c, q.person, now, h.openHolder(q, now/1000))
	}
}

// appendSeen appends the client's new value of seen, which covers both this response and what the client
// had seen before. If an older response lowered the value, the next equally old response would get no
// warning.
func (c *Evaluation) appendSeen(dst []byte, before seen) []byte {
	marks := before.marks
	if c.source.Batch != nil {
		marks = c.source.Batch.Marks
	}
	return appendSeen(dst, seen{marks.Seen(before.marks, c.otherMarks), max(c.state.Facts, before.facts), c.listsSeen})
}

// cacheAnswer caches the response in c.body for answerTTL.
func (h *Handler) cacheAnswer(c *Evaluation, p identity.Person, now int64) {
	cached := cachedAnswer{body: append([]byte(nil), c.body...), until: now + answerTTL, seen: string(c.seen), facts: c.state.Facts, lists: c.listsSeen}
	if c.source.Batch != nil {
		cached.marks = c.source.Batch.Marks
	}
	h.cache.answers.Put(p, cached, len(cached.body)+len(cached.seen))
}

// drawCode is GET /v1/code.png: the QR picture of a person's token, or of
// their offline token with include=offline.
func (h *Handler) drawCode(w http.ResponseWriter, r *http.Request) error {
	q, err := h.readQuery(r)
	if err != nil {
		return err
	}
	q.qr, q.admitted = false, r
	c := evaluations.Get().(*Evaluation)
	defer evaluations.Put(c)
	if err := h.render(r.Context(), c, &q, h.Now()); err != nil {
		return err
	}
	drawn, kind := c.online, token.Online
	if q.offline {
		if c.offline.text == "" && c.lacksData() {
			return errNoOfflineToken
		}
		drawn, kind = c.offline, token.Offline
	}
	raw, err := h.drawLimited(r.Context(), drawn.text)
	if err != nil {
		return err
	}
	header := w.Header()
	header.Set("Content-Type", "image/png")
	header.Set("Cache-Control", "no-store")
	header.Set("X-Token-Kind", kind.String())
	header.Set("X-Token-Expires-At", rest.FormatTime(1000*drawn.expires))
	_, err = w.Write(raw)
	return err
}

// showCode is GET /v1/code. It answers even if other subsystems are down.
func (h *Handler) showCode(w http.ResponseWriter, r *http.Request) error {
	q, err := h.readQuery(r)
	if err != nil {
		return err
	}
	if q.isDefault() {
		if body := h.cache.answer(&q, h.Now()); body != nil {
			h.countShown(r, q.person)
			web.WriteRaw(w, http.StatusOK, body)
			return nil
		}
	}
	if err := h.admit(r, &q); err != nil {
		return err
	}
	return h.answer(w, r, &q)
}

// answer writes the code for a request that has been admitted and authorized.
func (h *Handler) answer(w http.ResponseWriter, r *http.Request, q *query) error {
	q.viewer = viewerOf(web.Visit(r))
	c := evaluations.Get().(*Evaluation)
	defer evaluations.Put(c)
	if err := h.render(r.Context(), c, q, h.Now()); err != nil {
		return err
	}
	h.countShown(r, q.person)
	web.WriteRaw(w, http.StatusOK, c.body)
	return nil
}
