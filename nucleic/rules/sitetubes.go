package rules

import (
	"bytes"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// SiteTubesOf lists the codes in a shard that are a nucleicpb.SiteTube of a printed number. It looks at no more
// than limit codes.
func SiteTubesOf(r machine.Reader, number string, limit int) (codes [][]byte) {
	wanted := nucleicpb.SiteTubePrefix(number)
	from := plainKey(nil, tableHead, []byte(wanted))
	r.Scan(from, append(bytes.Clone(from), 0xff), func(key, _ []byte) bool {
		if prefix, _ := nucleicpb.CutSiteTube(string(key[1:])); prefix == wanted {
			codes = append(codes, bytes.Clone(key[1:]))
		}
		limit--
		return limit > 0
	})
	return codes
}
