package grid

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"strings"

	"qianma/internal/sheet/lazyregexp"
)

// Input is a file's content, on disk, in memory or in an archive. It can be opened repeatedly.
type Input struct {
	Path  string
	Raw   []byte // the content, if there is no Path
	Entry int    // index in the zip archive, from 1; 0 means the file itself
	Gzip  bool   // the file is gzip-compressed

	Limits Limits
}

func (in Input) Open() (io.ReadCloser, error) {
	switch {
	case in.Entry > 0: // by index, because Chinese Windows writes names that are not UTF-8
		archive, closer, err := Input{Path: in.Path, Raw: in.Raw, Limits: in.Limits}.archive()
		if err != nil {
			return nil, err
		}
		entry, err := archive.File[in.Entry-1].Open()
		if err != nil {
			return nil, errors.Join(fmt.Errorf("the archive cannot be unpacked here (%w); unpack it first", err), closer.Close())
		}
		return unpacked(in.Limits.unpacked, entry, entry, closer), nil
	case in.Gzip:
		f, err := in.file()
		if err != nil {
			return nil, err
		}
		r, err := gzip.NewReader(f)
		if err != nil {
			return nil, errors.Join(err, f.Close())
		}
		return unpacked(in.Limits.unpacked, r, f), nil
	}
	return in.file()
}

func (in Input) Packed() bool { return in.Gzip || in.Entry > 0 }

// file opens the raw file, without decompressing it.
func (in Input) file() (io.ReadCloser, error) {
	if in.Path == "" {
		return io.NopCloser(bytes.NewReader(in.Raw)), nil
	}
	return os.Open(in.Path)
}

// randomFile is content opened for random access.
type randomFile struct {
	io.ReaderAt
	io.Closer
	size int64
}

// randomAccess opens the content for random access. Compressed content is first decompressed into a buffer.
func (in Input) randomAccess() (*randomFile, error) {
	if !in.Packed() && in.Path == "" {
		return &randomFile{bytes.NewReader(in.Raw), io.NopCloser(nil), int64(len(in.Raw))}, nil
	}
	f, err := in.Open()
	if err != nil {
		return nil, err
	}
	if file, is := f.(*os.File); is {
		info, err := file.Stat()
		if err != nil {
			return nil, errors.Join(err, f.Close())
		}
		return &randomFile{file, file, info.Size()}, nil
	}
	defer f.Close()
	b := &buffer{what: "the workbook in the archive", limits: in.Limits}
	if _, err := io.Copy(b, f); err != nil {
		return nil, errors.Join(err, b.Close())
	}
	return &randomFile{b, b, b.size}, nil
}

// readDirectory calls a library's open function on a container file, and fails if it reads more than most bytes: libraries
// keep the whole directory in memory.
func readDirectory[T any](f io.ReaderAt, most int64, open func(io.ReaderAt) (T, error)) (T, error) {
	r := &limitedReaderAt{f, most}
	files, err := open(r)
	if r.left < 0 {
		err = PastLimit("the file has too many parts: their list is longer than %d KiB; %s", most>>10, copyTable)
	}
	r.left = math.MaxInt64
	return files, err
}

type limitedReaderAt struct {
	io.ReaderAt
	left int64
}

func (r *limitedReaderAt) ReadAt(p []byte, at int64) (int, error) {
	if r.left -= int64(len(p)); r.left < 0 {
		return 0, errors.New("past the limit")
	}
	return r.ReaderAt.ReadAt(p, at)
}

func errArchiveTooLarge(bound int64) error {
	return PastLimit("the archive holds more than %d MiB; unpack it, and upload it in parts", bound>>20)
}

// limitedUnpacker reads decompressed content, and fails after bound bytes.
type limitedUnpacker struct {
	io.Reader
	bound   int64
	left    int64
	closers []io.Closer
}

func unpacked(bound int64, r io.Reader, closers ...io.Closer) *limitedUnpacker {
	return &limitedUnpacker{Reader: r, bound: bound, left: bound, closers: closers}
}

func (u *limitedUnpacker) Read(p []byte) (int, error) {
	n, err := u.Reader.Read(p)
	if u.left -= int64(n); u.left < 0 {
		return 0, errArchiveTooLarge(u.bound)
	}
	return n, err
}

func (u *limitedUnpacker) Close() (err error) {
	for _, c := range u.closers {
		err = errors.Join(err, c.Close())
	}
	return err
}

// Head returns up to the first n bytes of the content.
func (in Input) Head(n int) ([]byte, error) {
	f, err := in.Open()
	if err != nil {
		return nil, err
	}
	defer f.Close()
	p := make([]byte, n)
	n, err = io.ReadFull(f, p)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil
	}
	return p[:n], err
}

// unsupportedFormats lists the magic numbers of unsupported formats that users mistake for tables.
var unsupportedFormats = []struct {
	begins, name string
	archive      bool
}{
	{"%PDF", "a PDF document", false},
	{"\x89PNG", "a picture", false},
	{"\xff\xd8\xff", "a picture", false},
	{"GIF8", "a picture", false},
	{"Rar!", "a RAR archive", true},
	{"7z\xbc\xaf", "a 7-Zip archive", true},
	{`{\rtf`, "a text document (RTF)", false},
	{"SQLite format 3", "a database", false},
	{"ID;PWXL", "a SYLK file (.slk)", false},
	{"ID;PSCALC", "a SYLK file (.slk)", false},
	{"TABLE\r\n0,1", "a DIF file (.dif)", false},
	{"TABLE\n0,1", "a DIF file (.dif)", false},
}

