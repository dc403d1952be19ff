//go:build system

package systemtest

import (
	"context"
	_ "embed"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
)

// axe finds what keeps people with a disability out (MPL-2.0, as its authors
// publish it).
//
//go:embed testdata/axe.min.js
var axe string

// browser is one tab of a Chromium of its own.
type browser struct {
	t        testing.TB
	ctx      context.Context
	pictures string // folder for a picture of each state; "": none is taken
	camera   string // file that the browser's camera shows

	mu    sync.Mutex
	words []string // what pages wrote to the console
}

// needChromium is its path, or skips the test where there is none. Under CI that
// is a failure, because CI installs it.
func needChromium(t testing.TB) string {
	t.Helper()
	path, err := exec.LookPath("chromium")
	if err != nil {
		if os.Getenv("CI") != "" {
			t.Fatal("there is no chromium, which CI installs")
		}
		t.Skip("skipped: there is no chromium on this machine")
	}
	return path
}

// unusedFeatures are those that chromedp disables, and those for which Chromium starts renderers that no test sees.
const unusedFeatures = "site-per-process,Translate,BlinkGenPropertyTrees," +
	"WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,InitialWebUI,WebUIReloadButton,PreloadTopChromeWebUI,SpareRendererForSitePerProcess"

// browse starts Chromium.
func browse(t testing.TB, more ...chromedp.ExecAllocatorOption) *browser {
	t.Helper()
	path := needChromium(t)
	camera := filepath.Join(t.TempDir(), "camera.y4m")
	options := append(chromedp.DefaultExecAllocatorOptions[:len(chromedp.DefaultExecAllocatorOptions):len(chromedp.DefaultExecAllocatorOptions)],
		chromedp.ExecPath(path), chromedp.StartTimeout(patience), chromedp.UserDataDir(t.TempDir()), chromedp.DisableGPU,
		chromedp.Flag("accept-lang", "en"),                  // tests press controls by their English labels
		chromedp.Flag("force-prefers-reduced-motion", true), // without a GPU, an animation keeps a processor busy
		chromedp.Flag("disable-features", unusedFeatures),
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-background-networking", true), chromedp.Flag("disable-sync", true),
		chromedp.Flag("use-fake-device-for-media-stream", true), chromedp.Flag("use-fake-ui-for-media-stream", true), chromedp.Flag("use-file-for-fake-video-capture", camera))
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox)
	}
	alloc, stop := chromedp.NewExecAllocator(context.Background(), append(options, more...)...)
	ctx, end := chromedp.NewContext(alloc)
	b := &browser{t: t, ctx: ctx, pictures: os.Getenv("QIANMA_PICTURES"), camera: camera}
	heard := b.hear()
	t.Cleanup(func() { end(); stop(); <-heard })
	return b
}

// tab is another window of the same browser: it shares what pages keep.
func (b *browser) tab() *browser { return b.window() }

// stranger is a window that shares nothing with the others.
func (b *browser) stranger() *browser { return b.window(chromedp.WithNewBrowserContext()) }

func (b *browser) window(options ...chromedp.ContextOption) *browser {
	ctx, end := chromedp.NewContext(b.ctx, append(options, chromedp.WithNewWindow(true))...)
	other := &browser{t: b.t, ctx: ctx, pictures: b.pictures, camera: b.camera}
	heard := other.hear()
	b.t.Cleanup(func() { end(); <-heard })
	return other
}

// hear keeps what pages write to the console, until the tab is closed.
func (b *browser) hear() <-chan struct{} {
	heard := make(chan struct{})
	messages := chromedp.Console(b.ctx)
	go func() {
		defer close(heard)
		for m, err := range messages {
			if err != nil {
				return
			}
			if m.Source != "network" { // that requests fail is what tests bring about
				b.mu.Lock()
				b.words = append(b.words, m.String())
				b.mu.Unlock()
			}
		}
	}()
	return heard
}

func (b *browser) do(actions ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	if err := chromedp.Do(ctx, actions...); err != nil {
		b.t.Fatalf("the browser: %v", err)
	}
}

