package stored

import "qianma/display/displaypb"

// MeasureIn decodes the fact in an entry that has a restriction, a list's row or a revision of either. It
// returns nil for other entries.
func MeasureIn(e Entry) (f displaypb.Body) {
	switch e.Tag { // each was decoded before it was stored
	case TagRestricted, TagRevised:
		f, _ = displaypb.Decode(e.Value)
	case TagProposed:
		f, _ = displaypb.Decode(e.Value[idSize+timeSize:])
	case TagAlone:
		f, _ = displaypb.Decode(e.Value[timeSize:])
	}
	return f
}
