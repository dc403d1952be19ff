package fold

import "bytes"

// CacheTubes reads up to limit tubes into the cache, starting at the key from. It returns their number, and
// the key at which to continue, which is nil after the last tube. walk must cover TubeRows, and others
// serves all other reads. Both must read the same version of the store.
func (r *Reader) CacheTubes(walk Walker, others Iterator, from []byte, limit int) (tubes int, next []byte) {
	w := &tubeWalk{walk: walk, others: others, valid: walk.SeekGE(from)}
	for ; w.valid; tubes++ {
		key := walk.Key()
		w.tube = append(w.tube[:0], key[:Split(key)]...)
		if tubes == limit {
			return tubes, w.tube
		}
		r.begin(Window{})
		r.readTube(w, w.tube[2:])
		for w.isInTube() { // rows beyond maxTubeRows
			w.valid = walk.Next()
		}
	}
	return tubes, nil
}

// tubeWalk is an Iterator that reads the current tube's rows from a sequential walk, which saves a seek.
type tubeWalk struct {
	entry           // of walk or others, whichever the last Seek chose
	walk   Walker   // over all tubes
	others Iterator // for the tube's boxes and people
	tube   []byte   // the prefix of the tube being read

	valid   bool // walk is positioned at a row
	walking bool // the last Seek chose walk
}

func (w *tubeWalk) isInTube() bool { return w.valid && bytes.HasPrefix(w.walk.Key(), w.tube) }

// Seek implements Iterator. The tube itself can be sought only once.
func (w *tubeWalk) Seek(prefix []byte) bool {
	if w.walking = bytes.Equal(prefix, w.tube); w.walking {
		w.entry = w.walk
		return true
	}
	w.entry = w.others
	return w.others.Seek(prefix)
}

// Next implements Iterator.
func (w *tubeWalk) Next() bool {
	if !w.walking {
		return w.others.Next()
	}
	w.valid = w.walk.Next()
	return w.isInTube()
}

// Failed implements failer.
func (w *tubeWalk) Failed() bool { return hasFailed(w.walk) || hasFailed(w.others) }
