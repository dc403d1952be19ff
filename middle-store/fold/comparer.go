package fold

import (
	"bytes"

	"github.com/cockroachdb/pebble/v2"
)

// Comparer orders keys bytewise and splits off their prefixes, so that Pebble can keep Bloom filters of
// prefixes. Its name is recorded in the store's files.
var Comparer = &pebble.Comparer{
	Name:                 "qianma.middlestore.v1",
	Split:                Split,
	Compare:              bytes.Compare,
	Equal:                bytes.Equal,
	ComparePointSuffixes: bytes.Compare,
	CompareRangeSuffixes: bytes.Compare,
	AbbreviatedKey:       pebble.DefaultComparer.AbbreviatedKey,
	Separator:            pebble.DefaultComparer.Separator,
	Successor:            pebble.DefaultComparer.Successor,
	FormatKey:            pebble.DefaultComparer.FormatKey,
}
