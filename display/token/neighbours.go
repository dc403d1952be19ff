package token

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Neighbour is another province whose tokens are recognised. Its keys are never part of the
// province's own set, so it signs no gate list and no code of this province.
type Neighbour struct {
	Province string `json:"province"`
	Name     Name   `json:"name"`
	keys     *KeySet
}

// Name is a province's name in Chinese and English.
type Name struct {
	ZH string `json:"zh"`
	EN string `json:"en"`
}

// maxNeighbourKeys keeps the keys of all provinces together within maxKeySet.
const maxNeighbourKeys = 8

// NewNeighbour reads the key set that a province publishes, and takes its newest keys. That province's own neighbours are
// ignored.
func NewNeighbour(province string, name Name, published []byte) (Neighbour, error) {
	set, err := ParseKeySet(published)
	if err != nil {
		return Neighbour{}, err
	}
	set.keys = slices.DeleteFunc(set.keys, func(k Key) bool { return len(k.Carrier) > maxIssuer })
	slices.SortStableFunc(set.keys, func(a, b Key) int { return a.NotBefore.Compare(b.NotBefore) })
	set.keys = set.keys[max(0, len(set.keys)-maxNeighbourKeys):]
	return Neighbour{province, name, set}, nil
}

// Neighbours are all provinces whose tokens are recognised.
type Neighbours []Neighbour

// Publish writes the province's own keys with the neighbours' under "trusted", which ParseKeySet ignores.
func (all Neighbours) Publish(own *KeySet) ([]byte, error) {
	type trusted struct {
		Neighbour
		keySetJSON
	}
	doc := struct {
		keySetJSON
		Trusted []trusted `json:"trusted,omitempty"`
	}{keySetJSON: own.document()}
	for _, n := range all {
		doc.Trusted = append(doc.Trusted, trusted{n, n.keys.document()})
	}
	return json.Marshal(doc)
}

// ParseNeighbours reads the neighbours in a key set that Publish wrote.
func ParseNeighbours(published []byte) (all Neighbours, err error) {
	var doc struct{ Trusted []json.RawMessage }
	if err := json.Unmarshal(published, &doc); err != nil {
		return nil, fmt.Errorf("key set: %w", err)
	}
	for _, raw := range doc.Trusted {
		var n Neighbour
		if err := json.Unmarshal(raw, &n); err != nil {
			return nil, fmt.Errorf("key set: %w", err)
		}
		if n, err = NewNeighbour(n.Province, n.Name, raw); err != nil {
			return nil, err
		}
		all = append(all, n)
	}
	return all, nil
}

// Verify calls the function Verify with the province's own keys, and then with each neighbour's.
// by is the neighbour who signed the token; nil: none did.
func (all Neighbours) Verify(own *KeySet, text string, now time.Time) (c Claims, by *Neighbour, err error) {
	if c, err = Verify(own, text, now); !refusedFor(err, UnknownKey) {
		return c, nil, err
	}
	for i := range all {
		if theirs, theirErr := Verify(all[i].keys, text, now); !refusedFor(theirErr, UnknownKey, BadSignature) {
			return theirs, &all[i], theirErr
		}
	}
	return c, nil, err
}

func refusedFor(err error, reasons ...Reason) bool {
	refusal, ok := errors.AsType[*Refusal](err)
	return ok && slices.Contains(reasons, refusal.Reason)
}
