package grid

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"

	"qianma/internal/sheet/internal/celltext"
)

// Script is how a text file is written. It is judged over the whole file: the
// first Chinese name of a long file may stand on its last line.
type Script struct {
	Name  string
	codec encoding.Encoding // nil: UTF-8
	LF    bool              // lines end with \n; else with \r, as on old Macs
}

var (
	utf16le = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	utf16be = unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	utf32le = utf32.UTF32(utf32.LittleEndian, utf32.UseBOM)
)

// census counts what tells the encodings apart.
type census struct {
	nulls    [2]int // at even and at odd places: every other byte of UTF-16
	zeros    int    // of them, those that follow one another at the end of what was read
	lf       bool
	wide     int // characters of three bytes and more in UTF-8: Chinese is
	narrow   int // characters of two bytes in UTF-8 that no Latin word holds
	broken   int // bytes that are not UTF-8
	gb, big5 pairs
	read     int
}

func ScriptOf(in io.Reader) (Script, error) {
	r := bufio.NewReaderSize(in, 1<<16)
	head, err := r.Peek(4)
	if err != nil && !errors.Is(err, io.EOF) {
		return Script{}, err
	}
	switch {
	case bytes.HasPrefix(head, []byte{0xff, 0xfe, 0, 0}):
		return Script{"UTF-32", utf32le, true}, nil
	case bytes.HasPrefix(head, []byte{0xff, 0xfe}):
		return Script{"UTF-16", utf16le, true}, nil
	case bytes.HasPrefix(head, []byte{0xfe, 0xff}):
		return Script{"UTF-16", utf16be, true}, nil
	}
	marked := bytes.HasPrefix(head, []byte("\ufeff"))
	var c census
	if err := c.count(r); err != nil {
		return Script{}, err
	}
	return c.judge(marked)
}

// count reads the file. Most files are UTF-8 or plain ASCII, and cost one fast
// look; the pairs of other encodings are counted beside it.
func (c *census) count(r io.Reader) error {
	buf, held := make([]byte, 1<<16), 0
	for {
		n, err := r.Read(buf[held:])
		p := buf[:held+n]
		last := errors.Is(err, io.EOF)
		if err != nil && !last {
			return err
		}
		if !last { // a character cut in two is judged with the next piece
			p = p[:len(p)-cut(p)]
		}
		c.piece(p)
		held = copy(buf, buf[len(p):held+n])
		if last {
			return nil
		}
	}
}

// cut is how many bytes at the end of p may go on in the next piece: those
// beyond ASCII, unless they go on for longer than any cell does.
func cut(p []byte) int {
	for i := 1; i <= len(p)/2; i++ {
		if p[len(p)-i] < 0x80 {
			return i - 1
		}
	}
	return 0
}

func (c *census) piece(p []byte) {
	c.lf = c.lf || bytes.IndexByte(p, '\n') >= 0
	if c.zeros > 0 || bytes.IndexByte(p, 0) >= 0 {
		for i, b := range p {
			if b == 0 {
				c.nulls[(c.read+i)%2]++
				c.zeros++
				continue
			}
			c.gap()
		}
	}
	c.read += len(p)
	for i := 0; i < len(p); {
		if p[i] < 0x80 {
			i++
			continue
		}
		end := i
		for end < len(p) && p[end] >= 0x80 {
			end++
		}
		c.run(p, i, min(end+1, len(p))) // a pair may end with a letter
		i = end
	}
}

// gap forgets zeros that follow one another: a disk or a copy has lost what stood there,
// and they say nothing of the encoding.
func (c *census) gap() {
	if c.zeros > 3 {
		c.nulls[0] -= c.zeros / 2
		c.nulls[1] -= c.zeros / 2
	}
	c.zeros = 0
}

// run counts p[from:to], bytes beyond ASCII and the one behind them.
func (c *census) run(p []byte, from, to int) {
	latin := from > 0 && isLetter(p[from-1]) || isLetter(p[to-1])
	for s := p[from:to]; len(s) > 0; {
		r, n := utf8.DecodeRune(s)
		switch {
		case r == utf8.RuneError && n == 1:
			c.broken++
		case n >= 3:
			c.wide++
		case n == 2 && (r >= 0x250 || !latin):
			c.narrow++
		}
		s = s[n:]
	}
	c.gb.count(p[from:to], commonGB)
	c.big5.count(p[from:to], commonBig5)
}

