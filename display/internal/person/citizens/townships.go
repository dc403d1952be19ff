package citizens

import (
	"strings"
	"unicode/utf8"

	"qianma/internal/domain/divisions"
)

// Registers name townships as people do: 高坡乡 for 高坡苗族乡, 党武镇 for today's 党武街道, and 花溪区青岩镇 for
// 青岩镇. An official name is a stem, then any ethnic groups, then the level. Only the stem is kept in all spellings.

const (
	ethnic   = "族"
	autonomy = "自治"
	street   = "街道"
	bureau   = "办事处" // of a 街道

	shortestStem = 2 // characters
)

// townships finds the townships of one county by name.
type townships struct {
	all         []divisions.Division
	stems       []string          // in the order of all
	parentNames []string          // the spellings of the province, the prefecture and the county, in this order
	groups      map[string]bool   // the ethnic groups that the table names
	levels      map[string]bool   // the last characters of its townships' names
	cache       map[string]string // the results of codeOf, by cell
}

func townshipsOf(table divisions.Table, county string) *townships {
	t := &townships{groups: map[string]bool{}, levels: map[string]bool{}, cache: map[string]string{}}
	for _, d := range table {
		parts := strings.Split(d.Name, ethnic)
		for i := 1; i < len(parts)-1; i++ { // the first group runs on from the stem
			t.groups[parts[i]] = true
		}
		if _, isTownship := divisions.Code(d.Code).Township(); isTownship {
			t.levels[lastCharacter(d.Name)] = true
		}
	}
	for _, d := range table {
		if strings.HasPrefix(county, d.Code) {
			stem := t.stemOf(d.Name)
			t.parentNames = append(t.parentNames, d.Name, stem+autonomy+lastCharacter(d.Name), stem+lastCharacter(d.Name))
		} else if strings.HasPrefix(d.Code, county) {
			t.all, t.stems = append(t.all, d), append(t.stems, t.stemOf(d.Name))
		}
	}
	return t
}

func lastCharacter(name string) string {
	_, size := utf8.DecodeLastRuneInString(name)
	return name[len(name)-size:]
}

// stemOf returns a name without its ethnic groups and its level.
func (t *townships) stemOf(name string) string {
	head, _, isEthnic := strings.Cut(name, ethnic)
	if !isEthnic {
		if stem, ok := strings.CutSuffix(name, street); ok {
			return stem
		}
		return strings.TrimSuffix(name, lastCharacter(name))
	}
	characters := []rune(head)
	for n := shortestStem; n < len(characters); n++ {
		if t.groups[string(characters[n:])] {
			return string(characters[:n])
		}
	}
	return string(characters[:min(shortestStem, len(characters))])
}

// codeOf returns the code of the township that a name means, or "" if it means none or several.
func (t *townships) codeOf(cell string) string {
	code, known := t.cache[cell]
	if known {
		return code
	}
	name := strings.Join(strings.Fields(cell), "")
	if code = t.match(name); code == "" {
		for _, spelling := range t.parentNames {
			name = strings.TrimPrefix(name, spelling)
		}
		code = t.match(name)
	}
	t.cache[cell] = code
	return code
}

// match returns the code of the only township that fits the name, or "". It tries ever looser comparisons.
func (t *townships) match(name string) string {
	if stem, ok := strings.CutSuffix(name, bureau); ok {
		name = strings.TrimSuffix(stem, street) + street
	}
	if name == "" {
		return ""
	}
	stem, level := t.stemOf(name), lastCharacter(name)
	for _, fits := range []func(d divisions.Division, ownStem string) bool{
		func(d divisions.Division, _ string) bool { return d.Name == name || d.Code == name },
		func(d divisions.Division, townshipStem string) bool {
			return townshipStem == stem && lastCharacter(d.Name) == level
		},
		func(_ divisions.Division, townshipStem string) bool { return townshipStem == name },
		func(d divisions.Division, townshipStem string) bool { // a village follows, or the name is cut short
			return strings.HasPrefix(name, d.Name) || strings.HasPrefix(name, townshipStem+lastCharacter(d.Name)) || strings.HasPrefix(d.Name, name)
		},
		func(_ divisions.Division, townshipStem string) bool { return townshipStem == stem && t.levels[level] }, // the level has changed
	} {
		var codes []string
		for i, d := range t.all {
			if fits(d, t.stems[i]) {
				codes = append(codes, d.Code)
			}
		}
		if len(codes) == 1 {
			return codes[0]
		} else if len(codes) > 1 {
			break
		}
	}
	return ""
}
