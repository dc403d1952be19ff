# Everything a person or a machine does here is one target; `make help-all` lists
# them. The variables of a bench target are listed at the head of its script in
# loadtest/. Everyday targets need only Go. Tools are pinned in go.mod, or where
# they are run.

SHELL := /bin/bash
.DELETE_ON_ERROR:
.DEFAULT_GOAL := help

# A daemon for each row of cluster/catalog, and the command.
BINARIES := $(patsubst services/%/main.go,%,$(wildcard services/*d/main.go)) qianma
VERSION  := $(shell git describe --tags --always --dirty 2>/dev/null || echo development)
UPLOADER := ./services/qianma/qianma-upload
LDFLAGS  := -X main.version=$(VERSION) -X qianma/cluster/node.Version=$(VERSION) -X qianma/loadtest/report.version=$(VERSION)
DATA     ?= ./data
PREFIX   ?= /usr/local
ARGS     ?=
FUZZTIME ?= 10s

# How many drills the short suite runs (chaos/suite.go).
CI_DRILLS := 10

# The Go that builds everything, as go.mod names it; an older one that is installed fetches it.
export GOTOOLCHAIN := $(shell sed -n 's/^toolchain //p' go.mod)

# Every build is without cgo, like the package. With cgo, Pebble keeps its caches outside the
# Go heap, where the memory limit does not see them. Only the race detector switches it on.
export CGO_ENABLED := 0

# The compiler, the linker and the analysers trade memory for fewer garbage collections.
# The compiler writes no debug data, which the linker would discard. Without the checkout's path
# in the programs, several checkouts share one build cache.
TOOL_ENV := env GOGC=400 GOMEMLIMIT=3GiB
export GOFLAGS := '-toolexec=$(TOOL_ENV)' -trimpath -gcflags=all=-dwarf=false $(GOFLAGS)

# What `make unit`, `make vet` and `make staticcheck` look at.
PACKAGES ?= ./...

# Property tests draw the same cases in every run; RAPID_SEED=0 draws new ones.
export RAPID_SEED ?= 1

# What is shipped or measured is optimised by a profile of a province at work
# (services/profile). That compiles every dependency once more.
# Without the trace page of gRPC, which nothing serves, the linker can drop unused methods: 5 MiB a process.
OPTIMISE := '-pgo=$(CURDIR)/services/province.pgo' -tags=grpcnotrace

# Where goroutines share state. Of these packages, .ci/race selects what runs under the
# race detector; `make race RACE=./...` selects from all.
# Those that take longest come first: one that starts last stretches the end.
# CI races only RACE_CI, whose packages build and run quickly. The release check races all.
RACE_CI := ./nucleic/api ./cluster/intake ./cluster/access/... ./cluster/audit ./cluster/gossip ./cluster/replica/state \
        ./cluster/breaker ./cluster/compaction ./cluster/feed/... ./cluster/mux ./cluster/pki ./cluster/raftlog ./cluster/rpc \
        ./cluster/web ./display/source
RACE ?= ./loadtest/... ./cluster/replica ./middle-store/... ./cluster/registry ./cluster/node ./cluster/broker $(RACE_CI) \
        ./display/internal/... ./display/codeserver ./chaos/... ./services/qianma/internal/...

# Packages whose tests hold elections, or wait for a broker or a store. They go
# before the rest, with nothing compiled beside them: a compiler takes the time in
# which a leader has to be heard.
ELECTIONS := ./cluster/replica ./cluster/backbone ./cluster/node ./cluster/registry ./cluster/broker

# These start first, so that they do not stretch the end.
SLOW_TESTS := ./display/... ./loadtest ./services/qianma

# Three packages at a time on two cores, because many tests wait. Each package is
# linked for its test, which takes longer than most tests do: without the tables
# for debuggers, and without the vetting that `make check` does over everything.
TESTFLAGS := -p 3 -vet=off -ldflags=-w

# $(call gotest,ARGUMENTS) is `go test` with failures printed at once, and the slowest tests at the end.
gotest = (set -o pipefail; go test -json $(TESTFLAGS) $(1) | go run ./internal/tools/testreport $(2))

# How many system tests run at a time. Most of them wait more than they compute.
PROVINCES ?= 2

# $(call group,TITLE,PATTERN) lists the targets whose names match; with a third argument -v, the others.
group = echo '$(1)'; grep -hE '^[a-z0-9-]+:.*\#\# ' $(MAKEFILE_LIST) | grep -E $(3) '^($(2)):' | awk -F ':.*\#\# ' '{printf "  make %-16s %s\n", $$1, $$2}'; echo
TO_TRY     := up|demo|tour|down
TO_INSTALL := optimised|uploader|package|install|uninstall
TO_DEVELOP := help|help-all|build|quick|test|check|unit|end-to-end|generate|pages|api|reference|compare|clean
TO_MERGE   := ci|test-all|race|system|model-ci|drill-ci|compare-data|alerts|check-pages
TO_MEASURE := prove|publish|profile|bench[a-z-]*

.PHONY: help help-all
help: ## list the everyday targets
	@$(call group,Trying it,$(TO_TRY))
	@$(call group,Installing it,package|install)
	@$(call group,Changing the code,build|quick|test|check|ci|prove)
	@echo 'make help-all lists the rest: single suites, benchmarks, generators and release checks.'

help-all: ## list all targets
	@$(call group,Trying it,$(TO_TRY))
	@$(call group,Installing it,$(TO_INSTALL))
	@$(call group,Changing the code,$(TO_DEVELOP))
	@$(call group,Running what CI runs,$(TO_MERGE))
	@$(call group,Measuring speed,$(TO_MEASURE))
	@$(call group,Preparing a release,$(TO_TRY)|$(TO_INSTALL)|$(TO_DEVELOP)|$(TO_MERGE)|$(TO_MEASURE),-v)

.PHONY: build
build: ## build all binaries into bin/
	@mkdir -p bin
	go build -ldflags '-w $(LDFLAGS)' -o bin/ $(BINARIES:%=./services/%)
	go build -tags standalone -ldflags '-w $(LDFLAGS)' -o bin/ $(UPLOADER)

.PHONY: optimised
optimised: ## build all binaries into bin/ as they are shipped, with the compiler's profile
	@mkdir -p bin
	go build $(OPTIMISE) -ldflags '-w $(LDFLAGS)' -o bin/ $(BINARIES:%=./services/%)

# What an installation consists of, below its prefix.
STAGE := dist/stage
# The command writes its own manual page and completions. For another ARCH, a native build does.
ARCH   = $(shell go env GOARCH)
NATIVE = $(if $(filter $(ARCH),$(shell go env GOHOSTARCH)),$(STAGE)/bin/qianma,dist/qianma-native)
.PHONY: stage
stage:
	@rm -rf $(STAGE); mkdir -p $(addprefix $(STAGE)/,bin lib/qianma lib/systemd/system share/man/man1 share/bash-completion/completions share/zsh/site-functions share/fish/vendor_completions.d share/doc/qianma)
	$(if $(filter %-native,$(NATIVE)),GOARCH= go build -ldflags '-w $(LDFLAGS)' -o $(NATIVE) ./services/qianma)
	GOARCH=$(ARCH) go build $(OPTIMISE) -ldflags '-s -w $(LDFLAGS)' -o $(STAGE)/lib/qianma/ $(BINARIES:%=./services/%)
	@cd $(STAGE) && ln -s ../lib/qianma/qianma bin/qianma && q=../../$(NATIVE) && \
	  $$q manual man >share/man/man1/qianma.1 && $$q manual bash >share/bash-completion/completions/qianma && \
	  $$q manual zsh >share/zsh/site-functions/_qianma && $$q manual fish >share/fish/vendor_completions.d/qianma.fish
	@cp services/qianma/internal/deploy/apply/qianma.service services/package/qianma-*@.* $(STAGE)/lib/systemd/system/
	@mkdir -p $(STAGE)/share/qianma && cp services/package/watch/{alerts.yaml,board.json,prometheus.yaml,set-up-monitoring} $(STAGE)/share/qianma/
	@cp -r services/package/nginx $(STAGE)/share/qianma/
	@cp -r services/package/servers $(STAGE)/share/qianma/
	@cp -r README.md README.zh-CN.md CHANGELOG.md LICENSE docs $(STAGE)/share/doc/qianma/
	@GOARCH= go run ./internal/tools/notices -version "$$($(NATIVE) --version)" -out $(STAGE)/share/doc/qianma $(STAGE)/lib/qianma/*
	@# The manual links to package comments. go.mod keeps their copies out of ./...
	@touch dist/go.mod; find cluster internal nucleic vaccine middle-store display services chaos loadtest -name doc.go -exec cp --parents -t $(STAGE)/share/doc/qianma/ {} +

.PHONY: uploader
uploader: ## the sites' uploader for Windows and Linux, in dist/uploader/
	for system in windows linux; do GOOS=$$system GOARCH=$(ARCH) go build -tags standalone -ldflags '-s -w $(LDFLAGS)' -o dist/uploader/ $(UPLOADER) || exit; done
	@GOARCH= go run ./internal/tools/notices -version $(VERSION) -out dist/uploader dist/uploader/qianma-upload*

.PHONY: package
package: stage uploader ## a .deb, an .rpm and a .tar.gz in dist/; ARCH=arm64 for ARM
	@set -e; version=$$($(NATIVE) --version); arch=$(ARCH); rm -f dist/*.deb dist/*.rpm dist/*.tar.gz; \
	  tar -C dist --owner 0 --group 0 --transform "s,^stage,qianma-$$version," -czf dist/qianma-$$version-linux-$$arch.tar.gz stage; \
	  for kind in deb rpm; do [ $$kind = deb ] || version=$${version//-/.}; VERSION=$$version ARCH=$$arch GOARCH= GOFLAGS= go run github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.48.0 package \
	    --config services/package/nfpm.yaml --packager $$kind --target dist/; done; ls -l dist/*.deb dist/*.rpm dist/*.tar.gz

.PHONY: try-arm64
try-arm64: ## build the arm64 packages, and probe a province of their programs under qemu-user-static
	@$(MAKE) --no-print-directory package ARCH=arm64
	@services/package/try-emulated qemu-aarch64-static $(STAGE)/lib/qianma

.PHONY: install
install: stage ## install below PREFIX (/usr/local); no data is touched
	@mkdir -p $(DESTDIR)$(PREFIX) && cp -R $(STAGE)/. $(DESTDIR)$(PREFIX)/
	@sed -i 's,/usr/bin/qianma,$(PREFIX)/bin/qianma,; s, -- qianma , -- $(PREFIX)/bin/qianma ,' $(DESTDIR)$(PREFIX)/lib/systemd/system/qianma{,-*@}.service
	@echo 'installed: $(PREFIX)/bin/qianma'

.PHONY: uninstall
uninstall: ## remove what install put below PREFIX; data stays
	rm -rf $(addprefix $(DESTDIR)$(PREFIX)/,bin/qianma lib/qianma lib/systemd/system/qianma.service $(patsubst services/package/%,lib/systemd/system/%,$(wildcard services/package/qianma-*@.*)) share/man/man1/qianma.1 \
	  share/bash-completion/completions/qianma share/zsh/site-functions/_qianma share/fish/vendor_completions.d/qianma.fish share/qianma share/doc/qianma)

.PHONY: alerts
alerts: ## test the alert rules with promtool (Debian's package prometheus has it)
	cd services/package/watch && promtool check rules alerts.yaml && promtool test rules alerts_test.yaml

.PHONY: check-pages
check-pages: ## type check, lint and unit tests of the pages' source; needs npm
	@echo '== pages'; cd internal/pages && npm ci --ignore-scripts --no-audit --no-fund && npm run --silent check

.PHONY: libraries
libraries: ## check the carried JavaScript libraries against their published packages; needs npm
	@services/package/libraries

.PHONY: up
up: build ## start a province in DATA (./data); ARGS go to qianma up
	@exec bin/qianma up --data $(DATA) $(ARGS)

.PHONY: tour
tour: build ## see the whole design in three minutes; writes tour-report/
	@exec bin/qianma tour $(ARGS)

.PHONY: demo
demo: build ## a province with an invented week, and a link for each user
	@bin/qianma demo $(ARGS)

.PHONY: down
down: ## stop the province in DATA
	@bin/qianma down --data $(DATA)

.PHONY: quick
quick: ## checks and unit tests of what your changes affect
	@.ci/quick

.PHONY: test
test: ## unit tests, and one province end to end
	@.ci/stages unit end-to-end

# System tests wait much. What needs no clock runs meanwhile, at the lowest priority.
.PHONY: test-all
test-all: ## the long suites: race detector, simulation, failures of real processes, pages, drills
	@.ci/stages background:race-build,sim-ci,model-ci system drill-ci wait race

# A checkout without git's history cannot build the last release, and says so.
HAS_RELEASE = $(shell git rev-parse --quiet --verify '$(RELEASE)^{commit}' 2>/dev/null)
STAGES ?= background:check,race-build,model-ci unit background:check-pages,alerts end-to-end system \
          $(if $(HAS_RELEASE),compare-data,$(warning git lacks $(RELEASE): compare-data is left out)) drill-ci wait race
.PHONY: ci
ci: ## all that CI runs; STAGES='unit race' runs only those
	@RACE='$(RACE_CI)' .ci/stages $(STAGES)

# Every suite that CI omits or shortens. TestEveryTestHasATarget fails if a test is in none.
RELEASE_SUITES ?= upgrade compare-requests compare-data moves readers exchange years places carrier-kills system-bookings restore-erased \
        pager alert-drills model model-years model-faults sim-ci sim sim-bookings race fuzz drills tour-faults rehearsal libraries try-arm64 package six-hosts two-clouds guest upgrade-hosts
.PHONY: release-check
release-check: ## as root: every suite that CI omits, with one table of results; run it again to resume
	@.ci/release-check $(RELEASE_SUITES)

.PHONY: check gofmt vet staticcheck
check: gofmt vet staticcheck reference-check api-check ## gofmt, vet, staticcheck and generated files

gofmt:
	@bad=$$(gofmt -l $$(git ls-files --cached --others --exclude-standard '*.go' 2>/dev/null || find . -name '*.go')); \
	  if [ -n "$$bad" ]; then echo "not formatted: $$bad"; exit 1; fi

# The tag only adds files, so one pass sees all.
vet:
	go vet -tags system $(PACKAGES)

staticcheck:
	GOGC=400 GOMEMLIMIT=6GiB go tool staticcheck -tags system $(PACKAGES)

# govulncheck is not in go.mod: only this target builds it. VULNDB can name a mirror, or a copy as file:///PATH.
GOVULNCHECK := bin/tools/v1.11.0/govulncheck
VULNDB      ?= https://vuln.go.dev
bin/tools/%/govulncheck:
	GOBIN=$(CURDIR)/$(@D) go install golang.org/x/vuln/cmd/govulncheck@$*

.PHONY: vulncheck
vulncheck: $(GOVULNCHECK) build ## known vulnerabilities in the code that the programs link; needs the database at VULNDB
	@about=$$(timeout 60 $< -db '$(VULNDB)' -version 2>&1); grep -q '^DB updated' <<<"$$about" || { echo "$$about"; \
	  echo 'vulncheck: NOTHING WAS CHECKED, because the vulnerability database $(VULNDB) cannot be read.'; \
	  echo '  what to do: run this on a machine that reaches it, or set VULNDB to a mirror or to file:///PATH of a copy'; exit 1; } >&2
	@failed=0; for program in $(BINARIES) $(notdir $(UPLOADER)); do echo "== $$program"; $< -db '$(VULNDB)' -mode binary bin/$$program || failed=1; done; exit $$failed

.PHONY: generate
generate: pages ## write the Go code of the contracts from their .proto files, and the pages' bundles
	go run ./internal/tools/pbgen

.PHONY: pages
pages: ## bundle the web pages after a change to their source
	go run ./internal/pages/bundle

# The generator is not in go.mod: only these targets build it.
OAPI_CODEGEN := bin/tools/v2.9.0/oapi-codegen
bin/tools/%/oapi-codegen:
	GOBIN=$(CURDIR)/$(@D) go install github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen@$*

.PHONY: api api-check
api: $(OAPI_CODEGEN) ## join the OpenAPI domain files, and write the Go clients of commands and drills
	go run ./internal/tools/apigen -oapi-codegen $<

api-check: $(OAPI_CODEGEN)
	go run ./internal/tools/apigen -oapi-codegen $< -check

.PHONY: reference reference-check
reference: ## write the generated pages of docs/reference
	go run ./internal/tools/refgen

reference-check:
	go run ./internal/tools/refgen -check

# Most tests make much garbage over a small heap, so the default would collect all the time.
.PHONY: unit
unit: export GOGC := 400
unit: ## the unit tests of PACKAGES (all), and the rules for imports and pages
	@go list -export $(PACKAGES) >/dev/null # compiles them before any election starts
	@all=$$(go list $(if $(filter ./...,$(PACKAGES)),$(SLOW_TESTS)) $(PACKAGES)); failed=0; \
	  elections=$$(grep -xF $(ELECTIONS:./%=-e qianma/%) <<<"$$all"); rest=$$(grep -vxF $(ELECTIONS:./%=-e qianma/%) <<<"$$all"); \
	  for group in "$$elections" "$$rest"; do [ -z "$$group" ] || $(call gotest,-timeout 20m $$group) || failed=1; done; \
	  exit $$failed

# Every package has to be instrumented: memory from one that is not keeps the history of its last
# owner, and shows as a race. Large dependencies that do little in these tests are not optimised.
UNOPTIMISED := github.com/nats-io/nats-server go.etcd.io github.com/xuri github.com/minio/minio-go github.com/jackc github.com/gogo \
               github.com/tetratelabs github.com/grpc-ecosystem go.opentelemetry.io
RACEBUILD := -race $(UNOPTIMISED:%='-gcflags=%/...=-N -l -dwarf=false')

# The model and the simulation play one step at a time.
RACED = $(filter-out ./chaos/internal/modeltest ./chaos/sim,$(shell GOTOOLCHAIN=$(GOTOOLCHAIN) .ci/race packages $(RACE)))

.PHONY: race-build
race-build:
	@if command -v $${CC:-gcc} >/dev/null; then CGO_ENABLED=1 go list $(RACEBUILD) -test -export -deps $(RACED) >/dev/null; fi

# A seeded story is a subtest named by its number. `make unit` plays all, the race detector the first four.
LATER_SEEDS := /^([4-9]|[1-9][0-9]+)$$
# $(call race,PACKAGES,SKIPPED) does nothing without packages.
race = $(if $(1),$(call gotest,$(RACEBUILD) -short -timeout 40m -skip $(2) $(1)) || failed=1;)

.PHONY: race
race: race-build ## the tests with concurrency, under the race detector
	@if command -v $${CC:-gcc} >/dev/null; then export CGO_ENABLED=1 GORACE="atexit_sleep_ms=0 $$GORACE"; failed=0; \
	    stories=$$(.ci/race skipped ./display/api ./display/internal/...) || exit 1; \
	    $(call race,$(filter $(ELECTIONS),$(RACED)),'$(LATER_SEEDS)') \
	    $(call race,$(filter ./display/%,$(RACED)),"$${stories:+$$stories|}"'$(LATER_SEEDS)') \
	    $(call race,$(filter-out $(ELECTIONS) ./display/%,$(RACED)),'$(LATER_SEEDS)') \
	    exit $$failed; \
	  elif [ -n "$$CI" ]; then echo 'race: no C compiler; under CI that is a failure'; exit 1; \
	  else echo 'race: skipped, because the race detector needs a C compiler and there is none'; fi

.PHONY: end-to-end
end-to-end: build ## one province of real processes: the README's first steps, a day's files, equal replicas
	@export QIANMA_BIN=$(CURDIR)/bin; $(call gotest,-tags system -run '^TestEndToEnd$$' -count 1 -timeout 20m ./services/systemtest,-each)

.PHONY: system
system: build ## real processes of both carriers: kills, losses, partitions, pages (in pictures/); ONLY=TestPages/booth
	@rm -rf pictures; export QIANMA_BIN=$(CURDIR)/bin QIANMA_PICTURES=$(if $(CI),,$(CURDIR)/pictures); failed=0; \
	  $(call gotest,-tags system -short -run '$(ONLY)' -skip '^TestEndToEnd$$' -parallel $(PROVINCES) -count 1 -timeout 55m ./services/systemtest,-each) || failed=1; \
	  $(call gotest,-tags system -run '$(or $(ONLY),^TestProcesses)' -count 1 -p 1 -timeout 20m ./chaos/internal/modeltest ./loadtest/internal/prove) && exit $$failed

# The last release, which `make compare` takes unless BASE names another revision.
RELEASE := 44ee895f

.PHONY: compare compare-requests compare-data
compare: ## this tree and BASE (the last release) give the same answers, to seeded requests and from stored data
	@.ci/stages compare-requests compare-data

compare-requests:
	@BASE='$(or $(BASE),$(RELEASE))' RELEASE=$(RELEASE) chaos/compare requests

compare-data: build ## data that BASE stored opens in this build, and gives the same answers
	@BASE='$(or $(BASE),$(RELEASE))' RELEASE=$(RELEASE) chaos/compare data

# One rule runs the system tests and benchmarks that have a target of their own.
# SYSTEM_ARGS are a target's arguments of `go test`, and SYSTEM_ENV is its environment.
SYSTEM_TARGETS := pager alert-drills screenshots years upgrade readers six-hosts two-clouds moves carrier-kills system-bookings exchange places restore-erased \
        tour-faults bench-travel bench-exchange bench-pages bench-webhook bench-years bench-scale
.PHONY: $(SYSTEM_TARGETS)
$(SYSTEM_TARGETS):
	@QIANMA_BIN=$(CURDIR)/bin $(SYSTEM_ENV) go test $(TESTFLAGS) -tags system -count 1 -v -timeout 60m ./services/systemtest $(SYSTEM_ARGS)

# $(call benchmark,PATTERN,BENCHTIME)
benchmark = -run '^$$' -bench '$(1)' -benchtime $(2) -timeout 0

pager: has-chromium build ## as root: eleven incidents under Prometheus and Alertmanager, each paged by its cause; ONLY=carrier SPEED=1
pager: SYSTEM_ARGS = -run '^TestPager$$/$(ONLY)' -pager.speed $(or $(SPEED),4)

alert-drills: build ## cause what the other alerts are for, on a province that Prometheus watches: each fires, and is silent otherwise
alert-drills: SYSTEM_ARGS = -run TestAlerts
alert-drills: SYSTEM_ENV = QIANMA_ALERTS=1

screenshots: has-chromium build ## retake docs/screenshots.png from the demo; needs chromium
screenshots: SYSTEM_ARGS = -run '^TestDemo$$'
screenshots: SYSTEM_ENV = QIANMA_SCREENSHOTS=$(CURDIR)/docs/screenshots.png

years: build ## three years of one province in four minutes: what ends is renewed, and it serves throughout
years: SYSTEM_ARGS = -run TestThreeYears

upgrade: build ## a province of each release comes to this build, goes back and comes again, under load; FROM=0.2 for one
upgrade: SYSTEM_ARGS = -run 'TestUpgradeFromRelease$(subst .,,$(FROM))'

readers: build ## add and remove a non-voting display and two middle stores through province.yaml
readers: SYSTEM_ARGS = -run '^TestReadersComeAndGo$$'

six-hosts: package cloud-tools ## as root: from a package and six machines, made of namespaces, to a province that serves
six-hosts: SYSTEM_ARGS = -run 'TestSixHosts$(BEGIN)$$'
six-hosts: SYSTEM_ENV = QIANMA_BIN=$(CURDIR)/$(STAGE)/lib/qianma QIANMA_PACKAGE=$$(ls $(CURDIR)/dist/*.deb)

two-clouds: build cloud-tools ## as root: deploy over sshd to hosts behind NAT, then lose a carrier and the control directory
two-clouds: SYSTEM_ARGS = -run TestTwoClouds
two-clouds: SYSTEM_ENV = QIANMA_CLOUDS=1

moves: build ## from three hosts to six and back under load, with a kill at each move of a shard
moves: SYSTEM_ARGS = -run '^TestMoves'

carrier-kills: build ## KILLS (20) kills of a carrier under plain HTTP senders: no acknowledged positive passes at the other
carrier-kills: export QIANMA_KILLS = $(or $(KILLS),20)
carrier-kills: SYSTEM_ARGS = -run '^TestAcknowledgedPositivesSurviveTheirCarrier$$'

system-bookings: build ## bookings on a province, until they have left every file, and after a restore
system-bookings: SYSTEM_ARGS = -run '^TestAppointments$$'

exchange: build ## real provinces: a ring of three, a link down for CUT (5m), carriers partitioned and lost, a restore
exchange: SYSTEM_ARGS = -run '^TestExchange' -exchange.cut $(or $(CUT),5m)

places: build ## a province gains trips and visits, has its clocks jump, and is restored
places: SYSTEM_ARGS = -run '^TestPlacesFromGainToRestore$$'

restore-erased: build ## a restore from an older backup brings no erased person back
restore-erased: SYSTEM_ARGS = -run '^TestARestoreBringsNoErasedPersonBack$$'

bench-travel: build ## the CPU time of ARRIVALS (100000) and ten statements about each, in two real provinces
bench-travel: SYSTEM_ARGS = $(call benchmark,TravelDay,1x) -exchange.arrivals $(or $(ARRIVALS),100000)

bench-exchange: build ## time 100 results from one real province to the code in another
bench-exchange: SYSTEM_ARGS = $(call benchmark,Exchange,100x)

bench-pages: optimised ## how long a phone waits for its code on a slow line; a minute, with Chromium
bench-pages: SYSTEM_ARGS = $(call benchmark,PhoneOnSlow4G,10x)

bench-webhook: optimised ## tell 100,000 people through a gateway that fails for ten minutes, and lose a carrier
bench-webhook: SYSTEM_ARGS = $(call benchmark,Webhook,1x)

bench-years: build ## DAYS (120) of PEOPLE (2000) under a period of 30 days: disks level off, and a scan finds nothing that should be gone
bench-years: SYSTEM_ARGS = $(call benchmark,^BenchmarkYears$$,1x) -args -days $(or $(DAYS),120) -people $(or $(PEOPLE),2000)

bench-scale: build ## the same tests and codes on 3, 6 and 12 hosts of a carrier: what each process costs; six minutes
bench-scale: SYSTEM_ARGS = $(call benchmark,^BenchmarkScale$$,1x) -args -scale-tests $(or $(TESTS),1300) -scale-codes $(or $(CODES),3000)

.PHONY: has-chromium cloud-tools
has-chromium:
	@command -v chromium >/dev/null || { echo 'screenshots: there is no chromium on PATH'; exit 1; }

cloud-tools:
	@services/package/install-tools openssh-server openssh-client iproute2 nftables nginx curl

# The package of an earlier revision, built without the compiler's profile. With $(MAKE), a dry run would build it.
bin/guest/%.deb:
	@set -eo pipefail; tree=$$(mktemp -d); trap 'rm -rf "$$tree"' EXIT; git archive $* | tar -x -C "$$tree"; \
	  make -C "$$tree" package VERSION=$* OPTIMISE=-trimpath; install -D -m 644 "$$tree"/dist/*.deb $@

.PHONY: guest
guest: package bin/guest/$(RELEASE).deb ## as root: the .deb under systemd in a qemu guest; SUITES=install or upgrade for one
	@services/package/install-tools qemu-system-x86 e2fsprogs
	@apt-get update -qq # for the guest's packages
	@services/package/guest/run dist/*.deb bin/guest/$(RELEASE).deb $(SUITES)

.PHONY: upgrade-hosts
upgrade-hosts: ## as root: six machines with the programs of release 0.1 come to this build, go back and come again
	@$(MAKE) six-hosts BEGIN=FromRelease01

.PHONY: drill-ci
drill-ci: build ## ten drills on provinces of their own
	@rm -rf drill-reports; code=0; bin/qianma drill suite ci --report drill-reports || code=$$?; \
	  if [ $$code = 1 ] && [ "$$(ls drill-reports/*/report.json 2>/dev/null | wc -l)" -ge $(CI_DRILLS) ]; then \
	    echo 'an objective of time was missed and no invariant broken: speed is judged by make drills, on a quiet machine'; \
	  else exit $$code; fi

tour-faults: build ## the tour must fail with each planted fault, and clean up after Ctrl-C
tour-faults: SYSTEM_ARGS = -run '^TestTourFaults$$'

.PHONY: drills
drills: build ## all drills but the longest; the results are in drill-reports/index.html; DRILLS=a,b PUBLISH=1
	bin/qianma drill suite nightly --report drill-reports $(if $(DRILLS),--only '$(DRILLS)') $(if $(filter 1,$(PUBLISH)),--publish docs)

.PHONY: rehearsal
rehearsal: build ## SEEDS (20) towns of 20,000, FROM (1) on, under three faults: is every positive named, called and stopped?
	@SEEDS='$(SEEDS)' FROM='$(FROM)' chaos/rehearse

.PHONY: sim
sim: ## replicas simulated from SEEDS (20) seeds, FROM (1) on, each FOR (60s) and twice; LOG=1 shows what happens
	@go run ./chaos/sim $(if $(SEEDS),-seeds $(SEEDS)) -from $(or $(FROM),1) -for $(or $(FOR),60s) $(if $(RULES),-rules $(RULES)) \
	  $(if $(PLANT),-plant $(PLANT)) $(if $(SHRINK),-shrink) $(if $(LOG),-log -once -workers 1) $(if $(SCHEDULE),-schedule $(SCHEDULE)) $(if $(SEARCH),-search $(SEARCH))

.PHONY: sim-ci
sim-ci: ## every named schedule of the simulation, replayed, and 20 seeds of it; SEARCH=0 plants no faults
	@go run ./chaos/sim -schedule chaos/sim/schedules -seeds 20 -for 20s -once $(if $(SEARCH),-search $(SEARCH))

.PHONY: sim-bookings
sim-bookings: ## SEEDS (10000) schedules of bookings with partitions, lost disks and restores
	@go test $(TESTFLAGS) -run '^TestSchedules' -v -count 1 ./nucleic/internal/appointments/sales -args -schedules $(or $(SEEDS),10000)

.PHONY: bench-bookings
bench-bookings: ## the CPU of 26,000 sites and a million bookings on one replica
	@go test -run '^$$' -bench '^BenchmarkBookings$$' -benchtime 1x ./nucleic

.PHONY: model
model: ## SEEDS (500) histories of STEPS (200), FROM (1) on, against the model of colours; STORY=FILE plays one again
	@go test $(TESTFLAGS) -run '^TestProductAgreesWithTheModel$$' -count 1 -timeout 0 ./chaos/internal/modeltest \
	  -args -seeds $(or $(SEEDS),500) -from $(or $(FROM),1) -steps $(or $(STEPS),200) -story '$(abspath $(STORY))'

.PHONY: model-ci
model-ci: ## seeds 5 to 40 of the model; `make unit` plays the first four
	@$(MAKE) --no-print-directory model FROM=5 SEEDS=36

.PHONY: model-years
model-years: ## SEEDS (100) histories with sweeps, wrong clocks and erasures, against a model in which nothing expires
	@go test $(TESTFLAGS) -run '^TestSweepsChangeNoColour$$' -count 1 -timeout 0 ./chaos/internal/modeltest \
	  -args -year-seeds $(or $(SEEDS),100) -from $(or $(FROM),1) -steps $(or $(STEPS),200)

.PHONY: model-faults
model-faults: ## faults of release 0.2, planted again: the model has to find each
	@go test $(TESTFLAGS) -run '^TestPlantedFaultsAreFound$$' -count 1 -v -timeout 30m ./chaos/internal/modeltest ./chaos/internal/privacytest -args -plants

# By default, Go minimises each new input for up to a minute, which leaves a workbook's fuzzer no time to search.
.PHONY: fuzz
fuzz: ## every fuzz test for FUZZTIME (10s)
	@failed=; for dir in $$(grep -rl --include='*_test.go' '^func Fuzz' . | xargs -n1 dirname | sort -u); do \
	  for f in $$(grep -ho '^func Fuzz[A-Za-z0-9_]*' $$dir/*_test.go | cut -c6- | sort -u); do \
	    echo "== $$dir $$f"; go test -run '^$$' -fuzz "^$$f$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 100x $$dir || failed="$$failed $$dir/$$f"; done; done; \
	  [ -z "$$failed" ] || { echo "fuzz: failed:$$failed"; exit 1; }

# bin/prove holds the plain server, which gets no help from the compiler's profile.
.PHONY: bin/prove
bin/prove:
	@go build -ldflags '$(LDFLAGS)' -o $@ ./loadtest/internal/prove

.PHONY: prove
prove: optimised bin/prove ## what this machine holds of the goals, as one page; ROUNDS=3 PEERS=1 SCALE=small|city|province ONLY=morning PUBLISH=1
	@exec bin/prove -rounds '$(or $(ROUNDS),1)' -peers='$(or $(PEERS),0)' -scale '$(or $(SCALE),full)' -people '$(or $(PEOPLE),0)' -only '$(ONLY)' -out '$(or $(OUT),data-prove)' \
	  $(if $(filter 1,$(PUBLISH)),-publish docs)

.PHONY: publish
publish: bin/prove ## write the results of an earlier `make prove` or `make drills` into the manual: RUN=<its directory>
	@bin/prove -publish docs -from '$(or $(RUN),$(error name the directory of a run: make publish RUN=data-prove/…))'

.PHONY: bench
bench: ## every micro-benchmark
	go test $(OPTIMISE) -run '^$$' -bench . -benchmem ./...

.PHONY: bench-compare
bench-compare: ## micro-benchmarks of BASE=<revision> and of this tree, compared by benchstat
	@GOFLAGS="$$GOFLAGS $(OPTIMISE)" loadtest/bench-compare

.PHONY: profile
profile: build ## measure services/province.pgo anew, which optimises builds; four minutes
	@services/profile

.PHONY: bench-audit
bench-audit: ## search an audit log of ten million entries; 3 GiB of disk for some minutes
	go test ./cluster/audit -run '^$$' -bench Search -benchtime 1x -entries 10000000 -v

.PHONY: bench-peers
bench-peers: optimised bin/prove ## our speed and that of PostgreSQL; as root, an hour
	@DATA=$(DATA) QIANMA=bin/qianma loadtest/bench-peers

.PHONY: bench-goals
bench-goals: optimised bin/prove ## the load profiles and their objectives, against the province in DATA; five minutes
	@DATA=$(DATA) QIANMA=bin/qianma loadtest/bench-goals

.PHONY: bench-officers
bench-officers: optimised ## lists, people freed, a draft of the rules and worklists, beside phones; a quarter of an hour
	@QIANMA=bin/qianma loadtest/bench-officers

.PHONY: bench-outside
bench-outside: optimised ## check our load generator against wrk; as root
	@DATA=$(DATA) QIANMA=bin/qianma loadtest/bench-outside

.PHONY: bench-growth
bench-growth: optimised bin/prove ## what grows with the population, restarts, an emptied middle store
	@QIANMA=bin/qianma loadtest/bench-growth

.PHONY: bench-search
bench-search: ## searches near a case behind VISITS (7 million) of one day
	go test -run '^$$' -bench '^BenchmarkSearch$$' -benchtime 50x -timeout 0 ./internal/places/api -args -visits $(or $(VISITS),7000000)

.PHONY: bench-surge
bench-surge: optimised ## people and booths at 3 and 10 times the capacity, behind nginx
	@DATA=$(DATA) QIANMA=bin/qianma loadtest/bench-surge

.PHONY: clean
clean: ## remove what was built (never data)
	rm -rf bin dist
