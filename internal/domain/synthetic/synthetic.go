// Package synthetic defines the reserved range from which drills, load tests, probes and sample
// days take their divisions, document numbers and labels.
//
// GB/T 2260 assigns no prefecture 98, so no real office, site or resident number begins with 5298.
// Synthetic records are stored and replicated like all others. The code that counts people or hands
// out work omits them, so display refuses to put a real person under a synthetic office or county.
package synthetic

import (
	"encoding/binary"
	"fmt"
	"strings"
)

const (
	divisionPrefix = "5298"

	// Prefecture contains all synthetic divisions. It is the office in whose name drills decide.
	Prefecture = divisionPrefix + "00"
	// County is the first synthetic county.
	County = divisionPrefix + "01"
	// LabelPrefix begins the barcode of every synthetic tube and vaccine batch.
	LabelPrefix = "SYN-"
	// UserAgent ends the User-Agent header of the load generator.
	UserAgent = "qianma-load"
)

// Counties returns the first n synthetic counties. There are 99.
func Counties(n int) []string {
	counties := make([]string, min(n, 99))
	for i := range counties {
		counties[i] = fmt.Sprintf("%s%02d", divisionPrefix, i+1)
	}
	return counties
}

// Person returns a reserved pseudonym, for a person who has no document. Pass a random number.
//
// The second half is a checksum of the first, which a document's hash matches once in 2^64.
// A fixed marker would not do: shards and caches each spread people by different bytes.
func Person(n uint64) (pseudonym [16]byte) {
	binary.BigEndian.PutUint64(pseudonym[:8], n)
	binary.BigEndian.PutUint64(pseudonym[8:], n*0x9e3779b97f4a7c15+5298)
	return pseudonym
}

// IsPerson reports whether a pseudonym is reserved. The hash of a synthetic resident number is not.
func IsPerson(pseudonym [16]byte) bool {
	return pseudonym == Person(binary.BigEndian.Uint64(pseudonym[:8]))
}

// IsDivision reports whether a division code is Prefecture or lies in it.
func IsDivision(code string) bool { return strings.HasPrefix(code, divisionPrefix) }

// IsLabel reports whether a barcode is reserved.
func IsLabel(barcode string) bool { return strings.HasPrefix(barcode, LabelPrefix) }

// Hidden reports whether a record of the given division is left out of the answer to a query.
// Synthetic divisions appear only if the query names one: the province, or no division, is not enough.
func Hidden(division, queried string) bool { return IsDivision(division) && !IsDivision(queried) }
