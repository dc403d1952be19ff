//go:build !race

package modeltest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"time"

	"qianma/chaos/internal/history"
	"qianma/cluster/access"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/fact"
	"qianma/cluster/web"
	"qianma/display/codeserver"
	"qianma/display/source"
)

// codeServer is a carrier's code server, with a state of its own. It implements codeserver.Facts.
type codeServer struct {
	*group
	carrier  *carrier
	server   *web.Server
	source   *source.Source
	followed [2][shards]int // blocks of each carrier
}

// open wires it as its daemon does. facts is s, or what wraps s.
func (s *codeServer) open(facts codeserver.Facts) *codeserver.Handler {
	c, name := s.carrier, history.Carriers[s.carrier.index]
	s.Origin.Incarnation = 2 // so that its carrier's blocks come from elsewhere
	cache := codeserver.NewCache(0, 0)
	s.start(cache.Machines(nil))
	s.source = must(source.Open(source.Config{Caller: c, Own: []string{name + "-middlestore-1"}, Clock: unhurried{s.p.clock}}))
	handler := codeserver.NewHandler(codeserver.Config{
		Name: name + "-codeserver-1", Carrier: name, OtherCarriers: []string{history.Carriers[1-c.index]}, Division: history.Division,
		Facts: facts, Cache: cache, Source: s.source, Clock: &c.wall, Logger: slog.New(slog.DiscardHandler),
		Secrets:   codeserver.Secrets{Hasher: s.p.hasher, Vault: s.p.vault, Keys: s.p.tokens[c.index]},
		IssuePass: func(access.Caller, time.Duration) (string, error) { return "unused", nil }, DoorsVersion: func() string { return "1" },
	})
	guard := must(access.NewGuard(access.Config{Province: provinceName, Mode: access.Enforce, Keys: s.p.issuers[c.index], Clock: s.p.clock}))
	s.server = must(web.New(web.Config{Addr: "127.0.0.1:0", Name: name + "-codeserver-1", Guard: guard, Clock: clocktest.NewManual(epoch)}))
	handler.Register(s.server)
	return handler
}

func (s *codeServer) close() error {
	return errors.Join(s.server.Close(context.Background()), s.source.Close())
}

func (s *codeServer) AsOf() (newest, others time.Time) {
	return s.carrier.wall.Now(), s.p.lastContact()
}

func (s *codeServer) Sync(context.Context) bool {
	connected, _ := s.p.replicate()
	return connected
}

// follow folds the facts that the carrier's display holds, and returns their blocks. The caller holds memory.mu.
func (s *codeServer) follow() (folded []fact.Block) {
	for i, from := range s.p.carriers {
		for shard := range shards {
			blocks := from.display.Blocks(shard)
			if from != s.carrier {
				blocks = blocks[:s.carrier.display.ingested[shard]]
			}
			check(s.Ingest(shard, blocks[s.followed[i][shard]:]))
			folded = append(folded, blocks[s.followed[i][shard]:]...)
			s.followed[i][shard] = len(blocks)
		}
	}
	return folded
}

// compare repeats a request for a code, and wants the display's whole answer. The history holds that
// against the model.
func (s *codeServer) compare(r *http.Request, display *httptest.ResponseRecorder) error {
	if r.URL.Path != "/v1/code" || display.Code != http.StatusOK {
		return nil
	}
	s.p.mu.Lock()
	s.follow()
	s.p.mu.Unlock()
	own := httptest.NewRecorder()
	s.server.ServeHTTP(own, r)
	if own.Code == http.StatusServiceUnavailable && strings.Contains(display.Body.String(), `"blind":true`) {
		return nil // it refuses where a display lacks data
	}
	if got := strings.Replace(own.Body.String(), "-codeserver-", "-display-", 1); withoutTimes(got) != withoutTimes(display.Body.String()) {
		return fmt.Errorf("the code server answers\n%s\nand the display\n%s", got, display.Body)
	}
	return nil
}

// ofTheMoment matches what depends on when a process last read its rule sets, or signed.
var ofTheMoment = regexp.MustCompile(`"(\w*as_of|token\w*)":"[^"]*"`)

func withoutTimes(answer string) string { return ofTheMoment.ReplaceAllString(answer, "") }
