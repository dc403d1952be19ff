package rules

// The memory used by a cached tube without its roster, and by each member slot.
const (
	tubeBytes   = 584
	memberBytes = 45
)

// cache is an LRU cache of tubes. It affects only speed: it holds only data that load would read again, but
// reading a tube from the store costs several times as much as the registration itself. So it should have room for
// every tube that is being filled, which is one per active booth: Harbin had 26,000 at once (March 2022, 1.07
// million samples an hour).
type cache struct {
	tubes  map[string]*tube
	newest *tube
	oldest *tube
	spare  []*tube // evicted tubes, whose memory is reused
	bytes  int
	limit  int // in bytes; the newest tube is kept whatever its size
}

func newCache(limit int) *cache { return &cache{tubes: map[string]*tube{}, limit: limit} }

func (c *cache) get(code []byte) (*tube, bool) {
	// A fact is applied right after it is validated, and a batch groups swabs by tube.
	if c.newest != nil && string(c.newest.code) == string(code) {
		return c.newest, true
	}
	t, ok := c.tubes[string(code)]
	if ok {
		c.unlink(t)
		c.pushNewest(t)
	}
	return t, ok
}

// drop evicts a cached tube. The caller must not use t afterwards.
func (c *cache) drop(t *tube) {
	c.unlink(t)
	delete(c.tubes, string(t.code))
	c.bytes -= t.bytes
	if len(c.spare) < spareTubes {
		*t = tube{code: t.code[:0], listedAs: t.listedAs[:0], members: t.members[:0]} // a transaction may still hold the roster
		c.spare = append(c.spare, t)
	}
}

// spareTubes is about the number of results in one log entry.
const spareTubes = 512

// empty returns a tube to load into.
func (c *cache) empty() *tube {
	n := len(c.spare)
	if n == 0 {
		return new(tube)
	}
	t := c.spare[n-1]
	c.spare = c.spare[:n-1]
	return t
}

func (c *cache) add(t *tube) {
	c.tubes[string(t.code)] = t
	c.pushNewest(t)
	c.resize(t)
}

// resize updates the size of t, the newest tube, and evicts the oldest tubes to make room for it.
func (c *cache) resize(t *tube) {
	c.bytes -= t.bytes
	t.bytes = tubeBytes + cap(t.members)*memberBytes + cap(t.roster) + len(t.head) + cap(t.listedAs) + t.tally.bytes()
	c.bytes += t.bytes
	for c.bytes > c.limit && c.oldest != t {
		c.drop(c.oldest)
	}
}

func (c *cache) pushNewest(t *tube) {
	t.newer, t.older = nil, c.newest
	if c.newest != nil {
		c.newest.newer = t
	}
	c.newest = t
	if c.oldest == nil {
		c.oldest = t
	}
}

func (c *cache) unlink(t *tube) {
	if t.newer != nil {
		t.newer.older = t.older
	} else {
		c.newest = t.older
	}
	if t.older != nil {
		t.older.newer = t.newer
	} else {
		c.oldest = t.newer
	}
	t.newer, t.older = nil, nil
}
