package apply

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

// Goal: neither another directory nor one that has lost the key gives a host another person key.
func TestAProvinceKeepsItsPersonKey(t *testing.T) {
	host, own, other := t.TempDir(), t.TempDir(), t.TempDir()
	key := func(dir string) string { return filepath.Join(dir, "data", "secrets", "person.key") }
	install := func(dir string) error {
		if _, err := applied(t, Command{Folders: true}, dir, ""); err != nil {
			return err
		}
		folder := filepath.Join(province.Layout(filepath.Join(dir, "data")).HostFolder("u1"), "parcel")
		digest, err := province.Digest(folder)
		var parcel bytes.Buffer
		if err := errors.Join(err, province.Send(&parcel, folder)); err != nil {
			t.Fatal(err)
		}
		return province.Receive(host, digest, &parcel)
	}
	if err := install(own); err != nil {
		t.Fatal(err)
	}
	if err := install(other); !problem.Is(err, problem.Conflict) {
		t.Errorf("from another directory: %v", err)
	}
	if err := os.Rename(key(own), key(other)); err != nil {
		t.Fatal(err)
	}
	if err := install(own); !problem.Is(err, problem.NotFound) {
		t.Errorf("from a directory that has lost the key: %v", err)
	}
	if err := install(other); err != nil {
		t.Errorf("from another directory with the same key, as after a restore: %v", err)
	}
}
