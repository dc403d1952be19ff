package scan

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/klauspost/compress/s2"

	"qianma/services/qianma/internal/backup"
	"qianma/services/qianma/internal/upload"
)

const (
	windowBytes = 256 << 10 // how much of a plain file is searched at a time
	wholeMax    = 1 << 30   // the largest file that is unpacked in memory
	depthMax    = 4         // the deepest nesting of archives
)

var (
	errLarge     = errors.New("it is too large, or packed too often, to be unpacked here")
	errEncrypted = errors.New("it is encrypted: name its folder with --backups")

	// foreignMagic lists the first bytes of formats that could be mistaken for text or for a NATS block: zstd, xz,
	// bzip2, 7z, rar, NATS's compressed blocks, lz4, snappy, PDF, old or encrypted Office files, and files encrypted by
	// OpenSSL, age or PGP.
	foreignMagic = []string{
		"\x28\xb5\x2f\xfd", "\xfd7zXZ", "BZh", "7z\xbc\xaf", "Rar!", "cmp\x01", "\x04\x22\x4d\x18", "\xff\x06\x00\x00sNaPpY", "%PDF-",
		"\xd0\xcf\x11\xe0", "Salted__", "-----BEGIN AGE ", "-----BEGIN PGP MESSAGE",
	}
	walName = regexp.MustCompile(`^[0-9]{6,15}\.log$`) // a segment of the audit log has 16 digits
)

// file is the state of the search of one file.
type file struct {
	path        string
	size        int64
	wanted      *targets
	pieces      *backup.Opener // nil outside a folder of backups
	audit       bool           // hits count as being in an audit log
	hits        map[hit]int
	variantHits map[int]bool // the input lines of the targets that were found in another spelling or in UTF-16
	fault       error        // why the file was not searched completely
}

type hit struct {
	line int
	as   Kind
}

func (f *file) read() error {
	in, err := os.Open(f.path)
	if err != nil {
		return err
	}
	defer in.Close()
	f.variantHits = map[int]bool{}
	f.searchBytes([]byte(f.path))
	err = f.searchContent(f.path, in, 0)
	for line := range f.variantHits {
		f.hits[hit{line, Copy}] = max(1, f.hits[hit{line, Copy}])
	}
	return cmp.Or(err, f.fault)
}

// searchContent searches a file or a member of an archive. It detects the format from the name and the first
// bytes.
func (f *file) searchContent(path string, r io.Reader, depth int) error {
	in := bufio.NewReaderSize(r, windowBytes)
	head, err := in.Peek(512)
	if err != nil && err != io.EOF {
		return err
	}
	begins := func(magic string) bool { return bytes.HasPrefix(head, []byte(magic)) }
	var unpack func([]byte) error
	switch name := filepath.Base(path); {
	case len(head) == 0:
		return nil
	case depth > depthMax:
		return errLarge
	case strings.HasSuffix(name, ".sst"):
		unpack = f.searchTable
	case walName.MatchString(name):
		unpack = f.searchWAL
	case strings.HasPrefix(name, "MANIFEST-"):
		unpack = f.searchManifest
	case strings.HasSuffix(name, ".blk") && strings.Contains(path, "_js_"):
		unpack = f.searchNATSLog
	case name == "proposals" || name == "proposals.new":
		unpack = f.searchProposalLines
	case upload.IsSpooled(path):
		unpack = func(raw []byte) error { return upload.Unseal(path, raw, f.searchBytes) }
	case begins("age-encryption.org/"):
		unpack = f.searchBackupPiece
	case begins("PK\x03\x04"):
		unpack = func(raw []byte) error { return cmp.Or(f.searchZip(raw, depth+1), errForeign) }
	case begins("\x1f\x8b\x08"):
		return cmp.Or(f.searchGzip(path, in, depth+1), errForeign)
	case len(head) == 512 && string(head[257:262]) == "ustar":
		return cmp.Or(f.searchTar(in, depth+1), errForeign)
	case slices.ContainsFunc(foreignMagic, begins):
		return cmp.Or(f.searchStream(in, false), errForeign)
	case strings.HasSuffix(name, ".blk"): // read it whole, because a proposal may be longer than a window
		unpack = func(raw []byte) error { f.searchBytes(raw); return nil }
	case name == "ledger" && begins(`{"run":`): // the ledger of a load run, which may be in any folder
		return f.searchStream(in, true)
	default:
		return f.searchStream(in, ownBinary.MatchString(path) || begins("\x7fELF") && ownProgram.MatchString(path))
	}
	raw, err := io.ReadAll(io.LimitReader(in, wholeMax))
	if len(raw) == wholeMax {
		return errLarge
	}
	return cmp.Or(err, unpack(raw))
}

