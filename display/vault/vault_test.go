package vault_test

import (
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

var (
	who     = [16]byte{1}
	citizen = vault.Citizen{Name: "王小明", Number: "520103199001011234", Phone: "13800000000"}
)

func open(t testing.TB) *vault.Vault {
	t.Helper()
	path := filepath.Join(t.TempDir(), vault.KeyFile)
	if err := identity.NewKey(path); err != nil {
		t.Fatal(err)
	}
	v, err := vault.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// Goal: a citizen's record opens for that citizen alone, and so does one that
// release 0.1 sealed.
func TestOnlyTheSamePersonOpens(t *testing.T) {
	v := open(t)
	key, sealed, err := v.Seal(who, citizen)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := v.Open(who, key, sealed); err != nil || got != citizen {
		t.Fatal(err)
	}
	if _, err := v.Open([16]byte{2}, key, sealed); !errors.Is(err, vault.ErrSealed) {
		t.Errorf("another person: %v", err)
	}
	const old = "ce8993c4d20a73bb58189b25a4ca462f6b1a7c373137a8aae88fa6752c3d00e0874c6610021c278b5f4c5bc80464c654863f36d6ea15050a94d229dc94db8f42959a15b0c09296b56b42168871102e8725772f2299c2d91bec935f15fd6a3064fe600167"
	if openSample(t, old) != citizen {
		t.Error("a record of release 0.1 reads differently")
	}
}

// Goal: a stored request stays limited. If its field "unproven" were no longer read, it would reveal every application.
func TestAStoredRequestKeepsItsSendersLimit(t *testing.T) {
	// {"phone":"13800000000","from":"c2VuZGVyLTAx","unproven":true}
	const sample = "771bb859317162df392054388c8a4e8197053abc67bdf3ca45549cf986ed8d52676bcb3934c9cc7107a6208660dc29568936a160d6983bb08d4ac31fecef00384b12594acb0f631589aeb8408826649dcfbaac634107df0829"
	if openSample(t, sample) != (vault.Citizen{Phone: "13800000000", Sender: "c2VuZGVyLTAx", SenderLimited: true}) {
		t.Error("the request reads differently")
	}
}

// openSample opens a record, in hex, that was sealed for who under a fixed key.
func openSample(t *testing.T, sample string) vault.Citizen {
	t.Helper()
	path := filepath.Join(t.TempDir(), vault.KeyFile)
	if err := os.WriteFile(path, []byte(strings.Repeat("5a", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	v, err := vault.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	sealed, err := hex.DecodeString(sample)
	if err != nil {
		t.Fatal(err)
	}
	got, err := v.Open(who, "adcc68e3", sealed)
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func TestPrintingShowsNothing(t *testing.T) {
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x"} {
		if got := fmt.Sprintf(verb, citizen); strings.Contains(got, "5201") || strings.Contains(got, "王") {
			t.Errorf("%s shows %s", verb, got)
		}
	}
}

func TestMasked(t *testing.T) {
	for name, want := range map[string]string{"王小明": "王**", "李雷": "李*", "": "", "欧阳娜娜": "欧**", "Z": "Z*"} {
		if got := (vault.Citizen{Name: name}).Masked(); got != want {
			t.Errorf("%q: %q, want %q", name, got, want)
		}
	}
}

func FuzzOpen(f *testing.F) {
	v := open(f)
	key, sealed, _ := v.Seal(who, citizen)
	f.Add(sealed)
	f.Fuzz(func(t *testing.T, raw []byte) {
		if c, err := v.Open(who, key, raw); err == nil && c != citizen {
			t.Fatal("something that was never sealed was opened")
		}
	})
}

func TestAnAppealSaysWhoSentIt(t *testing.T) {
	v := open(t)
	for by, sample := range map[string]string{"chen": `{"note":"not her","by":"chen"}`, "cit li": `{"note":"not her","by":"cit li"}`} {
		key, sealed := v.SealBytes(string(who[:]), []byte(sample))
		if got, err := v.Open(who, key, sealed); err != nil || got != (vault.Citizen{Note: "not her", By: by}) {
			t.Errorf("the sample opens as something else: %v", err)
		}
	}
}

func TestAnApplicationOfRelease05HasItsOrigin(t *testing.T) {
	v := open(t)
	key, sealed := v.SealBytes(string(who[:]), []byte(`{"name":"王小明","origin":"register"}`))
	if got, err := v.Open(who, key, sealed); err != nil || got != (vault.Citizen{Name: "王小明", Origin: "register"}) {
		t.Errorf("the sample opens as something else: %v", err)
	}
}
