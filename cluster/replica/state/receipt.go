package state

import (
	"encoding/binary"
	"errors"

	"qianma/cluster/machine"
)

// Rows are run-length encoded: a count and a status, and where the status is not plain, its code. A
// batch that was accepted whole takes three bytes.

var errReceipt = errors.New("replica: malformed receipt")

const maxCode = 64

func AppendRows(dst []byte, rows []machine.Row) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(rows)))
	for i := 0; i < len(rows); {
		n := 1
		for i+n < len(rows) && rows[i+n] == rows[i] {
			n++
		}
		dst = binary.AppendUvarint(dst, uint64(n))
		dst = append(dst, byte(rows[i].Status), byte(len(rows[i].Code)))
		dst = append(dst, rows[i].Code...)
		i += n
	}
	return dst
}

func DecodeRows(p []byte) (rows []machine.Row, rest []byte, err error) {
	total, w := binary.Uvarint(p)
	if w <= 0 || total > MaxCommands {
		return nil, nil, errReceipt
	}
	p = p[w:]
	rows = make([]machine.Row, 0, total)
	for uint64(len(rows)) < total {
		n, w := binary.Uvarint(p)
		if w <= 0 || n == 0 || n > total-uint64(len(rows)) || len(p) < w+2 {
			return nil, nil, errReceipt
		}
		row := machine.Row{Status: machine.Status(p[w])}
		size := int(p[w+1])
		p = p[w+2:]
		if size > len(p) {
			return nil, nil, errReceipt
		}
		row.Code, p = string(p[:size]), p[size:]
		for range n {
			rows = append(rows, row)
		}
	}
	return rows, p, nil
}

// countFacts walks the rows at the front of p and counts the rows that became facts.
func countFacts(p []byte) (facts int, rest []byte, err error) {
	total, w := binary.Uvarint(p)
	if w <= 0 || total > MaxCommands {
		return 0, nil, errReceipt
	}
	p = p[w:]
	for total > 0 {
		n, w := binary.Uvarint(p)
		if w <= 0 || n == 0 || n > total || len(p) < w+2 || len(p) < w+2+int(p[w+1]) {
			return 0, nil, errReceipt
		}
		if s := machine.Status(p[w]); s == machine.Accepted || s == machine.Conflicts {
			facts += int(n)
		}
		total -= n
		p = p[w+2+int(p[w+1]):]
	}
	return facts, p, nil
}

// storedReceipt is a receipt as it is stored under its idempotency key.
type storedReceipt struct {
	body        [16]byte
	origin      uint32 // id of the origin in this store
	first, last uint64
	rows        []machine.Row
	encoded     []byte // the rows, if they are already encoded
}

func (s *storedReceipt) append(dst []byte) []byte {
	dst = append(dst, s.body[:]...)
	dst = binary.AppendUvarint(dst, uint64(s.origin))
	dst = binary.AppendUvarint(dst, s.first)
	dst = binary.AppendUvarint(dst, s.last-s.first)
	if s.encoded != nil {
		return append(dst, s.encoded...)
	}
	return AppendRows(dst, s.rows)
}

func decodeStoredReceipt(p []byte) (s storedReceipt, err error) {
	if len(p) < len(s.body) {
		return s, errReceipt
	}
	p = p[copy(s.body[:], p):]
	var n [3]uint64
	for i := range n {
		v, w := binary.Uvarint(p)
		if w <= 0 {
			return s, errReceipt
		}
		n[i], p = v, p[w:]
	}
	s.origin, s.first, s.last = uint32(n[0]), n[1], n[1]+n[2]
	s.rows, p, err = DecodeRows(p)
	if err == nil && len(p) != 0 {
		err = errReceipt
	}
	return s, err
}
