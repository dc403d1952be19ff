package officer

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/services/qianma/internal/cli/term"
)

func TestAPartialCopyIsWrittenOnlyOnRequest(t *testing.T) {
	o, _ := answering(t, map[string]string{"/v1/persons/export": `{"whole":false,"missing":["audit"]}`})
	c, out := personExport{options: o, Who: "p_1", Out: filepath.Join(t.TempDir(), "copy.json")}, &term.Output{Out: io.Discard, Err: io.Discard}
	if err := execute(t, &c, out); err == nil || !strings.Contains(err.Error(), "audit") {
		t.Fatal(err)
	}
	c.Partial = true
	if err := execute(t, &c, out); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(c.Out); err != nil || info.Size() == 0 || info.Mode().Perm() != 0o600 {
		t.Fatal(info, err)
	}
	if execute(t, &c, out) == nil {
		t.Error("a file was overwritten")
	}
}

func TestACopyAtAnOfficeLeavesNoSession(t *testing.T) {
	o, last := answering(t, map[string]string{
		"/v1/sessions": `{"person":"p_1","pass":"x"}`, "/v1/persons/export": `{"whole":true,"masked":true}`, "/v1/sessions/endings": `{"ended":1}`,
	})
	var warned strings.Builder
	c := personExport{options: o, Who: "p_1", Slip: []string{"0412-7730-5518-2096"}}
	if err := execute(t, &c, &term.Output{Out: io.Discard, Err: &warned}); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(*last, `"session":"current"`) || !strings.Contains(warned.String(), "the province's office") {
		t.Errorf("last request %s, warning %q", *last, &warned)
	}
}