// eval is what a script in the page returns.
func eval[T any](b *browser, script string) T {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	v, err := chromedp.Run(ctx, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
	if err != nil {
		b.t.Fatalf("the browser at %.80s: %v", script, err)
	}
	return v
}

func (b *browser) open(url string) {
	b.t.Helper()
	b.do(chromedp.Navigate(url))
}

// reload opens the page anew. It is done when the new page's scripts have run: a question
// to a page that is just leaving has no answer.
func (b *browser) reload() {
	b.t.Helper()
	b.do(chromedp.Reload())
}

// handScan types a text and Enter wherever the focus is, as a hand scanner does.
func (b *browser) handScan(text string) {
	b.t.Helper()
	b.do(chromedp.KeyEvent(text + "\r"))
}

// loaded reports whether the page has loaded and a script is true in it. It may be asked while
// the browser goes from one page to another.
func (b *browser) loaded(script string) bool {
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	ok, err := chromedp.Run(ctx, chromedp.Evaluate[bool](`document.readyState === "complete" && Boolean(`+script+`)`))
	return err == nil && ok
}

// holds waits until a script in the page is true. One that fails is not: what it asks for
// may come.
func (b *browser) holds(what, script string) {
	b.t.Helper()
	lacks, began := "", time.Now()
	defer func() {
		if waited := time.Since(began); waited > 2*time.Second {
			b.t.Logf("waited %.0f s: %.80s", waited.Seconds(), what)
		}
		if lacks != "" {
			b.t.Logf("%s; the page says: %s", lacks, eval[string](b, "document.body ? document.body.innerText : ''"))
		}
	}()
	eventually(b.t, what, func() bool {
		ctx, cancel := context.WithTimeout(b.ctx, patience)
		defer cancel()
		question := "(async () => { try { return await (" + script + ") ? '' : 'it is false'; } catch (e) { return String(e); } })()"
		var err error
		if lacks, err = chromedp.Run(ctx, chromedp.Evaluate[string](question, chromedp.EvalAwaitPromise)); err != nil {
			lacks = err.Error() // a page that reloads itself gives no answer
		}
		return lacks == ""
	})
}

// conditions are understood by Chromium from 144 on: older ones want to be told of
// the whole, newer ones of each rule.
type conditions struct {
	Offline bool `json:"offline"`
	network.EmulateNetworkConditionsByRuleParams
}

var setConditions = cdp.Command[conditions, network.EmulateNetworkConditionsByRuleResult]{Method: network.CommandEmulateNetworkConditionsByRule}

// offline cuts the browser off its network, or joins it again.
func (b *browser) offline(cut bool) {
	b.t.Helper()
	b.line(network.Conditions{DownloadThroughput: -1, UploadThroughput: -1, Offline: cut})
}

// line has the browser's requests go over a line of this kind.
func (b *browser) line(c network.Conditions) {
	b.t.Helper()
	_, err := chromedp.Call(b.ctx, setConditions, conditions{c.Offline, network.EmulateNetworkConditionsByRuleParams{
		EmulateOfflineServiceWorker: &c.Offline, MatchedNetworkConditions: []*network.Conditions{&c},
	}})
	_, state := chromedp.Call(b.ctx, network.OverrideNetworkState, network.OverrideNetworkStateParams{Offline: c.Offline, DownloadThroughput: -1, UploadThroughput: -1})
	if err := errors.Join(err, state); err != nil {
		b.t.Fatal(err)
	}
}

// sizes are the screens on which each state is looked at.
var sizes = []struct {
	name          string
	width, height int64
	scheme, text  string
}{
	{"320", 320, 568, "light", ""}, {"390", 390, 844, "light", ""}, {"390-dark", 390, 844, "dark", ""}, {"390-large-text", 390, 844, "light", "200%"},
	{"1280-dark", 1280, 800, "dark", ""}, {"1280", 1280, 800, "light", ""},
}

// glance takes a picture of a state on a phone, and wants nothing beside the screen.
func (b *browser) glance(state string) {
	b.t.Helper()
	b.do(chromedp.EmulateViewport(390, 844))
	if wide := eval[float64](b, `document.documentElement.scrollWidth - innerWidth`); wide > 0 {
		b.t.Errorf("%s: %v pixels wider than the screen", state, wide)
	}
	b.shoot(state)
}

// look holds a state of a page to what every state must be: nothing beside the
// screen, nothing that axe finds, nothing on the console.
func (b *browser) look(state string) {
	b.t.Helper()
	for _, s := range sizes {
		if s.name == "390-dark" && b.pictures == "" {
			continue // the layout is that of "390"
		}
		b.do(chromedp.EmulateViewport(s.width, s.height))
		if _, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: s.scheme}}}); err != nil {
			b.t.Fatal(err)
		}
		wide := eval[string](b, `document.documentElement.style.fontSize = `+strconv.Quote(s.text)+`;
			document.documentElement.scrollWidth <= innerWidth ? "" : Array.from(document.querySelectorAll("body *"))
			.filter((e) => e.getBoundingClientRect().right > innerWidth + 1).slice(0, 5).map((e) => e.tagName + "#" + e.id).join(" ") + " wide"`)
		if wide != "" {
			b.t.Errorf("%s at %s: wider than the screen: %s", state, s.name, wide)
		}
		b.shoot(state + "-" + s.name)
		if s.name == "1280-dark" {
			b.runAxe(state+" in the dark", `runOnly: ["color-contrast"]`)
		}
	}
	b.runAxe(state, "")
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.words) > 0 {
		b.t.Errorf("%s: the console says %s", state, strings.Join(b.words, " | "))
	}
	b.words = nil
}

func (b *browser) runAxe(state, options string) {
	b.t.Helper()
	if !eval[bool](b, `Boolean(window.axe)`) {
		eval[bool](b, axe+"; true")
	}
	if found := eval[string](b, `axe.run(document, {resultTypes: ["violations"], `+options+`}).then((r) => r.violations.map((v) => v.id + ": " + v.nodes.map((n) => n.target + " " + n.failureSummary).join("; ")).join("\n"))`); found != "" {
		b.t.Errorf("%s: axe finds %s", state, found)
	}
}

func (b *browser) shoot(name string) {
	b.t.Helper()
	if b.pictures == "" {
		return
	}
	png, err := chromedp.Run(b.ctx, chromedp.FullScreenshot(100))
	if err = errors.Join(err, os.MkdirAll(b.pictures, 0o755)); err == nil {
		err = os.WriteFile(filepath.Join(b.pictures, name+".png"), png, 0o644)
	}
	if err != nil {
		b.t.Error(err)
	}
}
