package scan

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"regexp"

	"qianma/display/displaypb"
)

// contactKey is the file of the key with which display encrypts records.
const contactKey = "contact.key"

var errProposal = errors.New("it has a sealed proposal that does not open: put contact.key, and contact.key.old if there is one, beside the key of pseudonyms")

// searchProposals decrypts and searches the rows of each displaypb.ProposalMade in p. Other encrypted records are
// stored next to their person's pseudonym, but a proposal has no pseudonym outside its encrypted rows.
func (f *file) searchProposals(p []byte) {
	field := []byte("\xa2\x01") // the fact's field tag; a length follows, then the proposal's id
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

// searchProposalLines searches the proposals of release 0.2, whose rows are in base64. The ordinary search finds a
// pseudonym in base64, but not a document number.
func (f *file) searchProposalLines(raw []byte) error {
	f.searchBytes(raw)
	for _, found := range rowInLine.FindAllSubmatch(raw, -1) {
		row, _ := base64.StdEncoding.DecodeString(string(found[1])) // a truncated line still yields its beginning
		f.searchNumberVariants(row)
	}
	return nil
}
