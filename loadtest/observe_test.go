package loadtest

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"qianma/cluster/access"
	"qianma/loadtest/cost"
	"qianma/loadtest/province"
)

func TestTheObserverIsAnSREBehindAProxy(t *testing.T) {
	encode := base64.RawURLEncoding.EncodeToString
	token := encode([]byte(`{"alg":"EdDSA"}`)) + "." + encode([]byte(`{"exp":4102444800}`)) + "."
	data := t.TempDir()
	file := access.PassFile(data, access.SRE)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(token), 0o600)); err != nil {
		t.Fatal(err)
	}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer "+token {
			w.WriteHeader(http.StatusForbidden)
		}
		fmt.Fprint(w, "{}")
	}))
	defer proxy.Close()
	o := observe(new(cost.Meter), &province.Endpoints{Data: data}, nil)
	defer o.wg.Wait()
	defer o.stop()
	if _, err := o.marksOf(t.Context(), proxy.URL+"/mobile-nucleic-1"); err != nil {
		t.Error(err)
	}
}