// tarMark is the magic number of a tar archive, at offset tarMarkAt.
const (
	tarMark   = "ustar"
	tarMarkAt = 257
)

func CheckSupported(head []byte) error {
	for _, s := range unsupportedFormats {
		if bytes.HasPrefix(head, []byte(s.begins)) {
			if s.archive {
				return errMustUnpack(s.name)
			}
			return notTable(s.name)
		}
	}
	if len(head) > tarMarkAt && bytes.HasPrefix(head[tarMarkAt:], []byte(tarMark)) {
		return errMustUnpack("a tar archive")
	}
	return nil
}

func notTable(name string) error {
	return fmt.Errorf("this is %s, which is not read here; %s", name, saveAs)
}

func errMustUnpack(name string) error {
	return fmt.Errorf("this is %s, which is not read here; unpack it, and upload the files in it", name)
}

// WrongContent returns the error for another system's table or message, which has the wrong content.
func WrongContent(name string) error {
	return fmt.Errorf("this is %s, which is not read here; export a table with the columns that the file's kind has", name)
}

// archive opens the input as a zip archive. No entry decompresses to more than its declared size, so an oversized archive is
// rejected before any entry is decompressed.
func (in Input) archive() (*zip.Reader, io.Closer, error) {
	f, err := in.randomAccess()
	if err != nil {
		return nil, nil, err
	}
	z, err := readDirectory(f, maxDirectory, func(r io.ReaderAt) (*zip.Reader, error) { return zip.NewReader(r, f.size) })
	if err != nil {
		return nil, nil, errors.Join(damaged(err), f.Close())
	}
	left := uint64(in.Limits.unpacked)
	for _, entry := range z.File {
		if entry.UncompressedSize64 > left {
			return nil, nil, errors.Join(errArchiveTooLarge(in.Limits.unpacked), f.Close())
		}
		left -= entry.UncompressedSize64
	}
	return z, f, nil
}

// damaged wraps err as "the file is damaged", unless err is nil, a localError or a LimitError.
func damaged(err error) error {
	if _, local := errors.AsType[localError](err); err == nil || local || IsPastLimit(err) {
		return err
	}
	return fmt.Errorf("the file is damaged (%w); copy it again, or open it in the program that wrote it and save it again", err)
}

// auxiliaryFile matches the names of auxiliary files in an archive, such as a readme, which are not the table.
var auxiliaryFile = lazyregexp.New(`(?i)(^|/)(__MACOSX/|\.|thumbs\.db$|desktop\.ini$|[^/]*(readme|说明)[^/]*$)|\.(pdf|docx?|png|jpe?g|lnk|url)$`)

var tableName = lazyregexp.New(`(?i)(^|/)[^./][^/]*\.(csv|xlsx?|ods|json|hl7)$`)

// packing says what a zip archive contains.
type packing int

const (
	packsFile     packing = iota // a plain archive of one file
	PacksWorkbook                // an Excel workbook
	PacksDocument                // a LibreOffice document
)

// Look classifies a zip archive, which may itself be a workbook. entry is the index of a plain archive's only file, from 1.
// left is called for each table that is skipped because its name matches companion.
func (in Input) Look(left func(name string)) (entry int, of packing, err error) {
	archive, close, err := in.archive()
	if err != nil {
		return 0, packsFile, err
	}
	defer close.Close()
	p := partsOf(archive, close)
	switch main, err := p.main(); {
	case err != nil:
		return 0, packsFile, err
	case strings.HasSuffix(main, ".bin"):
		return 0, packsFile, notTable("a binary Excel workbook (.xlsb)")
	case strings.HasPrefix(main, "word/"):
		return 0, packsFile, notTable("a Word document")
	case main != "":
		return 0, PacksWorkbook, nil
	case p.has("content.xml"), p.has("encrypted-package"):
		return 0, PacksDocument, nil
	}
	files := 0
	for i, f := range archive.File {
		name := strings.ReplaceAll(f.Name, `\`, "/") // some programs write backslashes
		switch {
		case strings.HasPrefix(name, "Index/") && strings.HasSuffix(name, ".iwa"):
			return 0, packsFile, notTable("a Numbers spreadsheet")
		case f.FileInfo().IsDir(), auxiliaryFile.MatchString(name):
			if tableName.MatchString(name) {
				left(name)
			}
			continue
		case f.Flags&1 != 0:
			return 0, packsFile, errors.New("the archive is locked with a password; unpack it first")
		}
		entry = i + 1
		files++
	}
	switch {
	case files != 1:
		return 0, packsFile, fmt.Errorf("the archive holds %d files, and one is read at a time; unpack it, and upload them one by one or as a folder", files)
	case in.Packed():
		return 0, packsFile, errMustUnpack("an archive in an archive")
	}
	return entry, packsFile, nil
}

// InputAt returns the Input for the file at path.
func InputAt(path string) (Input, error) {
	info, err := os.Stat(path)
	if err != nil {
		return Input{}, err
	}
	return Input{Path: path, Limits: FileLimits(info.Size())}, nil
}

// InputOf returns the Input for a file in memory.
func InputOf(raw []byte) Input { return Input{Raw: raw, Limits: memoryLimits} }
