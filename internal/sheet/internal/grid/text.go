package grid

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"golang.org/x/text/encoding"

	"qianma/internal/domain/textfile"
	"qianma/internal/sheet/internal/celltext"
)

// Text describes a text file's encoding and line ends.
type Text struct {
	encoding encoding.Encoding // applies unless the file has a byte order mark
	LF       bool              // lines end with \n; else with \r, as on old Macs
}

// sniffBytes is the number of bytes inspected to detect a text's format.
const sniffBytes = 64 << 10

const saveAs = `open it in a spreadsheet program and save it as an Excel workbook (.xlsx) or as "CSV UTF-8"`

// SniffText returns how a text is written, and its beginning without leading blanks. named is the encoding that the
// sender has named, or nil.
func SniffText(in Input, named encoding.Encoding) (t Text, begins string, err error) {
	if t.encoding = named; named == nil {
		if t.encoding, err = textfile.EncodingOf(in.Open); err != nil {
			return t, "", err
		}
	}
	f, err := in.Open()
	if err != nil {
		return t, "", err
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(t.Decode(f), sniffBytes))
	if err != nil {
		return t, "", err
	}
	begins = strings.TrimRight(string(head), "\x00") // a file may end in zeros after a disk failure
	if firstLine, _, _ := strings.Cut(begins, "\n"); strings.Contains(firstLine, "\x00") {
		return t, "", fmt.Errorf("the file is neither a text nor a spreadsheet that can be read here; %s", saveAs)
	}
	t.LF = strings.Contains(begins, "\n") || !strings.Contains(begins, "\r")
	return t, strings.TrimLeftFunc(begins, celltext.Invisible), nil
}

// Decode returns the text in UTF-8. Undecodable bytes in a marked or named encoding reject only their own row.
func (t Text) Decode(in io.Reader) *bufio.Reader {
	return bufio.NewReaderSize(textfile.NewReader(in, t.encoding.NewDecoder()), MaxRowText)
}
