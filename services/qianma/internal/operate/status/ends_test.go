package status

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// TestWhatEndsIsSaidLongBefore: what has time left is in the table, what should
// have been renewed in the first line, and what is about to end makes the province
// unhealthy.
func TestWhatEndsIsSaidLongBefore(t *testing.T) {
	for _, c := range []struct {
		days    int
		said    string
		healthy bool
	}{
		{200, "", true},
		{40, "the certificate of unicom-nucleic-1 should have been renewed (left: 40 days)", true},
		{3, "(left: 3 days)", false},
		{-2, "(left: over)", false},
	} {
		at := time.Now().Add(time.Duration(c.days)*24*time.Hour + time.Hour)
		status := fmt.Sprintf(`{"ends":[{"what":"authority","at":"2099-01-01T00:00:00Z"},{"what":"certificate","at":%q}]}`, at.Format(time.RFC3339))
		later := `{"ends":[{"what":"certificate","at":"2098-01-01T00:00:00Z"}]}`
		p := &province.Province{Name: "test", Carriers: map[string]map[string][]string{"unicom": {"nucleic": {
			daemon(t, "", marks("unicom-nucleic-1", "leader", nil), status), daemon(t, "", marks("unicom-nucleic-2", "follower", nil), later),
		}}}}
		r := Insist(context.Background(), p)
		if r.Healthy != c.healthy || len(r.Ends) != 2 || r.Ends[0].What != "certificate" || r.Ends[0].Of != "unicom-nucleic-1" {
			t.Errorf("%d days: healthy %v, ends %+v", c.days, r.Healthy, r.Ends)
		}
		lines := Lines(&term.Output{}, r)
		if !strings.Contains(lines[0], c.said) || strings.Contains(lines[0], "renewed") != (c.said != "") {
			t.Errorf("%d days: %s", c.days, lines[0])
		}
		if text := strings.Join(lines, "\n"); !strings.Contains(text, at.Format(time.DateOnly)) || !strings.Contains(text, "2099-01-01") {
			t.Errorf("%d days: the table does not say when:\n%s", c.days, text)
		}
	}
}

func TestACertificateForBrowsersIsLateInItsLastTwoWeeks(t *testing.T) {
	now := time.Now()
	for days, late := range map[int]bool{30: false, 13: true} {
		said := expiryWarning(&term.Output{}, Report{Ends: []End{newEnd("https.pem", "a", now.AddDate(0, 0, days), now)}})
		if strings.Contains(said, "into secrets/") != late {
			t.Errorf("%d days: %q", days, said)
		}
	}
}

func TestAnUnreadableListOfCertificatesIsReported(t *testing.T) {
	p := &province.Province{Data: t.TempDir()}
	if ends := externalExpiries(p, time.Now()); len(ends) != 0 {
		t.Errorf("without a list: %+v", ends)
	}
	dir := province.Layout(p.Data).CA()
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "issued.json"), []byte("[{"), 0o600); err != nil {
		t.Fatal(err)
	}
	said := expiryWarning(&term.Output{}, Report{Ends: soonest(externalExpiries(p, time.Now()))})
	if !strings.Contains(said, "issued.json") || !strings.Contains(said, "cannot be read") {
		t.Errorf("with a damaged list: %q", said)
	}
}
