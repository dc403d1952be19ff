package upload

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// numbered returns the nth name for a file: day.csv, day-2.csv, day-3.csv.
func numbered(path string, n int) string {
	if n == 1 {
		return path
	}
	ext := filepath.Ext(path)
	return fmt.Sprintf("%s-%d%s", strings.TrimSuffix(path, ext), n, ext)
}

// renameFree renames a file to the first numbered name that is free.
func renameFree(from, to string) error {
	for n := 1; ; n++ {
		if err := renameNew(from, numbered(to, n)); !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
}

// checksum is the digest of a file's content.
type checksum [sha256.Size]byte

func checksumOf(path string) (checksum, error) {
	f, err := os.Open(path)
	if err != nil {
		return checksum{}, err
	}
	defer f.Close()
	h := sha256.New()
	_, err = io.Copy(h, f)
	return checksum(h.Sum(nil)), err
}

// matches reports whether a file can be read and has this content.
func (c checksum) matches(path string) bool {
	sum, err := checksumOf(path)
	return err == nil && sum == c
}

// sameContent reports whether b is a regular file with the same content as a.
func sameContent(a, b string) bool {
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	if second, err := os.Lstat(b); err != nil || !second.Mode().IsRegular() || second.Size() != first.Size() {
		return false
	}
	sum, err := checksumOf(a)
	return err == nil && sum.matches(b)
}

// isEmptyFile reports whether path is an empty regular file.
func isEmptyFile(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.Mode().IsRegular() && info.Size() == 0
}

// unchanged reports whether path is still the file that before describes, with the same size and mtime.
func unchanged(path string, before fs.FileInfo) bool {
	now, err := os.Stat(path)
	return err == nil && os.SameFile(before, now) && now.Size() == before.Size() && now.ModTime().Equal(before.ModTime())
}