func isLetter(b byte) bool { return b|0x20 >= 'a' && b|0x20 <= 'z' }

// pairs counts characters of two bytes: the common ones of an encoding, and
// those that its texts hardly ever hold.
type pairs struct{ common, odd int }

func (c *pairs) count(p []byte, common func(lead, trail byte) bool) {
	for i := 0; i < len(p); i++ {
		switch {
		case p[i] < 0x80:
		case i+1 < len(p) && common(p[i], p[i+1]):
			c.common++
			i++
		case i+1 < len(p) && p[i+1] >= '0' && p[i+1] <= '9': // half of a rare character of GB18030
			i++
		default:
			c.odd++
			i++
		}
	}
}

// commonGB: the characters and signs of GB 2312, without its foreign letters.
func commonGB(lead, trail byte) bool {
	return trail >= 0xa1 && trail != 0xff && (lead >= 0xa1 && lead <= 0xa3 || lead >= 0xb0 && lead <= 0xf7)
}

// commonBig5: the signs and the frequently used characters of Big5.
func commonBig5(lead, trail byte) bool {
	return lead >= 0xa1 && lead <= 0xc6 && (trail >= 0xa1 && trail != 0xff || trail >= 0x40 && trail <= 0x7e)
}

func (c *census) judge(marked bool) (Script, error) {
	c.gap()
	few := c.read/100 + 1
	switch {
	case c.nulls[1] > few && c.nulls[0]*10 < c.nulls[1]:
		return Script{"UTF-16", utf16le, true}, nil
	case c.nulls[0] > few && c.nulls[1]*10 < c.nulls[0]:
		return Script{"UTF-16", utf16be, true}, nil
	case c.nulls[0]+c.nulls[1] > few:
		return Script{}, fmt.Errorf("the file is neither a text nor a spreadsheet that can be read here; %s", saveAs)
	case marked, c.broken == 0 && c.narrow == 0, c.wide > c.broken:
		return Script{"UTF-8", nil, c.lf}, nil
	case c.gb.odd <= c.big5.odd && c.gb.odd <= c.gb.common:
		return Script{"GB18030", simplifiedchinese.GB18030, c.lf}, nil
	case c.big5.odd < c.gb.odd && c.big5.odd <= c.big5.common:
		return Script{"Big5", traditionalchinese.Big5, c.lf}, nil
	}
	return Script{"UTF-8", nil, c.lf}, nil // what is broken in it costs the rows that hold it
}

const saveAs = `open it in a spreadsheet program and save it as an Excel workbook (.xlsx) or as "CSV UTF-8"`

// Decode hands out the text as UTF-8 without a byte order mark. What cannot be
// decoded comes out as U+FFFD, or as the broken bytes themselves.
func (s Script) Decode(in io.Reader) *bufio.Reader {
	if s.codec != nil {
		in = s.codec.NewDecoder().Reader(in)
	}
	r := bufio.NewReaderSize(in, MaxRowText)
	if head, _ := r.Peek(3); string(head) == "\ufeff" {
		_, _ = r.Discard(3) // it was just seen
	}
	return r
}

// ReadText reads a small file that people edit, such as one of settings, as UTF-8 without a
// byte-order mark, however their editor has saved it.
func ReadText(path string) ([]byte, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return DecodeText(raw)
}

// DecodeText is ReadText for a file in memory.
func DecodeText(raw []byte) ([]byte, error) {
	how, err := ScriptOf(bytes.NewReader(raw))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(how.Decode(bytes.NewReader(raw)))
}

// sniffed is how much of a text is looked at to tell its form.
const sniffed = 64 << 10

// Beginning is the first part of a text, without what is blank before it.
func Beginning(in Input, how Script) (string, error) {
	f, err := in.Open()
	if err != nil {
		return "", err
	}
	defer f.Close()
	p := make([]byte, sniffed)
	n, err := io.ReadFull(how.Decode(f), p)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return "", err
	}
	return strings.TrimLeftFunc(string(p[:n]), celltext.Invisible), nil
}
