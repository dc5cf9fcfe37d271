# make test         run the steps unit, form, archive, checks and interop; STEPS="unit race" selects some
# make test-all     also run race, growth, the exhaustive unit tests, and those of further releases, libraries and pages
# make unit         run go test ./... without the exhaustive tests, and list the skipped ones; KSCOPE_ALL=1 runs all
# make archive      build an archive without the profile, and use its contents
# make growth       check that the executed statements grow linearly with the size of files
# make interop      run the tests with real Kafka clusters, clients and browsers; KSCOPE_ALL=1 adds those of test-all
# make registry     decode records with Apicurio's schema registry; downloads 100 MB once
# make remedies     try the remedies of all causes with real clients
# make engines      ask ClickHouse and a Spark cluster about tables of exchanges; downloads 850 MB once
# make lint         check the format and the house rules
# make checks       compare the Go API with the releases, and lint new files; CHECKS=tsc selects some
# make build        build ./kscope with the playground
# make dist         build the archives of a release in dist; VERSION=0.7 names it
# make bench        run the benchmarks and compare the speed with other programs
# make profile      renew cmd/kscope/traffic.pgo, with which the compiler optimizes the program
# make race         run the tests of the packages with goroutines under the race detector; needs a C compiler
# make fuzz         run each fuzz test for FUZZTIME
# make mutate       disable N random clauses of the diagnosis, and list those that no test misses; SEED and FILES select them
# make exam         grade kscope report on new faults of a real cluster; EXAM="-seed 7 -keep /a/folder" has the flags
# make town         grade report, doctor and --watch on a shared cluster, in 15 minutes; TOWN="-seed 7 -keep /a/folder" has the flags
# make simulate     grade the diagnosis of lag on simulated groups; SIMULATE="-seed 7 -flows 1000 -mistakes" has the flags
# make frameworks   run Kafka Streams, Flink and others, healthy and broken; FRAMEWORKS="-run Live/flink -record" has the flags
# make drills       run each drill with a careless and a careful program of four libraries, and compare whole series with journals
# make suites       run the tests of kafka-go and franz-go against mock and kfake; SUITES="-v -run Share" has the flags
# make codecs       run the test vectors through eleven libraries, and through releases with known defects; CODECS="-run /kio" has the flags
# make soak         run kscope doctor --watch through churn and restarts, and measure it; SOAK="-soak 5m" or "-size 10" replaces both
# make vuln         check the dependencies for known vulnerabilities
# make screenshots  make the pictures in docs/pictures, and save pages of the web reference in SCREENSHOTS
# make import       add the release KAFKA=4.4.0 to the catalog; JARS=folder keeps its jars

SHELL := bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := test

FUZZTIME ?= 30s
BENCHTIME ?= 0.5s
SCREENSHOTS ?= screenshots

# Programs that the interop tests need, as command:package of Debian.
TOOLS := gcc:build-essential javac:openjdk-17-jdk-headless mvn:maven tshark:tshark tcpdump:tcpdump kcat:kcat tmux:tmux chromium-headless-shell:chromium-headless-shell npm:npm python3:python3 pip3:python3-pip krb5kdc:krb5-kdc kadmin.local:krb5-admin-server kinit:krb5-user prometheus:prometheus promtool:prometheus

# Compiling takes most of the time, so these targets have the same flags, and share their packages. With
# -trimpath, the two modules could not. Only the target form runs vet.
SHARING := unit form archive growth checks interop lint engines registry remedies drills frameworks exam town simulate suites codecs soak screenshots
$(SHARING): export CGO_ENABLED := 0
$(SHARING): export GOFLAGS := $(shell go env GOFLAGS) -trimpath=false -gcflags=all=-dwarf=false -vet=off
# The compiler and the tests are faster with fewer garbage collections.
unit form archive growth checks interop lint: export GOGC := 400

# REPORT reduces the output of go test -json to results, failures and skipped tests.
REPORT := CGO_ENABLED=0 go run -gcflags=all=-dwarf=false ./cmd/testreport

# Many tests wait for a node or a timeout, so a small machine tests more packages at once than it has cores.
PARALLEL ?= $(shell n=$$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN); echo $$((n > 4 ? n : 4)))

# A step that fails does not stop the others.
FURTHER_STEPS := race growth
STEPS ?= unit form archive checks interop $(if $(filter 1,$(KSCOPE_ALL)),$(FURTHER_STEPS))
.PHONY: test
test: tools
	@summary=; status=0; for step in $(STEPS); do \
		echo "== $$step"; began=$$SECONDS; result=ok; \
		$(MAKE) --no-print-directory $$step || { result=FAIL; status=1; }; \
		printf -v line '%-4s  %-8s %5d s\n' $$result $$step $$((SECONDS - began)); \
		printf '%s' "$$line"; summary+=$$line; \
	done; \
	printf '== all steps: %d s\n%s' $$SECONDS "$$summary"; \
	$(if $(filter 1,$(KSCOPE_ALL)),,echo "left to make test-all: $(FURTHER_STEPS), the unit tests in EXHAUSTIVE, and the tests that interop lists";) exit $$status

