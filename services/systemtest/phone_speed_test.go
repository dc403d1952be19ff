//go:build system

package systemtest

import (
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/storage"
	"github.com/chromedp/chromedp"
)

// slow4G is the slow line of a phone: each request waits 150 ms, and 1.6 Mbit/s arrive.
var slow4G = network.Conditions{Latency: 150, DownloadThroughput: 1.6e6 / 8, UploadThroughput: 750e3 / 8}

// BenchmarkPhoneOnSlow4G opens the phone's page for somebody whose document is kept on
// the phone: "first" has no file of the page, "again" has them all.
func BenchmarkPhoneOnSlow4G(b *testing.B) {
	tab, w := browse(b), start(b)
	dir := w.day(20, 5)
	w.must("upload", "registrations", dir+"/registrations.csv", "--carrier", "unicom")
	door := w.url("unicom-display-1")
	tab.signInCitizen(w, door, people(b, dir, 1)[0])
	const answered = `performance.getEntries().some((e) => e.name.includes("/v1/opening"))` // a saved code does not count
	if _, err := chromedp.Call(tab.ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{
		Source: `window.seen = new Promise((done) => { const look = () => document.body && ` + answered + ` && ` + live + ` ? done(performance.now()) : setTimeout(look, 5); look(); })`,
	}); err != nil {
		b.Fatal(err)
	}
	tab.line(slow4G)
	open := func(b *testing.B, before func()) {
		var ms, bytes float64
		for b.Loop() {
			before()
			tab.open(door + "/")
			ms += eval[float64](tab, `window.seen`)
			bytes += eval[float64](tab, `window.seen.then((at) => performance.getEntries().filter((e) => e.responseEnd <= at).reduce((sum, e) => sum + e.transferSize, 0))`)
			tab.holds("the page is kept", `caches.match("/")`)
		}
		b.ReportMetric(ms/float64(b.N), "ms/colour")
		b.ReportMetric(bytes/1000/float64(b.N), "KB")
	}
	b.Run("first", func(b *testing.B) {
		open(b, func() {
			_, err := chromedp.Call(tab.ctx, storage.ClearDataForOrigin, storage.ClearDataForOriginParams{Origin: door, StorageTypes: "cache_storage,service_workers"})
			if err == nil {
				_, err = chromedp.Call(tab.ctx, network.ClearBrowserCache, cdp.Empty{})
			}
			if err != nil {
				b.Fatal(err)
			}
		})
	})
	b.Run("again", func(b *testing.B) { open(b, func() {}) })
}
