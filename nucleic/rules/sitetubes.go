package rules

import (
	"bytes"
	"encoding/binary"
	"slices"
	"unicode"

	"qianma/cluster/machine"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
)

// SiteTubesOf lists the codes in a shard that are a nucleicpb.SiteTube of a printed number. It looks at no more
// than limit codes.
func SiteTubesOf(r machine.Reader, number string, limit int) (codes [][]byte) {
	wanted := nucleicpb.SiteTubePrefix(number)
	from := idKey(nil, tableHead, []byte(wanted))
	r.Scan(from, append(bytes.Clone(from), 0xff), func(key, _ []byte) bool {
		if prefix, _ := nucleicpb.CutSiteTube(string(key[1:])); prefix == wanted {
			codes = append(codes, bytes.Clone(key[1:]))
		}
		limit--
		return limit > 0
	})
	return codes
}

// DiseaseSiteTubesOf is SiteTubesOf for the codes that hold swabs or findings of other diseases.
func DiseaseSiteTubesOf(r machine.Reader, number string, limit int) [][]byte {
	return findings.TubesLike(r, []byte(nucleicpb.SiteTubePrefix(number)), len(nucleicpb.SiteTube("", number)), limit)
}

// Spellings searches a shard for the codes that equal a number apart from letter case. It remembers which
// prefixes the shard holds, because the numbers of one request mostly begin alike.
type Spellings struct {
	shard    machine.Reader
	prefixes map[string]bool
}

// NewSpellings returns a search that is valid for as long as the shard's reader is.
func NewSpellings(shard machine.Reader) *Spellings {
	return &Spellings{shard: shard, prefixes: map[string]bool{}}
}

// Of lists the stored spellings of a number. At each letter it follows only the cases that some stored code has.
func (s *Spellings) Of(number string) []string {
	spellings := []string{""}
	for _, char := range number {
		upper, lower := unicode.ToUpper(char), unicode.ToLower(char)
		var longer []string
		for _, begun := range spellings {
			if upper == lower {
				longer = append(longer, begun+string(char))
				continue
			}
			for _, prefix := range []string{begun + string(upper), begun + string(lower)} {
				if s.holdsPrefix(prefix) {
					longer = append(longer, prefix)
				}
			}
		}
		spellings = longer
	}
	return slices.DeleteFunc(spellings, func(code string) bool { return !Holds(s.shard, []byte(code), nil) })
}

func (s *Spellings) holdsPrefix(prefix string) bool {
	held, isKnown := s.prefixes[prefix]
	if isKnown {
		return held
	}
	from := idKey(nil, tableHead, []byte(prefix))
	s.shard.Scan(from, append(bytes.Clone(from), 0xff), func(_, _ []byte) bool {
		held = true
		return false
	})
	s.prefixes[prefix] = held
	return held
}

// Getter reads single rows of a shard.
type Getter interface {
	Get(key []byte) (value []byte, found bool)
}

// Holds reports whether anything about COVID-19 is stored under a code. key is scratch space.
func Holds(r Getter, code, key []byte) bool {
	_, held := r.Get(idKey(key, tableHead, code))
	return held
}

// SoleSite returns the site of a tube's swabs, if its packed roster shows that they have one, and that none was voided.
// It is much cheaper than ReadLabel. key and room are scratch space, and site may lie in room.
func SoleSite(r Getter, code, key, room []byte) (site []byte, ok bool) {
	row, _ := r.Get(idKey(key, tableRoster, code))
	var swab nucleicpb.Registered
	members := 0
	for rest := []byte(unpackRosterInto(room, row)); len(rest) > 0; members++ {
		var stored []byte
		_, stored, rest = roster(rest).first()
		voided, voidedSize := binary.Uvarint(stored)
		body := bytes.TrimPrefix(stored[voidedSize:], []byte{inTheKey}) // skip the part that is in the key
		if voided > 0 || swab.Decode(body) != nil || members > 0 && !bytes.Equal(swab.Site, site) {
			return nil, false
		}
		site = swab.Site
	}
	return site, 0 < members && members < MaxMembers // a full roster may not have every swab
}
