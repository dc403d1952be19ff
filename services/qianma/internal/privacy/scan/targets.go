package scan

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"qianma/cluster/problem"
	"qianma/cluster/seal"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/textfile"
)

// Bounds on the length of a search text. A shorter text would occur in any large file by chance.
const (
	textMin = 6
	textMax = 255
)

// targets finds any number of texts in one pass.
type targets struct {
	lines        map[string][]int // for each text, the input lines that it came from
	lengths      []int            // the distinct lengths of the texts
	prefixFilter [1 << 18]uint64  // a bitset, indexed by hashOf each text

	people   map[int]identity.Person // by line
	searched Searched

	numbers *targets   // only the document numbers; nil if there are none
	vault   *seal.Ring // decrypts proposals; nil if the key is not on this machine
}

func readTargets(path, personKey string) (*targets, error) {
	raw, err := textfile.Read(path)
	if err != nil {
		return nil, err
	}
	const fix = "write one a line: a resident's number, 'KIND NUMBER [COUNTRY]', a pseudonym, or 'tube CODE' with at least six characters"
	t := &targets{lines: map[string][]int{}}
	if v, err := seal.Load(filepath.Join(filepath.Dir(personKey), contactKey)); err == nil {
		t.vault = v
	}
	hasher := sync.OnceValues(func() (*identity.Hasher, error) { return identity.LoadHasher(personKey) })
	for i, line := range strings.Split(string(raw), "\n") {
		words := strings.Fields(line)
		if len(words) == 0 || words[0][0] == '#' {
			continue
		}
		if p, err := identity.ParsePerson(strings.TrimSpace(line)); err == nil {
			t.addPerson(i+1, p)
			continue
		}
		if len(words) == 2 && words[0] == "tube" && len(words[1]) >= textMin && len(words[1]) <= textMax {
			t.add(i+1, words[1], strings.ToUpper(words[1]))
			t.searched.Tubes++
			continue
		}
		d, ok := documentOf(words)
		if !ok {
			return nil, problem.New(problem.Invalid, fmt.Sprintf("line %d of %s names no person and no tube, or several, has a wrong check digit, or lacks the kind of its document", i+1, path), fix)
		}
		h, err := hasher()
		if err != nil {
			return nil, problem.Wrap(err, problem.NotFound, "the key that makes pseudonyms cannot be read at "+personKey, "name it with --person-key, or list pseudonyms")
		}
		t.addPerson(i+1, h.Person(d))
		t.addNumber(i+1, d)
	}
	if len(t.lines) == 0 {
		return nil, problem.New(problem.Invalid, path+" names nobody", fix)
	}
	return t, nil
}

// documentOf parses "NUMBER" or "KIND NUMBER [COUNTRY]". It refuses a bare number that is mistyped or is not a
// resident's number, because a scan for it would wrongly find nothing.
func documentOf(words []string) (identity.Document, bool) {
	d := identity.Document{Kind: identity.Resident, Number: words[0]}
	if len(words) > 1 {
		d = identity.Document{Kind: identity.Kind(words[0]), Number: words[1], Country: strings.Join(words[2:], " ")}
	}
	if strings.ContainsAny(d.Country, "0123456789") { // a second number, which Normalize would drop
		return d, false
	}
	d, anomalies, err := d.Normalize()
	return d, err == nil && (len(words) > 1 || anomalies&(identity.OtherKind|identity.CheckDigit) == 0)
}

// addPerson adds every encoding of a pseudonym. Inside base64, it may have any of three alignments.
func (t *targets) addPerson(line int, p identity.Person) {
	if t.people == nil {
		t.people = map[int]identity.Person{}
	}
	t.people[line] = p
	t.add(line, string(p[:]), p.String(), hex.EncodeToString(p[:]))
	for skip := range 3 {
		part := p[skip : skip+12]
		t.add(line, base64.StdEncoding.EncodeToString(part), base64.URLEncoding.EncodeToString(part))
		t.add(line, base64.URLEncoding.EncodeToString([]byte(p.String()[skip:skip+24]))) // as grants and passes have it
	}
}

func (t *targets) add(line int, texts ...string) {
	for _, text := range texts {
		if len(text) < textMin || slices.Contains(t.lines[text], line) {
			continue
		}
		t.lines[text] = append(t.lines[text], line)
		if !slices.Contains(t.lengths, len(text)) {
			t.lengths = append(t.lengths, len(text))
		}
		h := hashOf([]byte(text))
		t.prefixFilter[h/64] |= 1 << (h % 64)
	}
}

// hashOf returns a 24-bit multiplicative hash of the first four bytes.
func hashOf(p []byte) uint32 { return binary.LittleEndian.Uint32(p) * 0x9e3779b1 >> 8 }

// find calls fn for each match p[at:end], with the input line of the target.
func (t *targets) find(p []byte, fn func(line, at, end int)) {
	for at := 0; at+textMin <= len(p); at++ {
		if h := hashOf(p[at:]); t.prefixFilter[h/64]&(1<<(h%64)) == 0 {
			continue
		}
		for _, n := range t.lengths {
			if at+n <= len(p) {
				for _, line := range t.lines[string(p[at:at+n])] {
					fn(line, at, at+n)
				}
			}
		}
	}
}
