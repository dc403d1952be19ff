package fake

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"qianma/internal/domain/identity"
)

// handleSessions adds the routes of a phone's page. A secret opens only the code of the person who signed in with it.
func (p *Province) handleSessions(mux *http.ServeMux, carrier string) {
	type session struct{ Person, Secret string }
	mux.HandleFunc("POST /v1/sessions", func(w http.ResponseWriter, r *http.Request) {
		var s session
		if json.NewDecoder(r.Body).Decode(&s) != nil || r.Header.Get("Authorization") == "" {
			refuse(w, 403, "slip_needed")
			return
		}
		p.sessions.Store(s.Secret, s.Person)
	})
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
	signedIn := func(w http.ResponseWriter, s session) bool {
		person, _ := p.sessions.Load(s.Secret)
		if person != s.Person {
			refuse(w, 401, "pass_revoked")
		}
		return person == s.Person
	}
	mux.HandleFunc("GET /v1/opening", func(w http.ResponseWriter, r *http.Request) {
		person := r.URL.Query().Get("person")
		if signedIn(w, session{person, strings.TrimPrefix(r.Header.Get("Authorization"), "Device "+person+".")}) {
			p.code(carrier)(w, r)
		}
	})
	mux.HandleFunc("POST /v1/sessions/passes", func(w http.ResponseWriter, r *http.Request) {
		var s session
		_ = json.NewDecoder(r.Body).Decode(&s) // an unreadable session is unknown
		if signedIn(w, s) {
			fmt.Fprint(w, `{"pass":"renewed"}`)
		}
	})
}
