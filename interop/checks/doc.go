// Command checks compares the Go API with that of the releases, and runs linters on new
// files. It installs its tools in pinned versions, in the cache of package tool.
//
//	go run ./checks                  all checks, as make checks does
//	go run ./checks staticcheck tsc  only these
//	go run ./checks -moved           update exempt.txt after files were moved or deleted
//	go run ./checks -release NAME    record the current API as that of a release
//
// # Checks
//
//	apidiff      the API has no incompatible change since any release in testdata
//	ports        the code and its tests pass the checks of go vet for Windows and macOS
//	staticcheck  Go files of both modules, including tests
//	eslint, tsc  scripts; tsc requires types in JSDoc
//	ruff, mypy   Python; mypy requires type hints, except in tests
//	actionlint   the workflows for GitHub
//
// The linters skip the files in exempt.txt, which are older than these checks. The list only
// shrinks. A check whose tool cannot be installed is left out with a note, or fails if CI=true.
//
// # Releases
//
// The API of a release is a module in testdata with only the declarations, so that the check
// needs no history. The newest release contains the API of the earlier ones, so their modules
// are removed once apidiff has passed at its commit. A file lost.txt in a module lists names
// that have changed nevertheless; docs/reference/upgrading.md must have their replacements.
package main
