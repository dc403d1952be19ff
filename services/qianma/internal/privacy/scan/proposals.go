package scan

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"regexp"

	"qianma/display/displaypb"
)

// contactKey is the file of the key that display seals with.
const contactKey = "contact.key"

var errProposal = errors.New("it has a sealed proposal that does not open: put contact.key, and contact.key.old if there is one, beside the key of pseudonyms")

// proposals searches the sealed rows of each displaypb.ProposalMade in p. Other sealed records
// stand beside their person's pseudonym; these name nobody outside.
func (f *file) proposals(p []byte) {
	field := []byte("\xa2\x01") // of the fact; a length follows, then the proposal's id
	for {
		var found bool
		if _, p, found = bytes.Cut(p, field); !found {
			return
		}
		size, n := binary.Uvarint(p)
		if n <= 0 || size < 4 || size > uint64(len(p)-n) || string(p[n+2:n+4]) != "q_" {
			continue
		}
		var made displaypb.ProposalMade
		if made.Decode(p[n:n+int(size)]) != nil || len(made.Sealed) == 0 {
			continue
		}
		if f.wanted.vault == nil {
			f.fault = errProposal
		} else if rows, err := f.wanted.vault.Open(made.KeyID, made.Sealed, []byte(made.Proposal)); err != nil {
			f.fault = errProposal
		} else {
			f.searchBytes(rows)
		}
	}
}

var rowInLine = regexp.MustCompile(`"command":"([^"]+)`)

// proposalLines searches the proposals of release 0.2, whose rows are in base64. That hides a number, though no pseudonym.
func (f *file) proposalLines(raw []byte) error {
	f.searchBytes(raw)
	for _, found := range rowInLine.FindAllSubmatch(raw, -1) {
		row, _ := base64.StdEncoding.DecodeString(string(found[1])) // of a line that was cut, the beginning
		f.typed(row)
	}
	return nil
}
