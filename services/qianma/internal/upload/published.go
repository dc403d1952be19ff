package upload

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"sync"
	"time"

	"qianma/internal/api/nucleicapi"
	"qianma/internal/sheet"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/term"
)

// testsFile is the name, in a spool, of the last answer of GET /v1/tests.
const testsFile = "tests.json"

// How long the tests are cached after a successful request, and after a failed request.
const (
	testsTTL           = time.Second
	testsRetryInterval = 5 * time.Second
)

// published caches the tests that a province has published. While the province is unreachable, it serves the
// last response. It is safe for concurrent use.
type published struct {
	api       *client.Client
	cachePath string // the file with the last response
	keep      bool   // whether new responses are written to cachePath

	fetchMu sync.Mutex
	next    time.Time // the earliest time of the next request

	mu          sync.Mutex // writers of the fields below hold both fetchMu and mu
	tests       *sheet.Published
	raw         []byte    // the response from which tests was parsed
	fetchedAt   time.Time // the time of the last successful request
	unreachable bool      // the last request failed
}

func newPublished(cfg Config, carriers []Carrier) *published {
	cfg.Kind, cfg.Carriers = sheet.Kinds["results"], carriers
	p := &published{api: newSender(&cfg, cfg.Kind.Path).api, cachePath: filepath.Join(cfg.Spool, testsFile), keep: true, tests: sheet.NotKnown}
	p.api.Timeout = replicationWait
	if info, err := os.Stat(p.cachePath); err == nil {
		if raw, err := os.ReadFile(p.cachePath); err == nil && p.parse(raw) == nil {
			p.fetchedAt = info.ModTime()
		}
	}
	return p
}

// get returns the tests. It fetches them first if the cache has expired.
func (p *published) get(ctx context.Context) *sheet.Published {
	p.fetchMu.Lock()
	defer p.fetchMu.Unlock()
	if time.Now().Before(p.next) {
		return p.tests
	}
	ctx, cancel := context.WithTimeout(ctx, 5*replicationWait)
	defer cancel()
	res, err := p.api.Try(ctx, nucleicapi.ListTests().At("").Request()) // the client has only the nodes that take this upload
	p.mu.Lock()
	defer p.mu.Unlock()
	p.unreachable = err != nil || p.update(res.Body) != nil
	p.next = time.Now().Add(testsTTL)
	if p.unreachable {
		p.next = time.Now().Add(testsRetryInterval)
	}
	return p.tests
}

// getQuickly is like get, but has a short timeout. While the province is unreachable, it returns the cached tests and
// leaves the retries to the method follow.
func (p *published) getQuickly(ctx context.Context) *sheet.Published {
	p.mu.Lock()
	tests, unreachable := p.tests, p.unreachable
	p.mu.Unlock()
	if unreachable {
		return tests
	}
	ctx, cancel := context.WithTimeout(ctx, replicationWait)
	defer cancel()
	return p.get(ctx)
}

// follow refreshes the cache until ctx is done.
func (p *published) follow(ctx context.Context) {
	for {
		await(ctx, time.After(testsRetryInterval))
		if ctx.Err() != nil {
			return
		}
		p.get(ctx)
	}
}

// update parses a response, and saves it to disk if p.keep is set.
func (p *published) update(raw []byte) error {
	changed := !bytes.Equal(raw, p.raw)
	if changed {
		if err := p.parse(raw); err != nil {
			return err
		}
	}
	p.fetchedAt = time.Now()
	if p.keep {
		p.saveCache(raw, changed)
	}
	return nil
}

// saveCache writes the response to disk, or only updates the file's time if the response is unchanged.
// The file is optional, so errors are not reported.
func (p *published) saveCache(raw []byte, changed bool) {
	if !changed && os.Chtimes(p.cachePath, p.fetchedAt, p.fetchedAt) == nil {
		return
	}
	if err := os.MkdirAll(filepath.Dir(p.cachePath), 0o700); err != nil {
		return
	}
	if err := writeSynced(p.cachePath, raw); err != nil {
		_ = os.Remove(p.cachePath) // the file is known to be out of date
	}
}

func (p *published) parse(raw []byte) error {
	tests, err := sheet.ParsePublished(raw)
	if err == nil {
		p.tests, p.raw = tests, raw
	}
	return err
}

// staleWarning returns a warning if cached tests are in use because the province is unreachable, and otherwise
// "".
func (p *published) staleWarning() string {
	if p == nil {
		return ""
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.unreachable || p.tests == sheet.NotKnown {
		return ""
	}
	return locale.Sprintf("the province did not say which tests are published, so those of %s were taken; send again what is omitted and may have been published since", term.Time(p.fetchedAt))
}

// read returns opt with this cache as its source of published tests.
func (p *published) read(ctx context.Context, opt sheet.Options) sheet.Options {
	opt.Published = func() *sheet.Published { return p.get(ctx) }
	return opt
}

// fileNotes returns the notes about a file as a whole.
func (c *Config) fileNotes(f *sheet.File) []string {
	notes := locale.Notes(new(f.Summary()))
	if warning := c.published.staleWarning(); warning != "" && c.Kind.Name == "results" {
		notes = append(notes, warning)
	}
	if f.HasUnconfirmedNames() {
		notes = append(notes, locale.Text("names and telephones were not sent; so that the office can call a positive, add --send-names, or upload once with --confirm --answer contact:names=send"))
	}
	return notes
}
