package scan

import (
	"encoding/base64"
	"strings"
	"testing"

	"qianma/internal/domain/identity"
)

func TestAPersonIsFoundInTheClaimsOfAGrant(t *testing.T) {
	p, wanted := identity.Person{1, 2, 3, 4, 5, 6, 7, 8, 9}, &targets{lines: map[string][]int{}}
	wanted.addPerson(1, p)
	for shift := range 3 {
		for who, want := range map[identity.Person]int{p: 1, {9}: 0} {
			claims, found := `{"sub":"`+strings.Repeat("c", shift)+`","persons":["`+who.String()+`"]}`, 0
			wanted.find(base64.RawURLEncoding.AppendEncode(nil, []byte(claims)), func(_, _, _ int) { found++ })
			if found != want {
				t.Errorf("found %d times in %s", found, claims)
			}
		}
	}
}
