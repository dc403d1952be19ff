package demo

import (
	"testing"

	"qianma/internal/api/displayapi"
)

// Goal: a write keeps the key that earlier runs gave it, although its Go type embeds the signers.
func TestAWritesKeyDoesNotDependOnItsType(t *testing.T) {
	body := displayapi.AreaLift{Reason: "a < b", Signers: displayapi.Signers{Operator: "wang", Approver: "li", Source: "520100"}}
	const want = `{"approver":"li","operator":"wang","reason":"a \u003c b","source":"520100"}`
	if got, err := sortedJSON(body); err != nil || string(got) != want {
		t.Errorf("%s, %v; want %s", got, err, want)
	}
}
