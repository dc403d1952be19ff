//go:build system

package systemtest

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"
)

var exchangeArrivals = flag.Int("exchange.arrivals", 100_000, "how many people arrive in BenchmarkTravelDay")

// BenchmarkTravelDay has people arrive, and each be swabbed and reported five times where they came from: ten
// statements after the first. It reports the CPU time of all processes of each province, idling and the uploads included.
func BenchmarkTravelDay(b *testing.B) {
	const swabs = 5
	people := *exchangeArrivals
	// Access is observed: one officer's pass could name only 600 people a minute.
	from := &peerWorld{world: startObserving(b, "--name", "tianjin", "--division", "120000"), division: "120000"}
	to := &peerWorld{world: startObserving(b, "--name", "guizhou", "--division", "520000"), division: "520000"}
	for _, w := range []*peerWorld{from, to} {
		w.must("exchange", "card", "--name", "省", "--telephone", "12345", "--out", w.data+".card")
	}
	for w, other := range map[*peerWorld]*peerWorld{from: to, to: from} {
		w.must("exchange", "trust", other.data+".card", "--quota", "1000000", "--operator", "one", "--approver", "two")
	}
	measure := func(what string, count int, do func()) {
		sender, receiver := from.cpuSeconds(), to.cpuSeconds()
		do()
		b.ReportMetric(1000*(from.cpuSeconds()-sender)/float64(count), "sender-ms/"+what)
		b.ReportMetric(1000*(to.cpuSeconds()-receiver)/float64(count), "receiver-ms/"+what)
	}
	var sample []string
	for n := people - 1; n >= 0; n -= max(1, people/50) {
		sample = append(sample, to.pseudonym(n))
	}
	await := func(word string, times int) {
		for _, person := range sample {
			eventually(b, "the statements have come", func() bool {
				var raw json.RawMessage
				to.get("mobile-display-1", "/v1/arrivals?person="+person, &raw)
				return bytes.Count(raw, []byte(word)) == times
			})
		}
	}
	measure("arrival", people, func() { to.receivesAll(people, from); await(`"heard"`, 1) })
	measure("statement", 2*swabs*people, func() {
		for round := 1; round <= swabs; round++ {
			var taken, reported []any
			at := time.Now().Add(time.Duration(round-swabs-1) * time.Hour).Format(time.RFC3339)
			for n := range people {
				tube := fmt.Sprintf("TUBE-%d-%d", round, n)
				taken = append(taken, map[string]any{"tube": tube, "pool": 1, "site": "station", "document": travelDocument(n), "sampled_at": at})
				reported = append(reported, map[string]any{"tube": tube, "lab": "cdc", "revision": 1, "outcome": "negative", "tested_at": lately(), "reported_at": lately()})
			}
			from.uploads("registrations", taken)
			await(`"outcome"`, round)
			from.uploads("results", reported)
			await(`"negative"`, round)
		}
	})
	b.ReportMetric(float64(to.equal())/float64(people), "facts/person")
}

func (w *peerWorld) uploads(kind string, rows []any) {
	for some := range slices.Chunk(rows, 500) {
		w.post("unicom-nucleic-1", "/v1/"+kind+"/batch", map[string]any{"rows": some}, new(any))
	}
}

// receivesAll declares arrivals at eight desks, which ask again while the province is busy.
func (w *peerWorld) receivesAll(people int, from *peerWorld) {
	const desks = 8
	client, url := w.client(), w.url("unicom-display-1")+"/v1/arrivals"
	var wg sync.WaitGroup
	for desk := range desks {
		wg.Go(func() {
			for n := desk; n < people; n += desks {
				body, _ := json.Marshal(map[string]any{"document": travelDocument(n), "from": []string{from.division}, "to": w.division[:2] + "0103"})
				eventually(w.t, "an arrival is taken", func() bool {
					res, err := client.Post(url, "application/json", bytes.NewReader(body))
					if err != nil {
						return false
					}
					defer res.Body.Close()
					io.Copy(io.Discard, res.Body)
					return res.StatusCode == http.StatusOK
				})
			}
		})
	}
	wg.Wait()
}
