package scan

import (
	"bytes"
	"strings"
	"unicode"

	"qianma/internal/domain/identity"
)

// addNumber adds a document's number, and the fifteen digits that stand for the same resident.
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

// typed searches what people wrote for numbers in the spellings that an upload takes, and in
// UTF-16. Those count once a file.
func (f *file) typed(p []byte) {
	if f.wanted.numbers == nil || f.audit {
		return
	}
	f.wanted.numbers.find(bytes.Map(plainly, p), func(line, _, _ int) { f.spelled[line] = true })
}

// wide searches text without its zeros: UTF-16 without a byte order mark can pass for UTF-8.
func (f *file) wide(p []byte) {
	if !f.audit && bytes.IndexByte(p, 0) >= 0 {
		f.wanted.find(bytes.ReplaceAll(p, []byte{0}, nil), func(line, _, _ int) { f.spelled[line] = true })
	}
}

func plainly(r rune) rune {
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
