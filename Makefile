# `make help` lists the everyday targets, which need only Go. The suites, generators and benchmarks
# are rows of .ci/suites; `make help-all` lists them. Tools are pinned in go.mod, or where they are run.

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

# Property tests draw the same cases in every run; RAPID_SEED=0 draws new ones.
export RAPID_SEED ?= 1

# What is shipped or measured is optimised by a profile of a province at work
# (services/profile). That compiles every dependency once more.
# Without the trace page of gRPC, which nothing serves, the linker can drop unused methods: 5 MiB a process.
OPTIMISE := '-pgo=$(CURDIR)/services/province.pgo' -tags=grpcnotrace

.PHONY: help help-all build optimised stage uploader package install uninstall up down demo tour test ci generate prove bin/prove clean

help: ## list the everyday targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' Makefile

help-all: help ## also list the suites, generators and benchmarks
	@.ci/suite help

up: build ## start a province in DATA (./data); ARGS go to qianma up
	@exec bin/qianma up --data $(DATA) $(ARGS)

tour: build ## see the whole design in three minutes; writes tour-report/
	@exec bin/qianma tour $(ARGS)

demo: build ## a province with an invented week, and a link for each user
	@bin/qianma demo $(ARGS)

down: ## stop the province in DATA
	@bin/qianma down --data $(DATA)

build: ## build all binaries into bin/
	@mkdir -p bin
	go build -ldflags '-w $(LDFLAGS)' -o bin/ $(BINARIES:%=./services/%)
	go build -tags standalone -ldflags '-w $(LDFLAGS)' -o bin/ $(UPLOADER)

# The binaries as they are shipped.
optimised:
	@mkdir -p bin
	go build $(OPTIMISE) -ldflags '-w $(LDFLAGS)' -o bin/ $(BINARIES:%=./services/%)

# What an installation consists of, below its prefix.
STAGE := dist/stage
# The command writes its own manual page and completions. For another ARCH, a native build does.
ARCH   = $(shell go env GOARCH)
NATIVE = $(if $(filter $(ARCH),$(shell go env GOHOSTARCH)),$(STAGE)/bin/qianma,dist/qianma-native)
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
	@cp -r README.md README.zh-CN.md CHANGELOG.md LICENSE docs $(STAGE)/share/doc/qianma/; rm $(STAGE)/share/doc/qianma/docs/*.go
	@GOARCH= go run ./internal/tools/notices -version "$$($(NATIVE) --version)" -out $(STAGE)/share/doc/qianma $(STAGE)/lib/qianma/*
	@# The manual links to package comments. go.mod keeps their copies out of ./...
	@touch dist/go.mod; find cluster internal nucleic vaccine middle-store display services chaos loadtest -name doc.go -exec cp --parents -t $(STAGE)/share/doc/qianma/ {} +

uploader: ## the sites' uploader for Windows and Linux, in dist/uploader/
	for system in windows linux; do GOOS=$$system GOARCH=$(ARCH) go build -tags standalone -ldflags '-s -w $(LDFLAGS)' -o dist/uploader/ $(UPLOADER) || exit; done
	@GOARCH= go run ./internal/tools/notices -version $(VERSION) -out dist/uploader dist/uploader/qianma-upload*

package: stage uploader ## a .deb, an .rpm and a .tar.gz in dist/; ARCH=arm64 for ARM
	@set -e; version=$$($(NATIVE) --version); arch=$(ARCH); rm -f dist/*.deb dist/*.rpm dist/*.tar.gz; \
	  tar -C dist --owner 0 --group 0 --transform "s,^stage,qianma-$$version," -czf dist/qianma-$$version-linux-$$arch.tar.gz stage; \
	  for kind in deb rpm; do [ $$kind = deb ] || version=$${version//-/.}; VERSION=$$version ARCH=$$arch GOARCH= GOFLAGS= go run github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.48.0 package \
	    --config services/package/nfpm.yaml --packager $$kind --target dist/; done; ls -l dist/*.deb dist/*.rpm dist/*.tar.gz

install: stage ## install below PREFIX (/usr/local); no data is touched
	@mkdir -p $(DESTDIR)$(PREFIX) && cp -R $(STAGE)/. $(DESTDIR)$(PREFIX)/
	@sed -i 's,/usr/bin/qianma,$(PREFIX)/bin/qianma,; s, -- qianma , -- $(PREFIX)/bin/qianma ,' $(DESTDIR)$(PREFIX)/lib/systemd/system/qianma{,-*@}.service
	@echo 'installed: $(PREFIX)/bin/qianma'

uninstall: ## remove what install put below PREFIX; data stays
	rm -rf $(addprefix $(DESTDIR)$(PREFIX)/,bin/qianma lib/qianma lib/systemd/system/qianma.service $(patsubst services/package/%,lib/systemd/system/%,$(wildcard services/package/qianma-*@.*)) share/man/man1/qianma.1 \
	  share/bash-completion/completions/qianma share/zsh/site-functions/_qianma share/fish/vendor_completions.d/qianma.fish share/qianma share/doc/qianma)

test: ## unit tests, and one province end to end
	@.ci/stages unit end-to-end

ci: ## all that CI runs; STAGES='unit race-ci' runs only those
	@.ci/stages $(or $(STAGES),$$(.ci/suite stages))

generate: contracts pages api reference ## write all generated files

# bin/prove holds the plain server, which gets no help from the compiler's profile.
bin/prove:
	@go build -ldflags '$(LDFLAGS)' -o $@ ./loadtest/internal/prove

prove: optimised bin/prove ## what this machine holds of the goals, as one page; ROUNDS=3 PEERS=1 SCALE=small|city|province ONLY=morning PUBLISH=1
	@exec bin/prove -rounds '$(or $(ROUNDS),1)' -peers='$(or $(PEERS),0)' -scale '$(or $(SCALE),full)' -people '$(or $(PEOPLE),0)' -only '$(ONLY)' -out '$(or $(OUT),data-prove)' \
	  $(if $(filter 1,$(PUBLISH)),-publish docs)

clean: ## remove what was built (never data)
	rm -rf bin dist

# Each row of .ci/suites is a target, with the prerequisites that the row names.
comma := ,
ROWS  := $(shell .ci/suite names)
$(foreach rule,$(shell .ci/suite rules),$(eval $(subst $(comma), ,$(rule))))
.PHONY: $(ROWS)
$(ROWS):
	@BINARIES='$(BINARIES)' OPTIMISE="$(OPTIMISE)" STAGE=$(STAGE) .ci/suite run $@
