package web

import (
	"cmp"
	"crypto/sha256"
	"net/http"
	"net/url"
	"strings"
	"time"
	"uuid"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
)

// Bounds of a write's options.
const (
	MaxKey  = 128              // bytes of an idempotency key
	MaxWait = 30 * time.Second // for a level of the receipt
	// DefaultWait is how long a write waits for the other carrier when it does not say.
	DefaultWait = 5 * time.Second
)

// Options are a write's parameters besides its body.
type Options struct {
	Key    [16]byte // the header Idempotency-Key, as machine.KeyOf returns it
	Body   [16]byte // digest of method, path and body; zero without a key
	HasKey bool
	Ack    machine.Level // ReplicatedUnlessSilent if the write names none
	Wait   time.Duration // how long to wait for Replicated
	// Caller identifies the key's owner. It is "" if there is no pass, or if the key is unique.
	Caller string
	// UniqueKey reports that the key is a version 7 UUID, which no other caller would choose.
	UniqueKey bool

	slot *slot
}

// Rest releases the request's slot early, because the request will now only wait. It may be called
// after the work is done, until the handler returns.
func (o *Options) Rest() {
	if o.slot != nil {
		o.slot.release()
	}
}

// WriteOptions reads the header Idempotency-Key and the query parameters ack
// and wait. With a key the body is read, because its digest tells a repeat
// from another request under the same key.
func WriteOptions(r *http.Request) (Options, error) {
	o := Options{Ack: machine.ReplicatedUnlessSilent, Wait: DefaultWait, slot: &bodyOf(r).slot}
	if err := o.query(r.URL.RawQuery); err != nil {
		return Options{}, err
	}
	switch keys := r.Header["Idempotency-Key"]; {
	case len(keys) == 0:
		return o, nil
	case len(keys) > 1 || len(keys[0]) == 0 || len(keys[0]) > MaxKey || !isVisibleASCII(keys[0]):
		return Options{}, problem.New(problem.Malformed, "the Idempotency-Key is not 1 to 128 visible ASCII characters", "send one key for each request, such as a UUID of version 7")
	default:
		raw, err := Body(r)
		if err != nil {
			return Options{}, err
		}
		o.HasKey, o.Key, o.Body = true, machine.KeyOf(keys[0]), bodyDigest(r, raw)
		o.UniqueKey = isUUIDv7(keys[0], o.Key)
		if c := Visit(r).Caller; c != nil && !o.UniqueKey {
			o.Caller = strings.ToLower(c.Principal) + "\x00" + Visit(r).Home() + "\x00" + c.Unit
		}
	}
	return o, nil
}

// isUUIDv7 recognises a version 7 UUID by its stored key, because machine.KeyOf hashes every other
// text.
func isUUIDv7(text string, key [16]byte) bool {
	u, err := uuid.Parse(text)
	return err == nil && u == key
}

// parameter finds a name's value in a query. Unlike url.ParseQuery it does not allocate, and every booth's write has a query.
func parameter(query, name string) (value string, err error) {
	found := false
	for pair := range strings.SplitSeq(query, "&") {
		key, text, _ := strings.Cut(pair, "=")
		if key != name {
			continue
		}
		if found {
			return "", problem.New(problem.Malformed, "the parameter "+name+" appears twice", "send it once")
		}
		if value, err = url.QueryUnescape(text); err != nil {
			value = text // which no parameter accepts
		}
		found = true
	}
	return value, nil
}

func (o *Options) query(raw string) error {
	ack, errAck := parameter(raw, "ack")
	wait, errWait := parameter(raw, "wait")
	if err := cmp.Or(errAck, errWait); err != nil {
		return err
	}
	switch ack {
	case "":
	case "committed":
		o.Ack, o.Wait = machine.Committed, 0
	case "replicated":
		o.Ack = machine.Replicated
	default:
		return problem.New(problem.Invalid, "the parameter ack is neither committed nor replicated", "send ack=committed or ack=replicated")
	}
	if wait != "" {
		d, err := time.ParseDuration(wait)
		if err != nil || d < 0 || d > MaxWait {
			return problem.New(problem.Invalid, "the parameter wait is not a time of at most 30s", "send a number and a unit, such as wait=500ms or wait=5s")
		}
		o.Wait = d
	}
	return nil
}

// bodyDigest covers method and path too: the same key and bytes sent to
// another endpoint are another request.
func bodyDigest(r *http.Request, raw []byte) (d [16]byte) {
	h := sha256.New()
	var head strings.Builder
	head.WriteString(r.Method)
	head.WriteByte(0)
	head.WriteString(r.URL.Path)
	head.WriteByte(0)
	h.Write([]byte(head.String()))
	h.Write(raw)
	var sum [sha256.Size]byte
	copy(d[:], h.Sum(sum[:0]))
	return d
}
