package locator

import (
	"bytes"
	"testing"

	"qianma/display/token"
	"qianma/internal/domain/identity"
)

const issued, day = 1667260800, 86400

var secret, _ = identity.NewHasher(bytes.Repeat([]byte{7}, identity.KeySize))

func claimsOf(p identity.Person, at int64) *token.Claims {
	return &token.Claims{Kind: token.Offline, Subject: token.Subject(p, at), Issued: at, Expires: at + day, AsOf: at}
}

func TestALocatorFindsItsHolderAndLinksNoTokens(t *testing.T) {
	for _, p := range []identity.Person{{}, {0x12, 0x34, 0x56}, identity.Person(bytes.Repeat([]byte{0xff}, 16))} {
		visible := map[[2]int64]bool{}
		for at := int64(issued); at < issued+1000; at++ {
			c := claimsOf(p, at)
			Embed(secret, c, p)
			first, last, ok := Range(secret, c)
			if !ok || bytes.Compare(p[:], first[:]) < 0 || bytes.Compare(p[:], last[:]) > 0 {
				t.Fatalf("%x is not between %x and %x", p[:], first[:], last[:])
			}
			if c.AsOf > at || c.AsOf <= at-span || !c.Belongs(p) {
				t.Fatalf("a claim is no longer true: %+v", c)
			}
			visible[[2]int64{c.Expires - at, c.AsOf % span}] = true
		}
		if len(visible) < 990 {
			t.Errorf("a gate sees only %d values in 1,000 tokens of one person", len(visible))
		}
	}
}

// Phones keep tokens across an upgrade, so the encoding must not change.
func TestTheEncodingIsStable(t *testing.T) {
	p := identity.Person{0x12, 0x34, 0x56}
	c := claimsOf(p, issued)
	if _, _, ok := Range(secret, c); ok {
		t.Error("a token of release 0.4 has a locator")
	}
	if Embed(secret, c, p); c.Expires != 1667347018 || c.AsOf != 1667259975 {
		t.Errorf("expires %d, as of %d", c.Expires, c.AsOf)
	}
}
