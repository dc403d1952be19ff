package store

import (
	"bytes"
	"iter"
	"math"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
)

// Record is a record to encrypt. Records with the same Day, Group and Name are duplicates.
type Record struct {
	Day         daykeys.Day
	Group, Name string
	Index       string // may be empty
	Body        factpb.Body
}

// padding is the block size of plaintexts, so that a ciphertext's length does not reveal its venue or city.
const padding = 32

// Seal encrypts the record into a fact.
func (r Record) Seal(k *daykeys.Key) []byte {
	f := factpb.Sealed{Key: k.ID, Group: k.Tag(r.Group), Name: k.Tag(r.Group + "\x00" + r.Name)}
	if r.Index != "" {
		f.Index = k.Tag(r.Index)
	}
	text := factpb.Append(nil, r.Body)
	pad := padding - len(text)%padding
	f.Box = k.Seal(nil, nil, append(text, bytes.Repeat([]byte{byte(pad)}, pad)...), keyOf('r', f.Key[:], f.Group[:], f.Name[:]))
	return factpb.Append(nil, &f)
}

// Held is a read-only snapshot of the state, with the keys to decrypt it.
type Held struct {
	Rows machine.Reader
	Keys []*daykeys.Key
}

// Days narrows the keys to the days from first to last, inclusive.
func (h Held) Days(first, last daykeys.Day) Held {
	h.Keys = slices.DeleteFunc(slices.Clone(h.Keys), func(k *daykeys.Key) bool { return k.ID.Day() < first || k.ID.Day() > last })
	return h
}

// after returns an upper bound for all keys that begin with prefix.
func after(prefix []byte) []byte { return slices.Concat(prefix, bytes.Repeat([]byte{0xff}, 25)) }

func open(k *daykeys.Key, key, box []byte) factpb.Body {
	text, err := k.Open(nil, nil, box, key)
	if err != nil {
		return nil
	}
	return factpb.Decode(text[:len(text)-int(text[len(text)-1])])
}

// Group yields the records of a group, including erased people's. The loop's body must not read the store.
func (h Held) Group(name string) iter.Seq2[daykeys.Day, factpb.Body] {
	return func(yield func(daykeys.Day, factpb.Body) bool) {
		for _, k := range h.Keys {
			prefix, more := keyOf('r', k.ID[:], new(k.Tag(name))[:]), true
			h.Rows.Scan(prefix, after(prefix), func(key, box []byte) bool {
				more = yield(k.ID.Day(), open(k, key, box))
				return more
			})
			if !more {
				return
			}
		}
	}
}

// Indexed lists the records of one type under an index, including erased people's.
func Indexed[F factpb.Body](h Held, name string) (all []F) {
	for _, k := range h.Keys {
		var keys [][]byte
		prefix := keyOf('i', k.ID[:], new(k.Tag(name))[:])
		h.Rows.Scan(prefix, after(prefix), func(key, _ []byte) bool {
			keys = append(keys, keyOf('r', k.ID[:], key[len(prefix):]))
			return true
		})
		for _, key := range keys {
			box, _ := h.Rows.Get(key)
			if f, ok := open(k, key, box).(F); ok {
				all = append(all, f)
			}
		}
	}
	return all
}

// LacksKey reports whether any record from day first to last is encrypted with a missing key, as after a restore.
func (h Held) LacksKey(first, last daykeys.Day) (lacks bool) {
	for next, found := dayKey('r', first), first <= last; found && !lacks; {
		found = false
		h.Rows.Scan(next, dayKey('r', last+1), func(key, _ []byte) bool {
			id := daykeys.ID(key[1:])
			next, found = after(keyOf('r', id[:])), true
			lacks = !slices.ContainsFunc(h.Keys, func(k *daykeys.Key) bool { return k.ID == id })
			return false
		})
	}
	return lacks
}

// Erased is the time up to which a person's records are hidden.
func (h Held) Erased(p factpb.Person) int64 { return retention.ErasedUntil(h.Rows, p) }

func between[F factpb.Body](h Held, start, end []byte) iter.Seq[F] {
	return func(yield func(F) bool) {
		h.Rows.Scan(start, end, func(_, fact []byte) bool {
			f, ok := factpb.Decode(fact).(F)
			return !ok || yield(f)
		})
	}
}

// Consents returns a person's consents and withdrawals.
func (h Held) Consents(p factpb.Person) []*factpb.Consent {
	prefix := keyOf('c', p[:])
	return slices.Collect(between[*factpb.Consent](h, prefix, after(prefix)))
}

// Venue returns all facts about one venue. name is its county followed by its code.
func (h Held) Venue(name string) []*factpb.Venue { return slices.Collect(h.Venues(name+"\x00", "")) }

// Venues yields the facts about venues whose names begin with prefix, starting at the name from.
func (h Held) Venues(prefix, from string) iter.Seq[*factpb.Venue] {
	return between[*factpb.Venue](h, []byte("n"+max(prefix, from)), after([]byte("n"+prefix)))
}

// Outbreaks returns the latest outbreak period from display. Until there is one, COVID-19 counts as declared.
func (h Held) Outbreaks() *factpb.Outbreaks {
	for f := range between[*factpb.Outbreaks](h, []byte("o"), after([]byte("o"))) {
		return f
	}
	return &factpb.Outbreaks{Until: math.MaxInt64}
}

// Tallies yields the tallies from day first to last, inclusive.
func (h Held) Tallies(first, last daykeys.Day) iter.Seq[*factpb.Tally] {
	return between[*factpb.Tally](h, dayKey('t', first), dayKey('t', last+1))
}
