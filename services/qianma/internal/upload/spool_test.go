package upload

import (
	"reflect"
	"strings"
	"testing"
)

// This sample and the next two have every field that release 0.3 writes.
func TestMetaOfFormat4IsRead(t *testing.T) {
	want := meta{
		Format: 4, Kind: "results", Source: "lab.csv", Rows: 520, Batch: 500, Round: 2, Nonce: "YIVS6O7DVABWNZMWCRIEESDD3C",
		Header: []string{"试管编号"}, Type: "CSV", Rejected: "mend.csv", Beside: "in/lab.csv", Notes: []string{"a note"}, Unread: true,
	}
	if got, err := metaOf("testdata/meta-4"); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestMetaOfAListIsRead(t *testing.T) {
	want := meta{
		Format: 4, Kind: "restrictions", Source: "a.csv", Rows: 2, Batch: 500, Type: "CSV", Beside: "a.csv",
		List: "f_1a2b", Options: `(read with {"set":{"level":"red"},"columns":{"备注":""},"list":{"reason":"close_contact"}})`,
	}
	if got, err := metaOf("testdata/meta-4-list"); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestSealedTextsAreRead(t *testing.T) {
	got, err := metaOf("testdata/meta-4-sealed")
	must(t, err)
	spool := t.TempDir()
	put(t, spool, ".key", strings.Repeat("01", 32))
	ring, err := openRing(spool)
	must(t, err)
	must(t, got.openTexts(ring))
	if want := (meta{Format: 4, Nonce: "N", Header: []string{"备注"}, Options: "options", Notes: []string{"a note"}}); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v", got)
	}
}
