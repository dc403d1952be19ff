package population

// legacyDivisions are the real counties from which releases up to 0.3 drew their people.
var legacyDivisions = [counties]string{
	"520102", "520103", "520111", "520112", "520113", "520115", "520121", "520122", "520123", "520181",
	"520201", "520203", "520221", "520302", "520303", "520322", "520323", "520382", "520402", "520422",
	"520502", "520521", "520523", "520602", "520603", "522301", "522322", "522601", "522622", "522701", "522702",
}

// Legacy returns the population that releases up to 0.3 made of a seed, for checking their
// ledgers. Its numbers may be those of residents: never upload anything for them.
func Legacy(seed uint64, n uint32) *People {
	p := New(seed, n)
	p.divisions, p.tubePrefix = legacyDivisions[:], "52"
	return p
}

// AppendTube writes the barcode under which a tube of this population is looked up.
func (p *People) AppendTube(dst []byte, tube uint64) []byte {
	return appendDigits(append(dst, p.tubePrefix...), tube%tubeNumbers, 12)
}
