package loadtest

import (
	"encoding/base64"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"qianma/cluster/access"
	"qianma/loadtest/province"
)

func TestProfilesAreFetchedUnderAccessControl(t *testing.T) {
	t.Parallel()
	claims := base64.RawURLEncoding.EncodeToString([]byte(`{"exp":9999999999}`))
	sreToken := base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"EdDSA"}`)) + "." + claims + ".AAAA"
	process := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer "+sreToken {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		_, _ = io.WriteString(w, "samples")
	}))
	defer process.Close()
	endpoints := &province.Endpoints{
		Data:      t.TempDir(),
		Carriers:  map[string]map[string][]string{"unicom": {"nucleic": {process.URL}}},
		Authority: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: process.Certificate().Raw})),
	}
	token := access.PassFile(endpoints.Data, access.SRE)
	if err := os.MkdirAll(filepath.Dir(token), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(token, []byte(sreToken), 0o600); err != nil {
		t.Fatal(err)
	}

	c := RunCommand{Pprof: true, Generators: 2, Out: t.TempDir()} // with several generators, this process does not profile itself
	c.profileProcesses(t.Context(), System{Endpoints: endpoints})()

	got, err := os.ReadFile(filepath.Join(c.Out, "pprof", "unicom-nucleic-1.pb.gz"))
	if string(got) != "samples" {
		t.Errorf("the profile is %q, %v", got, err)
	}
}
