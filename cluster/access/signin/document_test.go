package signin

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"

	"qianma/cluster/clock"
	"qianma/internal/domain/identity"
)

func TestADocumentClaimBecomesAPseudonym(t *testing.T) {
	const number = "11010519491231002X"
	dir := t.TempDir()
	made := identity.NewKey(filepath.Join(dir, "person.key"))
	hasher, err := identity.LoadHasher(filepath.Join(dir, "person.key"))
	if err := errors.Join(made, err); err != nil {
		t.Fatal(err)
	}
	p := New(filepath.Join(dir, File), clock.Real)
	person := hasher.Person(identity.Document{Kind: identity.Resident, Number: number}).String()
	for _, claim := range []any{number, "11010519491231002x", map[string]any{"kind": "resident", "number": number}} {
		who := Person{Principal: "id-" + number, Persons: []string{"ward", person}}
		if err := p.addDocument(&who, claim); err != nil {
			t.Fatal(err)
		}
		if who.Principal != person || !slices.Equal(who.Persons, []string{person, "ward"}) || hasher.Person(*who.Document).String() != person {
			t.Errorf("claim %v: %+v", claim, who)
		}
	}
	old := Person{Principal: "110105491231002"}
	if err := p.addDocument(&old, old.Principal); err != nil || old.Principal != person {
		t.Errorf("a number of 15 digits: %+v, %v", old, err)
	}
	for claim, refused := range map[any]bool{nil: false, "": false, "110105********002X": true, 1.1e17: true} {
		var who Person
		if err := p.addDocument(&who, claim); (err != nil) != refused || who.Persons != nil {
			t.Errorf("claim %v: %+v, %v", claim, who, err)
		}
	}
}
