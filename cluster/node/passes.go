package node

import (
	"time"

	"qianma/cluster/access"
)

// IssuePass signs a pass for a caller whom the subsystem has authenticated itself.
func (b *Base) IssuePass(c access.Caller, life time.Duration) (string, error) {
	return b.access.Keys.Issue(b.access.Province, c, b.Clock.Now(), life)
}

// SignStatement signs a text in the name of this process's carrier.
func (b *Base) SignStatement(text []byte) ([]byte, error) { return b.access.Keys.SignStatement(text) }
