package backup

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"filippo.io/age"
	"github.com/klauspost/compress/zstd"

	"qianma/cluster/problem"
)

// seal compresses raw with zstd, and encrypts it with age.
func seal(raw []byte, to recipients) ([]byte, error) {
	var out bytes.Buffer
	w, err := age.Encrypt(&out, to.keys...)
	if err != nil {
		return nil, err
	}
	z, err := zstd.NewWriter(w)
	if err != nil {
		return nil, err
	}
	_, err = z.Write(raw)
	err = errors.Join(err, z.Close(), w.Close())
	return out.Bytes(), err
}

// pieceMax bounds the decompressed size of a chunk.
const pieceMax = 256 << 20

func unseal(raw []byte, id keyring) ([]byte, error) {
	r, err := age.Decrypt(bytes.NewReader(raw), id.ids...)
	if err != nil {
		return nil, problem.Wrap(err, problem.Unauthenticated, "this key does not open the backup", "name the key that it was made with: --key FILE")
	}
	z, err := zstd.NewReader(r)
	if err != nil {
		return nil, err
	}
	defer z.Close()
	out, err := io.ReadAll(io.LimitReader(z, pieceMax+1))
	if len(out) > pieceMax {
		err = errors.New("it is larger than any that is written")
	}
	if err != nil {
		return nil, fmt.Errorf("a chunk of the backup cannot be read: %w", err)
	}
	return out, nil
}
