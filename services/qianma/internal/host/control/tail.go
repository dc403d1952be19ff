package control

import (
	"io"
	"os"
)

// tailMax is the maximum size of a log's tail.
const tailMax = 1 << 20

// Tail returns the end of a log, or the text of the error if the log cannot be read.
func Tail(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return err.Error()
	}
	defer f.Close()
	if info, err := f.Stat(); err == nil && info.Size() > tailMax {
		if _, err := f.Seek(-tailMax, io.SeekEnd); err != nil {
			return err.Error()
		}
	}
	raw, err := io.ReadAll(io.LimitReader(f, tailMax))
	if err != nil {
		return err.Error()
	}
	return string(raw)
}
