package access

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"os"
	"strings"
	"testing"
)

// The manual's test vector was signed with Node.js.
func TestTheManualsRenewalVerifies(t *testing.T) {
	page, err := os.ReadFile("../../docs/clients/api.md")
	if err != nil {
		t.Fatal(err)
	}
	value := func(name string) string {
		_, rest, _ := strings.Cut(string(page), "| "+name+" | `")
		text, _, _ := strings.Cut(rest, "`")
		return text
	}
	seed, _ := hex.DecodeString(value("Private key (seed), in hex"))
	key := ed25519.NewKeyFromSeed(seed).Public().(ed25519.PublicKey)
	proof := DeviceProof{Grant: value("`grant`"), AtText: value("`at`")}
	proof.Signature, _ = base64.StdEncoding.DecodeString(value("`signature`"))
	if KeyText(key) != value("Public key") || !proof.signedBy(key) {
		t.Errorf("%+v", proof)
	}
}
