package rules

import (
	"math/rand/v2"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// swabScans counts how often the overflowed swabs are read.
type swabScans struct {
	machine.Tx
	n int
}

func (s *swabScans) Scan(start, end []byte, fn func(key, value []byte) bool) {
	if start[0] == tableOverflow {
		s.n++
	}
	s.Tx.Scan(start, end, fn)
}

func TestAUseReadsTheSwabsOfItsLabelTwice(t *testing.T) {
	d := newDoor(t)
	tx := &swabScans{Tx: d.mem}
	for day := 20; day >= 0; day-- {
		tx.n = 0
		for _, command := range dayOfUse(day, 5*day) {
			if err := d.m.Fold(tx, d.m.Decide(d.mem, noon.UnixNano(), command).Fact); err != nil {
				t.Fatal(err)
			}
		}
	}
	if tx.n != 2 {
		t.Errorf("the last day read them %d times", tx.n)
	}
}

// Method: a second replica forgets all before each fact. Nothing is judged, as after a cut.
func TestATallyChangesNoRow(t *testing.T) {
	for seed := range uint64(40) {
		r, d, other := rand.New(rand.NewPCG(seed, 0)), newDoor(t), newDoor(t)
		fold := func(fact []byte) {
			other.m.Reset()
			if d.m.Fold(d.mem, fact) != nil || other.m.Fold(other.mem, fact) != nil || d.mem.Diff(other.mem) != "" {
				t.Fatalf("seed %d: the replicas differ at %q after %x", seed, d.mem.Diff(other.mem), fact)
			}
		}
		for who := range MaxMembers {
			fold(reg("TUBE1", 100+who, onDay(9), pool(nucleicpb.PoolTwenty), sampled(-time.Duration(200+24*(who/20))*time.Hour)))
		}
		for i := range 100 {
			day := 4 - i/20
			at, who := -time.Duration(24*day+5+r.IntN(5)/4*(r.IntN(28)-14))*time.Hour, r.IntN(12)
			swab := func(revision, again uint32, p nucleicpb.Pool) []byte {
				return reg("TUBE1", who, sampled(at), pool(p), func(m *nucleicpb.Registered) { m.Revision, m.Again = revision, again })
			}
			odd := [][]byte{
				swab(2, againOverflow, nucleicpb.PoolTen), swab(1, r.Uint32N(3), nucleicpb.PoolFive), voidPerson("TUBE1", who), packedOn(day), arrivedOn(day),
				res("TUBE1", 1+r.IntN(2), positive, foundOn(day), func(m *nucleicpb.Resulted) { m.Again = nucleicpb.AgainByTest }),
				(&nucleicpb.TubeSealed{Tube: []byte("TUBE1"), SealedAt: ms(at), Again: 1}).AppendFact(nil), dayOfUse(day, 0)[0],
			}
			if r.IntN(3) == 0 {
				fold(odd[r.IntN(len(odd))])
			} else {
				fold(swab(1, againOverflow, nucleicpb.PoolTen))
			}
		}
	}
}
