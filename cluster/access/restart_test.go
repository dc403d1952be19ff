package access

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
	"qianma/cluster/gossip"
)

// started opens a file of records on a day, and returns what it has once some more are added.
func started(t *testing.T, like *Grants, at time.Time, lines []string, more ...string) (*Grants, []string) {
	t.Helper()
	g, file := NewGrants(like.keys, like.province), filepath.Join(t.TempDir(), "access.records")
	if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	set, err := gossip.Open(gossip.Config{File: file, Clock: clocktest.NewManual(at), Take: g.Take, Needed: g.Needed, Void: g.Void})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	for _, line := range more {
		_, _ = set.Add(t.Context(), line) // the file shows
	}
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return g, strings.Fields(string(raw))
}

func TestAnExcludedGrantStaysSoAfterRestarts(t *testing.T) {
	g, w := open(t, Enforce).grants, wish("school", "group", "520102")
	w.Days = maxDays
	first, _, _, _ := g.Grant(wish("school", "group", "520103"), nil, noon)
	second, rival, _, _ := g.Grant(w, nil, noon.Add(time.Hour))
	renewed, _, _, _ := g.Grant(wish("school", "group", "520103"), nil, noon.AddDate(0, 0, 360))
	lines, now := []string{first, second, renewed}, noon.AddDate(0, 0, 560)
	for range 2 {
		if g, lines = started(t, g, now, lines); g.state(g.byID[rival], now) != Excluded {
			t.Fatal("it has taken the name over")
		}
	}
	if _, lines = started(t, g, noon.AddDate(4, 0, 0), lines); len(lines) > 0 {
		t.Error("records stay for ever")
	}
}

func TestALateRepeatGivesNoRevokedGrantAgain(t *testing.T) {
	for _, what := range []string{"li", "aaaaaaaaaaaaaaaa"} {
		h, w := open(t, Enforce), wish("li", "officer", "520103")
		w.Days, w.Code = 1, "aaaaaaaaaaaaaaaa-bbbbbbbbbbbbbbbb"
		line, _, _, err := h.grants.Grant(w, nil, noon)
		h.take(line, err)
		end, _ := h.grants.Revoke(what, "", nil, noon)
		g, lines, now := h.grants, []string{line, end}, noon.AddDate(1, 0, 0)
		for range 2 {
			g, lines = started(t, g, now, lines)
			g.Forget(now)
		}
		if _, _, _, err := g.Grant(w, nil, now); err == nil {
			t.Errorf("revoked as %s, and given again", what)
		}
	}
}

func TestAnErasedGrantLeavesItsIDAlone(t *testing.T) {
	like := open(t, Enforce).grants
	w := Wish{Principal: "zhang.san", Roles: []string{"citizen"}, Persons: []string{"p_" + strings.Repeat("a", 26)}, Code: NewCode()}
	line, id, _, err := like.Grant(w, nil, noon)
	if err != nil {
		t.Fatal(err)
	}
	end, _ := like.Erase(id, noon)
	for _, lines := range [][]string{{line, end}, {end, line}} {
		for stored := range 3 {
			g, left := started(t, like, noon, lines[:stored], lines[stored:]...)
			_, _, _, again := g.Grant(w, nil, noon)
			if !slices.Equal(left, []string{end}) || len(g.byName) > 0 || again == nil || g.judge(&Caller{Grant: id}, noon) != revoked {
				t.Errorf("%d stored: %d lines are left, and a repeat gets %v", stored, len(left), again)
			}
		}
	}
	var stored record
	if err := json.Unmarshal([]byte(`{"kind":"revoke","grant":"aaaaaaaaaaaaaaaa","by":"","erases":true}`), &stored); err != nil || !stored.Erases {
		t.Errorf("%+v, %v", stored, err)
	}
}

// The disk is new at the first start, and has restored records at the others.
func TestAFirstStartWithTheClockAheadDropsNoGrant(t *testing.T) {
	like, file := open(t, Enforce).grants, filepath.Join(t.TempDir(), "access.records")
	line, _, _, _ := like.Grant(wish("li", "officer", "520103"), nil, noon)
	for start := range 3 {
		g := NewGrants(like.keys, like.province)
		set, err := gossip.Open(gossip.Config{File: file, Clock: clocktest.NewManual(noon.AddDate(10, 0, 0)), Take: g.Take, Needed: g.Needed, Newest: g.Newest})
		if err != nil {
			t.Fatal(err)
		}
		if set.Lines() != min(start, 1) {
			t.Errorf("start %d: %d records", start, set.Lines())
		}
		if err := errors.Join(set.Close(), os.WriteFile(file, []byte(line+"\n"), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAnErasureKeepsThatStaffWereRevoked(t *testing.T) {
	h := open(t, Enforce)
	line, id, _, err := h.grants.Grant(Wish{Principal: "Li", Roles: []string{"citizen", "officer"}, Division: "520103", Persons: []string{"p_" + strings.Repeat("a", 26)}}, nil, noon)
	h.take(line, err)
	h.take(h.grants.Revoke(id, "", nil, noon.Add(time.Hour)))
	end, _ := h.grants.Erase(id, noon.Add(3*time.Hour))
	g, _ := started(t, h.grants, noon.Add(3*time.Hour), []string{line, end})
	if !g.revokedSince("li", noon) || g.revokedSince("li", noon.Add(2*time.Hour)) || g.revokedSince("wu", noon) {
		t.Error("the revocation is forgotten, or has moved")
	}
}

func TestWhatAnErasureSaysOfStaffIsRead(t *testing.T) {
	var stored record
	if err := json.Unmarshal([]byte(`{"kind":"revoke","erases":true,"staff":"ab","revoked":7}`), &stored); err != nil || stored.Staff != "ab" || stored.Revoked != 7 {
		t.Errorf("%+v, %v", stored, err)
	}
}
