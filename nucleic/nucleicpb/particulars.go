package nucleicpb

import (
	"bytes"

	"google.golang.org/protobuf/encoding/protowire"
)

// tagParticulars begins the field of a Fact that follows its message: see nucleic.proto.
var tagParticulars = protowire.AppendTag(nil, 1000, protowire.BytesType)

// AppendParticulars adds a person's encrypted particulars to the fact or command at the end of dst.
// It adds nothing if they are empty.
func AppendParticulars(dst, sealed []byte) []byte {
	if len(sealed) == 0 {
		return dst
	}
	return protowire.AppendBytes(append(dst, tagParticulars...), sealed)
}

// CutParticulars undoes AppendParticulars. sealed is nil if the fact has none. Both results alias fact.
func CutParticulars(fact []byte) (bare, sealed []byte) {
	_, _, end := protowire.ConsumeField(fact)
	if end < 0 {
		return fact, nil
	}
	field, found := bytes.CutPrefix(fact[end:], tagParticulars)
	if !found {
		return fact, nil
	}
	sealed, n := protowire.ConsumeBytes(field)
	if n != len(field) {
		return fact, nil
	}
	return fact[:end:end], sealed
}
