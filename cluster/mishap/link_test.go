package mishap

import (
	"io"
	"net"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"
)

func TestOnlyTheNamedLinksAreSlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := new(Kit)
		k.activate([]Order{{Kind: LinkDelay, Peers: "a b-10", Delay: Span(time.Second)}})
		for peer, want := range map[string]time.Duration{"b-10": time.Second, "b-1": 0} {
			near, far := net.Pipe()
			go func() {
				_, _ = io.WriteString(far, "a reply")
				far.Close()
			}()
			began := time.Now()
			got, err := io.ReadAll(iotest.OneByteReader(k.Link(peer, near)))
			if took := time.Since(began); err != nil || string(got) != "a reply" || took != want {
				t.Errorf("%s: %q after %s, %v", peer, got, took, err)
			}
		}
	})
}
