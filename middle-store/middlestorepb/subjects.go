package middlestorepb

import "github.com/cespare/xxhash/v2"

// PersonSubject returns the hash ("subject") that a store reports when a person's swabs or doses change.
func PersonSubject(person PersonID) uint32 {
	key := [1 + len(person)]byte{'p'}
	copy(key[1:], person[:])
	return uint32(xxhash.Sum64(key[:]))
}

// TubeSubject returns the hash that a store reports when a tube's results change.
func TubeSubject(tube string) uint32 {
	return uint32(xxhash.Sum64(append([]byte{'t', byte(len(tube))}, tube...)))
}

// SubjectFilter is a Bloom filter of subjects, and needs at least one word. A subject is a hash already, and sets
// three bits of one word. With a word for each subject, under one answer in a thousand is a false positive.
type SubjectFilter []uint64

// Add adds a subject.
func (f SubjectFilter) Add(subject uint32) { *f.word(subject) |= bitsOf(subject) }

// MayHave is true for every subject that was added, and for a few others.
func (f SubjectFilter) MayHave(subject uint32) bool { return bitsOf(subject)&^*f.word(subject) == 0 }

func (f SubjectFilter) word(subject uint32) *uint64 { return &f[uint64(subject)*uint64(len(f))>>32] }

func bitsOf(subject uint32) uint64 {
	mixed := subject * 0x9e3779b1 // the subjects of one word differ only in their low bits
	return 1<<(mixed>>26) | 1<<(mixed>>20%64) | 1<<(mixed>>14%64)
}
