package scan

import (
	"bytes"
	"strings"
	"unicode"

	"qianma/internal/domain/identity"
)

// addNumber adds a document's number as a target, and the old 15-digit form of a resident's number.
func (t *targets) addNumber(line int, d identity.Document) {
	if t.numbers == nil {
		t.numbers = &targets{lines: map[string][]int{}}
	}
	n := d.Number
	if len(n) >= textMin {
		t.searched.Numbers++
	}
	t.add(line, n, strings.ToLower(n))
	t.numbers.add(line, n)
	if d.Kind == identity.Resident && len(n) == 18 && n[6:8] == "19" {
		t.numbers.add(line, n[:6]+n[8:17])
	}
}

// searchNumberVariants searches for document numbers in every spelling that an upload accepts, and in UTF-16. Such a
// match counts once per file.
func (f *file) searchNumberVariants(p []byte) {
	if f.wanted.numbers == nil || f.audit {
		return
	}
	f.wanted.numbers.find(bytes.Map(normalizeRune, p), func(line, _, _ int) { f.variantHits[line] = true })
}

// searchUTF16 searches p with its zero bytes removed, because UTF-16 without a byte order mark can pass for UTF-8.
func (f *file) searchUTF16(p []byte) {
	if !f.audit && bytes.IndexByte(p, 0) >= 0 {
		f.wanted.find(bytes.ReplaceAll(p, []byte{0}, nil), func(line, _, _ int) { f.variantHits[line] = true })
	}
}

func normalizeRune(r rune) rune {
	if r >= '！' && r <= '～' {
		r -= '！' - '!'
	}
	switch r {
	case 0, ' ', '\t', '\u00a0', '\u3000', '-', '—', '(', ')', '\ufeff', '\'':
		return -1
	case '×':
		return 'X'
	}
	return unicode.ToUpper(min(r, unicode.MaxASCII))
}
