package upload

import (
	"reflect"
	"testing"
)

// The sample has every field that release 0.3 writes.
func TestMetaOfFormat4IsRead(t *testing.T) {
	want := meta{
		Format: 4, Kind: "results", Source: "lab.csv", Rows: 520, Batch: 500, Round: 2, Nonce: "YIVS6O7DVABWNZMWCRIEESDD3C",
		Header: []string{"试管编号"}, Type: "CSV", Rejected: "mend.csv", Beside: "in/lab.csv", Notes: []string{"a note"}, Unread: true,
	}
	if got, err := metaOf("testdata/meta-4"); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
}
