package upload

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"qianma/services/client"
	"qianma/services/internal/sheet"
	"qianma/services/qianma/internal/api/nucleicapi"
	"qianma/services/qianma/internal/cli/term"
)

// testsFile is the name, in a spool, of the last answer of GET /v1/tests.
const testsFile = "tests.json"

// The paces of asking for the tests: how long an answer is good, and a silence.
const (
	testsGood   = time.Second
	testsSilent = 5 * time.Second
)

// published knows the tests that a province has published: as it says, else as it last did. It is
// safe for concurrent use.
type published struct {
	api  *client.Client
	copy string // where the last answer lies
	keep bool   // new ones are written there

	asking sync.Mutex
	next   time.Time // it is not asked before

	mu     sync.Mutex // with asking where they are changed
	tests  *sheet.Published
	raw    []byte    // that they were read from
	said   time.Time // when the province last did
	silent bool      // it has not answered since
}

func newPublished(cfg Config, carriers []Carrier) *published {
	cfg.Kind, cfg.Carriers = sheet.Kinds["results"], carriers
	p := &published{api: newSender(&cfg, cfg.Kind.Path).api, copy: filepath.Join(cfg.Spool, testsFile), keep: true, tests: sheet.NotKnown}
	p.api.Timeout = wait
	if info, err := os.Stat(p.copy); err == nil {
		if raw, err := os.ReadFile(p.copy); err == nil && p.learn(raw) == nil {
			p.said = info.ModTime()
		}
	}
	return p
}

// now asks the province, unless it was asked a moment ago.
func (p *published) now(ctx context.Context) *sheet.Published {
	p.asking.Lock()
	defer p.asking.Unlock()
	if time.Now().Before(p.next) {
		return p.tests
	}
	ctx, cancel := context.WithTimeout(ctx, 5*wait)
	defer cancel()
	res, err := p.api.Try(ctx, nucleicapi.ListTests().At("").Request())                    // the client has only the nodes that take this upload
	if e, ok := errors.AsType[*client.Error](err); ok && e.Status == http.StatusNotFound { // release 0.2 has no tests but one
		res, err = &client.Response{Body: []byte(`{"diseases":[]}`)}, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.silent = err != nil || p.take(res.Body) != nil
	if p.next = time.Now().Add(testsGood); p.silent {
		p.next = time.Now().Add(testsSilent)
	}
	return p.tests
}

// soon is now for one who cannot wait: it leaves a silent province to follow.
func (p *published) soon(ctx context.Context) *sheet.Published {
	p.mu.Lock()
	tests, silent := p.tests, p.silent
	p.mu.Unlock()
	if silent {
		return tests
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	return p.now(ctx)
}

// follow keeps the copy up to date until ctx ends.
func (p *published) follow(ctx context.Context) {
	for await(ctx, time.After(testsSilent)); ctx.Err() == nil; await(ctx, time.After(testsSilent)) {
		p.now(ctx)
	}
}

// take learns an answer, and keeps a copy of it.
func (p *published) take(raw []byte) error {
	changed := !bytes.Equal(raw, p.raw)
	if changed {
		if err := p.learn(raw); err != nil {
			return err
		}
	}
	if p.said = time.Now(); p.keep && (changed || os.Chtimes(p.copy, p.said, p.said) != nil) && os.MkdirAll(filepath.Dir(p.copy), 0o700) == nil && writeSynced(p.copy, raw) != nil {
		_ = os.Remove(p.copy) // no copy is better than one that is known to be out of date
	}
	return nil
}

func (p *published) learn(raw []byte) error {
	tests, err := sheet.ParsePublished(raw)
	if err == nil {
		p.tests, p.raw = tests, raw
	}
	return err
}

// doubt says that omitted rows were judged by a copy; "": they were not.
func (p *published) doubt() string {
	if p == nil {
		return ""
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.silent || p.tests == sheet.NotKnown {
		return ""
	}
	return "the province did not say which tests are published, so those of " + term.Time(p.said) + " were taken; send again what is omitted and may have been published since"
}

// read has files read with the tests.
func (p *published) read(ctx context.Context, opt sheet.Options) sheet.Options {
	opt.Published = func() *sheet.Published { return p.now(ctx) }
	return opt
}

// noted is what is said of a file as a whole.
func (c *Config) noted(s *sheet.Summary) []string {
	if doubt := c.published.doubt(); doubt != "" && c.Kind.Name == "results" {
		return append(s.Told(), doubt)
	}
	return s.Told()
}
