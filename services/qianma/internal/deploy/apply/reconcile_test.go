package apply

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"qianma/services/qianma/internal/operate/status"
)

// TestAWaitCutsNoLookShort waits for no time at all: the process is heard all the same.
func TestAWaitCutsNoLookShort(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer s.Close()
	dir := t.TempDir()
	endpoints, err := json.Marshal(map[string]any{"carriers": map[string]any{"unicom": map[string]any{"nucleic": []string{s.URL}}}})
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "endpoints.json"), endpoints, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	j := &job{Command: &Command{Source: Source{Data: dir}}}
	var seen []status.Process
	err = j.waitFor(t.Context(), 0, func(r status.Report) error { seen = r.Processes; return nil })
	if err != nil || len(seen) != 1 || !seen[0].Ready {
		t.Errorf("%+v (%v), want one process that is ready", seen, err)
	}
}
