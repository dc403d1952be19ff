package nucleicpb

import "testing"

func TestEveryKindSaysInWhichShardItLies(t *testing.T) {
	for k := KindUnknown + 1; k <= kindLast; k++ {
		isFact := k.String() != KindUnknown.String() && k != KindSubmitted
		if _, ok := (&Fact{Kind: k}).Home(func([]byte) int { return 0 }); isFact && !ok {
			t.Errorf("%s cannot be restored into another number of shards: add it to Fact.Home", k)
		}
	}
}
