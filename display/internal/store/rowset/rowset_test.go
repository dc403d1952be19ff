package rowset

import (
	"slices"
	"testing"

	"qianma/cluster/machine/machinetest"
	"qianma/display/displaypb"
)

func TestASetIsReadOnceAllOfItsPartsAreHere(t *testing.T) {
	id := func(n int) displaypb.ID { return displaypb.IDOf(encodeInt(int64(n))) }
	var rows Set
	for n := range partRows + 1 {
		rows.Add(id(n))
	}
	rows.Sort()
	list, state := displaypb.ID{1}, machinetest.NewMem()
	for _, part := range slices.Backward(rows.Facts(list)) {
		if !IsPart(part) || Load(state, list, rows.Digest()) != nil {
			t.Fatal("a part is refused, or taken for the whole")
		}
		FoldSigned(state, part)
	}
	if got := Load(state, list, rows.Digest()); !slices.Equal(got, rows) || !got.Has(id(partRows)) || got.Has(id(partRows+1)) {
		t.Errorf("%d rows of %d are read", len(got), len(rows))
	}
}
