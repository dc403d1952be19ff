package code

import (
	"qianma/display/lru"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Cache keeps responses briefly, and QR tokens for their period, within byte limits. Changes invalidate responses.
// A response that races with a change may be stale, but expires almost at once.
type Cache struct {
	answers *lru.Map[identity.Person, cachedAnswer]
	tokens  *lru.Map[identity.Person, cachedToken]
}

// cachedAnswer is the response to a query without options (see query.isDefault). marks, facts and lists are the parsed
// form of seen.
type cachedAnswer struct {
	body  []byte
	until int64 // Unix ms
	seen  string
	marks pb.Marks
	facts int
	lists int
}

// cachedToken is a QR token, with a note of when its person was last saved in the last-known copy.
type cachedToken struct {
	text        string
	expires     int64  // Unix seconds
	content     uint32 // from the function content
	green       bool   // the person's last code was green
	savedDigest uint64 // digest of the person's entry in the last-known copy
	savedAt     int64  // Unix ms

	mustApply         bool
	applicationReadAt int64 // Unix ms
}

// NewCache returns a cache with byte limits for responses and tokens. Zero selects 16 MiB and 64 MiB respectively.
func NewCache(answers, tokens int64) *Cache {
	if answers == 0 {
		answers = 16 << 20
	}
	if tokens == 0 {
		tokens = 64 << 20
	}
	return &Cache{answers: lru.New[identity.Person, cachedAnswer](answers), tokens: lru.New[identity.Person, cachedToken](tokens)}
}

// answer returns a cached response, or nil if the response has expired or is older than what the client has seen.
func (c *Cache) answer(q *query, now int64) []byte {
	cached, ok := c.answers.Get(q.person)
	if !ok || now >= cached.until {
		return nil
	}
	if q.seenRaw == "" || q.seenRaw == cached.seen {
		return cached.body
	}
	if cached.facts < q.seen.facts || cached.lists < q.seen.lists || !cached.marks.Covers(q.seen.marks) {
		return nil
	}
	return cached.body
}

// Tokens returns the cache of tokens.
func (c *Cache) Tokens() lru.Resizable { return c.tokens }

// Drop invalidates a person's cached response, and the cached check of their application.
func (c *Cache) Drop(p identity.Person) {
	c.answers.Drop(p)
	c.tokens.Update(p, func(cached *cachedToken) { cached.applicationReadAt = 0 })
}

// Clear forgets all answers.
func (c *Cache) Clear() { c.answers.Clear() }
