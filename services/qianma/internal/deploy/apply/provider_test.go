package apply

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/cluster/access/signin"
	"qianma/cluster/clock"
	"qianma/services/qianma/internal/province"
)

func TestNoMistakeInAStaffPolicyIsSilent(t *testing.T) {
	type outcome struct{ refused, noted, requiresProvider bool }
	applied, refused := outcome{requiresProvider: true}, outcome{refused: true, requiresProvider: true}
	for fields, want := range map[string]outcome{
		`"staff": {"require_provider": true}`:                  applied,
		`"Staff": {"require_provider": true}`:                  applied,
		`"staf": {"require_provider": true}`:                   refused,
		`"staff": {"requires_provider": true}`:                 refused,
		`"staff": {"shift_hours": 8}, "idle_minutes": 15`:      refused,
		`"staff": {"require_provider": true}, "max_age": "5m"`: refused,
		`"comment": "ask the data bureau"`:                     {noted: true},
		`"scopes": ["staff"],`:                                 {noted: true},
		`"scopes": ["staff"]`:                                  {},
	} {
		l := province.Layout(t.TempDir())
		path := filepath.Join(l.Secrets(), signin.File)
		text := `{"issuer": "https://id.example", "client": "qianma", ` + fields + `}`
		if err := errors.Join(os.Mkdir(l.Secrets(), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
		var d draft
		err := d.checkProvider(l)
		got := outcome{err != nil, d.notes != nil, signin.New(path, clock.Real).StaffPolicy().RequireProvider}
		if got != want {
			t.Errorf("%s: %+v, want %+v: %v %v", fields, got, want, err, d.notes)
		}
	}
}

func TestAProviderFileMayComeFromNotepad(t *testing.T) {
	l := province.Layout(t.TempDir())
	path := filepath.Join(l.Secrets(), signin.File)
	text := "\ufeff" + `{"issuer": "https://id.example", "client": "qianma", "public": "https://code.example", "staff": {"shift_hours": 8}}`
	if err := errors.Join(os.Mkdir(l.Secrets(), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
	var d draft
	if err := d.checkProvider(l); err != nil || d.notes != nil {
		t.Errorf("%v, %v", err, d.notes)
	}
	if host, policy := signin.Host(path), signin.New(path, clock.Real).StaffPolicy(); host != "code.example" || policy.ShiftHours != 8 {
		t.Errorf("%q, %+v", host, policy)
	}
}

func TestAWebhookThatDisplaysWouldRefuseIsRefused(t *testing.T) {
	const good = `{"url": "https://sms.example", "secrets": ["whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"]}`
	for text, wantRefusal := range map[string]bool{
		good:            false,
		"\ufeff" + good: false,
		strings.Replace(good, "secrets", "secret", 1): true,
		strings.Replace(good, "https", "http", 1):     true,
	} {
		l := province.Layout(t.TempDir())
		if err := errors.Join(os.Mkdir(l.Secrets(), 0o700), os.WriteFile(filepath.Join(l.Secrets(), "webhook.json"), []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
		if err := checkWebhook(l); (err != nil) != wantRefusal {
			t.Errorf("%s: %v", text, err)
		}
	}
}
