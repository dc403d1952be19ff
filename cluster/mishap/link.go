package mishap

import (
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"time"
)

// linkWindow is how many bytes share one delay, as a TCP window does.
const linkWindow = 256 << 10

// Link returns the connection that this process dialled to a peer, subject to LinkDelay orders.
func (k *Kit) Link(peer string, c net.Conn) net.Conn {
	if k == nil {
		return c
	}
	return &link{Conn: c, kit: k, peer: peer}
}

// link delays its reads. For calls and their replies that equals a delay in either direction.
type link struct {
	net.Conn
	kit    *Kit
	peer   string
	window []byte
	unread []byte // of window; its delay has passed
}

func (l *link) Read(p []byte) (int, error) {
	if len(l.unread) == 0 {
		if l.delay() == 0 {
			l.window, l.unread = nil, nil
			return l.Conn.Read(p)
		}
		if l.window == nil {
			l.window = make([]byte, linkWindow)
		}
		n, err := l.Conn.Read(l.window)
		if n == 0 {
			return 0, err
		}
		l.unread = l.window[:n]
		<-time.After(l.delay())
	}
	n := copy(p, l.unread)
	l.unread = l.unread[n:]
	return n, nil
}

func (l *link) delay() (longest time.Duration) {
	f := l.kit.active.Load()
	if f == nil {
		return 0
	}
	for _, o := range f.orders {
		if o.Kind == LinkDelay && slices.Contains(strings.Fields(o.Peers), l.peer) {
			longest = max(longest, time.Duration(o.Delay+rand.N(o.Jitter+1)))
		}
	}
	return longest
}
