package rules

import "qianma/vaccine/vaccinepb"

// Each fact has one key, and all of a person's keys share a prefix:
//
//	'p' person(16) id(16)  ->  the fact's bytes
//
// The key is derived from the fact alone, and the value is the fact. Applying a fact is therefore one blind
// write, and the state is a set union by construction.

const tagPerson = 'p'

func personPrefix(p vaccinepb.Person) []byte {
	return append(append(make([]byte, 0, 33), tagPerson), p[:]...)
}

func factKey(p vaccinepb.Person, id vaccinepb.ID) []byte {
	return append(personPrefix(p), id[:]...)
}

// after returns the first key after all keys with the prefix.
func after(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		end[i]++
		if end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}
