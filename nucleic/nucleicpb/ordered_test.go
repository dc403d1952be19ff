package nucleicpb

import (
	"bytes"
	"reflect"
	"testing"
)

// Goal: the reader for fields in order takes and refuses what the general one does.
// Method: every value of every byte of a message, whole and cut off behind that byte.
func TestBothReadersAgree(t *testing.T) {
	agree(t, &Registered{Tube: []byte("T0001"), Person: make([]byte, PersonSize), Pool: PoolTen, Site: []byte("云岩"), SampledAt: 1 << 40, Flags: 1, DoorAt: -1})
	agree(t, &Resulted{Tube: []byte("T0001"), Lab: []byte("L"), Revision: 300, Outcome: OutcomeNegative, TestedAt: 1 << 40, Method: []byte("pcr")})
}

func agree[M any, P interface {
	*M
	Append([]byte) []byte
	Decode([]byte) error
	read(reader) bool
}](t *testing.T, m P) {
	whole := m.Append(nil)
	for i := range len(whole) * 256 {
		changed := bytes.Clone(whole)
		changed[i/256] = byte(i)
		for _, p := range [][]byte{changed, changed[:i/256+1]} {
			got, want := P(new(M)), P(new(M))
			ok := want.read(reader{buf: p, end: len(p)})
			if err := got.Decode(p); (err == nil) != ok || ok && !reflect.DeepEqual(got, want) {
				t.Fatalf("%x: %+v, %v; want %+v, %v", p, got, err, want, ok)
			}
		}
	}
}
