package fake

import (
	"encoding/json"
	"net/http"
	"strings"

	"qianma/internal/domain/identity"
)

// handleSessions adds the routes of a phone's page. A secret opens only the code of the person who signed in with it.
func (p *Province) handleSessions(mux *http.ServeMux, carrier string) {
	mux.HandleFunc("POST /v1/sessions/verified", func(w http.ResponseWriter, r *http.Request) {
		var verified struct {
			Document identity.Document
			Secret   string
		}
		if json.NewDecoder(r.Body).Decode(&verified) != nil || r.Header.Get("Authorization") == "" {
			refuse(w, 400, "invalid")
			return
		}
		p.sessions.Store(verified.Secret, p.Hasher.Person(verified.Document).String())
	})
	mux.HandleFunc("GET /v1/opening", func(w http.ResponseWriter, r *http.Request) {
		person := r.URL.Query().Get("person")
		secret := strings.TrimPrefix(r.Header.Get("Authorization"), "Device "+person+".")
		if signedIn, _ := p.sessions.Load(secret); signedIn != person {
			refuse(w, 401, "pass_revoked")
			return
		}
		p.code(carrier)(w, r)
	})
}
