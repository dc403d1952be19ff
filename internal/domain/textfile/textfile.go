// Package textfile decodes the text files that users give Qianma: tables, lists and settings.
//
// A byte order mark names UTF-8 or UTF-16. Unmarked bytes are UTF-8 if all of them are valid in it, and otherwise
// GB18030, which Chinese editions of Windows write. No other encoding is guessed: the sender has to name it.
package textfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"qianma/cluster/problem"
)

// NewReader returns the text of r in UTF-8, without its byte order mark. unmarked decodes a text that has no mark.
// Undecodable bytes come out as U+FFFD, or unchanged.
func NewReader(r io.Reader, unmarked transform.Transformer) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(unmarked))
}

// EncodingOf chooses between UTF-8 and GB18030 for NewReader. It reads the whole file, because the first Chinese
// name may be on the last line. An unmarked file that is valid in neither encoding is refused.
func EncodingOf(open func() (io.ReadCloser, error)) (encoding.Encoding, error) {
	utf8Line, err := firstUndecodableLine(open, encoding.UTF8Validator)
	if err != nil || utf8Line == 0 {
		return encoding.Nop, err
	}
	gbLine, err := firstUndecodableLine(open, simplifiedchinese.GB18030.NewDecoder())
	if err != nil || gbLine == 0 {
		return simplifiedchinese.GB18030, err
	}
	return nil, undecodable(max(utf8Line, gbLine)) // the file's real encoding gets further
}

// firstUndecodableLine returns 0 if the whole file can be decoded.
func firstUndecodableLine(open func() (io.ReadCloser, error), unmarked transform.Transformer) (int, error) {
	f, err := open()
	if err != nil {
		return 0, err
	}
	defer f.Close()
	text := bufio.NewReader(NewReader(f, unmarked))
	replacesFaults := unmarked != encoding.UTF8Validator // valid UTF-8 may hold U+FFFD itself
	for line, previous := 1, rune(0); ; {
		r, _, err := text.ReadRune()
		switch {
		case r == '\r', r == '\n' && previous != '\r':
			line++
		case r == utf8.RuneError && replacesFaults:
			return line, nil
		case err == nil:
		case errors.Is(err, io.EOF):
			return 0, nil
		case errors.Is(err, encoding.ErrInvalidUTF8):
			return line, nil
		default:
			return 0, err
		}
		previous = r
	}
}

func undecodable(line int) error {
	return problem.New(problem.Malformed, fmt.Sprintf("line %d has bytes that are neither UTF-8 nor GB18030 text", line), "type that line again, or save the file as UTF-8")
}

// Decode returns a file's text in UTF-8. It refuses any undecodable byte.
func Decode(raw []byte) ([]byte, error) {
	enc, err := EncodingOf(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(raw)), nil })
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(NewReader(bytes.NewReader(raw), enc.NewDecoder()))
	if at := bytes.IndexRune(text, utf8.RuneError); at >= 0 && !utf8.Valid(raw) { // EncodingOf trusts a marked file
		return nil, undecodable(1 + bytes.Count(text[:at], []byte("\n")))
	}
	return text, err
}

// Read is Decode for the file at path. A refusal names the file.
func Read(path string) ([]byte, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	text, err := Decode(raw)
	if err != nil {
		fault := problem.From(err)
		return nil, problem.New(fault.Code, path+": "+fault.Message, fault.Fix)
	}
	return text, nil
}
