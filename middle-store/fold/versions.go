package fold

// kindOf returns a row's table and kind. The kind is 0 for a key that has none.
func kindOf(key []byte) [2]byte {
	if n := Split(key); n < len(key) {
		return [2]byte{key[0], key[n]}
	}
	return [2]byte{key[0]}
}

// Undated reports whether a key has no timestamp, so that any later fact may add the same key again.
func Undated(key []byte) bool {
	switch kindOf(key) {
	case [2]byte{tagPerson, personVoid}, [2]byte{tagTube, tubeVoid}, [2]byte{tagTube, tubeBoxed}, [2]byte{tagTube, tubeUnbound}:
		return true
	}
	return false
}

// Common returns the part of a key that a store also has if release 0.2 applied the fact: the whole key, its
// beginning, or nil. Such a store lacks the timestamps of Undated rows, and sweeps those rows on other days.
func Common(key []byte, swept bool) []byte {
	switch kindOf(key) {
	case [2]byte{tagPositive}, [2]byte{tagTube, tubeRebound}, [2]byte{tagTube, tubeDated}:
		return nil
	case [2]byte{tagTube, tubeSwabbed}:
		return key[:min(len(key), Split(key)+1+4)] // without the pool
	}
	if swept && Undated(key) {
		return nil
	}
	return key
}

// Tables are the first bytes of all rows.
const Tables = string(tagAssay) + string(tagBox) + string(tagOutbreak) + string(tagPerson) + string(tagTube) + string(tagImmunised) + string(tagAssayPositive) + string(tagPositive)
