package daykeys

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"qianma/internal/domain/moment"
)

// Life is how many days a key lasts, its own included.
const Life = 14

// Dir is the folder of the keys in a process's directory.
const Dir = "days"

// Day is a calendar day in China, counted from 1970.
type Day uint16

// DayOf returns the day that contains a time in Unix milliseconds.
func DayOf(at int64) Day { return Day(moment.DayOf(at)) }

// Start returns the midnight that begins the day, in Unix milliseconds.
func (d Day) Start() int64 { return moment.Day(d).Start() }

func (d Day) String() string { return moment.Day(d).String() }

// ParseDay undoes String.
func ParseDay(text string) (Day, bool) {
	t, _ := time.ParseInLocation(time.DateOnly, text, moment.Zone)
	d := DayOf(t.UnixMilli())
	return d, d.String() == text
}

// ID names a key. It begins with the day.
type ID [8]byte

// Day returns the day whose records the key encrypts.
func (id ID) Day() Day { return Day(binary.BigEndian.Uint16(id[:])) }

func (id ID) String() string { return hex.EncodeToString(id[:]) }

// Key encrypts one day's records. A day may have several keys, created on both sides of a network partition. If only a share
// of a key is known, the Key has only its ID.
type Key struct {
	ID     ID
	stored []byte // the day and the secret
	tags   []byte
	cipher.AEAD
}

const storedSize = 2 + 32

func mac(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(text))
	return h.Sum(nil)
}

func keyOf(stored []byte) *Key {
	block, _ := aes.NewCipher(mac(stored, "seal")) // neither fails for 32 bytes
	aead, _ := cipher.NewGCMWithRandomNonce(block)
	return &Key{ID(slices.Concat(stored[:2], mac(stored, "id"))), stored, mac(stored, "tag"), aead}
}

func newKey(d Day) *Key {
	stored := make([]byte, storedSize)
	rand.Read(stored)
	binary.BigEndian.PutUint16(stored, uint16(d))
	return keyOf(stored)
}

// Tag returns the keyed hash that replaces a name in an index.
func (k *Key) Tag(name string) [8]byte { return [8]byte(mac(k.tags, name)) }

// Index is a kind of record that can be looked up by person.
type Index string

// The indexes.
const (
	Trips  Index = "trips"
	Visits Index = "visits"
	Told   Index = "told"
)

// Indexes lists all indexes.
var Indexes = []Index{Trips, Visits, Told}

// Of returns the name under which a person's records are indexed.
func (i Index) Of(p [16]byte) string { return string(i) + string(p[:]) }

func (k *Key) isKnown() bool { return k.stored != nil }

const keySuffix, shareSuffix = ".key", ".share"

// suffixOf returns the file name suffix for a key or a share.
func suffixOf(content []byte) string {
	if len(content) == shareSize {
		return shareSuffix
	}
	return keySuffix
}

// Load reads the complete keys in a folder, and lists the files that are half written or half destroyed.
func Load(dir string) (keys []*Key, broken []string, err error) {
	keys, _, broken, err = load(dir)
	return slices.DeleteFunc(keys, func(k *Key) bool { return !k.isKnown() }), broken, err
}

// Shared names the keys of which a folder has only a share.
func Shared(dir string) (ids []ID, err error) {
	keys, _, _, err := load(dir)
	for _, k := range keys {
		if !k.isKnown() {
			ids = append(ids, k.ID)
		}
	}
	return ids, err
}

// load is Load, but also returns keys that have only a share, and each key's file by ID. A share beside its key is broken.
func load(dir string) (keys []*Key, files map[string][]byte, broken []string, err error) {
	entries, err := os.ReadDir(dir) // by name, so a key comes before its share
	files = map[string][]byte{}
	for _, f := range entries {
		if f.Name() == countFile || f.IsDir() {
			continue
		}
		raw, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if errors.Is(err, os.ErrNotExist) {
			continue
		} else if err != nil {
			return nil, nil, nil, err
		}
		var k *Key
		switch len(raw) {
		case storedSize:
			k = keyOf(raw)
		case shareSize:
			k = &Key{ID: ID(raw)}
		}
		if k == nil || k.ID.String()+suffixOf(raw) != f.Name() || files[k.ID.String()] != nil {
			broken = append(broken, f.Name())
			continue
		}
		keys, files[k.ID.String()] = append(keys, k), raw
	}
	return keys, files, broken, err
}

// shred overwrites a key's file before it removes it.
func shred(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	_, err = f.Write(make([]byte, shareSize))
	return errors.Join(err, f.Sync(), f.Close(), os.Remove(path))
}
