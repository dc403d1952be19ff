package code

import (
	"time"

	"qianma/display/colour"
	"qianma/display/internal/healthcode/locator"
	"qianma/display/token"
	"qianma/internal/domain/identity"
)

// minTokenLife is the least remaining life that a cached token needs to be reused.
const minTokenLife = 20 // seconds

// content returns a token's flags, and a number that packs its level, colour and flags. A cached token can
// be reused while that number is unchanged.
func content(c *Evaluation) (packed uint32, flags token.Flags) {
	v := &c.Verdict
	if v.Colour == colour.ShowGreen { // beside red, a recent negative test would tell a contact from a case
		flags = c.negative()
	}
	if c.staleAtGate() {
		flags |= token.Stale
	}
	if v.Managed {
		flags |= token.Managed
	}
	return uint32(c.levelClaim())<<16 | uint32(v.Colour)<<8 | uint32(flags), flags
}

// negative returns the token flags for the age of the newest negative test, which a venue may require.
func (c *Evaluation) negative() token.Flags {
	sampled := c.negativeSampled()
	if sampled == 0 {
		return token.NoNegative
	}
	return token.NegativeFlags(time.Duration(c.Input.Now-sampled) * time.Millisecond)
}

// negativeSampled returns the swab time of the newest test with a usable result if that result is negative,
// and otherwise 0. Pending and invalid swabs are skipped.
func (c *Evaluation) negativeSampled() int64 {
	for _, t := range c.Input.Tests {
		switch t.Outcome {
		case colour.OutcomeNegative:
			return t.Sampled
		case colour.OutcomeNone, colour.OutcomeInvalid:
		default:
			return 0
		}
	}
	return 0
}

// signOnline sets c.online. It reuses the cached token if that has the same content and at least minTokenLife
// to live. Otherwise it signs a new token, and stores it in cached.
func (h *Handler) signOnline(c *Evaluation, p identity.Person, cached *cachedToken, now int64) {
	packed, _ := content(c)
	if cached.content == packed && cached.expires-now/1000 >= minTokenLife {
		c.online = signed{cached.text, cached.expires}
		return
	}
	c.online = h.sign(token.Online, c, p, now, token.Holder{})
	cached.text, cached.expires, cached.content = c.online.text, c.online.expires, packed
}

// sign issues a token. If signing fails, for example because a hardware module is unreachable, it returns
// the zero value. The code is then shown without a token, which is better than no code.
func (h *Handler) sign(kind token.Kind, c *Evaluation, p identity.Person, now int64, holder token.Holder) signed {
	_, flags := content(c)
	issued := now / 1000
	claims := token.Claims{
		Kind: kind, Issuer: h.Carrier, Subject: token.Subject(p, issued), Colour: token.Colour(c.Verdict.Colour), Level: c.levelClaim(),
		Issued: issued, Expires: issued + int64(kind.Life()/time.Second), AsOf: c.Verdict.AsOf / 1000, Flags: flags, Holder: holder,
	}
	if kind == token.Offline {
		c.locator, c.secret = locator.Issue(h.Hasher, &claims, p)
		if start := c.nextRestriction(); start != 0 {
			claims.Expires = min(claims.Expires, start/1000)
		}
	} else {
		locator.Embed(h.Hasher, &claims, p)
	}
	text, err := token.Sign(h.Keys.At(issued).Signer, claims)
	if err != nil {
		h.Logger.Error("a token could not be signed", "error", err)
		return signed{}
	}
	return signed{text, claims.Expires}
}

// nextRestriction returns when the first known restriction starts that will raise the person's level, or 0.
func (c *Evaluation) nextRestriction() (start int64) {
	for i := range c.Input.Restrictions {
		r := &c.Input.Restrictions[i]
		upcoming := c.Input.Now < r.From && r.From < r.Until
		raisesLevel := r.Scope == "" && max(r.Level, colour.Yellow) > c.Verdict.Level
		if upcoming && raisesLevel && (start == 0 || r.From < start) {
			start = r.From
		}
	}
	return start
}
