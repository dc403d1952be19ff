package web

import (
	"crypto/rand"
	"encoding/base32"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
)

// requestIDs generates request ids: eight random characters, chosen at start, and a counter. A
// caller may send its own id, so that one id follows a request through several processes.
type requestIDs struct {
	prefix string
	count  *atomic.Uint64
}

const maxID = 64

func newRequestIDs() requestIDs {
	var b [5]byte
	_, _ = rand.Read(b[:]) // never fails; the process ends if the system has no randomness
	return requestIDs{strings.ToLower(base32.StdEncoding.EncodeToString(b[:])) + "-", new(atomic.Uint64)}
}

func (i requestIDs) take(r *http.Request) string {
	if v := r.Header["X-Request-Id"]; len(v) == 1 && len(v[0]) > 0 && len(v[0]) <= maxID && isVisibleASCII(v[0]) {
		return v[0]
	}
	buf := make([]byte, 0, 24)
	buf = append(buf, i.prefix...)
	return string(strconv.AppendUint(buf, i.count.Add(1), 36))
}

// isVisibleASCII reports whether s is printable ASCII without spaces.
func isVisibleASCII(s string) bool {
	for i := 0; i < len(s); i++ {
		if s[i] <= ' ' || s[i] > '~' {
			return false
		}
	}
	return true
}
