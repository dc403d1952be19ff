//go:build system

package systemtest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// saysSoon repeats a command until it prints a text, and returns all that it printed.
func (w *world) saysSoon(text string, args ...string) (out string) {
	w.t.Helper()
	defer func() {
		if !strings.Contains(out, text) {
			w.t.Log(out)
		}
	}()
	eventually(w.t, strings.Join(args, " ")+" says "+text, func() bool {
		out = fmt.Sprint(w.try(args...))
		return strings.Contains(out, text)
	})
	return out
}

func (w *world) tempFile(name, text string) string {
	path := filepath.Join(w.t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		w.t.Fatal(err)
	}
	return path
}

// booksSeat books at gy-001, and returns the person's list once the seat is confirmed.
func (w *world) booksSeat(who, slot string, flags ...string) string {
	w.t.Helper()
	eventually(w.t, "a seat is booked", func() bool {
		out, err := w.try(append([]string{"booking", "make", who, "gy-001", slot}, flags...)...)
		return err == nil || strings.Contains(fmt.Sprint(out, err), "has a booking on that day") // after an unknown outcome
	})
	return w.saysSoon("is confirmed: seat", append([]string{"booking", "list", who}, flags...)...)
}

// booksFirst publishes gy-001 with three seats, and books one for tomorrow.
func (w *world) booksFirst() (slot string) {
	slot = time.Now().Add(24 * time.Hour).Truncate(time.Hour).Format(time.RFC3339)
	w.must("upload", "sites", w.tempFile("sites.csv", "采样点编号,名称,区县,开放时间,经度,纬度\ngy-001,甲秀楼,南明区,24小时,106.72,26.571\n"), "--datum", "gcj02", "--seats", "3")
	w.booksSeat(firstToBook, slot)
	return slot
}

// firstToBook is known to the province by a booking alone.
const firstToBook = "11010519491231002X"

// A guardian books for a ward and for themselves, and one carrier sells the seats of both. Without
// -short the bookings then leave every file, with no policy, and a restored province sells no seat again.
func TestAppointments(t *testing.T) {
	t.Parallel()
	w := start(t, "--shards", "nucleic=2")
	slot := w.booksFirst()
	w.says("0.0", "site", "list", "--open", "--near", "26.571,106.72", "--datum", "gcj02")
	m := newTable(t, w)
	guardian, ward := "--pass="+w.tempFile("pass", m.pass("citizen", home)), "--pass="+w.tempFile("pass", m.pass("citizen", away))
	if out, err := w.try("booking", "make", away.number, "gy-001", slot, guardian); err == nil {
		t.Fatalf("without a consent: %s", out)
	}
	w.must("consent", "give", away.number, "--guardian", home.number, ward)
	w.booksSeat(away.number, slot, guardian)
	backups := t.TempDir()
	w.must("backup", backups)
	own := regexp.MustCompile(`b_\w+`).FindString(w.booksSeat(home.number, slot, guardian))
	late := []string{"booking", "make", "E1234567", "gy-001", slot, "--kind", "passport", "--country", "FRA"}
	w.saysSoon("has no free seat", late...)
	w.saysSoon(own, "person", "export", home.number, "--partial", guardian)
	w.equal()
	w.must("backup", w.backups())
	scan := []string{"scan", w.tempFile("wanted.txt", firstToBook), "--backups", w.backups(), "-o", "json"}
	if found := w.saysSoon("mobile-nucleic", scan...); strings.Contains(found, "middlestore") {
		t.Errorf("a middle store has a booking: %s", found)
	}
	if testing.Short() {
		return
	}

	e := &epidemic{t: t, forgets: w, began: time.Now()}
	for e.day = 1; e.day <= 8; e.day++ {
		e.setDay(w)
		e.await("", e.day, e.day-2)
		w.must("backup", w.backups(), "--keep", "3") // without a retention policy, only --keep removes backups
	}
	if copies, _ := e.scan([]string{firstToBook}); len(copies) > 0 {
		t.Errorf("a week after its day: %v", copies)
	}
	w.must("down", "--wait", patience.String())

	fresh, restore := newWorld(t), []string{"restore", backups, "--key", filepath.Join(w.data, "ca", "backup.key"), "--wait", patience.String()}
	fresh.must(restore...)
	fresh.must("up", "--detach", "--wait", patience.String())
	fresh.must(restore...)
	fresh.saysSoon("the province was restored", late...)
	fresh.saysSoon("is confirmed", "booking", "list", firstToBook)
}