# The function Further in interop/tool skips a test unless KSCOPE_ALL is 1.
.PHONY: test-all
test-all:
	@KSCOPE_ALL=1 $(MAKE) --no-print-directory test

# These tests repeat a property on very many or very large inputs, and take a third of the time of all.
MANY := EachSeed|Rates|EveryCut|RequestsCut|OddTraffic|LawLosslessWhatever.*|LawPrefix|EveryChange|EveryFile|SameText|MistakesInEachFraming|RandomRequests
LARGE := FunctionGrowth|MemoryOfLongWatch|RequestsOfLaterRounds|StateIsLimitedInBytes|HostileInputIsCheap|LargeTextFile
EXHAUSTIVE := ^Test($(MANY)|$(LARGE))$$
.PHONY: unit
unit:
	go test -json -p $(PARALLEL) -timeout 30m $(if $(filter 1,$(KSCOPE_ALL)),,-skip '$(EXHAUSTIVE)') ./... | $(REPORT)

.PHONY: archive
archive:
	go test -json ./cmd/dist -archive test | $(REPORT)

# This test compiles the packages of kscope again, to count statements.
.PHONY: growth
growth:
	go test -json ./cmd/kscope -run '^TestFileSteps$$' -steps | $(REPORT)

# The tests of quorum wait longest, so they begin first.
.PHONY: interop
interop:
	go -C interop test -json -p $(PARALLEL) -count 1 -timeout 60m ./quorum ./... | $(REPORT) -logs

# The packages of these engines are too large for every run of the tests.
.PHONY: engines
engines: tools
	cd interop && KSCOPE_REQUIRE=1 go test -v -timeout 60m ./tables -run '^Test(Questions|Folders)$$' -engines

# So is Apicurio's schema registry.
.PHONY: registry
registry: tools
	cd interop && KSCOPE_REQUIRE=1 go test -v -timeout 20m ./values -apicurio

# make test only tries the remedies of the rules.
.PHONY: remedies
remedies: tools
	cd interop && KSCOPE_REQUIRE=1 go test -v -timeout 20m ./remedies -every-cause

.PHONY: lint
lint: form
	go test ./internal/tools/lint

.PHONY: checks
checks:
	go -C interop run ./checks $(CHECKS)

.PHONY: form
form:
	@unformatted=$$(gofmt -l .); if [ -n "$$unformatted" ]; then echo "not formatted with gofmt:"; echo "$$unformatted"; exit 1; fi
	go vet ./...
	cd interop && go vet ./...

# Missing packages are installed if that needs no password. Otherwise the tests that need
# them are skipped, or fail if CI=true.
.PHONY: tools
tools:
	@packages=; for tool in $(TOOLS); do command -v $${tool%%:*} >/dev/null || packages="$$packages $${tool#*:}"; done; \
	if [ -z "$$packages" ]; then exit 0; fi; \
	if [ "$$(id -u)" = 0 ] && command -v apt-get >/dev/null; then \
		echo "installing$$packages"; export DEBIAN_FRONTEND=noninteractive; \
		{ apt-get update -qq && apt-get install -y -qq --no-install-recommends $$packages; } >/dev/null || echo "could not install$$packages"; \
	else \
		echo "missing:$$packages"; \
	fi

.PHONY: build
build: engine
	CGO_ENABLED=0 go build -trimpath -pgo=cmd/kscope/traffic.pgo -tags engine -ldflags "$$(cat cmd/dist/ldflags.txt)" -o kscope ./cmd/kscope

# The playground consists of Go's support script for WebAssembly and the compiled engine.
# Both are embedded in the program and ignored by git.
.PHONY: engine
engine:
	go run ./cmd/engine internal/web/engine/built

# The files in the archives have the time of the commit, so that another clone gives the
# same bytes.
VERSION ?= $(shell git describe --tags --exact-match --dirty 2>/dev/null || cat internal/cli/release.txt)
.PHONY: dist
dist:
	go test -timeout 30m ./cmd/dist -archive release
	SOURCE_DATE_EPOCH=$${SOURCE_DATE_EPOCH:-$$(git log -1 --format=%ct)} go run ./cmd/dist -version "$(VERSION)" dist

.PHONY: bench
bench:
	go test -run '^$$' -bench . -benchtime $(BENCHTIME) -benchmem $$(go list ./... | grep -v /cmd/kscope$$) | awk '!/no test files|^(PASS|ok|goos|goarch|cpu)/'
	go test -run '^$$' -bench . -benchtime $(BENCHTIME) -benchmem -trimpath -pgo=cmd/kscope/traffic.pgo ./cmd/kscope
	cd interop && go run ./bench
	cd interop && go test -run '^$$' -bench . ./browser
	cd interop && go test -run '^$$' -bench . -benchtime 5x ./program
	cd interop && go test -run '^$$' -bench . -benchtime 1x -timeout 30m ./topics

