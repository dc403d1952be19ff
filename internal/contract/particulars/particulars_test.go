package particulars_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/seal"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
)

var (
	noon     = time.Date(2022, 1, 19, 4, 0, 0, 0, time.UTC)
	person   = identity.Person{1}
	card     = identity.Document{Kind: identity.Resident, Number: "11010519491231002X"}
	passport = identity.Document{Kind: identity.Passport, Number: "P1234567", Country: "GBR"}
)

func writeRing(t *testing.T, path string) *seal.Ring {
	t.Helper()
	if err := os.WriteFile(path, bytes.Repeat([]byte("07"), 32), 0o600); err != nil {
		t.Fatal(err)
	}
	ring, err := seal.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return ring
}

func TestParticularsOpenOnlyForTheirPerson(t *testing.T) {
	path := filepath.Join(t.TempDir(), particulars.KeyFile)
	ring, sealer := writeRing(t, path), particulars.NewSealer(path)
	var sealed particulars.Sealed
	for i, want := range []particulars.Particulars{{Document: passport, Name: "张示例", Phone: "19900000000"}, {Document: card}, {Phone: "1"}} {
		sealed = sealer.Seal(sealed, person[:], want, noon)
		if got, err := sealed.Open(ring, person); got != want || sealed.Fields() != want.Fields() {
			t.Errorf("sample %d has changed: %v", i, err)
		}
		if _, err := sealed.Open(ring, identity.Person{2}); !errors.Is(err, seal.ErrDamaged) {
			t.Errorf("for another person: %v", err)
		}
		for n := range sealed {
			if _, err := sealed[:n].Open(ring, person); err == nil {
				t.Errorf("%d bytes open", n)
			}
		}
		if got := fmt.Sprintf("%#v", want); got != "[sealed]" {
			t.Errorf("printed as %s", got)
		}
	}
}

func TestWhatRelease05SealedOpens(t *testing.T) {
	const sample = "078d1fc82a4a43f11f50d486361a4e48be77088ad47c20f3bdbb341c8f9e0310c09c09ffd4af0d19ba7dae0e279c92885742ba55d810a0a461b22307a30ac660c92cea38f36909a1015cd02765bd2e"
	sealed, _ := hex.DecodeString(sample)
	got, err := particulars.Sealed(sealed).Open(writeRing(t, filepath.Join(t.TempDir(), particulars.KeyFile)), person)
	if got != particulars.New(passport, "张示例", "19900000000") {
		t.Errorf("the sample has changed: %v", err)
	}
}

func TestASealerFollowsItsKey(t *testing.T) {
	path := filepath.Join(t.TempDir(), particulars.KeyFile)
	sealer, want, now := particulars.NewSealer(path), particulars.Particulars{Document: card}, noon
	sealLater := func() particulars.Sealed {
		now = now.Add(time.Minute)
		return sealer.Seal(nil, person[:], want, now)
	}
	if len(sealLater()) > 0 || sealer.Err(now) == nil {
		t.Fatal("sealed without a key")
	}
	ring := writeRing(t, path)
	before := sealLater()
	if err := seal.Rotate(path); err != nil {
		t.Fatal(err)
	}
	after := sealLater()
	for _, sealed := range []particulars.Sealed{before, after} {
		if got, err := sealed.Open(ring, person); got != want {
			t.Error(err)
		}
	}
	if _, err := after.Open(writeRing(t, path+"-unrotated"), person); !errors.Is(err, seal.ErrKey) {
		t.Errorf("with the old key alone: %v", err)
	}
	if err := os.Remove(path); err != nil || len(sealLater()) == 0 {
		t.Errorf("an unreadable file stops the sealing: %v", err)
	}
}

func TestUntidyTextsAreKept(t *testing.T) {
	got := particulars.New(card, " "+strings.Repeat("张", 1000), "199\r\n0000\x000000\u3000")
	if got.Name != strings.Repeat("张", 66) || got.Phone != "199 0000 0000" {
		t.Errorf("%q, %q", got.Name, got.Phone)
	}
}
