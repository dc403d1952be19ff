package healthcode_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/display/token"
	"qianma/internal/domain/identity"
)

// Goal: the code of a day says whose card it goes with, and nobody can have it say
// another person's. Method: two documents, each asked for with its own sealed form and
// with the other's.
func TestAnOfflineTokenSaysWhoseItIs(t *testing.T) {
	h := NewDisplay(t, 1)
	resolve := func(number string) (person, holder string) {
		r := h.Post("/v1/persons/resolve", "", `{"document":{"kind":"resident","number":"`+number+`"}}`)
		var out struct{ Person, Holder string }
		if err := json.Unmarshal(r.Raw, &out); err != nil || out.Holder == "" || strings.Contains(out.Holder, number) {
			t.Fatalf("%s: %v", r.Raw, err)
		}
		return out.Person, out.Holder
	}
	const own, others = "11010519491231002X", "110101199003070855"
	person, holder := resolve(own)
	_, foreign := resolve(others)
	offline := func(holder string) (token.Claims, string) {
		r := h.Get("/v1/code?person=" + person + "&include=offline&holder=" + url.QueryEscape(holder))
		var out struct {
			Text string `json:"offline_token"`
		}
		if err := json.Unmarshal(r.Raw, &out); err != nil {
			t.Fatal(err)
		}
		c, err := token.Verify(h.PublishedKeys(), out.Text, h.Clock.Now())
		if err != nil {
			t.Fatal(err)
		}
		return c, out.Text
	}
	if c, text := offline(holder); !strings.HasPrefix(text, token.PrefixHolder) || c.Holder != token.HolderOf("resident:"+own, c.Issued) {
		t.Errorf("%.4s says %+v", text, c.Holder)
	}
	for _, wrong := range []string{foreign, "", "x", "a.b", holder[:len(holder)-2]} {
		if c, text := offline(wrong); !strings.HasPrefix(text, token.Prefix) || c.Holder.Known {
			t.Errorf("with the holder %q %.4s says %+v", wrong, text, c.Holder)
		}
	}
}

func TestASignInByLinkGivesTheHolder(t *testing.T) {
	s := NewSignIns(t)
	for document, mark := range map[string]string{
		Resident(MotherID): "resident:" + MotherID,
		`{"kind":"passport","number":"m 1234567","country":"KOR"}`: "passport:M1234567",
	} {
		person, slip := s.Resolve(document), s.Call("", s.Pass(nurse), "POST", "/v1/slips", `{"document":`+document+`}`).Slip
		var opened struct{ Holder string }
		raw := s.Text("", "POST", "/v1/sessions", fmt.Sprintf(`{"person":%q,"slip":%q,"secret":%q}`, person, slip, NewPhone("a").Secret))
		if err := json.Unmarshal([]byte(raw), &opened); err != nil {
			t.Fatal(err)
		}
		p, _ := identity.ParsePerson(person)
		c, err := token.Verify(s.PublishedKeys(), s.Show(p, "&include=offline&holder="+url.QueryEscape(opened.Holder)).OfflineToken, s.Clock.Now())
		if err != nil || c.Holder != token.HolderOf(mark, c.Issued) {
			t.Errorf("%s: %+v, %v", mark, c.Holder, err)
		}
	}
}

func TestASignInAtTheProviderGivesTheHolder(t *testing.T) {
	s := NewSignIns(t)
	person := s.Resolve(`{"kind":"passport","number":"M1234567","country":"KOR"}`)
	s.API.KeepDocument(t.Context(), identity.Document{Kind: identity.Passport, Number: "M1234567", Country: "KOR"})
	pass := s.Pass(access.Caller{Principal: "c-1", Roles: access.RolesOf(access.Citizen), Persons: []string{person}})
	var opened struct{ Holder string }
	raw := s.Text(pass, "POST", "/v1/sessions", fmt.Sprintf(`{"person":%q,"secret":%q}`, person, NewPhone("a").Secret))
	if err := json.Unmarshal([]byte(raw), &opened); err != nil {
		t.Fatal(err)
	}
	p, _ := identity.ParsePerson(person)
	c, err := token.Verify(s.PublishedKeys(), s.Show(p, "&include=offline&holder="+url.QueryEscape(opened.Holder)).OfflineToken, s.Clock.Now())
	if err != nil || c.Holder != token.HolderOf("passport:M1234567", c.Issued) {
		t.Errorf("%+v, %v", c.Holder, err)
	}
}