// searchStream searches in overlapping windows, so that each match is seen with its context. Only matches that
// start in p[from:to] count, so no match counts twice. Unless the format is Qianma's own, the content must be
// text.
func (f *file) searchStream(in *bufio.Reader, ownFormat bool) error {
	const overlap = 16 << 10
	for from := 0; ; from = overlap {
		p, err := in.Peek(windowBytes)
		to := len(p)
		if err == nil {
			to -= overlap
		}
		if !ownFormat && f.fault == nil && !isText(p, from, to) {
			f.fault = errForeign
		}
		if !ownFormat && f.fault == nil {
			f.searchUTF16(p)
		}
		f.searchNumberVariants(p)
		f.wanted.find(p, func(line, at, end int) {
			if at >= from && at < to {
				f.countHit(line, inTombstone(p, at, end))
			}
		})
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		_, _ = in.Discard(len(p) - 2*overlap) // cannot fail: the bytes are buffered
	}
}

func (f *file) searchBytes(p []byte) {
	f.searchProposals(p)
	f.searchNumberVariants(p)
	f.wanted.find(p, func(line, at, end int) { f.countHit(line, inTombstone(p, at, end)) })
}

func (f *file) searchKeys(p []byte) {
	f.wanted.find(p, func(line, at, _ int) { f.countHit(line, isTombstoneKey(p[:at])) })
}

func (f *file) countHit(line int, tombstone bool) {
	switch {
	case f.audit:
		f.hits[hit{line, Audit}]++
	case tombstone:
		f.hits[hit{line, Tombstone}]++
	default:
		f.hits[hit{line, Copy}]++
	}
}

func (f *file) searchBackupPiece(raw []byte) (err error) {
	if f.pieces == nil {
		return errEncrypted
	}
	defer func(was bool) { f.audit = was }(f.audit)
	raw, f.audit, err = f.pieces.Open(raw)
	f.searchBytes(raw)
	return err
}

// searchNATSLog searches the raft log of a replicated stream. A large message is stored as length(4) type(1)
// operation(1), followed by its s2-compressed body. Every offset is tried, so that entries around a truncated
// entry are found too.
func (f *file) searchNATSLog(raw []byte) error {
	const head, smallest, largest = 6, 8 << 10, 16 << 20
	var message []byte
	read := 0
	for at := 0; at+head < len(raw); at++ {
		end := at + 4 + int(binary.LittleEndian.Uint32(raw[at:]))
		if raw[at+4] != 0 || end <= at+head || end > len(raw) {
			continue
		}
		n, err := s2.DecodedLen(raw[at+head : end])
		if err != nil || n < smallest || n > largest {
			continue
		}
		message = slices.Grow(message, n)
		if whole, err := s2.Decode(message[:n], raw[at+head:end]); err == nil {
			f.searchBytes(raw[read:at])
			f.searchBytes(whole)
			read, at = end, end-1
		}
	}
	f.searchBytes(raw[read:])
	return nil
}

func (f *file) searchGzip(path string, r io.Reader, depth int) error {
	z, err := gzip.NewReader(r)
	if err != nil {
		return err
	}
	f.searchBytes([]byte(z.Name + "\n" + z.Comment))
	return f.searchContent(strings.TrimSuffix(path, ".gz"), z, depth)
}

func (f *file) searchTar(r *bufio.Reader, depth int) (fault error) {
	for archive := tar.NewReader(r); ; {
		part, err := archive.Next()
		if err == io.EOF {
			return cmp.Or(fault, f.searchAfterTar(r, depth))
		} else if err != nil {
			return err
		}
		f.searchBytes([]byte(part.Name + "\n" + part.Linkname))
		fault = cmp.Or(fault, f.searchContent(f.path+"/"+part.Name, archive, depth))
	}
}

// searchAfterTar searches the data after an archive's padding, such as an appended archive.
func (f *file) searchAfterTar(r *bufio.Reader, depth int) error {
	for {
		switch next, err := r.Peek(1); {
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		case next[0] != 0:
			return f.searchContent(f.path, r, depth)
		}
		_, _ = r.Discard(1) // cannot fail: the byte is buffered
	}
}

func (f *file) searchZip(raw []byte, depth int) error {
	archive, fault := zip.NewReader(bytes.NewReader(raw), int64(len(raw)))
	if fault != nil {
		return fault
	}
	f.searchBytes([]byte(archive.Comment))
	for _, part := range archive.File {
		f.searchBytes([]byte(part.Name + "\n" + part.Comment))
		r, err := part.Open()
		if err == nil {
			err = cmp.Or(f.searchContent(f.path+"/"+part.Name, r, depth), r.Close())
		}
		fault = cmp.Or(fault, err)
	}
	return fault
}
