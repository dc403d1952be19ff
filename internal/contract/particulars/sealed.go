package particulars

import (
	"crypto/cipher"
	"encoding/binary"
	"encoding/hex"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/seal"
	"qianma/internal/domain/identity"
)

// KeyFile is the name of the ring among the province's secrets.
const KeyFile = "contact.key"

// Sealed is encrypted particulars:
//
//	1 byte   the Fields that they have
//	4 bytes  the ID of a key of the ring
//	2 bytes  the day of the sealing, since 1970
//	rest     nonce, ciphertext and tag of AES-256-GCM, with the pseudonym as additional data
//
// The cipher's key is derived from the ring's key and the day. A single key would reach GCM's limit of
// 2^32 random nonces after about a hundred records of each resident.
type Sealed []byte

const (
	keyOffset  = 1
	dayOffset  = 5
	headerSize = 7
)

// Fields returns the fields that the particulars have. It needs no key.
func (s Sealed) Fields() Fields {
	if len(s) < headerSize {
		return 0
	}
	return Fields(s[0])
}

// cipher returns the cipher that the header names.
func (s Sealed) cipher(ring *seal.Ring) (cipher.AEAD, error) {
	return ring.Derive(hex.EncodeToString(s[keyOffset:dayOffset]), "qianma particulars 1:"+string(s[dayOffset:headerSize]))
}

// Open decrypts a person's particulars. Its errors are those of seal.Ring.Open.
func (s Sealed) Open(ring *seal.Ring, person identity.Person) (Particulars, error) {
	if len(s) < headerSize {
		return Particulars{}, seal.ErrDamaged
	}
	aead, err := s.cipher(ring)
	if err != nil {
		return Particulars{}, err
	}
	plain, err := aead.Open(nil, nil, s[headerSize:], person[:])
	if err != nil {
		return Particulars{}, seal.ErrDamaged
	}
	return decode(plain), nil
}

// reloadEvery is how often a Sealer rereads its key, which may have arrived or been rotated.
const reloadEvery = 5 * time.Second

// Sealer encrypts particulars. Its key may arrive after the process has started, as it does in an upgrade.
type Sealer struct {
	path    string
	current atomic.Pointer[dayKey]
	loading sync.Mutex
}

type dayKey struct {
	loadedAt time.Time
	header   Sealed
	aead     cipher.AEAD
	err      error // why there is no aead
}

// NewSealer returns a sealer for the ring at path, which need not exist yet.
func NewSealer(path string) *Sealer { return &Sealer{path: path} }

// Err returns the reason why nothing can be sealed, or nil.
func (s *Sealer) Err(now time.Time) error { return s.keyAt(now).err }

// Seal encrypts a person's particulars, and reuses the memory of buffer. The result is empty if p is
// empty, or if Err is not nil.
func (s *Sealer) Seal(buffer, person []byte, p Particulars, now time.Time) Sealed {
	key := s.keyAt(now)
	if key.err != nil || p.Fields() == 0 {
		return buffer[:0]
	}
	buffer = p.encode(append(buffer[:0], key.header...))
	buffer[0] = byte(p.Fields())
	return key.aead.Seal(buffer[:headerSize], nil, buffer[headerSize:], person) // in place
}

func (k *dayKey) isFresh(now time.Time) bool {
	return k != nil && now.Sub(k.loadedAt).Abs() < reloadEvery
}

func (s *Sealer) keyAt(now time.Time) *dayKey {
	if key := s.current.Load(); key.isFresh(now) {
		return key
	}
	s.loading.Lock()
	defer s.loading.Unlock()
	last := s.current.Load()
	if last.isFresh(now) {
		return last
	}
	next := s.load(now)
	if next.err != nil && last != nil && last.err == nil { // a failed read must not lose anybody's particulars
		next = *last
	}
	next.loadedAt = now
	s.current.Store(&next)
	return &next
}

func (s *Sealer) load(now time.Time) (key dayKey) {
	const secondsPerDay = 24 * 60 * 60
	ring, err := seal.Load(s.path)
	if err != nil {
		return dayKey{err: err}
	}
	key.header, _ = hex.AppendDecode(make([]byte, keyOffset), []byte(ring.Keys()[0])) // an ID is hex
	key.header = binary.BigEndian.AppendUint16(key.header, uint16(now.Unix()/secondsPerDay))
	key.aead, key.err = key.header.cipher(ring)
	return key
}
