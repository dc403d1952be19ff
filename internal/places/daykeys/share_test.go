package daykeys

import (
	"bytes"
	"context"
	"encoding/hex"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/cluster/clock/clocktest"
)

// hosts are two carriers of three holders. Each is named by a letter: abc and xyz.
type hosts struct {
	*testing.T
	root    string
	clock   *clocktest.Manual
	running map[rune]*Ring
	cut     bool
	few     bool // too few to keep shares
}

func newHosts(t *testing.T) *hosts {
	h := &hosts{T: t, root: t.TempDir(), clock: clocktest.NewManual(noon)}
	h.restart("abcxyz")
	return h
}

func (h *hosts) dir(name rune) string { return filepath.Join(h.root, string(name)) }

// restart stops all holders, and starts some.
func (h *hosts) restart(names string) {
	h.running = map[rune]*Ring{}
	for _, name := range names {
		host := func() string { return map[bool]string{false: string(name)}[h.few] }
		r, err := Open(Config{Dir: h.dir(name), Clock: h.clock, Host: host, Peers: func(ctx context.Context, message []byte) (answers [][]byte) {
			for other, peer := range h.running {
				if other != name && (!h.cut || other < 'x' == (name < 'x')) {
					answer, _ := peer.Hear(ctx, message)
					answers = append(answers, answer)
				}
			}
			return answers
		}})
		if h.running[name] = r; err != nil {
			h.Fatal(err)
		}
	}
	h.tend()
}

func (h *hosts) tend() {
	for _, r := range h.running {
		if _, err := r.Tend(h.Context()); err != nil {
			h.Fatal(err)
		}
	}
}

// provides returns the key of today at a holder that leads.
func (h *hosts) provides(name rune) *Key {
	if err := h.running[name].Provide(h.Context(), 0); err != nil {
		h.Fatal(err)
	}
	return h.running[name].For(DayOf(h.clock.Now().UnixMilli()))
}

// opens checks whether every holder that runs can use a key.
func (h *hosts) opens(k *Key, want bool) {
	h.Helper()
	for name, r := range h.running {
		got := false
		for _, live := range r.Live() {
			got = got || bytes.Equal(live.stored, k.stored)
		}
		if got != want {
			h.Fatalf("%c has the key of %s: %t", name, k.ID.Day(), got)
		}
	}
}

// disks checks what some folders have of a key: "", a ".key" or a ".share".
func (h *hosts) disks(names string, k *Key, want string) {
	h.Helper()
	for _, name := range names {
		paths, _ := filepath.Glob(filepath.Join(h.dir(name), k.ID.String()+"*"))
		got := strings.TrimPrefix(strings.Join(paths, " "), filepath.Join(h.dir(name), k.ID.String()))
		if raw, _ := os.ReadFile(filepath.Join(h.dir(name), k.ID.String()+shareSuffix)); got != want || bytes.Contains(raw, k.stored[2:10]) {
			h.Fatalf("%c has %q, want %q", name, got, want)
		}
	}
}

func TestAStoppedHostsDiskOpensNothingOnDay15(t *testing.T) {
	h := newHosts(t)
	k := h.provides('a')
	delete(h.running, 'a') // which made it
	h.clock.Advance(14 * day)
	h.tend()
	h.disks("bcxyz", k, "")
	h.disks("a", k, shareSuffix)

	h.clock.Set(noon) // as whoever has all disks would
	h.restart("a")
	h.opens(k, false)
	if len(h.running['a'].Held()) != Life {
		t.Error("it does not list the days of its shares")
	}
	h.restart("abcxyz")
	h.opens(k, false)
	h.clock.Set(noon.Add(14 * day))
	h.tend()
	h.disks("a", k, "")
}

func TestAnyTwoHostsHaveTheKeysAfterARestart(t *testing.T) {
	h := newHosts(t)
	k := h.provides('a')
	for _, one := range "abcxyz" {
		for _, other := range "abcxyz"[:strings.IndexRune("abcxyz", one)] {
			h.restart(string(one) + string(other))
			h.opens(k, true)
		}
	}
	h.disks("abcxyz", k, shareSuffix)
}

func TestAKeyMadeBehindACutOutlastsAHostAndARestart(t *testing.T) {
	h := newHosts(t)
	h.cut = true
	left, right := h.provides('a'), h.provides('x')
	if err := os.RemoveAll(h.dir('a')); err != nil {
		t.Fatal(err)
	}
	h.cut = false
	h.restart("abcyz")
	h.tend()
	h.opens(left, true)
	h.opens(right, true)
	h.disks("abcxyz", right, shareSuffix)
}

func TestAKeyStaysWholeUntilAnotherHostHasIt(t *testing.T) {
	h := newHosts(t)
	h.restart("a")
	k := h.provides('a')
	h.restart("a")
	h.opens(k, true)
	h.restart("ab")
	h.disks("ab", k, shareSuffix)
}

func TestTheDisksFollowTheNumberOfHosts(t *testing.T) {
	h := newHosts(t)
	h.few = true
	k := h.provides('a')
	h.disks("abcxyz", k, keySuffix)
	h.few = false
	h.restart("abcxyz")
	h.disks("abcxyz", k, shareSuffix)
	h.few, h.running = true, map[rune]*Ring{'a': h.running['a']}
	h.tend()
	h.restart("a")
	h.opens(k, true)
}

func TestADamagedShareIsReplaced(t *testing.T) {
	h := newHosts(t)
	k := h.provides('a')
	share := k.shareFor("a")
	share[shareSize-1]++
	if err := os.WriteFile(filepath.Join(h.dir('a'), k.ID.String()+shareSuffix), share, 0o600); err != nil {
		t.Fatal(err)
	}
	h.restart("ab")
	h.opens(k, false)
	h.restart("abc")
	h.tend()
	h.restart("ab")
	h.opens(k, true)
}

func TestSharesOfRelease03KeepTheirMeaning(t *testing.T) {
	k := keyOf(bytes.Repeat([]byte("K"), storedSize))
	sample, _ := hex.DecodeString("4b4b33140ff5a25a" + "f5047344122f0dee9974ba6761e61c6b8649e1f3968d13a635ebbf7be53a3a0d" +
		"011446eb80d25d6d048472143eceee067762f868e7e6acd2e7eef32b20fe68da206f074a0e20274a7264822f62de37c44e227da6ce7dc0e9c80838aa10aaba901b64")
	if !bytes.Equal(k.shareFor("10.0.0.1"), sample) || combine(sample, sample) != nil || combine(sample, k.shareFor("10.0.0.2")).ID != k.ID {
		t.Errorf("the share is %x", k.shareFor("10.0.0.1"))
	}
}