# The profile finds calls by their lines in a function, so it gains less as these change.
# It leaves out the making of the input, and the care of a heap that all runs share.
.PHONY: profile
profile:
	dir=$$(mktemp -d); trap 'rm -r $$dir' EXIT; \
	go test ./cmd/kscope -trimpath -pgo=off -run '^$$' -bench '^Benchmark(Traffic|Topic)$$' -benchtime 3s -o $$dir/test -cpuprofile $$dir/profile; \
	cd $$dir; go tool pprof -symbolize=none -proto -ignore='testkit|kscope/mock|gcBgMarkWorker|useHugePages' -output "$(CURDIR)/cmd/kscope/traffic.pgo" profile

# The race detector compiles all packages again, so that is done without debugging information. It
# makes tests ten times as slow, so those with much work on one goroutine are left out.
RACING := ./internal/traffic ./internal/sink/table ./internal/sink/live ./internal/source/stored ./internal/source/survey ./internal/source/program ./proxy
SEQUENTIAL := ^Test(OddTraffic|StateIsLimited|Accounting|Agreement|Damage|Generated|Views|ColumnsOfEachField|EveryColumn|LargeFiles|RecordingKeeps)|^Fuzz
.PHONY: race
race:
	@if ! command -v $$(go env CC) >/dev/null && [ "$${CI:-}" != true ]; then echo "LEFT OUT: race: no C compiler"; exit; fi; \
	CGO_ENABLED=1 GOGC=400 go test -json -race -vet=off -gcflags=all=-dwarf=false -skip '$(SEQUENTIAL)' $(RACING) | $(REPORT)

# The time for minimizing new inputs is limited, because otherwise a small machine does
# nothing else.
.PHONY: fuzz
fuzz:
	@for pkg in $$(go list ./...); do \
		targets=$$(go test -list '^Fuzz' $$pkg | awk '/^Fuzz/'); \
		for target in $$targets; do \
			echo "== $$pkg $$target"; \
			go test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 100x $$pkg; \
		done; \
	done

# FILES is a regular expression for paths, such as rules/lag. N=0 takes all of their clauses.
N ?= 100
SEED ?= 1
.PHONY: mutate
mutate:
	go run ./cmd/mutate -n $(N) -seed $(SEED) -files '$(FILES)'

# The folders in EXAM are relative to interop. EXAM=-h lists the flags.
.PHONY: exam
exam: tools
	go -C interop run ./exam/run $(EXAM)

# The folders in TOWN are relative to interop. TOWN=-h lists the flags.
.PHONY: town
town: tools
	go -C interop run ./town/run $(TOWN)

# SIMULATE=-h lists the flags.
.PHONY: simulate
simulate:
	go run ./cmd/simulate $(SIMULATE)

.PHONY: frameworks
frameworks: tools
	KSCOPE_REQUIRE=1 go -C interop test -v -count 1 -timeout 90m ./frameworks -live $(FRAMEWORKS)

.PHONY: drills
drills: tools
	cd interop && KSCOPE_REQUIRE=1 go test -v -timeout 20m ./drills -libraries franz-go,librdkafka,aiokafka,kafka-python
	cd interop && KSCOPE_REQUIRE=1 go test -v -timeout 30m ./drills -run Journals -journals -parallel 8

# These tests wait for several minutes, and need network namespaces.
.PHONY: suites
suites:
	go -C interop run ./suites $(SUITES)

# Some consumers hang until their time is up, so several libraries run at once. It also needs cargo, and Node.js 24 or micromamba.
.PHONY: codecs
codecs: tools
	KSCOPE_REQUIRE=1 go -C interop test -v -count 1 -timeout 30m -parallel $(PARALLEL) ./codecs -libraries $(CODECS)

SOAK ?= -soak 30m -size 1
.PHONY: soak
soak: tools
	KSCOPE_REQUIRE=1 go -C interop test -v -count 1 -timeout 90m ./doctor -run '^Test(Soak|Size)$$' $(SOAK)

# govulncheck downloads its database. VULNDB can be the address of a copy.
VULNDB ?= https://vuln.go.dev
.PHONY: vuln
vuln:
	@go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 -db "$(VULNDB)" ./... 2>&1 | awk ' \
		{ print } \
		/fetching vulnerabilities/ { print "vuln: NOTHING WAS CHECKED, because the database cannot be reached" }'

# Look at the screenshots after changes to the appearance of pages.
.PHONY: screenshots
screenshots:
	cd interop && go test ./browser -run '^TestPictures$$' -count 1 -pictures "$(abspath docs/pictures)"
	cd interop && go test ./browser -run '^TestLooks$$' -count 1 -screenshots "$(abspath $(SCREENSHOTS))"

.PHONY: import
import:
	@if [ -z "$(KAFKA)" ]; then echo "usage: make import KAFKA=4.4.0 [JARS=folder]" >&2; exit 2; fi
	go run ./cmd/import $(if $(JARS),-jars "$(JARS)") $(KAFKA)
