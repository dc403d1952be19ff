package findings

import (
	"encoding/json"
	"fmt"
	"slices"

	"qianma/cluster/machine"
	pb "qianma/nucleic/nucleicpb"
)

// MethodDiseases is display's RPC method that lists the published diseases and outbreaks. News reads its response.
const MethodDiseases = "display.diseases"

// Document is the part of a disease's file that nucleic stores. Labs see it as display wrote it.
type Document struct {
	Name  json.RawMessage   `json:"name"`
	Tests []json.RawMessage `json:"tests"`
}

// test is the part of a published test that validation needs.
type test struct {
	ID     string  `json:"id"`
	Number *number `json:"number"`
}

// Listing is a shard's copy of the diseases and outbreaks that display has published.
type Listing struct {
	Documents map[string]Document
	Outbreaks pb.Outbreaks

	tests map[[2]string]test // by disease and id
}

// ReadListing reads a shard's listing.
func ReadListing(r machine.Reader) *Listing {
	l := &Listing{Documents: map[string]Document{}, Outbreaks: pb.Outbreaks{}, tests: map[[2]string]test{}}
	r.Scan([]byte{tableListed}, []byte{tableListed + 1}, func(_, raw []byte) bool {
		var d Document
		if m := decodeCopy(raw).Listed; len(m.Outbreak) > 0 {
			l.Outbreaks.Add(m)
		} else if json.Unmarshal(m.Document, &d) == nil {
			l.addDocument(string(m.Disease), d)
		}
		return true
	})
	return l
}

func (l *Listing) addDocument(disease string, d Document) {
	l.Documents[disease] = d
	for _, raw := range d.Tests {
		var t test
		if json.Unmarshal(raw, &t) == nil {
			l.tests[[2]string{disease, t.ID}] = t
		}
	}
}

// MayKeep reports whether a published disease has ever had an outbreak. Until then no Found or Sampled is stored.
func (l *Listing) MayKeep() bool {
	for disease := range l.Outbreaks {
		if disease != pb.COVID19 {
			return true
		}
	}
	return false
}

// wouldStore reports whether a finding or swab dated at would be stored now, and not only counted.
func (l *Listing) wouldStore(disease []byte, at, now int64) bool {
	return l.Outbreaks.InForce(string(disease), now) && l.Outbreaks.Expiry(disease, at) > now
}

// otherInForce reports whether a disease other than COVID-19 has an outbreak.
func (l *Listing) otherInForce(now int64) bool {
	for disease := range l.Outbreaks {
		if disease != pb.COVID19 && l.Outbreaks.InForce(disease, now) {
			return true
		}
	}
	return false
}

func isNewer(r machine.Reader, m *pb.Listed) bool {
	existing, ok := r.Get(nameKey(tableListed, m.Disease, m.Outbreak))
	return !ok || m.Replaces(&decodeCopy(existing).Listed)
}

// News returns the commands that bring a shard up to date with a response of MethodDiseases.
// The commands delete nothing, so a display that lags or was emptied does no harm.
func News(r machine.Reader, answer []byte) (commands [][]byte, err error) {
	var in struct {
		Diseases []struct {
			Document
			ID          string `json:"id"`
			PublishedAt int64  `json:"published_at"`
			Outbreaks   []struct {
				ID        string `json:"id"`
				From      int64  `json:"from"`
				Until     int64  `json:"until"`
				DecidedAt int64  `json:"decided_at"`
			} `json:"outbreaks"`
		} `json:"diseases"`
	}
	if err := json.Unmarshal(answer, &in); err != nil {
		return nil, fmt.Errorf("not an answer of %s: %w", MethodDiseases, err)
	}
	var all []pb.Listed
	for _, d := range in.Diseases {
		if d.ID != pb.COVID19 && len(d.Tests) > 0 {
			document, _ := json.Marshal(d.Document) // it was read as JSON
			all = append(all, pb.Listed{Disease: []byte(d.ID), DecidedAt: d.PublishedAt, Document: document})
		}
		for _, o := range d.Outbreaks {
			all = append(all, pb.Listed{Disease: []byte(d.ID), DecidedAt: o.DecidedAt, Outbreak: []byte(o.ID), From: o.From, Until: o.Until})
		}
	}
	for _, m := range slices.DeleteFunc(all, func(m pb.Listed) bool { return !isNewer(r, &m) }) {
		commands = append(commands, m.AppendFact(nil))
	}
	return commands, nil
}
